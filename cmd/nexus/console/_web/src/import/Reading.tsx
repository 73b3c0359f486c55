// How a file is read. These fields decide what its columns are, so each change is checked at once.
import { OF_MERGES, type Reading as Values, type Table } from "./mapping";
import { Field } from "./TableEditor";
import { FIELDS, type Option } from "./wording";

const CHOICES: Partial<Record<Option, Record<string, string>>> = {
  format: { csv: "CSV", edgelist: "edge list", json: "JSON", cypher: "Cypher", graphml: "GraphML" },
  decimal: { point: "point: 1,234.5", comma: "comma: 1.234,5" },
  dates: { dmy: "day first", mdy: "month first" },
  quotes: { double: "enclose a text", none: "are ordinary characters", partial: "are missing around a comma before a space" },
  comments: { skip: "are comments", keep: "are rows" },
  totals: { skip: "leave out", keep: "import" },
  empty: { keep: "keep", delete: "delete" },
  old_links: { keep: "keep", delete: "delete" },
  old_labels: { keep: "keep", delete: "delete" },
};

const OF_CELLS: Option[] = ["decimal", "dates", "null", "array_delimiter"];
const OF_TEXT: Option[] = ["header_line", "format", "encoding", "delimiter", "quotes", "totals", ...OF_CELLS];
const BY_FORMAT: Record<string, Option[]> = {
  json: ["format", "encoding", ...OF_CELLS],
  parquet: OF_CELLS,
  edgelist: [...OF_TEXT, "comments"],
  xlsx: ["header_line", "totals", ...OF_CELLS],
};
/** For a file that has no table to edit. */
const OF_GRAPHS: Option[] = ["label", "label_column", "type", "type_column", "from", "to"];

const PLACEHOLDERS: Partial<Record<Option, string>> = {
  names: "for a file without a header: id,name,…",
  comments: "ask if it matters",
  totals: "ask if it matters",
  relationship_key: "a property, or none for ends and type",
  empty: "ask if it matters",
  old_links: "ask if it matters",
  old_labels: "ask if it matters",
  encoding: "UTF-8, unless the file has a byte order mark",
};

interface Props {
  table?: Table;
  values: Values;
  merges: boolean;
  onChange(values: Values): void;
}

export function Reading({ table, values, merges, onChange }: Props) {
  const offered = table ? (BY_FORMAT[table.format] ?? OF_TEXT) : [...OF_TEXT, ...OF_GRAPHS];
  const given = (Object.keys(values) as Option[]).filter(
    (option) => values[option] && option !== "names" && !OF_MERGES.includes(option),
  );
  const advised = /--(format|encoding|delimiter|quotes|comments|decimal|dates|null)/.test(table?.problem ?? "");
  const numbered = table?.columns?.map((_, i) => `column${i + 1}`).join(",");
  function field(option: Option) {
    const [label, choices, value = ""] = [FIELDS[option], CHOICES[option], values[option]];
    const set = (text: string) => onChange({ [option]: text });
    const placeholder = PLACEHOLDERS[option] ?? "as found";
    if (!choices) return <Field key={option} label={label} value={value} placeholder={placeholder} onChange={set} />;
    return (
      <label key={option} class="field">
        {label}
        <select aria-label={label} value={value} onChange={(event) => set(event.currentTarget.value)}>
          {Object.entries({ "": placeholder, ...choices }).map(([choice, text]) => (
            <option key={choice} value={choice}>
              {text}
            </option>
          ))}
        </select>
      </label>
    );
  }
  return (
    <div class="mapping reading">
      {(offered.includes("header_line") || values.names) && (
        <>
          {numbered && (
            <label class="line">
              <input
                type="checkbox"
                checked={!!values.names}
                onChange={() => onChange({ names: values.names ? "" : numbered })}
              />
              The first row is data, not a header
            </label>
          )}
          {field("names")}
        </>
      )}
      <details open={!table || advised || given.length > 0}>
        <summary>Format, numbers and dates</summary>
        <div class="spread">{[...new Set([...offered, ...given])].map(field)}</div>
      </details>
      {merges && <div class="spread">{OF_MERGES.map(field)}</div>}
    </div>
  );
}
