import {
  acceptCompletion,
  autocompletion,
  closeBrackets,
  closeBracketsKeymap,
  closeCompletion,
  insertBracket,
} from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { bracketMatching, syntaxHighlighting } from "@codemirror/language";
import { setDiagnostics } from "@codemirror/lint";
import { EditorState } from "@codemirror/state";
import { EditorView, highlightSpecialChars, keymap, lineNumbers, placeholder, type ViewUpdate } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { type Problem, problemOf } from "../api/http";
import type { Target } from "../api/query";
import { quoted } from "../api/values";
import { clip } from "../ui/format";
import { check, type Finding } from "./check";
import { complete } from "./complete";
import { cypher } from "./cypher";
import { statementAt } from "./script";
import type { Vocabulary } from "./vocabulary";

/** The statement at the cursor is checked after this pause in typing, unless it is longer than this. */
const CHECK = { pauseMs: 800, characters: 16_000 };

export interface EditorOwner {
  target: Target;
  vocabulary: Vocabulary;
  parameters(): string[];
  run(): void;
  explain(): void;
  stop(): void;
  /** Goes to an older or a newer query of the history. Without `always`, only if no text of the user's is in the way. */
  travel(by: 1 | -1, always: boolean): boolean;
  /** The text, the selection or the findings have changed. */
  changed(edited: boolean): void;
  typed(): void;
}

/** The field for a query. Tab leaves it, unless a completion is offered. */
export class Editor {
  /** What the last check found, at positions of the whole text; or why it could not be made. */
  findings: Finding[] = [];
  unchecked?: Problem;
  private view: EditorView;
  private checking = new AbortController();
  private checkTimer?: ReturnType<typeof setTimeout>;

  constructor(
    parent: HTMLElement,
    text: string,
    private owner: () => EditorOwner,
  ) {
    const bind = (key: string, action: "run" | "explain" | "stop") => ({
      key,
      run(view: EditorView) {
        closeCompletion(view);
        owner()[action]();
        return true;
      },
    });
    this.view = new EditorView({
      parent,
      doc: text,
      extensions: [
        EditorView.cspNonce.of(document.getElementById("style")!.nonce!),
        EditorView.contentAttributes.of({ "aria-label": "Query" }),
        EditorView.lineWrapping,
        EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
        EditorView.updateListener.of((update) => this.updated(update)),
        EditorState.transactionExtender.of((t) => (t.docChanged ? setDiagnostics(t.startState, []) : null)),
        keymap.of([
          bind("Mod-Enter", "run"),
          bind("Shift-Mod-Enter", "explain"),
          bind("Mod-.", "stop"),
          { key: "Mod-ArrowUp", run: () => owner().travel(1, true) },
          { key: "Mod-ArrowDown", run: () => owner().travel(-1, true) },
          { key: "ArrowUp", run: ({ state }) => state.doc.lines === 1 && owner().travel(1, false) },
          { key: "ArrowDown", run: ({ state }) => state.doc.lines === 1 && owner().travel(-1, false) },
          { key: "Tab", run: acceptCompletion },
          ...closeBracketsKeymap,
          ...defaultKeymap,
          ...historyKeymap,
        ]),
        autocompletion({ icons: false, override: [(context) => complete(context, owner().vocabulary, owner().parameters)] }),
        cypher,
        syntaxHighlighting(classHighlighter),
        highlightSpecialChars({ addSpecialChars: /[\u202a-\u202e\u2066-\u2069]/ }),
        lineNumbers(),
        history(),
        bracketMatching(),
        closeBrackets(),
        placeholder("Write a query in Cypher, or :help"),
      ],
    });
    this.view.dispatch({ selection: { anchor: this.view.state.doc.length } });
  }

  get text() {
    return this.view.state.doc.toString();
  }

  /** The selected text and where it begins, unless it is blank. */
  get selection() {
    const { from, to } = this.view.state.selection.main;
    const text = this.view.state.sliceDoc(from, to);
    return text.trim() ? { text, from } : undefined;
  }

  write(insert: string) {
    this.view.dispatch({ changes: { from: 0, to: this.view.state.doc.length, insert } });
    this.view.dispatch({ selection: { anchor: this.view.state.doc.length } });
  }

  focus() {
    this.view.focus();
  }

  close() {
    this.cancelCheck();
    this.view.destroy();
  }

  /** Puts the name that was probably meant in a finding's place. */
  correct({ from, to, nearest }: Finding) {
    this.view.dispatch({ changes: { from, to, insert: quoted(nearest!) }, selection: { anchor: from }, userEvent: "correct" });
    this.focus();
  }

  /** Drops the findings, and any check that is under way. */
  forget() {
    this.cancelCheck();
    this.show([]);
  }

  /** Underlines a problem's token, and returns the problem with its place in this text. `sent` ends where this text has `end`. */
  mark(sent: string, end: number, problem: Problem): Problem {
    const { view, text } = this;
    if (!problem.position) return problem;
    const rest = new TextDecoder().decode(new TextEncoder().encode(sent).subarray(problem.position.offset));
    const from = Math.max(0, end - rest.length);
    const length = /^(\$?[\p{L}\p{N}_]+|"[^"]*"?|'[^']*'?|`[^`]*`?|.|)/u.exec(text.slice(from))![0].length;
    view.dispatch(
      setDiagnostics(view.state, [{ from, to: from + length, severity: "error", message: clip(problem.detail, 300) }]),
      {
        effects: EditorView.scrollIntoView(from),
      },
    );
    const line = view.state.doc.lineAt(from);
    return { ...problem, position: { ...problem.position, line: line.number, column: from - line.from + 1 } };
  }

  private updated({ docChanged, selectionSet, transactions }: ViewUpdate) {
    if (docChanged) {
      this.cancelCheck();
      [this.findings, this.unchecked] = [[], undefined];
      // What a link or the history has put here is not sent anywhere.
      if (transactions.some((t) => ["input", "delete", "undo", "redo", "correct"].some((event) => t.isUserEvent(event)))) {
        this.checkTimer = setTimeout(() => this.check(), CHECK.pauseMs);
        this.owner().typed();
      }
    }
    if (docChanged || selectionSet) this.owner().changed(docChanged);
  }

  private cancelCheck() {
    clearTimeout(this.checkTimer);
    this.checking.abort();
  }

  private async check() {
    const statement = statementAt(this.text, this.view.state.selection.main.head);
    if (!statement || statement.command || statement.text.length > CHECK.characters) return;
    const { signal } = (this.checking = new AbortController());
    const switched = /^\s*:use\b/im.test(this.text.slice(0, statement.from)); // its names belong to another database
    try {
      const found = await check(this.owner().target, statement.text, signal);
      if (signal.aborted) return;
      const relevant = found.filter(({ severity }) => severity === "error" || !switched);
      this.show(
        relevant.map((finding) => ({ ...finding, from: statement.from + finding.from, to: statement.from + finding.to })),
      );
    } catch (error) {
      if (!signal.aborted) this.show([], problemOf(error));
    }
  }

  private show(findings: Finding[], unchecked?: Problem) {
    [this.findings, this.unchecked] = [findings, unchecked];
    this.view.dispatch(
      setDiagnostics(
        this.view.state,
        findings.filter(({ from, to }) => from < to),
      ),
    );
    this.owner().changed(false);
  }
}

/** Left to itself, Chromium would keep the selection's colour in an inline style, which the security policy forbids. */
function typeOverSelection({ inputType, data }: InputEvent, view: EditorView) {
  const { state } = view;
  if (inputType !== "insertText" || !data || state.selection.main.empty) return false;
  view.dispatch(
    insertBracket(state, data) ?? state.update(state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true }),
  );
  return true;
}
