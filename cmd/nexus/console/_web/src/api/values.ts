// Cypher's values as the HTTP interface sends them.
import { clip } from "../ui/format";

declare global {
  interface JSON {
    rawJSON(text: string): unknown;
    isRawJSON(value: unknown): value is { rawJSON: string };
  }
}

export type Properties = Record<string, unknown>;

export interface GraphNode {
  id: number;
  elementId: string;
  labels: string[];
  properties: Properties;
}

export interface Relationship {
  id: number;
  elementId: string;
  type: string;
  startNodeId: number;
  endNodeId: number;
  properties: Properties;
}

export type Entity = GraphNode | Relationship;

/** Parses JSON, and keeps the text of numbers that JavaScript would change: large integers, and floats such as 1.0. */
export function parseExact(text: string): unknown {
  if (!/\d{16}|\.0+\b|\d[eE]/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_key, value, context?: { source: string }) =>
    typeof value === "number" && context && context.source !== String(value) ? JSON.rawJSON(context.source) : value,
  );
}

const isObject = (value: unknown): value is Properties => typeof value === "object" && value !== null;

/** The prefixes are those of an element id with the settings `nexus` and `neo4j`. */
function isEntity(value: unknown, prefixes: string[]): value is Properties {
  if (!isObject(value) || typeof value.id !== "number") return false;
  const { id, elementId } = value;
  return prefixes.some((prefix) => elementId === prefix + id) && isObject(value.properties);
}

export function isNode(value: unknown): value is GraphNode {
  return (
    isEntity(value, ["n:", "4:nexus:"]) && Array.isArray(value.labels) && value.labels.every((label) => typeof label === "string")
  );
}

export function isRelationship(value: unknown): value is Relationship {
  return (
    isEntity(value, ["r:", "5:nexus:"]) &&
    typeof value.type === "string" &&
    typeof value.startNodeId === "number" &&
    typeof value.endNodeId === "number"
  );
}

export function isPath(value: unknown): value is { nodes: GraphNode[]; relationships: Relationship[] } {
  if (!isObject(value) || Object.keys(value).length !== 2) return false;
  const { nodes, relationships } = value;
  if (!Array.isArray(nodes) || !Array.isArray(relationships) || nodes.length !== relationships.length + 1 || !nodes.every(isNode))
    return false;
  const joins = (r: Relationship, a: number, b: number) => r.startNodeId === nodes[a].id && r.endNodeId === nodes[b].id;
  return relationships.every((r, i) => isRelationship(r) && (joins(r, i, i + 1) || joins(r, i + 1, i)));
}

export const isNumber = (value: unknown) => typeof value === "number" || JSON.isRawJSON(value);

/** The nearest float to a number, and NaN for any other value. */
export const numberOf = (value: unknown) =>
  typeof value === "number" ? value : JSON.isRawJSON(value) ? Number(value.rawJSON) : NaN;

/** A text as it is, anything else as JSON. */
export const plain = (value: unknown) => (typeof value === "string" ? value : JSON.stringify(value ?? null));

/** A value in Cypher's notation, shortened to about `room` characters. */
export function preview(value: unknown, room = 240): string {
  if (typeof value === "string") return `"${clip(value, room)}"`;
  if (!isObject(value) || JSON.isRawJSON(value)) return plain(value);
  if (isNode(value) || isRelationship(value)) {
    const properties = Object.keys(value.properties).length ? " " + preview(value.properties, room) : "";
    return isNode(value) ? `(${clip(["", ...value.labels].join(":"))}${properties})` : `[:${clip(value.type)}${properties}]`;
  }
  const parts = [];
  for (const [key, item] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
    const part = room > 0 ? (typeof key === "string" ? clip(key) + ": " : "") + preview(item, room) : "…";
    parts.push(part);
    if (room <= 0) break;
    room -= part.length + 2;
  }
  return Array.isArray(value) ? `[${parts.join(", ")}]` : `{${parts.join(", ")}}`;
}

/** A label, type or property key as it is written in a query. */
export const quoted = (name: string) =>
  /^[A-Za-z_]\w*$/.test(name) ? name : "`" + name.replaceAll("`", "``").replace(/\\(?=\\*u)/g, "\\u005C") + "`";

const MAX_NODES = 50_000;
const MAX_RELATIONSHIPS = 150_000;

/** The distinct nodes and relationships in some values. */
export class Subgraph {
  nodes = new Map<number, GraphNode>();
  relationships = new Map<number, Relationship>();

  get size() {
    return this.nodes.size + this.relationships.size;
  }

  get full() {
    return this.nodes.size >= MAX_NODES || this.relationships.size >= MAX_RELATIONSHIPS;
  }

  collect(value: unknown): this {
    if (this.full) return this;
    if (isNode(value)) this.nodes.set(value.id, value);
    else if (isRelationship(value)) this.relationships.set(value.id, value);
    else if (isObject(value)) for (const item of Object.values(value)) this.collect(item);
    return this;
  }
}
