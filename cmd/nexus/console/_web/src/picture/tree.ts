// Lays a graph out as a hierarchy. Each node hangs below its nearest root; other relationships do not affect the places.
import { hierarchy, tree } from "d3-hierarchy";

export type TreeLayout = "down" | "right" | "radial";

interface Link {
  source: number;
  target: number;
}

/** The distances between neighbours and between levels. */
const GAPS = { down: [110, 170], right: [64, 300], radial: [80, 220] };

/** The children of each node, and at index `count` the roots. */
function forestOf(count: number, links: Link[]) {
  // Arrows may lead to the parent, as REPORTS_TO does, or away from it. A hierarchy has fewer roots than leaves.
  const [sources, targets] = [new Set(links.map(({ source }) => source)), new Set(links.map(({ target }) => target))];
  const upwards = sources.size > targets.size;
  const below: number[][] = Array.from({ length: count }, () => []);
  for (const { source, target } of links) below[upwards ? target : source].push(upwards ? source : target);
  const hasParent = upwards ? sources : targets;

  const children: number[][] = Array.from({ length: count + 1 }, () => []);
  const seen = new Set<number>();
  function grow(roots: number[]) {
    const queue = [...roots];
    for (const root of roots) {
      seen.add(root);
      children[count].push(root);
    }
    for (const parent of queue)
      for (const child of below[parent]) {
        if (seen.has(child)) continue;
        seen.add(child);
        children[parent].push(child);
        queue.push(child);
      }
  }
  const nodes = [...below.keys()].sort((a, b) => below[b].length - below[a].length);
  grow(nodes.filter((node) => !hasParent.has(node)));
  for (const node of nodes) if (!seen.has(node)) grow([node]); // a cycle has no root of its own
  return children;
}

/** Returns x and y of each node. `sizes` are the factors on their radii, and `aspect` is the window's width by its height. */
export function treePositions(layout: TreeLayout, sizes: number[], links: Link[], aspect: number) {
  const count = sizes.length;
  const children = forestOf(count, links);
  const top = children[count].length === 1 ? children[count][0] : count;
  const [gap, level] = GAPS[layout];
  const width = (node: number) => Math.max(1, 0.8 * (sizes[node] ?? 1));
  const placed = tree<number>()
    .nodeSize([gap, 1])
    .separation((a, b) => ((width(a.data) + width(b.data)) / 2) * (a.parent === b.parent ? 1 : 1.3))(
      hierarchy(top, (node) => children[node]),
    )
    .descendants();
  const least = placed.reduce((n, { x }) => Math.min(n, x), 0);
  const breadth = placed.reduce((n, { x }) => Math.max(n, x), 0) - least + gap;
  const depth = placed.reduce((n, { y }) => Math.max(n, y), 1);
  // The levels of a broad tree move apart, so that it fills the window.
  const filling = { down: breadth / aspect / 1.5, right: (breadth * aspect) / 1.5, radial: breadth / (2 * Math.PI) }[layout];
  const stride = Math.max(level, filling / depth);

  const positions = new Float32Array(2 * count);
  for (const { data, x, y } of placed) {
    if (data === count) continue;
    const [angle, away] = [(2 * Math.PI * (x - least)) / breadth, y * stride];
    const point = { down: [x, away], right: [away, x], radial: [away * Math.cos(angle), away * Math.sin(angle)] }[layout];
    positions.set(point, 2 * data);
  }
  return positions;
}
