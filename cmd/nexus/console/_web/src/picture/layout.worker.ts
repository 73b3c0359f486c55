// Places nodes with d3-force, away from the page's thread, and reports their positions until they rest.
import { forceCollide, forceLink, forceManyBody, forceSimulation, forceX, forceY, type SimulationNodeDatum } from "d3-force";

export interface LayoutRequest {
  nodes: SimulationNodeDatum[];
  links: { source: number; target: number }[];
  /** From 0 to 1: how far nodes may move from where they are. */
  heat: number;
  /** The length that relationships strive for. */
  spacing: number;
  landscape: boolean;
}

export interface LayoutReport {
  positions: Float32Array;
  done: boolean;
}

onmessage = ({ data: { nodes, links, heat, spacing, landscape } }: MessageEvent<LayoutRequest>) => {
  const large = nodes.length > 1000;
  const simulation = forceSimulation(nodes)
    .stop()
    .alpha(heat)
    .alphaDecay(large ? 0.03 : 0.015)
    .alphaMin(large ? 0.03 : 0.005)
    .velocityDecay(0.2)
    .force("links", forceLink(links).distance(spacing))
    .force(
      "charge",
      forceManyBody()
        .strength(links.length ? -900 : -150)
        .theta(large ? 1.5 : 0.9),
    )
    .force("x", forceX().strength(landscape ? 0.03 : 0.08))
    .force("y", forceY().strength(0.07));
  if (!large) simulation.force("collide", forceCollide(38));

  for (let done = false; !done;) {
    const until = performance.now() + 300 + nodes.length / 10;
    while (!done && performance.now() < until) done = simulation.tick().alpha() < simulation.alphaMin();
    postMessage({ positions: Float32Array.from(nodes.flatMap((node) => [node.x!, node.y!])), done } satisfies LayoutReport);
  }
};
