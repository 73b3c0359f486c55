// The commands that the console carries out itself, and what it reports of them and of statements about databases.
import { get, problemOf, Refusal, send } from "../api/http";
import type { Target } from "../api/query";
import { parseExact, type Properties, quoted } from "../api/values";
import { clip } from "../ui/format";
import { type Statement, unquoted } from "./script";

export type Outcome =
  | { kind: "help" }
  | { kind: "parameters"; values: Properties }
  | {
      kind: "message";
      title: string;
      detail?: string;
      /** A database to which the user may want to switch. */
      offer?: string;
    };

/** What a command works on. */
export interface Context {
  target: Target;
  parameters: Properties;
  /** Set by Explain, under which nothing may be written. */
  readOnly: boolean;
  signal: AbortSignal;
  use(database: string): void;
  setParameters(values: Properties): void;
  clear(): void;
}

type Command = (argument: string, context: Context) => Outcome | Promise<Outcome>;

const ASSIGNMENT = /^\$?(`[^`]+`|[\p{L}\p{N}_]+)\s*(?:=>|=|:|\s)\s*([^]+)$/u;
const NOT_JSON = /DATE|TIME|DURATION|POINT|VECTOR|NODE|RELATIONSHIP|PATH/;

const refuse = (detail: string, hint?: string) =>
  new Refusal({ code: "BAD_COMMAND", title: "This command cannot run", detail, hint });

/** Reads a map that is JSON, and has the server compute any other. */
async function evaluate(map: string, { target: { key, database }, parameters, readOnly, signal }: Context) {
  try {
    return parseExact(map) as Properties;
  } catch {
    const query = `WITH ${map}\nAS m RETURN m, [key IN keys(m) | valueType(m[key])]`;
    const body = { query, parameters, database, ...(readOnly && { consistency: "local" }) }; // which refuses writes
    const response = await send("/api/cypher", { key, method: "POST", body, signal });
    const [[values, types]] = (parseExact(await response.text()) as { rows: [Properties, string[]][] }).rows;
    if (NOT_JSON.test(types.join()))
      throw refuse("A parameter can hold only JSON values.", "set a string, and convert it in the query, as in date($day)");
    return values;
  }
}

const param: Command = async (argument, context) => {
  let values = argument === "clear" ? {} : context.parameters;
  if (argument && argument !== "clear") {
    const [, name, expression] = ASSIGNMENT.exec(argument) ?? [];
    if (!name && !argument.startsWith("{")) throw refuse("Write :param NAME => VALUE, or :param {NAME: VALUE}.");
    const json = name && isJson(expression);
    const map = name ? `{${json ? JSON.stringify(unquoted(name)) : quoted(unquoted(name))}: ${expression}}` : argument;
    values = { ...values, ...(await evaluate(map, context)) };
  }
  context.setParameters(values);
  return { kind: "parameters", values };
};

function isJson(text: string) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

const use: Command = async (argument, context) => {
  const written = unquoted(argument).toLowerCase();
  if (!written) throw refuse("Write :use NAME.");
  const database = written === "neo4j" ? "default" : written;
  const body = { query: "RETURN 1", database };
  await send("/api/cypher", { key: context.target.key, method: "POST", body, signal: context.signal });
  context.use(database);
  return { kind: "message", title: `Using the database ${clip(database)}` };
};

const clear: Command = (_, context) => {
  context.clear();
  return { kind: "message", title: "The earlier results are removed" };
};

export const COMMANDS: Record<string, Command> = { param, params: param, use, clear, help: () => ({ kind: "help" }) };

/** Refuses a command that the console does not have. A script is checked before any of it runs. */
export function checkCommand({ command }: Statement) {
  if (!command) return;
  const { name, argument } = command;
  if (!Object.hasOwn(COMMANDS, name))
    throw refuse(
      `The console has no command :${clip(name)}, so nothing has run.`,
      /^(begin|commit|rollback|source)$/.test(name) ? "nexus shell has it" : ":help lists its commands",
    );
  if (argument && (name === "help" || name === "clear")) throw refuse(`:${name} takes no argument, so nothing has run.`);
}

/** Whether a database exists; undefined for a key that may not know. */
export async function exists({ key }: Target, name: string, signal: AbortSignal) {
  try {
    const { databases } = await get<{ databases: { name: string }[] }>(key, "/databases", signal);
    return name === "neo4j" || databases.some((database) => database.name === name);
  } catch (error) {
    if (problemOf(error).code !== "FUNCTION_NOT_ALLOWED") throw error;
    return undefined;
  }
}

/** Says what CREATE DATABASE or DROP DATABASE has done, given whether the database was there before. */
export function databaseOutcome(
  { creates, replaces, name }: { creates: boolean; replaces: boolean; name: string },
  existed: boolean | undefined,
  current: string,
): Outcome {
  if (replaces) return { kind: "message", title: `The database ${clip(name)} is now the copy`, offer: name };
  const [unknown, idle, done] = creates
    ? ["exists now", "exists already: nothing changed", "was created"]
    : ["does not exist now", "does not exist: nothing changed", "was dropped with all its data"];
  const title = `The database ${clip(name)} ${existed === undefined ? unknown : existed === creates ? idle : done}`;
  if (creates) return { kind: "message", title, offer: name };
  if (name !== current) return { kind: "message", title };
  return {
    kind: "message",
    title,
    detail: "It is still the chosen one, so queries fail until you choose another.",
    offer: "default",
  };
}
