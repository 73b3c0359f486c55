// Asks the server what is wrong with a statement, without running it.
//
// Only Neo4j's Query API (docs/NEO4J.md) warns of unknown names and suggests the nearest, and only for a statement that
// does not write. So of one that writes, the clauses before its first write are checked as well.
import { problemOf, send } from "../api/http";
import type { Target } from "../api/query";
import type { Schema } from "../api/shapes";
import { clip, sentence } from "../ui/format";
import { databaseCommand, tokensOf, unquoted, withoutMode } from "./script";

export interface Finding {
  severity: "error" | "warning";
  message: string;
  /** Where it is in the statement. */
  from: number;
  to: number;
  /** The name that was probably meant. */
  nearest?: string;
}

interface Notification {
  code: string;
  description: string;
  position?: { line: number; column: number };
}

const WRITES = /^(CREATE|MERGE|SET|REMOVE|DELETE|DETACH|FOREACH)$/i;
const POSITION = / \(line (\d+), column (\d+) \(offset: \d+\)\)$/;

/** The token at a place, which the server counts in characters and with a first line for EXPLAIN. */
function tokenAt(text: string, line: number, column: number) {
  const lines = text.split("\n");
  const start = lines.slice(0, Math.max(0, line - 2)).reduce((sum, { length }) => sum + length + 1, 0);
  const from =
    start +
    Array.from(lines[line - 2] ?? "")
      .slice(0, column - 1)
      .join("").length;
  const [token] = tokensOf(text.slice(from));
  return { from, to: from + (token?.text.length ?? 0) };
}

async function explain({ key, database }: Target, text: string, signal: AbortSignal): Promise<Finding[]> {
  const path = `/api/db/${encodeURIComponent(database)}/query/v2`;
  try {
    const response = await send(path, { key, method: "POST", body: { statement: "EXPLAIN\n" + text }, signal });
    const { notifications = [] }: { notifications?: Notification[] } = await response.json();
    return notifications.map(({ description, position }) => ({
      severity: "warning",
      message: clip(description, 300),
      nearest: /Did you mean `([^`]+)`\?$/.exec(description)?.[1],
      ...(position ? tokenAt(text, position.line, position.column) : { from: 0, to: 0 }),
    }));
  } catch (error) {
    const { code, detail } = problemOf(error);
    if (!code.startsWith("Neo.ClientError.Statement.")) throw error;
    const [, line = 2, column = 1] = POSITION.exec(detail) ?? [];
    const message = sentence(clip(detail.replace(POSITION, "").replace(/^Invalid input: /, ""), 300));
    return [{ severity: "error", message, ...tokenAt(text, Number(line), Number(column)) }];
  }
}

/** The clauses before a statement's first write, if they look for something. */
function readingPart(text: string) {
  let [previous, matches] = ["", false];
  for (const token of tokensOf(text)) {
    if (!token.depth && WRITES.test(token.text) && !/^([.:$]|AS)$/i.test(previous)) return matches && text.slice(0, token.from);
    matches ||= token.text.toUpperCase() === "MATCH";
    previous = token.text;
  }
  return false;
}

/** Finds errors and warnings. That a statement is unfinished is none of them. */
export async function check(target: Target, statement: string, signal: AbortSignal) {
  const text = withoutMode(statement).padStart(statement.length);
  if (databaseCommand(text, {})) return [];
  const findings = await explain(target, text, signal);
  const reading = findings.every(({ severity }) => severity === "warning") && readingPart(text);
  const names = reading ? await explain(target, reading + " RETURN 1", signal) : [];
  return [...findings, ...names.filter(({ severity, from, to }) => severity === "warning" && from < to)]
    .filter(({ from }) => from < text.length)
    .filter(
      (finding, i, all) => all.findIndex(({ from, message }) => from === finding.from && message === finding.message) === i,
    );
}

/** Whether a statement may have a label, type or property key that a schema lacks. If not, asking the server can be saved. */
export function hasUnknownNames(statement: string, { labels, relationship_types, property_keys }: Schema) {
  const known = new Set([...[...labels, ...relationship_types].map(({ name }) => name), ...property_keys]);
  const tokens = [...tokensOf(statement)].map(({ text }) => text);
  return tokens.some((token, i) => {
    const isName = /^[.:|&]$/.test(tokens[i - 1]) || (tokens[i + 1] === ":" && /^[{,]$/.test(tokens[i - 1]));
    return isName && /^[\p{L}_`]/u.test(token) && tokens[i + 1] !== "(" && !known.has(unquoted(token));
  });
}
