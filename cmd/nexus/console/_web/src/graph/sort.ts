// Sorts the rows of a result in the page, without running the query again.
import type { Run } from "../api/query";
import { isNode, isNumber, numberOf, plain, preview } from "../api/values";
import type { Captions } from "../picture/captions";
import { number } from "../ui/format";
import type { Order } from "../ui/SortHeader";

/** Sorting more would stall the page. */
const MAX_SORTED_ROWS = 200_000;
const ROWS_PER_TURN = 5000;
/** Strings are compared by this many characters. */
const MAX_KEY_LENGTH = 200;

const collator = new Intl.Collator("en");

/** Numbers sort before everything that is compared as text; null has no key. */
type Key = number | bigint | string | undefined;

function keyOf(value: unknown, captions: Captions): Key {
  if (value === null) return undefined;
  if (isNumber(value)) return JSON.isRawJSON(value) && /^-?\d+$/.test(plain(value)) ? BigInt(plain(value)) : numberOf(value);
  if (!isNode(value)) return (typeof value === "string" ? value : preview(value)).slice(0, MAX_KEY_LENGTH);
  const caption = captions.of(value);
  return /^\d+$/.test(caption) ? BigInt(caption) : caption;
}

function compare(a: NonNullable<Key>, b: NonNullable<Key>) {
  if (typeof a === "string") return typeof b === "string" ? collator.compare(a, b) : 1;
  return typeof b === "string" || a < b ? -1 : +(a > b);
}

/** Returns the indexes of the rows in an order. Nulls come last in both directions. */
export async function sortedRows(run: Run, { by, descending }: Order<number>, captions: Captions, signal: AbortSignal) {
  if (run.lines.length > MAX_SORTED_ROWS)
    throw new Error(`The page sorts up to ${number(MAX_SORTED_ROWS)} rows. Add ORDER BY to the query.`);
  const keys: Key[] = [];
  for (let i = 0; i < run.lines.length; i++) {
    keys.push(keyOf(run.row(i)[by], captions));
    if (keys.length % ROWS_PER_TURN) continue;
    await new Promise((resume) => setTimeout(resume));
    signal.throwIfAborted();
  }
  return [...keys.keys()].sort((i, j) => {
    const [a, b] = [keys[i], keys[j]];
    if (a === undefined || b === undefined) return +(a === undefined) - +(b === undefined);
    return descending ? compare(b, a) : compare(a, b);
  });
}
