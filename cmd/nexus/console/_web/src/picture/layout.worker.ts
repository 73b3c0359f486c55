// Places nodes with d3-force or as a tree, away from the page's thread, and reports their positions until they rest.
import { forceCollide, forceLink, forceManyBody, forceSimulation, forceX, forceY, type SimulationNodeDatum } from "d3-force";
import { type TreeLayout, treePositions } from "./tree";

export type Layout = "force" | TreeLayout;

interface Body extends SimulationNodeDatum {
  /** The factor on its radius. */
  size: number;
  /** The radius that it needs with its caption. */
  room: number;
}

export interface LayoutRequest {
  layout: Layout;
  nodes: Body[];
  links: { source: number; target: number }[];
  /** From 0 to 1: how far nodes may move from where they are. */
  heat: number;
  /** The length that relationships strive for. */
  spacing: number;
  /** The width of the window by its height. */
  aspect: number;
}

export interface LayoutReport {
  positions: Float32Array;
  done: boolean;
}

const GRAVITY = 0.05;

onmessage = ({ data: { layout, nodes, links, heat, spacing, aspect } }: MessageEvent<LayoutRequest>) => {
  if (layout !== "force") {
    const sizes = nodes.map(({ size }) => size);
    return postMessage({ positions: treePositions(layout, sizes, links, aspect), done: true } satisfies LayoutReport);
  }
  const large = nodes.length > 1000;
  const pull = { x: forceX<Body>(), y: forceY<Body>() };
  const simulation = forceSimulation(nodes)
    .stop()
    .alpha(heat)
    .alphaDecay(large ? 0.03 : 0.015)
    .alphaMin(large ? 0.03 : 0.005)
    .velocityDecay(0.2)
    .force("links", forceLink<Body, LayoutRequest["links"][number]>(links).distance(spacing))
    .force(
      "charge",
      forceManyBody()
        .strength(links.length ? -900 : -150)
        .distanceMax(large ? Infinity : 500 + nodes.length) // else separate parts drift apart, and all is drawn small
        .theta(large ? 1.5 : 0.9),
    )
    .force("x", pull.x)
    .force("y", pull.y);
  // The more nodes, the smaller they are drawn, while their captions keep their size.
  const roominess = 1 + Math.min(nodes.length, 100) / 160;
  if (!large)
    simulation.force(
      "collide",
      forceCollide<Body>(({ room }) => room * roominess),
    );

  let balance = Math.min(aspect, 2);
  /** Pulls harder along the axis on which the picture is too long for the window. */
  function shape() {
    const extent = (axis: "x" | "y") => {
      const places = nodes.map((node) => node[axis]!);
      return Math.max(...places) - Math.min(...places) + spacing;
    };
    if (!large) balance = Math.min(2.6, Math.max(0.4, balance * ((aspect * extent("y")) / extent("x")) ** 0.03));
    pull.x.strength(GRAVITY / balance);
    pull.y.strength(GRAVITY * balance);
  }

  for (let done = false; !done;) {
    const until = performance.now() + 300 + nodes.length / 10;
    while (!done && performance.now() < until) {
      shape();
      done = simulation.tick().alpha() < simulation.alphaMin();
    }
    postMessage({ positions: Float32Array.from(nodes.flatMap((node) => [node.x!, node.y!])), done } satisfies LayoutReport);
  }
};
