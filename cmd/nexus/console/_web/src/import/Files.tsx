// What was dropped, and what each of its tables becomes.
import { X } from "lucide-preact";
import { useState } from "preact/hooks";
import type { Target } from "../api/query";
import { Badge, Button, Text } from "../ui/controls";
import { bytes, clip, count } from "../ui/format";
import { Notice } from "../ui/states";
import { type Job, topOf } from "./job";
import type { Table } from "./mapping";
import { Reading } from "./Reading";
import { summaryOf, TableEditor } from "./TableEditor";
import { inPageWords } from "./wording";

export function Files({ job, target }: { job: Job; target: Target }) {
  const [opened, open] = useState<string>();

  /** A file, or a table within one. A directory, archive or workbook that has tables is mapped through those. */
  function entry(path: string, table?: Table, members = 0) {
    const files = job.files.filter(({ name }) => topOf(name) === path);
    const mapped = !members || job.readings.has(path);
    const facts = [
      files.length && bytes(files.reduce((sum, { size }) => sum + size, 0)),
      members && count(members, "table"),
      table && !table.problem && count(table.rows, "row"),
      !table && !members && job.checked && "says itself what it becomes",
    ];
    return (
      <section key={path} class={files.length ? "file" : "file member"} aria-label={clip(path)}>
        <header class="line">
          <div class="row grow">
            <strong>
              <Text of={path.slice(path.indexOf("/") + 1)} />
            </strong>
            <small>{facts.filter(Boolean).join(" · ")}</small>
            {table && !table.problem && (
              <code class="wrap">
                <Text of={summaryOf(table)} length={300} />
              </code>
            )}
            {table?.edited && <Badge tone="accent">edited</Badge>}
          </div>
          {mapped && (
            <Button aria-expanded={opened === path} onClick={() => open(opened === path ? undefined : path)}>
              Mapping
            </Button>
          )}
          {[...(job.settings.sheets?.keys() ?? [])].some((workbook) => topOf(workbook) === path) && (
            <Button onClick={() => job.restoreSheets(path, target)}>All sheets</Button>
          )}
          {table && job.siblings(table).length > 0 && (
            <Button icon={X} label="Leave out this sheet" onClick={() => job.leaveOut(table, target)} />
          )}
          {files.length > 0 && (
            <Button icon={X} label="Remove this file" onClick={() => job.remove((file) => files.includes(file))} />
          )}
        </header>
        {table?.problem && (
          <Notice>
            <Text of={inPageWords(table.problem)} length={400} />
          </Notice>
        )}
        {mapped && opened === path && (
          <>
            <Reading
              table={table}
              values={job.readings.get(path) ?? {}}
              merges={job.settings.merge}
              onChange={(values) => job.read(path, values, target)}
            />
            {table && (table.columns || !table.problem) && <TableEditor table={table} onChange={(next) => job.edit(next)} />}
          </>
        )}
      </section>
    );
  }

  return (
    <fieldset disabled={job.busy === "importing"}>
      {[...new Set(job.files.map(({ name }) => topOf(name)))].flatMap((top) => {
        const own = job.tables.find(({ path }) => path === top);
        const members = job.tables.filter((table) => table !== own && topOf(table.path) === top);
        return [entry(top, own, own ? 0 : members.length), ...members.map((table) => entry(table.path, table))];
      })}
    </fieldset>
  );
}
