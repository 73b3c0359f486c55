// The colour, size and caption of each node and relationship: by a rule for the whole picture, else by its label or type.
import { type Entity, isNode, plain } from "../api/values";
import { clip } from "../ui/format";
import { choiceOf, colorOf, type Kind, mainLabel } from "./appearance";
import { Captions, MAX_CAPTION } from "./captions";
import { namesGroups, Scale } from "./scale";

/** A value for each node or relationship: one of its properties, or a column of its row. */
export interface Source {
  kind: Kind;
  name: string;
  /** The name without what qualifies it. */
  key: string;
  read(entity: Entity): unknown;
}

/** What decides the look of all nodes, or of all relationships, of one picture. */
export interface Rule {
  color?: Source;
  size?: Source;
  caption?: Source;
  /** Whether numbers are coloured as groups; by default their name decides. */
  asGroups?: boolean;
}

export interface Look {
  /** Absent for a relationship in the theme's colour. */
  color?: string;
  /** A factor on the usual radius or width. */
  size: number;
  caption: string;
}

type Styled = Look & { entity: Entity };

export const propertySource = (kind: Kind, key: string): Source => ({
  kind,
  key,
  name: key,
  read: ({ properties }) => (Object.hasOwn(properties, key) ? properties[key] : undefined),
});

const nameOf = ({ entity }: Styled) => (isNode(entity) ? mainLabel(entity) : entity.type);

const textOf = (value: unknown) => (value == null ? "" : clip(plain(value), MAX_CAPTION));

function scaleOf(items: Styled[], source: Source, title: string, asGroups: boolean) {
  const values = items.map(({ entity }) => source.read(entity));
  return { values, scale: new Scale(title, values, asGroups) };
}

/** Applies a rule, and returns the scale of its colours, if it has any. */
function apply(items: Styled[], { color, size, caption, asGroups }: Rule, prefix: string): Scale[] {
  if (caption) for (const item of items) item.caption = textOf(caption.read(item.entity));
  if (size) {
    const { values, scale } = scaleOf(items, size, "", false);
    items.forEach((item, i) => (item.size = scale.size(values[i])));
  }
  if (!color) return [];
  const { values, scale } = scaleOf(items, color, prefix + color.name, asGroups ?? namesGroups(color.key));
  items.forEach((item, i) => (item.color = scale.color(values[i])));
  return [scale];
}

/** Sets the look of all items of one kind, and returns the scales that explain their colours. */
export function style(kind: Kind, items: Styled[], rule: Rule): Scale[] {
  const captions = new Captions(kind === "node" ? items.map(({ entity }) => entity).filter(isNode) : []);
  const property = (key?: string | null) => (key ? propertySource(kind, key) : undefined);
  const scales = [...Map.groupBy(items, nameOf)].flatMap(([name, group]) => {
    const { color, size = 1, caption, colorBy, sizeBy } = choiceOf(kind, name);
    const [fill, type] = [kind === "node" ? colorOf(name) : color, clip(name, MAX_CAPTION)];
    for (const item of group) {
      item.color = fill;
      item.size = size;
      item.caption = caption === null ? "" : isNode(item.entity) ? captions.of(item.entity) : type;
    }
    const captioned = kind === "relationship" ? property(caption) : undefined;
    return apply(group, { color: property(colorBy), size: property(sizeBy), caption: captioned }, name ? name + "." : "");
  });
  const overall = apply(items, rule, "");
  return overall.length ? overall : scales;
}
