// The cells of a service, and the choice of the one that the rest of the page is about.
import type { Cell, CellList } from "../api/shapes";
import { Badge, Button, Card, Meter, Text, type Tone } from "../ui/controls";
import { bytes, clip, number } from "../ui/format";
import type { Loaded } from "../ui/hooks";
import { Await, Notice } from "../ui/states";
import { Table } from "../ui/Table";

const TONES: Record<string, Tone> = { ready: "good", unconfirmed: "warn", silent: "bad" };

export function Cells({ loaded, shown, onShow }: { loaded: Loaded<CellList>; shown?: string; onShow(cell: Cell): void }) {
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
                  State: ({ state, condition, next }) => (
                    <>
                      <span class="line">
                        <Badge tone={TONES[condition]}>{condition}</Badge>
                        <Badge tone={state === "open" ? "plain" : "warn"}>{state}</Badge>
                      </span>
                      {next && !unreported && (
                        <small class="wrap">
                          <Text of={next} length={300} />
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
