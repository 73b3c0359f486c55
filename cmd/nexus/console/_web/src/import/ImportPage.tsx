// Importing files that are dropped anywhere on the console.
import { Check, FileUp, X } from "lucide-preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { Target } from "../api/query";
import { OVERVIEW } from "../graph/Welcome";
import { Badge, Button, Card, FileButton, Text } from "../ui/controls";
import { bytes, clip, count, number } from "../ui/format";
import { useCounter } from "../ui/hooks";
import { Notice, ProblemNotice, Progress, State } from "../ui/states";
import { Table } from "../ui/Table";
import { Job } from "./job";
import type { Report } from "./mapping";
import { summaryOf, TableEditor } from "./TableEditor";

const MAX_NOTES = 200;

/** Takes files that are dropped on the window, before the editor or the browser does. Returns whether some are above it. */
function useDroppedFiles(onFiles: (files: File[]) => void) {
  const [above, setAbove] = useState(false);
  useLayoutEffect(() => {
    function handle(event: DragEvent) {
      if (!event.dataTransfer?.types.includes("Files")) return;
      event.preventDefault();
      event.stopPropagation();
      setAbove(event.type === "dragover" || (event.type === "dragleave" && !!event.relatedTarget));
      if (event.type === "drop") onFiles([...event.dataTransfer.files]);
    }
    const listening = new AbortController();
    for (const name of ["dragover", "dragleave", "drop"] as const)
      addEventListener(name, handle, { capture: true, signal: listening.signal });
    return () => listening.abort();
  }, [onFiles]);
  return above;
}

const show = (page: string) => location.assign("#/" + page);

const totalsOf = ({ nodes, relationships, statements }: Report) =>
  `${count(nodes, "node")}, ${count(relationships, "relationship")}${statements ? `, ${count(statements, "statement")}` : ""}`;

const placeOf = ({ key, database }: Target) => (key.id ? `${key.name} / ` : "") + database;

/** It stays alive behind the other pages, with its files and its running import. */
export function ImportPage({ hidden, target }: { hidden: boolean; target: Target }) {
  const [, changed] = useCounter();
  const [job] = useState(() => new Job(changed));
  const add = (files: File[]) => job.add(files, target);
  const above = useDroppedFiles((files) => {
    show("import");
    return add(files);
  });
  const { files, finished, problem } = job;
  const choose = (text: string, kind?: "primary") => (
    <FileButton multiple icon={FileUp} kind={kind} disabled={job.busy === "importing"} onFiles={add}>
      {text}
    </FileButton>
  );
  return (
    <>
      {above && <div class="drop">Drop the files to see what they would become</div>}
      {!hidden && (
        <div class="page import">
          {files.length ? (
            <>
              <Summary job={job} target={target} />
              {job.checked && <Findings report={job.checked.report} />}
              <Card title="Files" tools={choose("Add files…")}>
                <Files job={job} />
              </Card>
              <Options job={job} />
            </>
          ) : (
            <>
              <ProblemNotice problem={problem} />
              <section class="card">
                {finished ? (
                  <State icon={Check} title={`Imported ${totalsOf(finished.report)}`} tone="good">
                    <p>
                      Into <Text of={placeOf(finished.target)} />.
                      {!!finished.report.merged &&
                        ` ${number(finished.report.merged)} more were there already, and were updated.`}
                      {finished.report.bad_lines > 0 && ` Left out: ${count(finished.report.bad_lines, "bad line")}.`}
                    </p>
                    <div class="row">
                      <Button
                        kind="primary"
                        onClick={() =>
                          show("graph?" + new URLSearchParams({ database: finished.target.database, query: OVERVIEW }))
                        }
                      >
                        Query the graph
                      </Button>
                      {choose("Import more…")}
                    </div>
                  </State>
                ) : (
                  <State icon={FileUp} title="Drop files here">
                    <p>
                      CSV, edge lists, JSON, GraphML or Cypher scripts. You see what they would become, and can change that,
                      before anything is written.
                    </p>
                    {choose("Choose files…", "primary")}
                    <small>
                      For large files, Parquet, xlsx and archives, use <code>nexus import</code>.
                    </small>
                  </State>
                )}
              </section>
              {finished && <Findings report={finished.report} />}
            </>
          )}
        </div>
      )}
    </>
  );
}

function Summary({ job, target }: { job: Job; target: Target }) {
  const { busy, problem } = job;
  const sameTarget = job.checked?.target.key.id === target.key.id && job.checked.target.database === target.database;
  const checked = sameTarget || busy === "importing" ? job.checked : undefined;
  const blocked = !!checked?.report.bad_lines && !job.settings.skip;
  function outlook() {
    if (busy) return busy === "checking" ? "Nothing is written." : "It goes on while you look at other pages.";
    if (checked?.attempted) return "The import has not finished. Trying again writes nothing twice.";
    if (blocked) return "Correct the bad lines or the mapping, or choose to leave them out.";
    return checked ? "Nothing has been written yet." : "Check the files and the mapping to see what they would become.";
  }
  return (
    <section class="card pinned" aria-label="Import">
      <header class="summary line">
        <div class="grow" role="status">
          <h1>
            {checked ? totalsOf(checked.report) : count(job.files.length, "file")} for{" "}
            <Text of={placeOf(checked?.target ?? target)} />
          </h1>
          <p class="muted">{outlook()}</p>
        </div>
        {busy && <Progress />}
        <div class="row">
          <Button disabled={busy === "importing"} onClick={() => job.remove(() => true)}>
            Discard
          </Button>
          <Button kind={checked ? undefined : "primary"} disabled={!!busy} onClick={() => job.check(target)}>
            Check
          </Button>
          <Button kind={checked ? "primary" : undefined} disabled={!checked || !!busy || blocked} onClick={() => job.write()}>
            {checked?.attempted && !busy ? "Try again" : "Import"}
          </Button>
        </div>
      </header>
      <ProblemNotice problem={problem}>
        {!!problem?.committed_batches &&
          `${count(problem.committed_batches, "step")} had been written, and a new check forgets that.`}
      </ProblemNotice>
    </section>
  );
}

function Files({ job }: { job: Job }) {
  const [opened, open] = useState<string>();
  return (
    <fieldset disabled={job.busy === "importing"}>
      {job.files.map((file) => {
        const table = job.tables.find(({ file: name }) => name === file.name);
        return (
          <section key={file.name} class="file" aria-label={clip(file.name)}>
            <header class="line">
              <div class="row grow">
                <strong>
                  <Text of={file.name} />
                </strong>
                <small>{bytes(file.size)}</small>
                {table ? (
                  <code class="wrap">
                    <Text of={summaryOf(table)} length={300} />
                  </code>
                ) : (
                  job.checked && <small>says itself what it becomes</small>
                )}
                {table?.edited && <Badge tone="accent">edited</Badge>}
              </div>
              {table && (
                <Button aria-expanded={opened === file.name} onClick={() => open(opened === file.name ? undefined : file.name)}>
                  Mapping
                </Button>
              )}
              <Button icon={X} label="Remove this file" onClick={() => job.remove((other) => other === file)} />
            </header>
            {table && opened === file.name && <TableEditor table={table} onChange={(next) => job.edit(next)} />}
          </section>
        );
      })}
    </fieldset>
  );
}

function Options({ job }: { job: Job }) {
  const { merge, skip, more } = job.settings;
  return (
    <Card title="Options">
      <fieldset class="mapping" disabled={job.busy === "importing"}>
        <label class="line">
          <input type="checkbox" checked={merge} onChange={() => job.configure({ merge: !merge })} />
          Update nodes that have the same label and id, instead of adding them again
        </label>
        <label class="line">
          <input type="checkbox" checked={skip} onChange={() => job.configure({ skip: !skip })} />
          Leave out bad lines
        </label>
        <label class="field">
          Further options of nexus import, one in each line
          <textarea
            rows={2}
            spellcheck={false}
            placeholder={"--dates dmy\n--delimiter orders.csv=;"}
            value={more}
            onInput={(event) => job.configure({ more: event.currentTarget.value })}
          />
        </label>
      </fieldset>
    </Card>
  );
}

function Findings({ report: { errors = [], bad_lines: bad, notes = [] } }: { report: Report }) {
  return (
    <>
      {bad > 0 && (
        <Card title={count(bad, "bad line")}>
          {bad > errors.length && <Notice>These are the first {number(errors.length)}.</Notice>}
          <Table
            rows={errors}
            size={5}
            empty=""
            columns={{
              File: ({ file = "" }) => <Text of={file} />,
              Line: ({ line }) => number(line),
              Problem: ({ message }) => (
                <span class="wrap">
                  <Text of={message} length={400} />
                </span>
              ),
            }}
          />
        </Card>
      )}
      {notes.length > 0 && (
        <details class="card notes" open={notes.length <= 3 || notes.some((note) => note.includes("left out"))}>
          <summary>{count(notes.length, "note")} on how the files are read</summary>
          <ul>
            {notes.slice(0, MAX_NOTES).map((note, i) => (
              <li key={i}>
                <Text of={note} length={400} />
              </li>
            ))}
            {notes.length > MAX_NOTES && <li>and {number(notes.length - MAX_NOTES)} more</li>}
          </ul>
        </details>
      )}
    </>
  );
}
