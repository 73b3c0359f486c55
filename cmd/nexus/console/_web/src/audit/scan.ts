import { get, type Key } from "../api/http";
import type { AuditRecord } from "../api/shapes";

const PAGE = 1000;
const PAGES_PER_TURN = 5;
export const MAX_RECORDS = 2000;
const BUCKETS = 60;

interface Page {
  records: AuditRecord[];
  next: string;
  missing: string[];
  more?: boolean;
}

/** What monitors ask again and again, as this console does. */
const MONITORING = /^((stats|audit|health|schema|database|cluster|tenant|metrics)\.read|audit\.admin|query\.admin)$/;

/** Follows the audit log from some time ago. It counts all records that match, and keeps the newest. */
export class Scan {
  records: AuditRecord[] = [];
  missing: string[] = [];
  /** Whether the end of the log has yet to be reached, and the time of the last record so far. */
  reading = false;
  reached?: string;
  readonly bucketMs: number;
  private since: string;
  private buckets = new Map<number, { all: number; bad: number }>();

  constructor(
    private key: Key,
    spanMs: number,
    private words: string[],
    private monitoring: boolean,
    /** The parameters by which the server selects records. */
    private selection: Record<string, string>,
  ) {
    this.since = new Date(Date.now() - spanMs).toISOString();
    this.bucketMs = spanMs / BUCKETS;
  }

  async advance(signal: AbortSignal) {
    for (let i = 0; i < PAGES_PER_TURN; i++) {
      const query = new URLSearchParams({ limit: String(PAGE), since: this.since, ...this.selection });
      const { records, next, missing, more } = await get<Page>(
        this.key,
        `${this.key.operator ? "/admin" : ""}/audit?${query}`,
        signal,
      );
      this.take(records.filter((record) => this.matches(record)));
      this.since = next || this.since;
      this.missing = missing;
      this.reading = more ?? records.length === PAGE;
      this.reached = records.at(-1)?.time ?? this.reached;
      if (!this.reading) break;
    }
    return this;
  }

  /** Times in seconds, all requests, and those that were denied or failed. */
  series(): [number[], number[], number[]] {
    const first = Math.floor(Date.now() / this.bucketMs) - BUCKETS;
    const shown = Array.from({ length: BUCKETS + 2 }, (_, i) => first + i);
    const counts = (field: "all" | "bad") => shown.map((n) => this.buckets.get(n)?.[field] ?? 0);
    return [shown.map((n) => (n * this.bucketMs) / 1000), counts("all"), counts("bad")];
  }

  private matches(r: AuditRecord) {
    if (!this.words.length)
      return (
        this.monitoring ||
        !!this.selection.action ||
        r.outcome !== "ok" ||
        !MONITORING.test(r.function) ||
        (r.function === "query.admin" && !!r.object)
      );
    const changed = r.changes?.map(({ object, field }) => `${object} ${field}`) ?? [];
    const text = [
      r.node,
      r.tenant_id,
      r.tenant_name,
      r.key_id,
      r.function,
      r.action,
      r.outcome,
      r.code,
      r.object,
      r.database,
      r.request_id,
      ...changed,
    ]
      .join(" ")
      .toLowerCase();
    return this.words.every((word) => text.includes(word));
  }

  private take(records: AuditRecord[]) {
    for (const { time, outcome } of records) {
      const n = Math.floor(Date.parse(time) / this.bucketMs);
      const { all = 0, bad = 0 } = this.buckets.get(n) ?? {};
      this.buckets.set(n, { all: all + 1, bad: bad + Number(outcome !== "ok") });
    }
    for (const n of this.buckets.keys()) if (n < Date.now() / this.bucketMs - BUCKETS - 1) this.buckets.delete(n);
    this.records = [...records.reverse(), ...this.records]
      .sort((a, b) => Date.parse(b.time) - Date.parse(a.time))
      .slice(0, MAX_RECORDS);
  }
}
