import { Braces, Check, History as HistoryIcon, Link, ListTree, Play, Square, Timer } from "lucide-preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { rowsOf, Run, type Target } from "../api/query";
import type { Schema } from "../api/shapes";
import { parseExact, type Properties } from "../api/values";
import { Button } from "../ui/controls";
import { type Loaded, useAction, useCounter, useLoad } from "../ui/hooks";
import { ProblemNotice } from "../ui/states";
import { Editor, type EditorOwner } from "./editor";
import { History, record } from "./History";
import { Result } from "./Result";
import { FromLink, OVERVIEW, Welcome } from "./Welcome";

interface Props {
  hidden: boolean;
  target: Target;
  schema: Loaded<Schema>;
  link: URLSearchParams;
  preview: boolean;
}

const SCHEMA_AGE_MS = 5000;
const MODIFIER = /Mac/.test(navigator.userAgent) ? "⌘" : "Ctrl";

export function GraphPage({ hidden, target, schema, link, preview }: Props) {
  const host = useRef<HTMLDivElement>(null);
  const editor = useRef<Editor>(null!);
  const owner = useRef<EditorOwner>(null!);
  const refreshed = useRef(0);
  const [run, setRun] = useState<Run>();
  const [parameters, setParameters] = useState("");
  const [drawer, setDrawer] = useState<"parameters" | "history">();
  const [typed, setTyped] = useState(false);
  const [, changed] = useCounter();
  const { problem, perform } = useAction();
  const running = run?.state === "running";
  const linked = link.get("query");

  async function execute(mode?: "EXPLAIN" | "PROFILE") {
    const { text } = editor.current;
    if (run?.state === "running" || !text.trim()) return;
    const next = new Run(
      target,
      mode ? `${mode} ${text.replace(/^\s*(EXPLAIN|PROFILE)\b/i, "")}` : text,
      readParameters(parameters),
    );
    record(text);
    setRun(next);
    await next.finished;
    if (editor.current.text === text) next.problem = editor.current.mark(next.query, next.problem);
    if (next.changes.length) dispatchEvent(new Event("graphchange"));
    changed();
  }

  /** Keeps completion up with what other clients write. */
  function refresh() {
    setTyped(true);
    if (Date.now() - refreshed.current < SCHEMA_AGE_MS) return;
    refreshed.current = Date.now();
    schema.reload();
  }

  const start = (mode?: "EXPLAIN" | "PROFILE") => perform(() => execute(mode));
  const write = (query: string) => {
    editor.current.text = query;
    editor.current.focus();
  };
  const writeAndRun = (query: string) => {
    write(query);
    start();
  };
  const toggle = (name: typeof drawer) => ({
    "aria-expanded": drawer === name,
    onClick: () => setDrawer(drawer === name ? undefined : name),
  });
  const vocabulary = {
    schema: schema.data,
    functions: useNames(target, "FUNCTIONS", typed),
    procedures: useNames(target, "PROCEDURES", typed),
  };
  owner.current = {
    vocabulary,
    run: start,
    explain: () => start("EXPLAIN"),
    stop: () => run?.stop(),
    typed: refresh,
  };

  useLayoutEffect(() => {
    editor.current = new Editor(host.current!, () => owner.current);
    editor.current.focus();
    return () => editor.current.close();
  }, []);
  useLayoutEffect(() => () => run?.stop(), [run]);
  useLayoutEffect(() => setRun(undefined), [target]);
  // Anybody can make a link, so its query is only shown.
  useLayoutEffect(() => {
    if (linked === null) return;
    write(linked);
    setParameters(link.get("parameters") ?? "");
    setDrawer(link.get("parameters") ? "parameters" : undefined);
    setRun(undefined);
  }, [link]);
  useLayoutEffect(() => {
    if (preview && !hidden && !typed && !run && !editor.current.text && schema.data?.labels.length) writeAndRun(OVERVIEW);
  }, [schema.data]);

  return (
    <div class="workspace" hidden={hidden}>
      <section class="card composer">
        <div ref={host} />
        <div class="bar">
          <Button
            kind={running ? "danger" : "primary"}
            icon={running ? Square : Play}
            label={running ? "Stop" : "Run"}
            onClick={() => (running ? run.stop() : start())}
          >
            {running ? "Stop" : "Run"}
            <kbd>
              {MODIFIER} {running ? "." : "Enter"}
            </kbd>
          </Button>
          <Button
            icon={ListTree}
            disabled={running}
            title="Show what the query would do, without running it"
            onClick={() => start("EXPLAIN")}
          >
            Explain
          </Button>
          <Button
            icon={Timer}
            disabled={running}
            title="Run the query, also its writes, and measure each operator"
            onClick={() => start("PROFILE")}
          >
            Profile
          </Button>
          <span class="grow" />
          <Button icon={Braces} kind="quiet" label="Parameters" {...toggle("parameters")}>
            <span class="wide">Parameters</span>
          </Button>
          <Button icon={HistoryIcon} kind="quiet" label="History" {...toggle("history")}>
            <span class="wide">History</span>
          </Button>
          <CopyLink
            fields={() => ({ database: target.database, query: editor.current.text, ...(parameters && { parameters }) })}
          />
        </div>
        {drawer === "parameters" && (
          <label class="drawer field">
            Parameters as JSON
            <textarea
              rows={3}
              spellcheck={false}
              placeholder='{"name": "Ada"}'
              value={parameters}
              onInput={(event) => setParameters(event.currentTarget.value)}
            />
          </label>
        )}
        {drawer === "history" && (
          <History
            onPick={(query) => {
              write(query);
              setDrawer(undefined);
            }}
          />
        )}
        <ProblemNotice problem={problem} />
      </section>
      <section class="card fill" aria-label="Result">
        {run ? (
          <Result key={run} run={run} />
        ) : linked ? (
          <FromLink />
        ) : (
          <Welcome target={target} schema={schema} onRun={writeAndRun} onWrite={write} />
        )}
      </section>
    </div>
  );
}

function readParameters(text: string) {
  try {
    return parseExact(text.trim() || "{}") as Properties;
  } catch (error) {
    throw new Error(`The parameters are not JSON: ${(error as Error).message}`);
  }
}

/** Names for completion. They cost a query, so they are fetched only for a user who types. */
function useNames(target: Target, of: "FUNCTIONS" | "PROCEDURES", wanted: boolean) {
  return (
    useLoad(
      async (signal) => (wanted ? (await rowsOf<[string]>(target, `SHOW ${of} YIELD name`, {}, signal)).flat() : []),
      [wanted, target.key.id],
    ).data ?? []
  );
}

function CopyLink({ fields }: { fields(): Record<string, string> }) {
  const [copied, setCopied] = useState(false);
  const { problem, perform } = useAction();
  async function copy() {
    await navigator.clipboard.writeText(`${location.origin}/#/graph?${new URLSearchParams(fields())}`);
    setCopied(true);
  }
  return (
    <>
      <Button
        icon={copied ? Check : Link}
        kind="quiet"
        label="Copy link"
        onClick={() => perform(copy)}
        onBlur={() => setCopied(false)}
      >
        <span class="wide">{copied ? "Copied" : "Copy link"}</span>
      </Button>
      <ProblemNotice problem={problem} />
    </>
  );
}
