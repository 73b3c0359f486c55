// The queries that the browser keeps: the history and the saved ones. Parameters are not kept.
import type { Target } from "../api/query";
import { recall, remember } from "../ui/browser";
import { clip, number } from "../ui/format";

const MAX_HISTORY = 100;
const MAX_SAVED = 200;
const MAX_QUERY = 20_000;
export const MAX_NAME = 100;
/** Of all saved queries together, as JSON. A browser gives a site about five million. */
export const MAX_SAVED_CHARACTERS = 1_000_000;
const FORMAT = "nexus-saved-queries";

/** A query with where it belongs. Old entries of the history do not say that, and files have no key. */
export interface Entry {
  query: string;
  database?: string;
  key?: { id: string; name: string };
}

export type Past = Entry & { time: number };
export type Saved = Entry & { name: string };

export const entryOf = (query: string, { key: { id, name }, database }: Target): Entry => ({
  query,
  database,
  key: { id, name },
});

export const history = () => recall<Past[]>("history", []);

export function record(query: string, target: Target) {
  if (query.length > MAX_QUERY) return;
  const other = (entry: Past) => entry.query !== query || entry.database !== target.database || entry.key?.id !== target.key.id;
  remember("history", [{ ...entryOf(query, target), time: Date.now() }, ...history().filter(other)].slice(0, MAX_HISTORY));
}

/** The keyboard's way through the history of one key. Below the newest entry lies what was being written. */
export class Trail {
  private entries: Entry[] = [];
  private at = 0;

  /** Whether a text is an entry that was reached, and not edited since. */
  shows(text: string) {
    return this.at > 0 && this.entries[this.at].query === text;
  }

  reset() {
    this.at = 0;
  }

  move(by: 1 | -1, text: string, target: Target): Entry | undefined {
    if (!this.shows(text)) {
      const differs = ({ query, database }: Past) => query !== text || database !== target.database;
      this.entries = [entryOf(text, target), ...history().filter((entry) => entry.key?.id === target.key.id && differs(entry))];
      this.at = 0;
    }
    const entry = this.entries[this.at + by];
    if (entry) this.at += by;
    return entry;
  }
}

export const savedQueries = () => recall<Saved[]>("saved", []);

/** Unlike the history, nothing is dropped to make room: what does not fit is refused. */
export function storeSaved(list: Saved[]) {
  const long = list.find(({ query }) => query.length > MAX_QUERY);
  if (long) throw new Error(`${clip(long.name)} has more than ${number(MAX_QUERY)} characters.`);
  const text = JSON.stringify(list.toSorted((a, b) => a.name.localeCompare(b.name)));
  if (list.length > MAX_SAVED || text.length > MAX_SAVED_CHARACTERS)
    throw new Error(`The browser keeps ${MAX_SAVED} queries and ${number(MAX_SAVED_CHARACTERS)} characters. Delete some first.`);
  localStorage.setItem("saved", text);
}

export function exportSaved() {
  const queries = savedQueries().map(({ name, database, query }) => ({ name, database, query }));
  return new Blob([JSON.stringify({ format: FORMAT, version: 1, queries }, null, 2), "\n"], { type: "application/json" });
}

/** Adds the queries of an exported file, and returns how many were new. One whose name is taken gets a number. */
export function importSaved(text: string) {
  const { format, version, queries } = JSON.parse(text) ?? {};
  if (format !== FORMAT || !Array.isArray(queries)) throw new Error("This is not a file that Export has written.");
  if (version !== 1) throw new Error(`The file has the version ${clip(String(version))}, and this console reads only 1.`);
  if (queries.length > MAX_SAVED) throw new Error(`The file has more than ${MAX_SAVED} queries.`);
  const list = savedQueries();
  const before = list.length;
  for (const [i, entry] of queries.entries()) {
    const { name, database, query } = entry ?? {};
    if (
      typeof name !== "string" ||
      !name.trim() ||
      typeof query !== "string" ||
      !["string", "undefined"].includes(typeof database)
    )
      throw new Error(`Query ${i + 1} of the file lacks a name or a text, or has an invalid database.`);
    if (list.some((other) => other.query === query && other.database === database && other.name.startsWith(name))) continue;
    let free = name.slice(0, MAX_NAME);
    for (let n = 2; list.some((other) => other.name === free); n++) free = `${name.slice(0, MAX_NAME)} (${n})`;
    list.push({ name: free, database, query });
  }
  storeSaved(list);
  return list.length - before;
}
