// Writes captions where they cover no other caption and no node. One that finds no room is left out until the user zooms in.
// All lengths here are pixels of the screen.
import type { ZoomTransform } from "d3-zoom";
import { along, curveOf, direction, distance, radiusOf, step } from "./geometry";
import type { Edge, Point, Vertex } from "./scene";

const INK = "#171a2b";
const CELL = 48;
/** Among this many nodes, those with a smaller radius may be written over: there would be no room at all. */
const SPECKS = { nodes: 200, radius: 3 };
/** Below this scale relationships have no captions. */
const MIN_EDGE_SCALE = 0.5;
/** A caption that finds no room is tried again with this many characters. */
const SHORT = 13;
const SPARSE_GAP = 22;
/** Where a caption may stand beside its node, the best first. */
const SIDES = [
  [0, 1],
  [0, -1],
  [1, 0],
  [-1, 0],
  [1, 1],
  [-1, 1],
  [1, -1],
  [-1, -1],
];

/** A rectangle by its centre and half its sides, with rounded corners: a disc has no sides. */
interface Shape extends Point {
  halfWidth: number;
  halfHeight: number;
  radius: number;
  owner?: Vertex;
}

function touch(a: Shape, b: Shape) {
  const [dx, dy] = [Math.abs(a.x - b.x) - a.halfWidth - b.halfWidth, Math.abs(a.y - b.y) - a.halfHeight - b.halfHeight];
  return Math.hypot(Math.max(dx, 0), Math.max(dy, 0)) <= a.radius + b.radius;
}

/** What is taken of the canvas, in a grid. */
class Space {
  private cells = new Map<number, Shape[]>();

  constructor(
    private width: number,
    private height: number,
  ) {}

  add(shape: Shape) {
    for (const cell of this.cellsOf(shape)) this.cells.set(cell, [...(this.cells.get(cell) ?? []), shape]);
  }

  /** Takes the room of all shapes, or of none. They may cover their owner's disc. */
  claim(shapes: Shape[], owner?: Vertex) {
    const inside = ({ x, y, halfWidth, halfHeight }: Shape) =>
      x >= halfWidth && y >= halfHeight && x + halfWidth <= this.width && y + halfHeight <= this.height;
    const blocks = (other: Shape, shape: Shape) => (!owner || other.owner !== owner) && touch(other, shape);
    const free = (shape: Shape) => this.cellsOf(shape).every((cell) => !this.cells.get(cell)?.some((o) => blocks(o, shape)));
    if (!shapes.every((shape) => (owner || inside(shape)) && free(shape))) return false;
    for (const shape of shapes) this.add(shape);
    return true;
  }

  private cellsOf({ x, y, halfWidth, halfHeight, radius }: Shape) {
    const span = (centre: number, half: number) =>
      [centre - half - radius, centre + half + radius].map((n) => Math.floor(n / CELL));
    const [[left, right], [top, bottom]] = [span(x, halfWidth), span(y, halfHeight)];
    const cells = [];
    for (let column = left; column <= right; column++) for (let row = top; row <= bottom; row++) cells.push(column * 4096 + row);
    return cells;
  }
}

const shorten = (text: string, length: number) =>
  text.length > length + 1 ? [...text].slice(0, length).join("").trimEnd() + "…" : text;

/** A text in two lines of similar length, if it has a space. */
function halves(text: string) {
  const spaces = [...text.matchAll(/ /g)].map(({ index }) => index);
  const at = spaces.sort((a, b) => Math.abs(a - text.length / 2) - Math.abs(b - text.length / 2))[0];
  return at ? [text.slice(0, at), text.slice(at + 1)] : undefined;
}

export class Lettering {
  private space: Space;
  private fontSize = 0;

  /** The pen must draw in pixels of the screen. */
  constructor(
    private pen: CanvasRenderingContext2D,
    private camera: ZoomTransform,
    size: { width: number; height: number },
    private ground: string,
  ) {
    this.space = new Space(size.width, size.height);
    Object.assign(pen, { textAlign: "center", textBaseline: "middle", lineJoin: "round", lineWidth: 3, strokeStyle: ground });
  }

  avoid(vertices: Vertex[]) {
    for (const owner of vertices) {
      const radius = radiusOf(owner) * this.camera.k;
      if (radius < SPECKS.radius && vertices.length > SPECKS.nodes) continue;
      this.space.add({ ...this.onScreen(owner), halfWidth: 0, halfHeight: 0, radius, owner });
    }
  }

  /** Writes a text on its node, and reports whether it fits. */
  within(vertex: Vertex, text: string) {
    const radius = radiusOf(vertex) * this.camera.k;
    if (radius < 10) return false;
    this.font(Math.max(9.5, 11 * this.camera.k));
    return [[text], halves(text)].some((lines) => {
      if (!lines) return false;
      const box = this.boxOf(lines, this.onScreen(vertex));
      if (Math.hypot(box.halfWidth, box.halfHeight - 0.3 * this.fontSize) > radius - 0.5) return false;
      return this.space.claim([box], vertex) && this.write(lines, box, INK, false);
    });
  }

  /** Writes a text next to its node: whole, in two lines, or shortened. A sparse one keeps later ones at a distance. */
  beside(vertex: Vertex, text: string, color: string, sparse: boolean) {
    this.font(Math.max(10.5, 11 * this.camera.k));
    const centre = this.onScreen(vertex);
    const reach = radiusOf(vertex) * this.camera.k + 2;
    const forms = [[text], text.length > SHORT ? halves(text) : undefined];
    const shortened = (sparse ? [SHORT] : [SHORT, SHORT / 2]).map((length) => [shorten(text, length)]);
    return [...(text.length > 20 ? forms.reverse() : forms), ...shortened].some((lines) => {
      if (!lines) return false;
      const box = this.boxOf(lines, centre);
      return SIDES.some(([across, down]) => {
        const away = across && down ? reach * Math.SQRT1_2 : reach;
        const placed = { ...box, x: centre.x + across * (away + box.halfWidth), y: centre.y + down * (away + box.halfHeight) };
        if (!this.space.claim([placed])) return false;
        if (sparse) this.space.add({ ...placed, radius: SPARSE_GAP });
        return this.write(lines, placed, color, true);
      });
    });
  }

  /** Writes a text along a relationship, as near to its middle as there is room. */
  alongside(edge: Edge, text: string, color: string) {
    const { pen, camera } = this;
    if (camera.k < MIN_EDGE_SCALE) return false;
    this.font(Math.max(8, 9 * camera.k));
    const curve = curveOf(edge);
    const [start, end] = [this.onScreen(curve[0]), this.onScreen(curve[3])];
    const loop = edge.from === edge.to;
    const width = pen.measureText(text).width + 2;
    if (!loop && width > distance(start, end) - 8) return false;
    const angle = loop ? 0 : start.x < end.x ? direction(start, end) : direction(end, start);
    const radius = 0.75 * this.fontSize;
    return (loop ? [0.5] : [0.5, 0.38, 0.62]).some((t) => {
      const middle = this.onScreen(along(curve, t));
      if (loop) middle.y -= radius;
      // A slanted text is covered by a chain of discs.
      const count = Math.ceil(width / radius);
      const discs = Array.from({ length: count + 1 }, (_, i) => step(middle, angle, (i / count - 0.5) * (width - radius / 2)));
      if (!this.space.claim(discs.map((point) => ({ ...point, halfWidth: 0, halfHeight: 0, radius })))) return false;
      pen.save();
      pen.translate(middle.x, middle.y);
      pen.rotate(angle);
      pen.fillStyle = this.ground;
      pen.fillRect(-width / 2 - 1, -this.fontSize / 2, width + 2, this.fontSize);
      pen.fillStyle = color;
      pen.fillText(text, 0, 0.5);
      pen.restore();
      return true;
    });
  }

  private onScreen({ x, y }: Point) {
    return { x: this.camera.applyX(x), y: this.camera.applyY(y) };
  }

  private font(size: number) {
    if (size !== this.fontSize) this.pen.font = `530 ${size}px Inter, sans-serif`;
    this.fontSize = size;
  }

  private boxOf(lines: string[], centre: Point): Shape {
    const width = Math.max(...lines.map((line) => this.pen.measureText(line).width));
    return { ...centre, halfWidth: width / 2 + 1, halfHeight: 0.58 * this.fontSize * lines.length, radius: 0.5 };
  }

  private write(lines: string[], { x, y }: Point, color: string, outlined: boolean) {
    this.pen.fillStyle = color;
    const heightOf = (line: number) => y + 0.5 + (line - (lines.length - 1) / 2) * 1.16 * this.fontSize;
    if (outlined) lines.forEach((line, i) => this.pen.strokeText(line, x, heightOf(i)));
    lines.forEach((line, i) => this.pen.fillText(line, x, heightOf(i)));
    return true;
  }
}
