// Draws a scene on a canvas, with less detail the more there is to see.
import type { ZoomTransform } from "d3-zoom";
import { themeColor } from "../ui/browser";
import { curveOf, direction, radiusOf, step } from "./geometry";
import { Lettering } from "./lettering";
import type { Edge, Item, Point, Scene, Vertex } from "./scene";

const MAX_DETAILED_EDGES = 800;
/** For how many nodes a caption is tried. */
const MAX_CAPTIONS = 400;
/** Up to so many in view, all get a caption that finds room. With more, ever fewer do, so that the graph stays visible. */
const ALL_CAPTIONED = { nodes: 100, edges: 150 };
const MIN_CAPTIONS = 12;
/** Among more nodes, only MIN_CAPTIONS are tried. */
const CROWD = 1000;

/** Paints what the camera sees, and returns how many items that is. */
export function paint(canvas: HTMLCanvasElement, scene: Scene, camera: ZoomTransform, density: number) {
  const pen = canvas.getContext("2d")!;
  pen.reset();
  pen.setTransform(camera.k * density, 0, 0, camera.k * density, camera.x * density, camera.y * density);

  const [left, top] = camera.invert([0, 0]).map((n) => n - 100);
  const [right, bottom] = camera.invert([canvas.width / density, canvas.height / density]).map((n) => n + 100);
  const outside = ({ x, y }: Point) => +(x < left) | (+(x > right) << 1) | (+(y < top) << 2) | (+(y > bottom) << 3);
  const vertices = scene.vertices.filter((vertex) => !outside(vertex));
  const edges = scene.edges.filter(({ from, to }) => !(outside(from) & outside(to)));

  const painter = new Painter(pen, scene, camera.k);
  const crowded = edges.length > MAX_DETAILED_EDGES;
  if (crowded) painter.hairlines(edges, density);
  const detailed = crowded ? edges.filter((edge) => painter.stressed(edge)).slice(0, MAX_DETAILED_EDGES) : edges;
  for (const edge of detailed) painter.edge(edge);
  for (const vertex of vertices) painter.vertex(vertex);

  pen.setTransform(density, 0, 0, density, 0, 0);
  const size = { width: canvas.width / density, height: canvas.height / density };
  painter.captions(new Lettering(pen, camera, size, themeColor("surface")), vertices, detailed);
  return vertices.length + edges.length;
}

class Painter {
  private colors = {
    line: themeColor("edge"),
    text: themeColor("text"),
    muted: themeColor("muted"),
    ground: themeColor("surface"),
    accent: themeColor("accent"),
  };

  constructor(
    private pen: CanvasRenderingContext2D,
    private scene: Scene,
    private scale: number,
  ) {}

  stressed(edge: Edge) {
    const { selected, matches } = this.scene;
    return selected === edge || selected === edge.from || selected === edge.to || matches?.has(edge);
  }

  /** Separate lines of at most one pixel are what a canvas draws fastest without a graphics card. */
  hairlines(edges: Edge[], density: number) {
    const { pen } = this;
    let current;
    pen.lineWidth = 0.99 / (this.scale * density);
    pen.globalAlpha = this.scene.matches ? 0.1 : Math.min(0.8, (30 * density) / Math.sqrt(edges.length));
    for (const { from, to, color = this.colors.line } of edges) {
      if (color !== current) pen.strokeStyle = current = color;
      pen.beginPath();
      pen.moveTo(from.x, from.y);
      pen.lineTo(to.x, to.y);
      pen.stroke();
    }
  }

  edge(edge: Edge) {
    const { pen, colors } = this;
    const [a, b, c, tip] = curveOf(edge);
    this.dim(edge);
    pen.strokeStyle = pen.fillStyle = this.stressed(edge) ? colors.accent : (edge.color ?? colors.line);
    pen.lineWidth = Math.max(edge === this.scene.selected ? 2.2 : edge.color ? 1.8 : 1.2, 0.7 / this.scale) * edge.size ** 2;
    pen.beginPath();
    pen.moveTo(a.x, a.y);
    pen.bezierCurveTo(b.x, b.y, c.x, c.y, tip.x, tip.y);
    pen.stroke();
    const head = 6 + 1.6 * pen.lineWidth;
    const back = direction(edge.to, tip);
    pen.beginPath();
    for (const { x, y } of [step(tip, back, -1.5), step(tip, back - 0.45, head), step(tip, back + 0.45, head)]) pen.lineTo(x, y);
    pen.fill();
  }

  vertex(vertex: Vertex) {
    const { colors } = this;
    const radius = Math.max(radiusOf(vertex), (1.6 * vertex.size) / this.scale);
    this.dim(vertex);
    if (vertex === this.scene.selected || this.scene.matches?.has(vertex)) {
      this.disc(vertex, radius + 5 / this.scale, colors.accent);
      this.disc(vertex, radius + (vertex === this.scene.selected ? 2.5 : 4) / this.scale, colors.ground);
    }
    this.disc(vertex, radius, vertex.color ?? colors.line);
    if (vertex.pinned) {
      this.disc(step(vertex, -0.8, radius), 6, colors.ground);
      this.disc(step(vertex, -0.8, radius), 4, colors.text);
    }
  }

  /** The selected node comes first, then the largest and best connected; relationships get the room that is left. */
  captions(lettering: Lettering, vertices: Vertex[], edges: Edge[]) {
    const { scene, colors } = this;
    const first = (item: Item) => +(item === scene.selected) + +!!scene.matches?.has(item);
    const named = vertices
      .filter((vertex) => vertex.caption)
      .sort((a, b) => first(b) - first(a) || b.size - a.size || b.degree - a.degree)
      .slice(0, vertices.length > CROWD ? MIN_CAPTIONS : MAX_CAPTIONS);
    const thinned = vertices.length > ALL_CAPTIONED.nodes;
    let left = Math.max(MIN_CAPTIONS, ALL_CAPTIONED.nodes * (ALL_CAPTIONED.nodes / vertices.length) ** 1.5);
    lettering.avoid(vertices);
    for (const vertex of named) {
      this.dim(vertex);
      const note = scene.note?.(vertex.entity);
      const inside = lettering.within(vertex, note ?? vertex.caption);
      if ((inside && !note) || (left < 1 && !first(vertex))) continue;
      const text = vertex.caption + (note && !inside ? ` · ${note}` : "");
      if (lettering.beside(vertex, text, colors.text, thinned && !first(vertex))) left--;
    }
    const few = !thinned && edges.length <= ALL_CAPTIONED.edges;
    const captioned = edges.filter((edge) => edge.caption && (few || this.stressed(edge)));
    for (const edge of captioned.sort((a, b) => +!!this.stressed(b) - +!!this.stressed(a))) {
      this.dim(edge);
      lettering.alongside(edge, edge.caption, this.stressed(edge) ? colors.accent : colors.muted);
    }
  }

  private dim(item: Item) {
    this.pen.globalAlpha = this.scene.matches?.has(item) === false ? 0.2 : 1;
  }

  private disc({ x, y }: Point, radius: number, color: string) {
    this.pen.fillStyle = color;
    this.pen.beginPath();
    this.pen.arc(x, y, radius, 0, 2 * Math.PI);
    this.pen.fill();
  }
}
