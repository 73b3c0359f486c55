// The buttons below the editor, and between them what the check of the text has found.
import { Bookmark, Braces, Check, History, Link, ListTree, Play, Square, Timer, TriangleAlert } from "lucide-preact";
import { useState } from "preact/hooks";
import { Button, Text } from "../ui/controls";
import { useAction } from "../ui/hooks";
import { ProblemNotice } from "../ui/states";
import type { Editor } from "./editor";
import { MODIFIER } from "./Outcome";
import type { Mode } from "./workbench";

const DRAWERS = { Parameters: Braces, Saved: Bookmark, History };

export type Drawer = keyof typeof DRAWERS;

interface Props {
  editor?: Editor;
  running: boolean;
  drawer?: Drawer;
  linkFields(): Record<string, string>;
  onRun(mode?: Mode): void;
  onStop(): void;
  onDrawer(drawer?: Drawer): void;
}

export function Toolbar({ editor, running, drawer, linkFields, onRun, onStop, onDrawer }: Props) {
  const action = running ? "Stop" : editor?.selection ? "Run selection" : "Run";
  return (
    <div class="bar">
      <Button
        kind={running ? "danger" : "primary"}
        icon={running ? Square : Play}
        label={action}
        onClick={() => (running ? onStop() : onRun())}
      >
        {action}
        <kbd>
          {MODIFIER} {running ? "." : "Enter"}
        </kbd>
      </Button>
      <Button
        icon={ListTree}
        disabled={running}
        title="Show what the query would do, without running it"
        onClick={() => onRun("EXPLAIN")}
      >
        Explain
      </Button>
      <Button
        icon={Timer}
        disabled={running}
        title="Run the query, also its writes, and measure each operator"
        onClick={() => onRun("PROFILE")}
      >
        Profile
      </Button>
      <div class="findings line" role="status" aria-label="Warnings">
        {editor && <Findings editor={editor} />}
      </div>
      <div class="drawers line">
        {Object.entries(DRAWERS).map(([name, icon]) => (
          <Button
            key={name}
            icon={icon}
            kind="quiet"
            label={name}
            aria-expanded={drawer === name}
            onClick={() => onDrawer(drawer === name ? undefined : (name as Drawer))}
          >
            <span class="roomy">{name}</span>
          </Button>
        ))}
        <CopyLink fields={linkFields} />
      </div>
    </div>
  );
}

function Findings({ editor }: { editor: Editor }) {
  const { findings, unchecked } = editor;
  const [first] = findings;
  if (unchecked)
    return (
      <small title={unchecked.detail}>
        Not checked: <Text of={unchecked.detail} length={200} />
      </small>
    );
  if (!first) return null;
  return (
    <>
      <TriangleAlert size={14} class={first.severity === "error" ? "bad" : "warn"} />
      <span title={findings.map(({ message }) => message).join("\n")}>
        <bdi>{first.message}</bdi>
      </span>
      {first.nearest && <Button onClick={() => editor.correct(first)}>Correct</Button>}
      {findings.length > 1 && <small class="more">+{findings.length - 1}</small>}
    </>
  );
}

function CopyLink({ fields }: { fields(): Record<string, string> }) {
  const [copied, setCopied] = useState(false);
  const { problem, perform } = useAction();
  async function copy() {
    await navigator.clipboard.writeText(`${location.origin}/#/graph?${new URLSearchParams(fields())}`);
    setCopied(true);
  }
  return (
    <>
      <Button
        icon={copied ? Check : Link}
        kind="quiet"
        label="Copy link"
        onClick={() => perform(copy)}
        onBlur={() => setCopied(false)}
      >
        <span class="roomy">{copied ? "Copied" : "Copy link"}</span>
      </Button>
      <ProblemNotice problem={problem} />
    </>
  );
}
