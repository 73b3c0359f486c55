// What a node is called: by the property that the user chose for its label, or else by one that tells the label's nodes apart.
import { type GraphNode, isNumber, plain } from "../api/values";
import { clip } from "../ui/format";
import { choiceOf, mainLabel } from "./appearance";

export const MAX_CAPTION = 36;
/** How many nodes of a label, and how many of their keys, are compared. */
const SAMPLE_NODES = 200;
const SAMPLE_KEYS = 100;
/** The share of nodes that must have a value of their own. */
const DISTINCT_ENOUGH = 0.7;
/** A longer id is most likely generated, and means less to people than any name. */
const MAX_READABLE_ID = 16;

/** Words before "name" that still mean the node itself, unlike the shipName of an order. */
const OWN_NAME = /^(full|display|company|business|legal|organi[sz]ation|user|screen|nick|file|host|short|common)name$/;

const fold = (name: string) => name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");

/** One property, or the first and the last name. */
type Candidate = string[];

function textOf({ properties }: GraphNode, keys: Candidate) {
  const values = keys.filter((key) => Object.hasOwn(properties, key)).map((key) => properties[key]);
  return values.map((value) => (typeof value === "string" || isNumber(value) ? plain(value).slice(0, 200).trim() : "")).join(" ");
}

/** How well a key names the nodes of a label; lower is better. */
function rank(key: string, label: string, length: number) {
  const [name, own] = [fold(key), fold(label)];
  const suffix = name.startsWith(own) ? name.slice(own.length) : name;
  if (suffix === "name") return 0;
  if (OWN_NAME.test(name)) return 2;
  if (["title", "label", "caption", "subject"].includes(suffix)) return 3;
  if (name === own || (suffix !== name && suffix === "description" && length <= MAX_CAPTION)) return 4;
  if (["id", "number", "no", "code", "key", "email"].includes(suffix))
    return length <= MAX_READABLE_ID || suffix === "email" ? 5 : 7;
  if (/(name|title)$/.test(name)) return 6;
  return name.endsWith("id") ? 9 : 8;
}

/** The candidates for a label: first those that tell its nodes apart, each group by rank. */
function candidatesOf(label: string, nodes: GraphNode[]): Candidate[] {
  const keys = [...new Set(nodes.flatMap(({ properties }) => Object.keys(properties)))].slice(0, SAMPLE_KEYS);
  const first = keys.find((key) => /^(first|given|fore)name$/.test(fold(key)));
  const last = keys.find((key) => /^(last|family|sur)name$/.test(fold(key)));
  return [...keys.map((key) => [key]), ...(first && last ? [[first, last]] : [])]
    .map((candidate) => {
      const texts = nodes.map((node) => textOf(node, candidate)).filter(Boolean);
      const length = Math.max(0, ...texts.map((text) => text.length));
      // The one added lets two nodes share a name.
      const distinct = (new Set(texts).size + 1) / nodes.length >= DISTINCT_ENOUGH;
      return { candidate, length, order: (distinct ? 0 : 10) + (candidate.length > 1 ? 1 : rank(candidate[0], label, length)) };
    })
    .filter(({ length }) => length > 0)
    .sort((a, b) => a.order - b.order)
    .map(({ candidate }) => candidate);
}

/** The captions of nodes that are shown together. */
export class Captions {
  private samples = new Map<string, GraphNode[]>();
  private candidates = new Map<string, Candidate[]>();

  constructor(nodes: Iterable<GraphNode>) {
    for (const node of nodes) {
      const label = node.labels[0] ?? "";
      const sample = this.samples.get(label) ?? [];
      if (sample.length < SAMPLE_NODES) this.samples.set(label, sample).get(label)!.push(node);
    }
  }

  of(node: GraphNode) {
    const { caption } = choiceOf("node", mainLabel(node));
    const text = caption ? Object.hasOwn(node.properties, caption) && plain(node.properties[caption]) : this.automatic(node);
    return text ? clip(text, MAX_CAPTION) : `#${node.id}`;
  }

  private automatic(node: GraphNode) {
    const label = node.labels[0] ?? "";
    const sample = this.samples.get(label);
    if (sample && !this.candidates.has(label)) this.candidates.set(label, candidatesOf(label, sample));
    const named = (candidates: Candidate[]) => candidates.find((candidate) => textOf(node, candidate));
    const best = named(this.candidates.get(label) ?? []) ?? named(candidatesOf(label, [node]));
    return best && textOf(node, best);
  }
}

/** The caption of a node that is shown alone. */
export const captionOf = (node: GraphNode) => new Captions([node]).of(node);
