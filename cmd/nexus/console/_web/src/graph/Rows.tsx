// The rows of a result, a page at a time.
import { useState } from "preact/hooks";
import type { Run } from "../api/query";
import { type GraphNode, isNode, isNumber, isPath, preview } from "../api/values";
import { captionOf, colorOf, mainLabel } from "../picture/appearance";
import { Dot, Text } from "../ui/controls";
import { Dialog } from "../ui/Dialog";
import { clip, number } from "../ui/format";
import { usePages } from "../ui/Table";

const CELLS_PER_PAGE = 3000;
const MAX_PATH_NODES = 20;

export const Name = ({ node }: { node: GraphNode }) => (
  <>
    <Dot color={colorOf(mainLabel(node))} />
    <strong>
      <Text of={captionOf(node)} />
    </strong>
  </>
);

export function Cell({ value }: { value: unknown }) {
  if (isPath(value) && value.nodes.length <= MAX_PATH_NODES) {
    return (
      <span class="line">
        {value.nodes.map((node, i) => {
          const r = value.relationships.at(i);
          return (
            <>
              <Name node={node} />
              {r && (
                <small>
                  {r.startNodeId !== node.id && "← "}
                  <Text of={r.type} />
                  {r.startNodeId === node.id && " →"}
                </small>
              )}
            </>
          );
        })}
      </span>
    );
  }
  if (typeof value === "string") return <Text of={value} length={200} />;
  return (
    <code class={value == null ? "muted" : isNumber(value) ? "tok-number" : ""}>
      {isNode(value) && <Dot color={colorOf(mainLabel(value))} />}
      <bdi dir="ltr">{preview(value)}</bdi>
    </code>
  );
}

export function TableRows({ run }: { run: Run }) {
  const { page, indexes, pager } = usePages(run.lines.length, Math.min(100, Math.ceil(CELLS_PER_PAGE / run.columns.length)));
  const [opened, open] = useState<number>();
  return (
    <>
      <div class="scroll grow" key={page}>
        <table>
          <thead>
            <tr>
              <th class="ordinal">#</th>
              {run.columns.map((name) => (
                <th>
                  <Text of={name} />
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {indexes.map((i) => (
              <tr onDblClick={() => open(i)}>
                <td class="ordinal">
                  <button title="Show the whole row" onClick={() => open(i)}>
                    {number(i + 1)}
                  </button>
                </td>
                {run.row(i).map((value) => (
                  <td>
                    <Cell value={value} />
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {pager}
      {opened !== undefined && (
        <Dialog title={`Row ${number(opened + 1)}`} onClose={() => open(undefined)}>
          <Json run={run} index={opened} length={50_000} />
        </Dialog>
      )}
    </>
  );
}

export function JsonRows({ run }: { run: Run }) {
  const { page, indexes, pager } = usePages(run.lines.length, 25);
  return (
    <>
      <div class="scroll grow json" key={page} tabIndex={0}>
        {indexes.map((i) => (
          <Json run={run} index={i} length={5000} />
        ))}
      </div>
      {pager}
    </>
  );
}

function Json({ run, index, length }: { run: Run; index: number; length: number }) {
  const row = Object.fromEntries(run.row(index).map((value, i) => [run.columns[i], value]));
  const parts = clip(JSON.stringify(row, null, 2), length).split(/("(?:\\.|[^"\\])*"?:?)/);
  return (
    <pre>
      {parts.map((part, i) =>
        i % 2 ? (
          <bdi dir="ltr" class={part.endsWith(":") ? "tok-propertyName" : "tok-string"}>
            {part}
          </bdi>
        ) : (
          part
        ),
      )}
    </pre>
  );
}
