// The shapes of a scene, in its own coordinates.
import type { Edge, Item, Point, Scene, Vertex } from "./scene";

export const RADIUS = 26;

export const radiusOf = ({ size }: Vertex) => RADIUS * size;

export type Curve = [Point, Point, Point, Point];

export const direction = (from: Point, to: Point) => Math.atan2(to.y - from.y, to.x - from.x);

export const distance = (a: Point, b: Point) => Math.hypot(a.x - b.x, a.y - b.y);

export const step = ({ x, y }: Point, angle: number, length: number) => ({
  x: x + length * Math.cos(angle),
  y: y + length * Math.sin(angle),
});

/** The Bézier curve of a relationship, from rim to rim. */
export function curveOf({ from, to, bend }: Edge): Curve {
  const loop = from === to;
  const leaves = loop ? -2.15 : direction(from, to) + bend * 0.45;
  const arrives = loop ? -1 : direction(to, from) - bend * 0.45;
  const [start, end] = [radiusOf(from), radiusOf(to)];
  const reach = loop ? 64 + 28 * bend : Math.max(2, (distance(from, to) - start - end) / 3);
  return [
    step(from, leaves, start + 2),
    step(from, leaves, start + reach),
    step(to, arrives, end + reach),
    step(to, arrives, end + 3),
  ];
}

export function along([a, b, c, d]: Curve, t: number): Point {
  const at = (axis: keyof Point) =>
    (1 - t) ** 3 * a[axis] + 3 * (1 - t) ** 2 * t * b[axis] + 3 * (1 - t) * t ** 2 * c[axis] + t ** 3 * d[axis];
  return { x: at("x"), y: at("y") };
}

export function vertexAt(scene: Scene, point: Point) {
  return scene.vertices.findLast(
    (vertex) => Math.abs(vertex.x - point.x) <= radiusOf(vertex) && distance(vertex, point) <= radiusOf(vertex),
  );
}

/** What a click means: the node at a point or within `slack` of it, else a relationship. */
export function itemAt(scene: Scene, point: Point, slack: number): Item | undefined {
  return (
    vertexAt(scene, point) ??
    scene.vertices.find((vertex) => distance(vertex, point) < slack) ??
    scene.edges.find((edge) => touches(edge, point))
  );
}

function touches(edge: Edge, point: Point) {
  const length = distance(edge.from, edge.to) + 300;
  if (distance(edge.from, point) + distance(point, edge.to) > length) return false;
  const curve = curveOf(edge);
  for (let t = 0; t <= 1; t += 10 / length) if (distance(along(curve, t), point) < 9) return true;
  return false;
}

export function boundsOf(vertices: Vertex[]) {
  const box = { left: Infinity, top: Infinity, right: -Infinity, bottom: -Infinity };
  for (const vertex of vertices) {
    const [{ x, y }, radius] = [vertex, radiusOf(vertex)];
    box.left = Math.min(box.left, x - radius);
    box.right = Math.max(box.right, x + radius);
    box.top = Math.min(box.top, y - radius);
    box.bottom = Math.max(box.bottom, y + radius);
  }
  return box;
}
