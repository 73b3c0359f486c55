// Cypher for CodeMirror: highlighting and completion. Whether a query is valid is the server's to say.
import type { Completion, CompletionContext } from "@codemirror/autocomplete";
import { StreamLanguage, type StringStream, syntaxTree } from "@codemirror/language";
import type { Counted, Schema } from "../api/shapes";
import { quoted } from "../api/values";
import { clip, number } from "../ui/format";

const KEYWORDS = new Set(
  `ALL AND AS ASC BY CALL CASE CONSTRAINT CONSTRAINTS CONTAINS CREATE DELETE DESC DETACH DISTINCT DROP ELSE END
  ENDS EXISTS EXPLAIN FALSE FOR FOREACH FULLTEXT FUNCTIONS IF IN INDEX INDEXES IS LIMIT MATCH MERGE NOT NULL ON OPTIONAL
  OPTIONS OR ORDER PROCEDURES PROFILE REMOVE REQUIRE RETURN SET SHOW SKIP STARTS THEN TRANSACTIONS TRUE UNION UNIQUE
  UNWIND VECTOR WHEN WHERE WITH XOR YIELD`.split(/\s+/),
);

/** What may span lines, by how it opens. */
const SPANS: Record<string, { end: string; token: string }> = {
  '"': { end: '"', token: "string" },
  "'": { end: "'", token: "string" },
  "`": { end: "`", token: "typeName" },
  "/*": { end: "*/", token: "comment" },
};

interface State {
  span: string;
  brackets: string;
  previous: string;
}

function token(stream: StringStream, state: State) {
  if (!state.span && stream.match(/^(["'`]|\/\*)/)) state.span = stream.current();
  if (state.span) return span(stream, state);
  if (stream.match(/^\/\/.*/)) return "comment";
  if (stream.match(/^\$\w+/)) return "atom";
  if (stream.match(/^(0x[\da-f]+|\d+(\.\d+)?(e[+-]?\d+)?)/i)) return "number";
  if (stream.match(/^[\p{L}_][\p{L}\p{N}_]*/u)) {
    const inMap = state.brackets.endsWith("{");
    if (state.previous === ":" && !inMap) return "typeName";
    if (state.previous === "." || (inMap && stream.match(/^\s*:/, false))) return "propertyName";
    if (KEYWORDS.has(stream.current().toUpperCase())) return "keyword";
    return stream.match(/^[\w.]*\(/, false) ? "propertyName" : "variableName";
  }
  const character = stream.next()!;
  if ("([{".includes(character)) state.brackets += character;
  if (")]}".includes(character)) state.brackets = state.brackets.slice(0, -1);
  return "punctuation";
}

function span(stream: StringStream, state: State) {
  const { end, token } = SPANS[state.span];
  while (state.span && !stream.eol()) {
    if (stream.match(end)) state.span = "";
    else if (stream.next() === "\\" && token === "string") stream.next();
  }
  return token;
}

export const cypher = StreamLanguage.define<State>({
  startState: () => ({ span: "", brackets: "", previous: "" }),
  token(stream, state) {
    if (!state.span && stream.eatSpace()) return null;
    const found = token(stream, state);
    state.previous = stream.current();
    return found;
  },
  languageData: { commentTokens: { line: "//" }, closeBrackets: { brackets: ["(", "[", "{", "'", '"', "`"] } },
});

/** The names that a database knows. */
export interface Vocabulary {
  schema?: Schema;
  functions: string[];
  procedures: string[];
}

export function complete(context: CompletionContext, { schema, functions, procedures }: Vocabulary) {
  if (/string|comment|number/.test(syntaxTree(context.state).resolveInner(context.pos, -1).name)) return null;
  const word = context.matchBefore(/[\p{L}\p{N}_]*/u)!;
  const dotted = context.matchBefore(/[\w.]*/)!;
  const before = context.state
    .sliceDoc(Math.max(0, word.from - 4000), word.from)
    .replace(/"(\\.|[^"\\])*"|'(\\.|[^'\\])*'|`[^`]*`/g, "_");
  const bracket = openBracket(before);
  const offer = (options: Completion[] = [], from = word.from) => ({ from, options });

  if (/\bCALL\s+[\w.]*$/i.test(before)) return offer(words(procedures, "procedure"), dotted.from);
  if (bracket !== "{" && /:(\w+[|&])*!?$/.test(before))
    return offer((bracket === "[" ? schema?.relationship_types : schema?.labels)?.map(counted));
  if (dotted.text.includes(".") && functions.some((name) => name.startsWith(dotted.text)))
    return offer(words(functions, "function"), dotted.from);
  if (/[^.]\.$/.test(before) || /[([][\w:\s]*\{([^{}]*,)?\s*$/.test(before))
    return offer(schema?.property_keys.map((key) => stored(key, "property")));
  if (word.text.length < 2 && !context.explicit) return null;
  const variables = new Set(before.match(/(?<=[([]|\bAS )[a-z_]\w*/gi));
  return offer([...words([...variables], "variable", 2), ...words([...KEYWORDS], "", 1), ...words(functions, "function")]);
}

const words = (labels: string[], detail: string, boost = 0) => labels.map((label) => ({ label, detail, boost }));
const stored = (name: string, detail: string) => ({ label: clip(name), apply: quoted(name), detail });
const counted = ({ name, count }: Counted) => stored(name, number(count));

function openBracket(text: string) {
  const open = [];
  for (const character of text) {
    if ("([{".includes(character)) open.push(character);
    if (")]}".includes(character)) open.pop();
  }
  return open.at(-1);
}
