// Draws a scene on a canvas, with less detail the more there is to see.
import type { ZoomTransform } from "d3-zoom";
import { themeColor } from "../ui/browser";
import { clip } from "../ui/format";
import { along, curveOf, direction, distance, RADIUS, step } from "./geometry";
import type { Edge, Item, Point, Scene, Vertex } from "./scene";

const MAX_DETAILED_EDGES = 800;
/** Below this scale, texts that shrink with the picture cannot be read. */
const MIN_TEXT_SCALE = 0.7;
const MAX_TAGS = 60;
const INK = "#171a2b";

/** Paints what the camera sees, and returns how many items that is. */
export function paint(canvas: HTMLCanvasElement, scene: Scene, camera: ZoomTransform, density: number) {
  const pen = canvas.getContext("2d")!;
  pen.reset();
  pen.setTransform(camera.k * density, 0, 0, camera.k * density, camera.x * density, camera.y * density);
  pen.textAlign = "center";
  pen.textBaseline = "middle";
  pen.lineJoin = "round";

  const [left, top] = camera.invert([0, 0]).map((n) => n - 100);
  const [right, bottom] = camera.invert([canvas.width / density, canvas.height / density]).map((n) => n + 100);
  const outside = ({ x, y }: Point) => +(x < left) | (+(x > right) << 1) | (+(y < top) << 2) | (+(y > bottom) << 3);
  const vertices = scene.vertices.filter((vertex) => !outside(vertex));
  const edges = scene.edges.filter(({ from, to }) => !(outside(from) & outside(to)));

  const painter = new Painter(pen, scene, camera.k);
  const crowded = edges.length > MAX_DETAILED_EDGES;
  if (crowded) painter.hairlines(edges, density);
  for (const edge of crowded ? edges.filter((edge) => painter.stressed(edge)).slice(0, MAX_DETAILED_EDGES) : edges)
    painter.edge(edge);
  for (const vertex of vertices) painter.vertex(vertex);
  if (camera.k < MIN_TEXT_SCALE) painter.tags(vertices);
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
    pen.strokeStyle = this.colors.line;
    pen.lineWidth = 0.99 / (this.scale * density);
    pen.globalAlpha = this.scene.matches ? 0.1 : Math.min(0.8, (30 * density) / Math.sqrt(edges.length));
    for (const { from, to } of edges) {
      pen.beginPath();
      pen.moveTo(from.x, from.y);
      pen.lineTo(to.x, to.y);
      pen.stroke();
    }
  }

  edge(edge: Edge) {
    const { pen, colors } = this;
    const curve = curveOf(edge);
    const [a, b, c, tip] = curve;
    this.dim(edge);
    pen.strokeStyle = pen.fillStyle = this.stressed(edge) ? colors.accent : colors.line;
    pen.lineWidth = Math.max(edge === this.scene.selected ? 2.2 : 1.2, 0.7 / this.scale);
    pen.beginPath();
    pen.moveTo(a.x, a.y);
    pen.bezierCurveTo(b.x, b.y, c.x, c.y, tip.x, tip.y);
    pen.stroke();
    const back = direction(edge.to, tip);
    pen.beginPath();
    for (const { x, y } of [step(tip, back, -1.5), step(tip, back - 0.45, 8), step(tip, back + 0.45, 8)]) pen.lineTo(x, y);
    pen.fill();
    if (this.scale < MIN_TEXT_SCALE) return;

    const middle = along(curve, 0.5);
    const room = edge.from === edge.to ? 30 : Math.max(3, Math.floor((distance(a, tip) - 20) / 5));
    pen.save();
    pen.translate(middle.x, middle.y - (edge.from === edge.to ? 9 : 0));
    pen.rotate(a.x < tip.x ? direction(a, tip) : direction(tip, a));
    pen.font = "500 9px Inter, sans-serif";
    const text = this.scene.note?.(edge.entity) ?? clip(edge.entity.type, Math.min(room, 30));
    const width = Math.min(pen.measureText(text).width, 5 * room) + 4;
    pen.fillStyle = colors.ground;
    pen.fillRect(-width / 2, -5, width, 10);
    pen.fillStyle = this.stressed(edge) ? colors.accent : colors.muted;
    pen.fillText(text, 0, 0.5, width - 4);
    pen.restore();
  }

  vertex(vertex: Vertex) {
    const { pen, colors } = this;
    const radius = Math.max(RADIUS, 1.6 / this.scale);
    this.dim(vertex);
    if (vertex === this.scene.selected || this.scene.matches?.has(vertex)) {
      this.disc(vertex, radius + 5 / this.scale, colors.accent);
      this.disc(vertex, radius + (vertex === this.scene.selected ? 2.5 : 4) / this.scale, colors.ground);
    }
    this.disc(vertex, radius, vertex.color);
    if (vertex.pinned) {
      this.disc(step(vertex, -0.8, RADIUS), 6, colors.ground);
      this.disc(step(vertex, -0.8, RADIUS), 4, colors.text);
    }
    if (this.scale < MIN_TEXT_SCALE) return;

    pen.font = "550 11px Inter, sans-serif";
    const note = this.scene.note?.(vertex.entity);
    const fits = !note && pen.measureText(vertex.caption).width < 2 * RADIUS - 5;
    pen.fillStyle = INK;
    pen.fillText(note ?? (fits ? vertex.caption : initials(vertex.caption)), vertex.x, vertex.y + 0.5, 2 * RADIUS - 5);
    if (fits) return;
    pen.strokeStyle = colors.ground;
    pen.lineWidth = 4;
    pen.fillStyle = colors.text;
    pen.strokeText(vertex.caption, vertex.x, vertex.y + RADIUS + 13, 180);
    pen.fillText(vertex.caption, vertex.x, vertex.y + RADIUS + 13, 180);
  }

  /** Captions of a fixed size, for the best connected nodes first, where there is room. */
  tags(vertices: Vertex[]) {
    const { pen, scale, scene } = this;
    const candidates = vertices.filter((vertex) => scene.matches?.has(vertex) ?? true).sort((a, b) => b.degree - a.degree);
    const placed: (Point & { width: number })[] = [];
    pen.scale(1 / scale, 1 / scale);
    Object.assign(pen, {
      font: "550 11px Inter, sans-serif",
      globalAlpha: 1,
      lineWidth: 3,
      strokeStyle: this.colors.ground,
      fillStyle: this.colors.text,
    });
    for (const vertex of candidates.slice(0, candidates.length > 1000 ? MAX_TAGS / 5 : MAX_TAGS)) {
      const text = vertex.caption + (scene.note ? ` · ${scene.note(vertex.entity)}` : "");
      const [x, y, width] = [vertex.x * scale, (vertex.y + RADIUS) * scale + 9, Math.min(180, pen.measureText(text).width)];
      if (placed.some((other) => Math.abs(other.y - y) < 20 && Math.abs(other.x - x) < (other.width + width) / 2 + 10)) continue;
      placed.push({ x, y, width });
      pen.strokeText(text, x, y, 180);
      pen.fillText(text, x, y, 180);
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

const initials = (text: string) => (text.match(/(?<![\p{L}\p{N}])[\p{L}\p{N}]/gu) ?? []).slice(0, 2).join("").toUpperCase();
