// The labels and types in a picture, and how they look.
import { EyeOff, MoveRight } from "lucide-preact";
import { Fragment } from "preact";
import { useMemo } from "preact/hooks";
import { isNode } from "../api/values";
import { Button, Dot, Text } from "../ui/controls";
import { count, number } from "../ui/format";
import { choiceOf, colorOf, type Kind } from "./appearance";
import { ColorKey, Looks, RuleControls } from "./Looks";
import type { Item, Scene } from "./scene";
import type { Rule, Source } from "./styling";

const MAX_ENTRIES = 100;
/** The items of a label or type whose property keys are offered. */
const MAX_SAMPLED = 1000;

const SHORTCUTS = {
  Select: ["←", "→", "↑", "↓"],
  Expand: ["double click", "Enter"],
  "Hide, pin, undo": ["H", "P", "U"],
  Move: ["W", "A", "S", "D"],
  "Zoom, fit": ["+", "−", "F"],
};

/** The largest groups of items by name. */
function groups<T>(items: T[], names: (item: T) => string[]) {
  const found = new Map<string, Set<T>>();
  for (const item of items) for (const name of names(item)) found.set(name, (found.get(name) ?? new Set<T>()).add(item));
  return [...found].sort(([, a], [, b]) => b.size - a.size).slice(0, MAX_ENTRIES);
}

const namesOf = ({ entity }: Item) => (!isNode(entity) ? [entity.type] : entity.labels.length ? entity.labels : [""]);

const keysOf = (items: Iterable<Item>) =>
  groups([...items].slice(0, MAX_SAMPLED), ({ entity }) => Object.keys(entity.properties))
    .map(([key]) => key)
    .sort();

interface Props {
  scene: Scene;
  columns: Source[];
  onRule(kind: Kind, rule: Rule): void;
  onChange(): void;
}

export function Legend(props: Props) {
  return (
    <aside class="panel" aria-label="Legend">
      <Section kind="node" items={props.scene.vertices} {...props} />
      <Section kind="relationship" items={props.scene.edges} {...props} />
      <dl class="facts shortcuts">
        {Object.entries(SHORTCUTS).map(([action, keys]) => (
          <Fragment key={action}>
            <dt>{action}</dt>
            <dd>
              {keys.map((key) => (
                <kbd key={key}>{key}</kbd>
              ))}
            </dd>
          </Fragment>
        ))}
      </dl>
    </aside>
  );
}

function Section({ kind, items, scene, columns, onRule, onChange }: Props & { kind: Kind; items: Item[] }) {
  const entries = useMemo(
    () => groups(items, namesOf).map(([name, members]) => ({ name, members, keys: keysOf(members) })),
    [items],
  );
  const keys = useMemo(() => [...new Set(entries.flatMap((entry) => entry.keys))].slice(0, 3 * MAX_ENTRIES).sort(), [entries]);
  const own = columns.filter((source) => source.kind === kind);
  const [rule, scales] = [scene.rules[kind], scene.scales[kind]];
  function hide(members: Set<Item>) {
    scene.hide((item) => members.has(item));
    onChange();
  }
  return (
    <section>
      <h3>{count(items.length, kind)}</h3>
      {entries.map(({ name, members, keys }) => (
        <details key={name} name="legend">
          <summary class="entry">
            {kind === "node" ? (
              <Dot color={rule.color || choiceOf(kind, name).colorBy ? "var(--line)" : colorOf(name)} />
            ) : (
              <MoveRight size={12} color={choiceOf(kind, name).color} />
            )}
            <Text of={name || "no label"} />
            <small>{number(members.size)}</small>
          </summary>
          <div class="options">
            <Looks kind={kind} name={name} keys={keys} />
            <Button icon={EyeOff} onClick={() => hide(members)}>
              Hide all
            </Button>
          </div>
        </details>
      ))}
      {own.length + keys.length > 0 && (
        <RuleControls
          kind={kind}
          rule={rule}
          columns={own}
          keys={keys}
          scale={scales[0]}
          onChange={(next) => onRule(kind, next)}
        />
      )}
      {scales.map((scale) => (
        <ColorKey key={scale.title} scale={scale} />
      ))}
    </section>
  );
}
