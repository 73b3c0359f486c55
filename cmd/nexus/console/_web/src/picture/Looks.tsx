// The controls that style a picture: for all its nodes or relationships, and for one label or type.
import { Button, Dot, Select, Text } from "../ui/controls";
import { clip, number } from "../ui/format";
import { type Choice, choiceOf, choose, colorOf, type Kind, PALETTE } from "./appearance";
import { RAMP, type Scale } from "./scale";
import { propertySource, type Rule, type Source } from "./styling";

const SIZES = { small: 0.65, normal: 1, large: 1.4, "very large": 1.9 };
const MAX_CATEGORIES = 12;

interface RuleProps {
  kind: Kind;
  rule: Rule;
  columns: Source[];
  keys: string[];
  /** The scale of the rule's colours. */
  scale?: Scale;
  onChange(rule: Rule): void;
}

/** Colours, sizes and captions all nodes or relationships by a column or a property. */
export function RuleControls({ kind, rule, columns, keys, scale, onChange }: RuleProps) {
  const usual = kind === "node" ? "label" : "type";
  function picker(label: string, field: "color" | "size" | "caption") {
    const source = rule[field];
    const sources = [...columns, ...keys.map((key) => propertySource(kind, key))];
    const at = source && (columns.includes(source) ? columns.indexOf(source) : columns.length + keys.indexOf(source.key));
    const options = (title: string, from: number, to: number) =>
      from < to && (
        <optgroup label={title}>
          {sources.slice(from, to).map(({ name }, i) => (
            <option key={name} value={from + i}>
              {clip(name)}
            </option>
          ))}
        </optgroup>
      );
    return (
      <label class="setting">
        {label}
        <select
          aria-label={`${label} of all ${kind}s`}
          value={at ?? -1}
          onChange={({ currentTarget }) =>
            onChange({
              ...rule,
              [field]: sources[Number(currentTarget.value)],
              ...(field === "color" && { asGroups: undefined }),
            })
          }
        >
          <option value={-1}>by {usual}</option>
          {options("Columns", 0, columns.length)}
          {options("Properties", columns.length, sources.length)}
        </select>
      </label>
    );
  }
  return (
    <div class="settings">
      {picker("Colour", "color")}
      {picker(kind === "node" ? "Size" : "Width", "size")}
      {columns.length > 0 && picker("Caption", "caption")}
      {rule.color && scale?.range && (
        <label class="line muted">
          <input type="checkbox" checked={!scale.continuous} onChange={() => onChange({ ...rule, asGroups: scale.continuous })} />
          Each number is a group
        </label>
      )}
    </div>
  );
}

/** The look of one label or type, which the browser keeps. */
export function Looks({ kind, name, keys }: { kind: Kind; name: string; keys: string[] }) {
  const choice = choiceOf(kind, name);
  const change = (changed: Choice) => choose(kind, name, changed);
  const properties = (prefix: string) => keys.map((key): [string, string] => ["." + key, prefix + clip(key)]);
  const keyIn = (value: string) => (value.startsWith(".") ? value.slice(1) : undefined);
  const current = kind === "node" ? colorOf(name) : choice.color;
  return (
    <>
      <div class="swatches">
        {Object.entries(PALETTE).map(([label, color]) => (
          <button
            key={label}
            aria-label={label}
            aria-pressed={color === current && !choice.colorBy}
            style={{ background: color }}
            onClick={() => change({ color, colorBy: undefined })}
          />
        ))}
      </div>
      <div class="settings">
        <Select
          label="Colour"
          options={[["", "one colour"], ...properties("by ")]}
          value={choice.colorBy ? "." + choice.colorBy : ""}
          onChange={(value) => change({ colorBy: keyIn(value) })}
        />
        <Select
          label={kind === "node" ? "Size" : "Width"}
          options={[...Object.entries(SIZES).map(([text, size]): [string, string] => [String(size), text]), ...properties("by ")]}
          value={choice.sizeBy ? "." + choice.sizeBy : String(choice.size ?? 1)}
          onChange={(value) => change({ sizeBy: keyIn(value), size: keyIn(value) === undefined ? Number(value) : undefined })}
        />
        <Select
          label="Caption"
          options={[["", kind === "node" ? "automatic" : "the type"], ["none", "no caption"], ...properties("")]}
          value={choice.caption === null ? "none" : choice.caption ? "." + choice.caption : ""}
          onChange={(value) => change({ caption: value === "none" ? null : keyIn(value) })}
        />
      </div>
      {Object.keys(choice).length > 0 && <Button onClick={() => choose(kind, name)}>Reset</Button>}
    </>
  );
}

const figure = new Intl.NumberFormat("en", { maximumSignificantDigits: 4 }).format;

/** Says what the colours of a scale mean. */
export function ColorKey({ scale }: { scale: Scale }) {
  const { title, range, categories, missing } = scale;
  const entry = (text: string, color: string, uses: number) => (
    <div key={text} class="line">
      <Dot color={color} />
      <Text of={text} length={28} />
      <small>{number(uses)}</small>
    </div>
  );
  return (
    <div class="color-key" role="group" aria-label={`Colours of ${clip(title)}`}>
      <small>
        <Text of={title} length={36} />
      </small>
      {scale.continuous && range && (
        <div class="line">
          {figure(range[0])}
          <span class="ramp grow" style={{ background: `linear-gradient(90deg, ${RAMP.join()})` }} />
          {figure(range[1])}
        </div>
      )}
      {categories.slice(0, MAX_CATEGORIES).map(([name, uses]) => entry(name, scale.colorOfCategory(name), uses))}
      {categories.length > MAX_CATEGORIES && <small>and {number(categories.length - MAX_CATEGORIES)} more</small>}
      {missing > 0 && entry("no value", PALETTE.grey, missing)}
    </div>
  );
}
