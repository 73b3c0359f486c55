// Turns values into colours and sizes.
import { numberOf, plain } from "../api/values";
import { clip } from "../ui/format";
import { COLORS, PALETTE } from "./appearance";

/** From the least to the greatest value; all are light enough for dark captions. */
export const RAMP = ["#a8d8ff", "#b9a5f7", "#f58bb6", "#ff9a52"];
const SIZES = { least: 0.55, greatest: 1.9 };
/** Numbers with such a name stand for groups, not for amounts. */
const GROUP_NAME = /communit|component|cluster|partition|group|class|colou?r|(^|[\W_])id$/i;

export const namesGroups = (name: string) => GROUP_NAME.test(name) || /[a-z](Id|ID)$/.test(name);

const categoryOf = (value: unknown) => clip(plain(value), 200);

function mix(from: string, to: string, share: number) {
  const channel = (at: number) => {
    const [a, b] = [from, to].map((color) => parseInt(color.slice(at, at + 2), 16));
    return Math.round(a + (b - a) * share);
  };
  return "#" + [1, 3, 5].map((at) => channel(at).toString(16).padStart(2, "0")).join("");
}

/** The palette without its grey, which means "no value"; then hues that are far from their predecessors. */
const categoryColor = (index: number) =>
  index < COLORS.length - 1 ? COLORS[index] : `hsl(${Math.round((index * 137.508) % 360)} 65% ${index % 2 ? 68 : 80}%)`;

export class Scale {
  /** Set if all values are numbers. */
  readonly range?: [number, number];
  /** Each value with its number of uses, the most frequent first. */
  readonly categories: [string, number][];
  readonly missing: number;
  /** Whether colours follow the range, or else the categories. */
  readonly continuous: boolean;
  private places: Map<string, number>;
  private alphabetical?: Map<string, number>;

  constructor(
    readonly title: string,
    values: unknown[],
    asGroups: boolean,
  ) {
    const present = values.filter((value) => value != null);
    this.missing = values.length - present.length;
    const numbers = present.map(numberOf);
    if (numbers.length && numbers.every(Number.isFinite))
      this.range = [numbers.reduce((a, b) => Math.min(a, b)), numbers.reduce((a, b) => Math.max(a, b))];
    this.continuous = !!this.range && !asGroups;
    const groups = Map.groupBy(this.continuous ? [] : present, categoryOf);
    this.categories = [...groups]
      .map(([name, uses]): [string, number] => [name, uses.length])
      .sort(([a, m], [b, n]) => n - m || (a < b ? -1 : 1));
    this.places = new Map(this.categories.map(([name], i) => [name, i]));
  }

  color(value: unknown) {
    if (value == null) return PALETTE.grey;
    if (!this.continuous) return categoryColor(this.places.get(categoryOf(value)) ?? 0);
    const along = this.share(value) * (RAMP.length - 1);
    const stop = Math.min(Math.floor(along), RAMP.length - 2);
    return mix(RAMP[stop], RAMP[stop + 1], along - stop);
  }

  colorOfCategory(name: string) {
    return categoryColor(this.places.get(name)!);
  }

  /** A factor on the radius, such that the area grows with the value. Categories grow in alphabetical order. */
  size(value: unknown) {
    const share = value == null ? 0 : this.share(value);
    return Math.sqrt(SIZES.least ** 2 + share * (SIZES.greatest ** 2 - SIZES.least ** 2));
  }

  private share(value: unknown) {
    if (this.range) {
      const [least, greatest] = this.range;
      return greatest > least ? (numberOf(value) / 2 - least / 2) / (greatest / 2 - least / 2) : 0.25; // halves cannot overflow
    }
    this.alphabetical ??= new Map([...this.places.keys()].sort().map((name, i) => [name, i]));
    return this.alphabetical.size > 1 ? this.alphabetical.get(categoryOf(value))! / (this.alphabetical.size - 1) : 0.25;
  }
}
