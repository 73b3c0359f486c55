// The colour and the caption of each label. The user's choices are kept in the browser.
import { type GraphNode, plain } from "../api/values";
import { recall, remember } from "../ui/browser";
import { clip } from "../ui/format";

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

const COLORS = Object.values(PALETTE);
const USUAL_CAPTIONS = [/^name$/i, /^title$/i, /(name|title|label)$/i, /^id$/i, /id$/i, /./];

interface Choice {
  color?: string;
  caption?: string;
}

const chosen = new Map(recall<[string, Choice][]>("appearance", []));
const assigned = new Map<string, string>();

export function choose(label: string, choice: Choice) {
  const merged = { ...chosen.get(label), ...choice };
  chosen.delete(label);
  chosen.set(label, merged);
  remember("appearance", [...chosen]);
  dispatchEvent(new Event("appearancechange"));
}

export function colorOf(label: string) {
  if (!assigned.has(label)) assigned.set(label, label ? COLORS[assigned.size % COLORS.length] : PALETTE.grey);
  return chosen.get(label)?.color ?? assigned.get(label)!;
}

export const captionKeyOf = (label: string) => chosen.get(label)?.caption ?? "";

/** The label that decides how a node looks: the one styled last, else its first. */
export const mainLabel = ({ labels }: GraphNode) =>
  (labels.length > 1 && [...chosen.keys()].findLast((label) => labels.includes(label))) || (labels[0] ?? "");

export function captionOf(node: GraphNode) {
  const keys = Object.keys(node.properties);
  let key = captionKeyOf(mainLabel(node));
  for (const usual of USUAL_CAPTIONS) key ||= keys.find((candidate) => usual.test(candidate)) ?? "";
  return keys.includes(key) ? clip(plain(node.properties[key]), 28) : `#${node.id}`;
}
