// Highlighting of Cypher for CodeMirror. Whether a query is valid is the server's to say.
import { StreamLanguage, type StringStream } from "@codemirror/language";

export const KEYWORDS = new Set(
  `ALL AND AS ASC BY CALL CASE CONSTRAINT CONSTRAINTS CONTAINS CREATE DATABASE DATABASES DELETE DESC DETACH DISTINCT DROP ELSE END
  ENDS EXISTS EXPLAIN FALSE FOR FOREACH FULLTEXT FUNCTIONS IF IN INDEX INDEXES IS LIMIT MATCH MERGE NOT NULL ON OPTIONAL
  OPTIONS OR ORDER PROCEDURES PROFILE REMOVE REQUIRE RETURN SET SHOW SKIP STARTS THEN TRANSACTIONS TRUE UNION UNIQUE
  UNWIND USE VECTOR WHEN WHERE WITH XOR YIELD`.split(/\s+/),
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
