// What a picture contains and where it stands, with undo. It knows nothing of the screen.
import { type Entity, type GraphNode, isNode, plain, type Relationship, type Subgraph } from "../api/values";
import { clip } from "../ui/format";
import { colorOf, type Kind, mainLabel } from "./appearance";
import type { Layout } from "./layout.worker";
import type { Scale } from "./scale";
import { type Look, type Rule, style } from "./styling";

export interface Point {
  x: number;
  y: number;
}

export interface Vertex extends Point, Look {
  entity: GraphNode;
  pinned: boolean;
  degree: number;
}

export interface Edge extends Look {
  entity: Relationship;
  from: Vertex;
  to: Vertex;
  /** Keeps the relationships between the same nodes apart; 0 is straight. */
  bend: number;
}

export type Item = Vertex | Edge;

export const isVertex = (item: Item): item is Vertex => "x" in item;

const MAX_UNDO = 30;
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));

export class Scene {
  vertices: Vertex[] = [];
  edges: Edge[] = [];
  selected?: Item;
  /** What a search has found; all else is dimmed. */
  matches?: Set<Item>;
  layout: Layout = "force";
  rules: Record<Kind, Rule> = { node: {}, relationship: {} };
  /** What the colours mean, where values decide them. */
  scales: Record<Kind, Scale[]> = { node: [], relationship: [] };
  private past: { action: string; vertices: Vertex[]; edges: Edge[]; places: Point[] }[] = [];
  private deleted = new Set<Item>();

  /** With `note`, the scene is a schema: nodes are named by their labels, and the note is written on each item. */
  constructor(readonly note?: (entity: Entity) => string) {}

  get lastAction() {
    return this.past.at(-1)?.action;
  }

  /** Adds what is new, in a spiral around a point. */
  add(graph: Subgraph, around: Point = { x: 0, y: 0 }) {
    const byId = new Map(this.vertices.map((vertex) => [vertex.entity.id, vertex]));
    [...graph.nodes.values()]
      .filter(({ id }) => !byId.has(id))
      .forEach((entity, i) => {
        const [distance, angle] = [45 * Math.sqrt(i + 1), i * GOLDEN_ANGLE];
        byId.set(entity.id, {
          entity,
          size: 1,
          caption: "",
          pinned: false,
          degree: 0,
          x: around.x + distance * Math.cos(angle),
          y: around.y + distance * Math.sin(angle),
        });
      });
    const edges = new Map(this.edges.map((edge) => [edge.entity.id, edge]));
    for (const entity of graph.relationships.values()) {
      const [from, to] = [byId.get(entity.startNodeId), byId.get(entity.endNodeId)];
      if (from && to && !edges.has(entity.id)) edges.set(entity.id, { entity, from, to, bend: 0, size: 1, caption: "" });
    }
    this.show([...byId.values()], [...edges.values()]);
    return this;
  }

  /** Notes the present state as the one to which undoing an action returns. */
  checkpoint(action: string) {
    const { vertices, edges } = this;
    this.past = [...this.past, { action, vertices, edges, places: vertices.map(({ x, y }) => ({ x, y })) }].slice(-MAX_UNDO);
  }

  undo() {
    const before = this.past.pop();
    if (!before) return;
    before.vertices.forEach((vertex, i) => Object.assign(vertex, before.places[i]));
    this.show(before.vertices, before.edges);
  }

  hide(hidden: (item: Item) => boolean) {
    this.checkpoint("hide");
    this.show(
      this.vertices.filter((item) => !hidden(item)),
      this.edges.filter((item) => !hidden(item)),
    );
  }

  /** Removes what was deleted from the database. Undo does not bring it back. */
  forget(item: Item) {
    this.deleted.add(item);
    this.show(this.vertices, this.edges);
  }

  restyle() {
    const { vertices, edges, rules, note } = this;
    if (!note) {
      this.scales = { node: style("node", vertices, rules.node), relationship: style("relationship", edges, rules.relationship) };
      return;
    }
    for (const vertex of vertices) {
      vertex.color = colorOf(mainLabel(vertex.entity));
      vertex.caption = clip(mainLabel(vertex.entity), 28);
    }
    for (const edge of edges) edge.caption = note(edge.entity);
  }

  search(text: string) {
    const wanted = text.trim().toLowerCase();
    const found = ({ entity }: Item) =>
      [...(isNode(entity) ? entity.labels : [entity.type]), ...Object.values(entity.properties)].some((value) =>
        plain(value).toLowerCase().includes(wanted),
      );
    this.matches = wanted ? new Set([...this.vertices, ...this.edges].filter(found)) : undefined;
  }

  edgesOf(vertex: Vertex) {
    return this.edges.filter(({ from, to }) => from === vertex || to === vertex);
  }

  private show(vertices: Vertex[], edges: Edge[]) {
    this.vertices = vertices.filter((vertex) => !this.deleted.has(vertex));
    const present = new Set(this.vertices);
    this.edges = edges.filter((edge) => present.has(edge.from) && present.has(edge.to) && !this.deleted.has(edge));
    if (this.selected && !(isVertex(this.selected) ? present.has(this.selected) : this.edges.includes(this.selected)))
      this.selected = undefined;
    for (const vertex of this.vertices) vertex.degree = 0;
    for (const { from, to } of this.edges) {
      from.degree++;
      to.degree++;
    }
    spread(this.edges);
    this.restyle();
  }
}

function spread(edges: Edge[]) {
  const pairs = Map.groupBy(edges, ({ entity: { startNodeId: a, endNodeId: b } }) => (a < b ? `${a} ${b}` : `${b} ${a}`));
  for (const parallel of pairs.values()) {
    parallel.forEach((edge, i) => {
      const side = edge.from === parallel[0].from ? 1 : -1;
      edge.bend = (edge.from === edge.to ? i : side * (i - (parallel.length - 1) / 2)) * Math.min(1, 8 / parallel.length);
    });
  }
}
