// @ts-check
// Runs Kuzu or LadybugDB, which has the same API, on one thread.
// Each line of standard input is a request in JSON, and gets a line with its answer.
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const [modules, library, folder] = process.argv.slice(2);
const kuzu = createRequire(modules + "/")(library);
const connection = new kuzu.Connection(new kuzu.Database(folder, 4 * 2 ** 30), 1);
connection.initSync();

/** @type {Map<string, unknown>} */
const statements = new Map();

/**
 * @param {{text: string, set: Record<string, unknown> | null, limitMs: number}} request
 * @returns {unknown[][]}
 */
function rowsOf({ text, set, limitMs }) {
  connection.setQueryTimeout(limitMs);
  if (set && !statements.has(text)) statements.set(text, connection.prepareSync(text));
  const result = set ? connection.executeSync(statements.get(text), set) : connection.querySync(text);
  try {
    /** @type {string[]} */
    const columns = result.getColumnNamesSync();
    return result.getAllSync().map((/** @type {Record<string, unknown>} */ row) => columns.map((column) => row[column]));
  } finally {
    result.close();
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  try {
    console.log(JSON.stringify({ rows: rowsOf(JSON.parse(line)) }, (_, v) => (typeof v === "bigint" ? Number(v) : v)));
  } catch (error) {
    console.log(JSON.stringify({ error: String(error) }));
  }
}
