// An import from the choice of its files to its report. Nothing is written but what the last dry run has shown.
import { type Problem, problemOf, send } from "../api/http";
import type { Target } from "../api/query";
import { bytes } from "../ui/format";
import { optionsOf, refreshed, replaced, type Report, type Settings, type Table } from "./mapping";

/** Those of a form at a node, and of a request at the console. A node's http.max_body_bytes is lower by default. */
const MAX_FILES = 256;
const MAX_BYTES = 60 << 20;

export class Job {
  files: File[] = [];
  tables: Table[] = [];
  settings: Settings = { merge: false, skip: false, more: "" };
  busy?: "checking" | "importing";
  problem?: Problem;
  /** The dry run of the present files and mapping. Its key makes another attempt skip what an earlier one wrote. */
  checked?: { report: Report; target: Target; query: URLSearchParams; idempotencyKey: string; attempted: boolean };
  finished?: { report: Report; target: Target };
  private checking = new AbortController();

  constructor(private changed: () => void) {}

  /** Adds files, which replace those of the same name, and checks all. */
  async add(files: File[], target: Target) {
    // In an option, "=" ends the name of a file.
    const added = files.map((file) => new File([file], file.name.replaceAll("=", "_")));
    const all = [...new Map([...this.files, ...added].map((file) => [file.name, file])).values()];
    if (this.busy === "importing") return this.fail(new Error("An import is running. Add the files when it has ended."));
    if (all.length > MAX_FILES || all.reduce((sum, { size }) => sum + size, 0) > MAX_BYTES)
      return this.fail(new Error(`The page takes ${MAX_FILES} files and ${bytes(MAX_BYTES)} at most. nexus import takes more.`));
    this.keep(all, (table) => !added.some(({ name }) => name === table.file));
    await this.check(target);
  }

  remove(removed: (file: File) => boolean) {
    const files = this.files.filter((file) => !removed(file));
    this.keep(files, (table) => files.some(({ name }) => name === table.file));
    if (!files.length) this.settings = { merge: false, skip: false, more: "" };
  }

  edit(table: Table) {
    this.tables = replaced(this.tables, table);
    this.outdate();
  }

  configure(settings: Partial<Settings>) {
    this.settings = { ...this.settings, ...settings };
    this.outdate();
  }

  async check(target: Target) {
    this.outdate();
    const { signal } = (this.checking = new AbortController());
    this.busy = "checking";
    try {
      const query = optionsOf(target.database, this.tables, this.settings);
      const report = await this.post(target, `${query}&dry_run=true`, { signal });
      if (signal.aborted) return;
      this.tables = refreshed(this.tables, report.tables ?? []);
      this.checked = { report, target, query, idempotencyKey: crypto.randomUUID(), attempted: false };
    } catch (error) {
      if (signal.aborted) return;
      this.problem = problemOf(error);
    }
    this.busy = undefined;
    this.changed();
  }

  async write() {
    const { checked } = this;
    if (!checked || this.busy) return;
    const { target, query, idempotencyKey } = checked;
    [this.busy, this.problem, checked.attempted] = ["importing", undefined, true];
    this.changed();
    try {
      const report = await this.post(target, String(query), { idempotencyKey });
      this.remove(() => true);
      this.finished = { report, target };
    } catch (error) {
      this.problem = problemOf(error);
    }
    this.busy = undefined;
    this.changed();
    dispatchEvent(new Event("graphchange"));
  }

  private async post(
    { key }: Target,
    query: string,
    options: { signal?: AbortSignal; idempotencyKey?: string },
  ): Promise<Report> {
    const body = new FormData();
    for (const file of this.files) {
      // Read first: a directory, or a file that has changed since it was chosen, would otherwise look like a lost connection.
      const content = await file.arrayBuffer().catch(() => {
        throw new Error(`${file.name} cannot be read: it is a directory, or has changed. Remove it, or add it again.`);
      });
      body.append("file", new Blob([content]), file.name);
    }
    return (await send(`/api/ingest?${query}`, { key, method: "POST", body, ...options })).json();
  }

  private keep(files: File[], kept: (table: Table) => boolean) {
    [this.files, this.tables, this.finished] = [files, this.tables.filter(kept), undefined];
    this.outdate();
  }

  private outdate() {
    this.checking.abort();
    [this.checked, this.problem, this.busy] = [undefined, undefined, undefined];
    this.changed();
  }

  private fail(error: Error) {
    this.problem = problemOf(error);
    this.changed();
  }
}
