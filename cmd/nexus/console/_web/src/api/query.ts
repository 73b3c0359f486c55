// Running queries: as a stream for what users type, at once for what the console asks itself.
import { type Key, type Problem, problemOf, Refusal, send } from "./http";
import { parseExact, type Properties, Subgraph } from "./values";

/** Where queries run. */
export interface Target {
  key: Key;
  database: string;
  /** The id that the database had when something was read from it. Queries are refused if it has another one now. */
  id?: string;
}

export interface Operator {
  operator: string;
  details: string;
  estimated_rows: number;
  rows?: number;
  hits?: number;
  time_ms?: number;
  children: Operator[];
}

interface Summary {
  stats: Record<string, number>;
  node: string;
  execution_time_ms: number;
  notifications: { code: string; title: string; description: string }[];
  plan?: Operator;
  database_id?: string;
}

/** Returns the rows of a query, and the target for changes to what they show. */
export async function resultOf<Row = unknown[]>(
  target: Target,
  query: string,
  parameters: Properties = {},
  signal?: AbortSignal,
) {
  const { key, database, id } = target;
  const body = { query, parameters, database, database_id: id };
  const response = await send("/api/cypher", { key, method: "POST", body, signal });
  const { rows, database_id } = parseExact(await response.text()) as { rows: Row[]; database_id?: string };
  return { rows, source: { ...target, id: database_id } };
}

export const rowsOf = async <Row = unknown[]>(...request: Parameters<typeof resultOf>) => (await resultOf<Row>(...request)).rows;

const MAX_ROWS = 2_000_000;
/** Of the rows of all results on the page. */
export const MAX_CHARACTERS = 256 << 20;
/** How long rows are read before the page gets a turn. */
const SLICE_MS = 20;

/** One run of a query. Rows stay text until they are shown, so that a million are cheap. */
export class Run {
  state: "running" | "done" | "stopped" | "truncated" | "failed" = "running";
  columns: string[] = [];
  lines: string[] = [];
  graph = new Subgraph();
  summary?: Summary;
  problem?: Problem;
  readonly started = performance.now();
  readonly finished: Promise<void>;
  characters = 0;
  private connection = new AbortController();

  constructor(
    readonly target: Target,
    readonly query: string,
    readonly parameters: Properties,
    private room = MAX_CHARACTERS,
  ) {
    this.finished = this.read().catch((error) => {
      if (this.state !== "running") return;
      this.problem = problemOf(error);
      this.end("failed");
    });
  }

  row(index: number) {
    return parseExact(this.lines[index]) as unknown[];
  }

  /** The target for changes to what the result shows. It has no id unless the query has run to its end. */
  get source(): Target {
    return { ...this.target, id: this.summary?.database_id };
  }

  /** What the query changed, as pairs of a name and a count. */
  get changes() {
    return Object.entries(this.summary?.stats ?? {}).filter(([, count]) => count > 0);
  }

  /** Closes the connection, upon which the node ends the query. */
  stop() {
    this.end("stopped");
  }

  private end(state: Run["state"]) {
    if (this.state !== "running") return;
    this.state = state;
    this.connection.abort();
  }

  private async read() {
    const { key, database } = this.target;
    const body = { query: this.query, parameters: this.parameters, database };
    const response = await send("/api/cypher", {
      key,
      method: "POST",
      body,
      accept: "application/x-ndjson",
      signal: this.connection.signal,
    });
    let paused = performance.now();
    for await (const lines of linesOf(response)) {
      for (const [i, line] of lines.entries()) {
        if (this.state !== "running") return;
        this.take(line);
        if (i % 256 === 0 && !document.hidden && performance.now() - paused > SLICE_MS) {
          await new Promise((resume) => setTimeout(resume));
          paused = performance.now();
        }
      }
    }
    if (!this.summary)
      throw new Refusal({
        code: "UNKNOWN_OUTCOME",
        title: "The answer was cut off",
        detail: "The node was lost. If the query writes, look at the data before you run it again.",
      });
    this.end("done");
  }

  private take(line: string) {
    if (!line.startsWith("[")) {
      const { columns = this.columns, summary, error } = JSON.parse(line);
      if (error) throw new Refusal(error);
      this.columns = columns;
      this.summary = summary;
    } else if (this.lines.length >= MAX_ROWS || this.characters > this.room) {
      this.end("truncated");
    } else {
      this.lines.push(line);
      this.characters += line.length;
      if (!this.graph.full && line.includes('"elementId"')) this.graph.collect(parseExact(line));
    }
  }
}

/** Yields the complete lines of a response, until it ends or breaks. */
async function* linesOf(response: Response) {
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = ""; ;) {
    const chunk = await reader.read().catch(() => null);
    if (!chunk || chunk.done) return;
    const lines = chunk.value.split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop()!;
    yield lines;
  }
}
