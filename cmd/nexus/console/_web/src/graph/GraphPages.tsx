// One graph page for each key, so that no text, parameter or result of one tenant is shown or run under another.
import type { ComponentProps } from "preact";
import { useState } from "preact/hooks";
import type { Key } from "../api/http";
import type { Target } from "../api/query";
import { Button, Text } from "../ui/controls";
import { Notice } from "../ui/states";
import { GraphPage, type ScriptState } from "./GraphPage";

type Props = Omit<ComponentProps<typeof GraphPage>, "onScript" | "onTarget" | "current"> & {
  /** The tenants' keys of the session. */
  keys: Key[];
  onTarget(target: Target): void;
  /** A script that runs behind another key's page has chosen a database. */
  onTargetBehind(target: Target): void;
  onShow(key: Key): void;
};

const ENDS: Record<ScriptState, string> = {
  running: "is still running",
  done: "has ended",
  failed: "has failed",
  stopped: "was stopped",
};

/** The page of another key stays alive while its script runs, and until the user has seen how that ended. */
export function GraphPages({ keys, onTarget, onTargetBehind, onShow, ...shown }: Props) {
  const [scripts, setScripts] = useState<{ target: Target; state: ScriptState }[]>([]);
  const { id } = shown.target.key;
  const behind = scripts.filter(({ target }) => target.key.id !== id && keys.some((key) => key.id === target.key.id));
  const report = (target: Target, state?: ScriptState) =>
    setScripts((all) => [...all.filter((other) => other.target.key.id !== target.key.id), ...(state ? [{ target, state }] : [])]);
  return (
    <>
      {behind.map(({ target: { key }, state }) => (
        <Notice key={key.id} tone={state === "done" ? "good" : state === "failed" ? "bad" : "warn"}>
          <div class="line">
            <span class="grow">
              The script of <Text of={key.name} /> {ENDS[state]}.
            </span>
            <Button onClick={() => onShow(key)}>Show it</Button>
          </div>
        </Notice>
      ))}
      {[shown.target, ...behind.map(({ target }) => target)].map((target) => {
        const current = target === shown.target;
        return (
          <GraphPage
            key={target.key.id}
            {...shown}
            {...(!current && { hidden: true, target, schema: { reload() {} } })}
            current={current}
            onTarget={current ? onTarget : onTargetBehind}
            onScript={(state) => report(target, state)}
          />
        );
      })}
    </>
  );
}
