import type { Run } from "../api/query";
import { isNumber, plain } from "../api/values";
import { download } from "../ui/browser";

const ROWS_PER_TURN = 5000;

/** A text that a spreadsheet would take for a formula gets an apostrophe in front. */
function cell(value: unknown) {
  if (value === null) return "";
  const text = plain(value);
  if (isNumber(value)) return text;
  return `"${/^([\t\r\n]|[\s\0-\x1f]*[=+\-@＝＋－＠])/.test(text) ? "'" : ""}${text.replaceAll('"', '""')}"`;
}

const line = (values: unknown[]) => values.map(cell).join(",") + "\r\n";

/** Saves all rows that have arrived. JSON has them exactly as the server sent them. */
export async function exportRows(run: Run, format: "csv" | "json") {
  const csv = format === "csv";
  const parts: BlobPart[] = [csv ? "\ufeff" + line(run.columns) : `{"columns":${JSON.stringify(run.columns)},"rows":[\n`];
  for (let first = 0; first < run.lines.length; first += ROWS_PER_TURN) {
    const lines = run.lines.slice(first, first + ROWS_PER_TURN);
    parts.push(
      new Blob([csv ? lines.map((_, i) => line(run.row(first + i))).join("") : (first ? ",\n" : "") + lines.join(",\n")]),
    );
    await new Promise((resume) => setTimeout(resume));
  }
  download(`rows.${format}`, new Blob([...parts, csv ? "" : "\n]}\n"], { type: csv ? "text/csv" : "application/json" }));
}
