// Completion of keywords, commands and the names of the database.
import type { Completion, CompletionContext, CompletionResult } from "@codemirror/autocomplete";
import { syntaxTree } from "@codemirror/language";
import type { Counted } from "../api/shapes";
import { quoted } from "../api/values";
import { clip, number } from "../ui/format";
import { COMMANDS } from "./commands";
import { KEYWORDS } from "./cypher";
import { statementAt, tokensOf, unquoted } from "./script";
import type { Vocabulary } from "./vocabulary";

/** How much text before and after the cursor is read. */
const REACH = 20_000;

const words = (labels: Iterable<string>, detail: string, boost = 0) => Array.from(labels, (label) => ({ label, detail, boost }));
const stored = (name: string, detail: string, boost = 0) => ({ label: clip(name), apply: quoted(name), detail, boost });
const counted = ({ name, count }: Counted) => stored(name, number(count));
const isName = (token = "") => /^[\p{L}_`]/u.test(token);

/** The labels or types of the pattern that opens at an index, each with its bracket in front. */
function ownersAt(tokens: string[], open: number) {
  const owners = [];
  for (let i = open + (isName(tokens[open + 1]) ? 2 : 1); /^[:|&]$/.test(tokens[i]) && isName(tokens[i + 1]); i += 2)
    owners.push(tokens[open] + unquoted(tokens[i + 1]));
  return owners;
}

/** What a statement says of a variable: in its patterns, in tests such as WHERE n:Person, or under an earlier name. */
function ownersOf(tokens: string[], variable: string, end = tokens.length): string[] {
  const alias = tokens.findLastIndex((token, i) => i < end && token === variable && tokens[i - 1]?.toUpperCase() === "AS");
  if (alias > 2 && /^(,|WITH|RETURN|DISTINCT)$/i.test(tokens[alias - 3])) return ownersOf(tokens, tokens[alias - 2], alias - 2);
  return tokens.flatMap((token, i) => {
    if (token !== variable || i >= end || /^[{,.]$/.test(tokens[i - 1])) return [];
    return ownersAt([tokens[i - 1] === "[" ? "[" : "(", ...tokens.slice(i, i + 20)], 0);
  });
}

/** The indexes of the brackets that are still open. */
function openBrackets(tokens: string[]) {
  const open: number[] = [];
  tokens.forEach((token, i) => ("([{".includes(token) ? open.push(i) : ")]}".includes(token) && open.pop()));
  return open;
}

/** The keys of some labels or types. They come from a sample, so Ctrl-Space lists all others below them. */
async function keysOf(owners: string[], vocabulary: Vocabulary, all: boolean) {
  const byOwner = owners.length ? await vocabulary.keys() : undefined;
  const known = owners.filter((owner) => byOwner?.has(owner));
  const own = new Map(known.flatMap((owner) => [...byOwner!.get(owner)!].map((key) => [key, owner.slice(1)])));
  const others = all || !known.length ? (vocabulary.schema?.property_keys ?? []).filter((key) => !own.has(key)) : [];
  return [...[...own].map(([key, owner]) => stored(key, clip(owner, 30), 1)), ...others.map((key) => stored(key, "property"))];
}

export async function complete(
  context: CompletionContext,
  vocabulary: Vocabulary,
  parameters: () => string[],
): Promise<CompletionResult | null> {
  if (/string|comment|number/.test(syntaxTree(context.state).resolveInner(context.pos, -1).name)) return null;
  const word = context.matchBefore(/[\p{L}\p{N}_]*/u)!;
  const dotted = context.matchBefore(/[\w.]*/)!;
  const offer = (options: Completion[] = [], from = word.from) => ({ from, options });
  const start = Math.max(0, word.from - REACH);
  const statement = statementAt(context.state.sliceDoc(start, word.from + REACH), word.from - start);
  const tokens = [...tokensOf(statement?.text ?? "")];
  const all = tokens.map(({ text }) => text);
  const before = all.slice(0, tokens.filter(({ from }) => start + statement!.from + from < word.from).length);
  const [last, open] = [before.at(-1) ?? "", openBrackets(before)];
  const [inner, outer] = [open.at(-1) ?? -1, open.at(-2) ?? -1];
  const { schema } = vocabulary;

  if (statement?.command && before.length === 1) return offer(words(Object.keys(COMMANDS), "command"));
  if (statement?.command && !statement.command.name.startsWith("param")) return null;
  if (last === "$") return offer(parameters().map((name) => stored(name, "parameter")));
  if (/\bCALL\s+[\w.]*$/i.test(context.state.sliceDoc(start, word.from).slice(-200)))
    return offer(words(await vocabulary.names("PROCEDURES"), "procedure"), dotted.from);
  if (before[inner] !== "{" && /:( \S+ [|&])*( !)?$/.test(before.slice(-20).join(" ")))
    return offer((before[inner] === "[" ? schema?.relationship_types : schema?.labels)?.map(counted));
  if (last === "." && before.at(-2) !== ".") {
    const projected = before[inner] === "{" && /^[{,]$/.test(before.at(-2)!); // as in c {.name, .
    const owners = ownersOf(all, projected ? before[inner - 1] : before.at(-2)!);
    const functions = owners.length || projected ? [] : await vocabulary.names("FUNCTIONS");
    if (functions.some((name) => name.startsWith(dotted.text))) return offer(words(functions, "function"), dotted.from);
    return offer(await keysOf(owners, vocabulary, context.explicit));
  }
  if (
    before[inner] === "{" &&
    /^[{,]$/.test(last) &&
    /^[([]( [^\s(),]+)*$/.test(before.slice(Math.max(0, outer), inner).join(" "))
  )
    return offer(await keysOf(ownersAt(before, outer), vocabulary, context.explicit));
  if (word.text.length < 2 && !context.explicit) return null;
  const variables = new Set(before.filter((token, i) => isName(token) && /^([([]|AS)$/i.test(before[i - 1] ?? "")));
  return offer([
    ...words(variables, "variable", 2),
    ...words(KEYWORDS, "", 1),
    ...words(await vocabulary.names("FUNCTIONS"), "function"),
  ]);
}
