// The names that completion offers. Those that cost a query are fetched when they are first needed.
import { rowsOf, type Target } from "../api/query";
import type { Schema } from "../api/shapes";
import { tokensOf, unquoted } from "./script";

/** After this time the keys of each label are sampled again, also if the schema has the same names. */
const KEYS_AGE_MS = 60_000;
/** After this time a query that failed is tried again. */
const RETRY_MS = 10_000;

const KEYS_QUERY = `CALL db.schema.nodeTypeProperties() YIELD nodeType AS owners, propertyName RETURN "(" AS kind, owners, propertyName
UNION ALL CALL db.schema.relTypeProperties() YIELD relType AS owners, propertyName RETURN "[" AS kind, owners, propertyName`;

/** The property keys of each label and type, under "(Label" and "[TYPE". */
export type KeysByOwner = Map<string, Set<string>>;

export class Vocabulary {
  private known?: Schema;
  private cache = new Map<string, { expires: number; rows: Promise<unknown[][] | undefined> }>();

  constructor(private target: Target) {}

  get schema() {
    return this.known;
  }

  learn(schema?: Schema) {
    const namesOf = (s?: Schema) =>
      s && JSON.stringify([[...s.labels, ...s.relationship_types].map(({ name }) => name), s.property_keys]);
    if (namesOf(schema) !== namesOf(this.known)) this.forgetKeys();
    this.known = schema;
  }

  forgetKeys() {
    this.cache.delete(KEYS_QUERY);
  }

  async names(of: "FUNCTIONS" | "PROCEDURES") {
    return ((await this.ask(`SHOW ${of} YIELD name`, Infinity)) ?? []).flat() as string[];
  }

  async keys(): Promise<KeysByOwner> {
    const found: KeysByOwner = new Map();
    for (const [kind, owners, key] of ((await this.ask(KEYS_QUERY, KEYS_AGE_MS)) ?? []) as [string, string, string | null][])
      for (const { text } of tokensOf(owners)) {
        if (text === ":") continue;
        const keys = found.get(kind + unquoted(text)) ?? new Set();
        found.set(kind + unquoted(text), key === null ? keys : keys.add(key));
      }
    return found;
  }

  /** Completion goes on without what the key may not ask for, or the cluster does not answer: running the query will say why. */
  private ask(query: string, ageMs: number) {
    const cached = this.cache.get(query);
    if (cached && Date.now() < cached.expires) return cached.rows;
    const entry = {
      expires: Date.now() + ageMs,
      rows: rowsOf(this.target, query).catch(() => {
        entry.expires = Date.now() + RETRY_MS;
        return undefined;
      }),
    };
    this.cache.set(query, entry);
    return entry.rows;
  }
}
