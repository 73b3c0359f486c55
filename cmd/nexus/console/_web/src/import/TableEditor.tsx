// The mapping of one table, with the fields that change it.
import { Plus, X } from "lucide-preact";
import { Badge, Button, Segments, Text } from "../ui/controls";
import { clip } from "../ui/format";
import { Notice } from "../ui/states";
import { Table as Grid } from "../ui/Table";
import type { Column, Link, Table } from "./mapping";

const TYPES = [
  "string",
  "long",
  "double",
  "boolean",
  "date",
  "localdatetime",
  "datetime",
  "localtime",
  "time",
  "duration",
  "point",
  "string[]",
  "long[]",
  "double[]",
];
const MAX_LINKS = 50;

interface Props {
  table: Table;
  onChange(table: Table): void;
}

interface FieldProps {
  label: string;
  value?: string;
  placeholder?: string;
  onChange(value: string): void;
}

/** It reports a value when it is complete, so that a label that is being retyped keeps what refers to it. */
export function Field({ label, value = "", placeholder, onChange }: FieldProps) {
  return (
    <label class="field">
      {label}
      <input
        key={value}
        defaultValue={value}
        placeholder={placeholder}
        autocomplete="off"
        spellcheck={false}
        onChange={(event) => onChange(event.currentTarget.value)}
      />
    </label>
  );
}

interface ColumnChoiceProps {
  label: string;
  table: Table;
  value?: string;
  /** The text of the option for no column, if there is one. */
  none?: string;
  onChange(column: string): void;
}

function ColumnChoice({ label, table, value = "", none, onChange }: ColumnChoiceProps) {
  const names = new Set([...(table.columns ?? []).map(({ name }) => name), value].filter(Boolean));
  return (
    <label class="field">
      {label}
      <select aria-label={label} value={value} onChange={(event) => onChange(event.currentTarget.value)}>
        {none && <option value="">{none}</option>}
        {[...names].map((name) => (
          <option key={name} value={name}>
            {clip(name)}
          </option>
        ))}
      </select>
    </label>
  );
}

/** In the notation of Cypher's patterns. */
export function summaryOf({ labels, label_column, links = [], from, to, type, type_column }: Table) {
  if (from && to) return `(:${from.target})-[:${type_column ? `$(${type_column})` : (type ?? "")}]->(:${to.target})`;
  const node = `(:${[...(labels ?? []), ...(label_column ? [`$(${label_column})`] : [])].join(":")})`;
  return node + links.map((link) => `-[:${link.type}]->(:${link.target})`).join(", ");
}

export function TableEditor({ table, onChange }: Props) {
  const { file, path, format, rows, samples, problem, columns = [], links = [] } = table;
  function become(kind: string) {
    if ((kind === "Nodes") === !table.from) return;
    const end = (i: number) => ({ column: (links[i]?.column ?? columns[i]?.name) || "", target: links[i]?.target ?? "" });
    const stored = columns.map((column) => ({ ...column, property: column.property || column.name }));
    const plain = { file, path, format, rows, samples, problem, columns: stored };
    onChange(kind === "Nodes" ? plain : { ...plain, from: end(0), to: end(1) });
  }
  return (
    <div class="mapping">
      <div class="row">
        <small>Each row becomes</small>
        <Segments
          label="Rows become"
          options={["Nodes", "Relationships"]}
          value={table.from ? "Relationships" : "Nodes"}
          onChange={become}
        />
      </div>
      {table.from ? <Relationships table={table} onChange={onChange} /> : <Nodes table={table} onChange={onChange} />}
      {(table.from || links.length > 0) && (
        <label class="line muted">
          <input
            type="checkbox"
            checked={!!table.creates_ends}
            onChange={() => onChange({ ...table, creates_ends: !table.creates_ends })}
          />
          Create the nodes that no file has, instead of finding them in the database
        </label>
      )}
      {table.columns ? (
        <Columns table={table} onChange={onChange} />
      ) : (
        <Notice>The files have too many columns to list these.</Notice>
      )}
    </div>
  );
}

function Nodes({ table, onChange }: Props) {
  const { links = [] } = table;
  const setLink = (i: number, change: Partial<Link>) => onChange({ ...table, links: links.with(i, { ...links[i], ...change }) });
  return (
    <>
      <div class="spread">
        <Field
          label="Label"
          value={table.labels?.join(":")}
          onChange={(text) => onChange({ ...table, labels: text.split(":") })}
        />
        <ColumnChoice
          label="More labels from"
          table={table}
          none="no column"
          value={table.label_column}
          onChange={(label_column) => onChange({ ...table, label_column })}
        />
        <ColumnChoice
          label="Found by"
          table={table}
          none="no column"
          value={table.id}
          onChange={(id) => onChange({ ...table, id })}
        />
      </div>
      {links.map(({ column, type, target }, i) => (
        <div key={i} class="spread" role="group" aria-label={`Link ${i + 1}`}>
          <ColumnChoice label="Link by" table={table} value={column} onChange={(column) => setLink(i, { column })} />
          <Field label="With the type" value={type} onChange={(type) => setLink(i, { type })} />
          <div class="line">
            <Field label="To the label" value={target} onChange={(target) => setLink(i, { target })} />
            <Button icon={X} label="Remove this link" onClick={() => onChange({ ...table, links: links.toSpliced(i, 1) })} />
          </div>
        </div>
      ))}
      <div class="row">
        <Button
          icon={Plus}
          disabled={links.length >= MAX_LINKS || !table.columns}
          onClick={() => onChange({ ...table, links: [...links, { column: table.columns![0].name, type: "", target: "" }] })}
        >
          Add a link
        </Button>
      </div>
    </>
  );
}

function Relationships({ table, onChange }: Props) {
  const end = (side: "from" | "to", word: string) => {
    const link = table[side]!;
    return (
      <div class="spread">
        <ColumnChoice
          label={`${word} column`}
          table={table}
          value={link.column}
          onChange={(column) => onChange({ ...table, [side]: { ...link, column } })}
        />
        <Field
          label={`${word} label`}
          value={link.target}
          onChange={(target) => onChange({ ...table, [side]: { ...link, target } })}
        />
      </div>
    );
  };
  return (
    <>
      <div class="spread">
        <ColumnChoice
          label="Type from"
          table={table}
          none="no column"
          value={table.type_column}
          onChange={(type_column) => onChange({ ...table, type_column })}
        />
        {!table.type_column && <Field label="Type" value={table.type} onChange={(type) => onChange({ ...table, type })} />}
      </div>
      {end("from", "Start")}
      {end("to", "End")}
    </>
  );
}

function Columns({ table, onChange }: Props) {
  const columns = table.columns!;
  const roles = new Map([
    [table.from?.column, "the start"],
    [table.to?.column, "the end"],
    [table.type_column, "the type"],
    [table.label_column, "the labels"],
  ]);
  const set = (column: Column, change: Partial<Column>) =>
    onChange({
      ...table,
      columns: columns.map((other) =>
        other === column ? { ...column, property: column.property || column.name, ...change } : other,
      ),
    });
  return (
    <div class="card">
      <Grid
        rows={columns}
        size={20}
        empty=""
        columns={{
          Columns: ({ name }) => <Text of={name} length={40} />,
          Values: (column) => (
            <span class="samples">
              {table.samples?.[columns.indexOf(column)]?.map((sample) => (
                <Text key={sample} of={sample} length={22} />
              ))}
            </span>
          ),
          Type: (column) =>
            roles.has(column.name) ? (
              <Badge>{roles.get(column.name)}</Badge>
            ) : (
              <select
                aria-label={`Type of ${clip(column.name)}`}
                value={column.declared ?? ""}
                onChange={(event) => set(column, { declared: event.currentTarget.value || undefined })}
              >
                <option value="">{column.declared ? "as found" : `${column.type}, as found`}</option>
                {TYPES.map((type) => (
                  <option key={type}>{type}</option>
                ))}
                <option value="ignore">leave out</option>
              </select>
            ),
          Property: (column) =>
            !roles.has(column.name) &&
            column.declared !== "ignore" && (
              <input
                key={column.name + column.property}
                aria-label={`Property of ${clip(column.name)}`}
                defaultValue={column.property}
                spellcheck={false}
                onChange={(event) => set(column, { property: event.currentTarget.value.trim() || column.name })}
              />
            ),
        }}
      />
    </div>
  );
}
