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
import { EditorView, highlightSpecialChars, keymap, lineNumbers, placeholder } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import type { Problem } from "../api/http";
import { clip } from "../ui/format";
import { complete, cypher, type Vocabulary } from "./cypher";

export interface EditorOwner {
  vocabulary: Vocabulary;
  run(): void;
  explain(): void;
  stop(): void;
  typed(): void;
}

/** The field for a query. Tab leaves it, unless a completion is offered. */
export class Editor {
  private view: EditorView;

  constructor(parent: HTMLElement, owner: () => EditorOwner) {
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
      extensions: [
        EditorView.cspNonce.of(document.getElementById("style")!.nonce!),
        EditorView.contentAttributes.of({ "aria-label": "Query" }),
        EditorView.lineWrapping,
        EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
        EditorView.updateListener.of(({ transactions }) => transactions.some((t) => t.isUserEvent("input")) && owner().typed()),
        EditorState.transactionExtender.of((t) => (t.docChanged ? setDiagnostics(t.startState, []) : null)),
        keymap.of([
          bind("Mod-Enter", "run"),
          bind("Shift-Mod-Enter", "explain"),
          bind("Mod-.", "stop"),
          { key: "Tab", run: acceptCompletion },
          ...closeBracketsKeymap,
          ...defaultKeymap,
          ...historyKeymap,
        ]),
        autocompletion({ icons: false, override: [(context) => complete(context, owner().vocabulary)] }),
        cypher,
        syntaxHighlighting(classHighlighter),
        highlightSpecialChars({ addSpecialChars: /[\u202a-\u202e\u2066-\u2069]/ }),
        lineNumbers(),
        history(),
        bracketMatching(),
        closeBrackets(),
        placeholder("Write a query in Cypher"),
      ],
    });
  }

  get text() {
    return this.view.state.doc.toString();
  }

  set text(insert: string) {
    this.view.dispatch({ changes: { from: 0, to: this.view.state.doc.length, insert } });
    this.view.dispatch({ selection: { anchor: this.view.state.doc.length } });
  }

  focus() {
    this.view.focus();
  }

  close() {
    this.view.destroy();
  }

  /** Underlines a problem's token, and returns the problem with its place in this text. `sent` may have another first word. */
  mark(sent: string, problem?: Problem) {
    const { view, text } = this;
    view.dispatch(setDiagnostics(view.state, []));
    if (!problem?.position) return problem;
    const rest = new TextDecoder().decode(new TextEncoder().encode(sent).subarray(problem.position.offset));
    const from = Math.max(0, text.length - rest.length);
    const length = /^(\$?[\p{L}\p{N}_]+|"[^"]*"?|'[^']*'?|`[^`]*`?|.|)/u.exec(text.slice(from))![0].length;
    view.dispatch(
      setDiagnostics(view.state, [{ from, to: from + length, severity: "error", message: clip(problem.detail, 300) }]),
      { effects: EditorView.scrollIntoView(from) },
    );
    const line = view.state.doc.lineAt(from);
    return { ...problem, position: { ...problem.position, line: line.number, column: from - line.from + 1 } };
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
