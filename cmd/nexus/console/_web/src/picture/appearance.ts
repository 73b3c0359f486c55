// How each label and relationship type looks. The user's choices and the colours of labels are kept in the browser.
import type { GraphNode } from "../api/values";
import { recall, remember } from "../ui/browser";

/** Light enough for dark captions, in both themes. */
export const PALETTE = {
  blue: "#9db4ff",
  amber: "#ffc978",
  green: "#7fdcb9",
  pink: "#f9a3c3",
  violet: "#c9adfa",
  cyan: "#86d6f0",
  coral: "#ffa58f",
  lime: "#c3df82",
  sand: "#d9c3a5",
  grey: "#bcc4d4",
};

export const COLORS = Object.values(PALETTE);

/** Of each stored list; the oldest names are forgotten. */
const MAX_NAMES = 1000;
const MAX_NAME_LENGTH = 200;

export type Kind = "node" | "relationship";

export interface Choice {
  color?: string;
  /** A factor on the usual radius or width. */
  size?: number;
  /** A property key; null for no caption. */
  caption?: string | null;
  /** Property keys that override color and size. */
  colorBy?: string;
  sizeBy?: string;
}

const STORES = { node: "appearance", relationship: "typeAppearance" };

const load = <T>(store: string) => new Map(recall<[string, T][]>(store, []));

function save(store: string, names: Map<string, unknown>) {
  for (const name of names.keys()) if (names.size > MAX_NAMES) names.delete(name);
  remember(
    store,
    [...names].filter(([name]) => name.length <= MAX_NAME_LENGTH),
  );
}

const chosen = { node: load<Choice>(STORES.node), relationship: load<Choice>(STORES.relationship) };
const assigned = load<string>("colors");
/** The labels of the current database, whose colours should differ. */
let neighbours: string[] = [];

export const choiceOf = (kind: Kind, name: string): Choice => chosen[kind].get(name) ?? {};

/** Changes a choice; without one, it returns to the defaults. */
export function choose(kind: Kind, name: string, choice?: Choice) {
  const merged = { ...choiceOf(kind, name), ...choice };
  chosen[kind].delete(name);
  if (choice) chosen[kind].set(name, merged);
  save(STORES[kind], chosen[kind]);
  dispatchEvent(new Event("appearancechange"));
}

/** Gives each new label the colour that is rarest among `labels`. A label keeps its colour from then on. */
export function assignColors(labels: string[]) {
  neighbours = labels.slice(0, MAX_NAMES / 2);
  if (neighbours.every((label) => assigned.has(label))) return;
  for (const [label, color] of load<string>("colors")) assigned.set(label, color); // of other tabs
  const uses = COLORS.map((color) => neighbours.filter((label) => assigned.get(label) === color).length);
  for (const label of neighbours.filter((name) => !assigned.has(name))) {
    const rarest = uses.indexOf(Math.min(...uses));
    uses[rarest]++;
    assigned.set(label, COLORS[rarest]);
  }
  save("colors", assigned);
}

export function colorOf(label: string) {
  const known = choiceOf("node", label).color ?? (label ? assigned.get(label) : PALETTE.grey);
  if (known) return known;
  if (neighbours.length < MAX_NAMES / 2) assignColors([...neighbours, label]);
  return assigned.get(label) ?? COLORS[label.length % COLORS.length];
}

/** The label that decides how a node looks: the one styled last, else its first. */
export const mainLabel = ({ labels }: GraphNode) =>
  (labels.length > 1 && [...chosen.node.keys()].findLast((label) => labels.includes(label))) || (labels[0] ?? "");
