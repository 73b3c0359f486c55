// The results on the page: the newest open, the earlier ones folded below it.
import {
  Check,
  ChevronDown,
  ChevronRight,
  CircleAlert,
  CircleDashed,
  CircleStop,
  Hourglass,
  PencilLine,
  Pin,
  PinOff,
  X,
} from "lucide-preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Target } from "../api/query";
import type { Schema } from "../api/shapes";
import { Badge, Button, Text } from "../ui/controls";
import { count, number } from "../ui/format";
import { Frozen } from "../ui/Frozen";
import { Failure, Notice, Progress, State } from "../ui/states";
import { OutcomeView } from "./Outcome";
import { Result } from "./Result";
import type { Frame, Step } from "./workbench";

const ICONS = { waiting: CircleDashed, running: Hourglass, done: Check, failed: CircleAlert, stopped: CircleStop };

interface Actions {
  /** The schema of a database, if it is the current one. */
  schemaOf(target: Target): Schema | undefined;
  onEdit(frame: Frame): void;
  onClose(frame: Frame): void;
  onUse(database: string): void;
}

function summaryOf({ state, run, outcome }: Step) {
  if (state !== "done") return state === "waiting" ? "not run" : state;
  if (outcome || !run) return "done";
  if (run.summary?.plan) return "plan";
  const changes = run.changes.reduce((sum, [, n]) => sum + n, 0);
  return [(run.lines.length || !changes) && count(run.lines.length, "row"), changes && count(changes, "change")]
    .filter(Boolean)
    .join(", ");
}

/** With `folded`, something else has the place of the newest result. */
export function Frames({ frames, folded, ...actions }: Actions & { frames: Frame[]; folded: boolean }) {
  return (
    <>
      {frames.map((frame, i) => (
        <FrameView key={frame.id} frame={frame} newest={i === 0 && !folded} {...actions} />
      ))}
    </>
  );
}

function FrameView({ frame, newest, schemaOf, onEdit, onClose, onUse }: Actions & { frame: Frame; newest: boolean }) {
  const card = useRef<HTMLElement>(null);
  const [pinned, setPinned] = useState(false);
  // What the user chose for the newest result no longer holds once it is an earlier one.
  const [choice, choose] = useState<{ open: boolean; newest: boolean }>();
  const [picked, pick] = useState<Step>();
  const open = choice?.newest === newest ? choice.open : newest || pinned;
  const { steps } = frame;
  const reached = steps.findLast(({ state }) => state !== "waiting") ?? steps[0];
  const step = picked ?? reached;
  const database = (step.run ?? frame).target.database;
  useLayoutEffect(() => {
    if (newest || choice?.open) card.current!.scrollIntoView({ block: "nearest" });
  }, [newest, choice]);

  function content() {
    if (step.outcome) return <OutcomeView outcome={step.outcome} onUse={onUse} />;
    const { run } = step;
    // Else each keystroke in the editor would paint the picture again.
    if (run)
      return (
        <Frozen key={run} inputs={[run.state, run.problem]}>
          <Result run={run} schema={schemaOf(run.target)} />
        </Frozen>
      );
    if (step.problem) return <Failure problem={step.problem} />;
    if (step.state === "stopped") return <State icon={CircleStop} title="Stopped" tone="plain" />;
    return (
      <div class="state">
        <Progress />
      </div>
    );
  }

  return (
    <section ref={card} class={`card frame ${open ? "open" : ""}`} aria-label={newest ? "Result" : "Earlier result"}>
      <header class="line">
        <button class="line grow" aria-expanded={open} onClick={() => choose({ open: !open, newest })}>
          {open ? <ChevronDown size={14} /> : <ChevronRight size={14} />}
          <code class="grow">
            <Text of={frame.text} length={300} />
          </code>
          {!open && <small>{steps.length > 1 ? `${count(steps.length, "statement")}, ${reached.state}` : summaryOf(step)}</small>}
          <Badge>
            <Text of={database} length={24} />
          </Badge>
        </button>
        <Button icon={PencilLine} label="Put into the editor" onClick={() => onEdit(frame)} />
        <Button icon={pinned ? PinOff : Pin} label="Keep open" aria-pressed={pinned} onClick={() => setPinned(!pinned)} />
        <Button icon={X} label="Remove this result" onClick={() => onClose(frame)} />
      </header>
      <div class="fill" hidden={!open}>
        {steps.length > 1 && <Steps steps={steps} shown={step} reached={reached} onPick={pick} />}
        {content()}
      </div>
    </section>
  );
}

function Steps({ steps, shown, reached, onPick }: { steps: Step[]; shown: Step; reached: Step; onPick(step: Step): void }) {
  const list = useRef<HTMLOListElement>(null);
  const at = steps.indexOf(reached);
  useLayoutEffect(() => {
    const item = list.current!.children[at] as HTMLElement;
    list.current!.scrollTo({ top: item.offsetTop - list.current!.clientHeight / 2 });
  }, [at]);
  return (
    <>
      <ol ref={list} class="scroll steps" aria-label="Statements">
        {steps.map((step, i) => {
          const Icon = ICONS[step.state];
          return (
            <li key={i}>
              <button
                class={`entry ${step.state}`}
                aria-current={step === shown}
                disabled={step.state === "waiting"}
                onClick={() => onPick(step)}
              >
                <Icon size={13} />
                <code class="grow">
                  <Text of={step.statement.text} length={200} />
                </code>
                <small>{summaryOf(step)}</small>
              </button>
            </li>
          );
        })}
      </ol>
      {(reached.state === "failed" || reached.state === "stopped") && (
        <Notice>
          The script ended at statement {number(at + 1)} of {number(steps.length)}.
          {at > 0 && " What the earlier ones wrote stays."}
        </Notice>
      )}
    </>
  );
}
