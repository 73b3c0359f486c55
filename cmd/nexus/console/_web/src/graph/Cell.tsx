// One value: in a line of a table, and whole in a dialog.
import { Fragment } from "preact";
import { type GraphNode, isNode, isNumber, isPath, plain, preview } from "../api/values";
import { colorOf, mainLabel } from "../picture/appearance";
import type { Captions } from "../picture/captions";
import { Dot, Text } from "../ui/controls";
import { Dialog } from "../ui/Dialog";
import { clip, number } from "../ui/format";
import { Notice } from "../ui/states";

const MAX_PATH_NODES = 20;
const MAX_LISTED_NODES = 10;
/** More would stall the page. */
const MAX_SHOWN_CHARACTERS = 100_000;

export const Name = ({ node, captions }: { node: GraphNode; captions: Captions }) => (
  <>
    <Dot color={colorOf(mainLabel(node))} />
    <strong>
      <Text of={captions.of(node)} />
    </strong>
  </>
);

/** A node begins with its name, so that this is what a narrow column shows. */
export function Cell({ value, captions }: { value: unknown; captions: Captions }) {
  if (isNode(value))
    return (
      <span class="entity">
        <Name node={value} captions={captions} />
        <code class="muted">
          <bdi dir="ltr">{preview(value)}</bdi>
        </code>
      </span>
    );
  if (isPath(value) && value.nodes.length <= MAX_PATH_NODES)
    return (
      <span class="entity">
        {value.nodes.map((node, i) => {
          const r = value.relationships.at(i);
          return (
            <Fragment key={i}>
              <Name node={node} captions={captions} />
              {r && (
                <small>
                  {r.startNodeId !== node.id && "← "}
                  <Text of={r.type} />
                  {r.startNodeId === node.id && " →"}
                </small>
              )}
            </Fragment>
          );
        })}
      </span>
    );
  if (Array.isArray(value) && value.length > 0 && value.every(isNode))
    return (
      <span class="entity">
        {value.slice(0, MAX_LISTED_NODES).map((node, i) => (
          <Name key={i} node={node} captions={captions} />
        ))}
        {value.length > MAX_LISTED_NODES && <small>and {number(value.length - MAX_LISTED_NODES)} more</small>}
      </span>
    );
  if (typeof value === "string") return <Text of={value} length={200} />;
  return (
    <code class={value == null ? "muted" : isNumber(value) ? "tok-number" : ""}>
      <bdi dir="ltr">{preview(value)}</bdi>
    </code>
  );
}

export function Json({ value, length }: { value: unknown; length: number }) {
  const parts = clip(JSON.stringify(value, null, 2), length).split(/("(?:\\.|[^"\\])*"?:?)/);
  return (
    <pre>
      {parts.map((part, i) =>
        i % 2 ? (
          <bdi key={i} dir="ltr" class={part.endsWith(":") ? "tok-propertyName" : "tok-string"}>
            {part}
          </bdi>
        ) : (
          part
        ),
      )}
    </pre>
  );
}

export function ValueDialog({ title, value, onClose }: { title: string; value: unknown; onClose(): void }) {
  const text = typeof value === "string" ? value : JSON.stringify(value, null, 2);
  return (
    <Dialog title={title} action="Copy" wide onSubmit={() => navigator.clipboard.writeText(plain(value))} onClose={onClose}>
      <div class="whole" tabIndex={0}>
        {typeof value === "string" ? (
          <pre>
            <Text of={value} length={MAX_SHOWN_CHARACTERS} />
          </pre>
        ) : (
          <Json value={value} length={MAX_SHOWN_CHARACTERS} />
        )}
      </div>
      {text.length > MAX_SHOWN_CHARACTERS && (
        <Notice tone="plain">
          These are the first {number(MAX_SHOWN_CHARACTERS)} of {number(text.length)} characters. Copy takes all.
        </Notice>
      )}
    </Dialog>
  );
}
