// The cells of a service, and the choice of the one that the rest of the page is about.
import type { Key } from "../api/http";
import type { Cell, CellList, Status } from "../api/shapes";
import { Badge, Button, Card, Meter, Text, type Tone } from "../ui/controls";
import { bytes, clip, number } from "../ui/format";
import { type Loaded, useGet } from "../ui/hooks";
import { Await, Notice } from "../ui/states";
import { Table } from "../ui/Table";

const TONES: Record<string, Tone> = { unconfirmed: "warn", silent: "bad" };

const STATUS_MS = 3000;

/** The home knows only that a cell reports, so the cell itself is asked about its nodes. */
function Condition({ operator, cell: { name, self, condition } }: { operator: Key; cell: Cell }) {
  const { data, problem } = useGet<Status>({ ...operator, cell: self ? undefined : name }, "/cluster/status", STATUS_MS);
  const lost = data?.nodes.filter(({ state }) => state !== "alive").map((node) => node.name) ?? [];
  if (condition !== "ready") return <Badge tone={TONES[condition]}>{condition}</Badge>;
  if (problem) return <Badge tone="bad">no answer</Badge>;
  if (!data) return <Badge>asking</Badge>;
  if (data.condition === "healthy") return <Badge tone="good">ready</Badge>;
  return (
    <Badge tone={data.condition === "down" ? "bad" : "warn"}>
      <Text of={data.condition + (lost.length ? `: ${lost.join(", ")} lost` : "")} />
    </Badge>
  );
}

interface Props {
  operator: Key;
  loaded: Loaded<CellList>;
  shown?: string;
  onShow(cell: Cell): void;
}

export function Cells({ operator, loaded, shown, onShow }: Props) {
  return (
    <Card title="Cells">
      <Await of={loaded}>
        {({ cells, home_error: unreported }) => {
          const figure = (format: (cell: Cell) => string) => (cell: Cell) => (unreported ? "unknown" : format(cell));
          return (
            <>
              {unreported && (
                <Notice>
                  <Text of={`The home has not answered: ${unreported}`} length={400} />
                </Notice>
              )}
              <Table
                rows={cells}
                empty=""
                columns={{
                  Name: ({ name, self }) => (
                    <span class="line">
                      <strong>
                        <Text of={name} />
                      </strong>
                      {self && <Badge tone="accent">connected</Badge>}
                    </span>
                  ),
                  State: (cell) => (
                    <>
                      <span class="line">
                        <Condition key={cell.name} operator={operator} cell={cell} />
                        <Badge tone={cell.state === "open" ? "plain" : "warn"}>{cell.state}</Badge>
                      </span>
                      {cell.next && !unreported && (
                        <small class="wrap">
                          <Text of={cell.next} length={300} />
                        </small>
                      )}
                    </>
                  ),
                  Labels: ({ labels, dedicated }) => (
                    <span class="line">
                      {dedicated && <Badge tone="accent">dedicated</Badge>}
                      <Text of={labels.join(", ")} />
                    </span>
                  ),
                  Tenants: figure(({ tenants }) => number(tenants)),
                  Moving: figure(({ moving }) => number(moving)),
                  Stored: ({ stored_bytes: used, capacity_bytes: limit }) =>
                    unreported ? (
                      "unknown"
                    ) : (
                      <div class="amount">
                        <span>
                          {used ? bytes(used) : "under 64 MiB"} <small>of {bytes(limit)}</small>
                        </span>
                        <Meter label="Stored" used={used} limit={limit} />
                      </div>
                    ),
                  Version: ({ version }) => <Text of={version} length={24} />,
                  "": (cell) => (
                    <Button label={`Show ${clip(cell.name)}`} disabled={cell.name === shown} onClick={() => onShow(cell)}>
                      {cell.name === shown ? "Shown below" : "Show"}
                    </Button>
                  ),
                }}
              />
            </>
          );
        }}
      </Await>
    </Card>
  );
}
