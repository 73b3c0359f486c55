// The labels and types in a picture, and how each label looks.
import { EyeOff, MoveRight } from "lucide-preact";
import { useMemo } from "preact/hooks";
import { Button, Dot, Text } from "../ui/controls";
import { clip, count, number } from "../ui/format";
import { captionKeyOf, choose, colorOf, PALETTE } from "./appearance";
import type { Item, Scene, Vertex } from "./scene";

const MAX_ENTRIES = 100;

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

export function Legend({ scene, onChange }: { scene: Scene; onChange(): void }) {
  const labels = useMemo(
    () => groups(scene.vertices, ({ entity }) => (entity.labels.length ? entity.labels : [""])),
    [scene.vertices],
  );
  const types = useMemo(() => groups(scene.edges, ({ entity }) => [entity.type]), [scene.edges]);
  const hider = (items: Set<Item>) => (
    <Button
      icon={EyeOff}
      onClick={() => {
        scene.hide((item) => items.has(item));
        onChange();
      }}
    >
      Hide all
    </Button>
  );
  return (
    <aside class="panel" aria-label="Legend">
      <section>
        <h3>{count(scene.vertices.length, "node")}</h3>
        {labels.map(([label, vertices]) => (
          <details key={label} name="legend">
            <summary class="entry">
              <Dot color={colorOf(label)} />
              <Text of={label || "no label"} />
              <small>{number(vertices.size)}</small>
            </summary>
            <div class="options">
              <Looks label={label} vertices={vertices} />
              {hider(vertices)}
            </div>
          </details>
        ))}
      </section>
      <section>
        <h3>{count(scene.edges.length, "relationship")}</h3>
        {types.map(([type, edges]) => (
          <details key={type} name="legend">
            <summary class="entry">
              <MoveRight size={12} />
              <Text of={type} />
              <small>{number(edges.size)}</small>
            </summary>
            <div class="options">{hider(edges)}</div>
          </details>
        ))}
      </section>
      <dl class="facts shortcuts">
        {Object.entries(SHORTCUTS).map(([action, keys]) => (
          <>
            <dt>{action}</dt>
            <dd>
              {keys.map((key) => (
                <kbd>{key}</kbd>
              ))}
            </dd>
          </>
        ))}
      </dl>
    </aside>
  );
}

function Looks({ label, vertices }: { label: string; vertices: Set<Vertex> }) {
  const keys = useMemo(() => groups([...vertices], ({ entity }) => Object.keys(entity.properties)), [vertices]);
  return (
    <>
      <div class="swatches">
        {Object.entries(PALETTE).map(([name, color]) => (
          <button
            aria-label={name}
            aria-pressed={color === colorOf(label)}
            style={{ background: color }}
            onClick={() => choose(label, { color })}
          />
        ))}
      </div>
      <label class="field">
        Caption
        <select value={captionKeyOf(label)} onChange={(event) => choose(label, { caption: event.currentTarget.value })}>
          <option value="">automatic</option>
          {keys.map(([key]) => (
            <option value={key}>{clip(key)}</option>
          ))}
        </select>
      </label>
    </>
  );
}
