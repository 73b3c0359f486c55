// A tenant's databases, and the form that copies one.
import { Copy } from "lucide-preact";
import { useState } from "preact/hooks";
import { change, type Key } from "../api/http";
import { Badge, Button, Card, Text } from "../ui/controls";
import { Dialog } from "../ui/Dialog";
import { bytes, clip, moment, number } from "../ui/format";
import { useGet } from "../ui/hooks";
import { Await, Notice } from "../ui/states";
import { Table } from "../ui/Table";

interface Database {
  name: string;
  id?: string;
  created_at: string | null;
  nodes: number;
  relationships: number;
  bytes: number;
  expiry_paused?: boolean;
}

/** The databases as the user saw them when the form was opened, so that it replaces no newer one. */
interface Copying {
  source: Database;
  all: Database[];
}

export function Databases({ tenant }: { tenant: Key }) {
  const loaded = useGet<{ databases: Database[] }>(tenant, "/databases", 10_000);
  const [copying, setCopying] = useState<Copying>();
  function close() {
    setCopying(undefined);
    loaded.reload();
  }
  return (
    <Card title="Databases">
      <Await of={loaded}>
        {({ databases }) => (
          <>
            {databases.some((d) => d.expiry_paused) && (
              <Notice>
                Nothing expires where expiry is paused. <code>CALL db.expiry.status()</code> says why, and how to resume it.
              </Notice>
            )}
            <Table
              rows={databases}
              empty="This key sees no database."
              columns={{
                Name: (d) => (
                  <span class="line">
                    <Text of={d.name} />
                    {d.expiry_paused && <Badge tone="warn">expiry paused</Badge>}
                  </span>
                ),
                Nodes: (d) => number(d.nodes),
                Relationships: (d) => number(d.relationships),
                Storage: (d) => bytes(d.bytes),
                Created: (d) => d.created_at && moment(d.created_at),
                "": (source) => (
                  <Button icon={Copy} onClick={() => setCopying({ source, all: databases })}>
                    Copy…
                  </Button>
                ),
              }}
            />
          </>
        )}
      </Await>
      {copying && <CopyDialog tenant={tenant} {...copying} onClose={close} />}
    </Card>
  );
}

function CopyDialog({ tenant, source, all, onClose }: Copying & { tenant: Key; onClose(): void }) {
  const [typed, setTyped] = useState("");
  const [agreedTo, setAgreedTo] = useState<Database>();
  const lower = typed.trim().toLowerCase();
  const name = lower === "neo4j" ? "default" : lower;
  const replaced = all.find((d) => d.name === name && d !== source);

  async function copy() {
    await change(tenant, "POST", "/databases", { name, copy_of: source.name, replace: replaced?.id });
    dispatchEvent(new Event("graphchange"));
  }

  return (
    <Dialog
      title={`Copy ${clip(source.name)}`}
      action={replaced ? "Replace" : "Copy"}
      danger={!!replaced}
      disabled={replaced && agreedTo !== replaced}
      onSubmit={copy}
      onClose={onClose}
    >
      <label class="field">
        Name of the copy
        <input
          required
          maxLength={63}
          autocomplete="off"
          value={typed}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
      </label>
      {replaced ? (
        <label class="line">
          <input
            type="checkbox"
            checked={agreedTo === replaced}
            onChange={(event) => setAgreedTo(event.currentTarget.checked ? replaced : undefined)}
          />
          Discard all data of {replaced.name}, which has {number(replaced.nodes)} nodes
        </label>
      ) : (
        <p class="muted">The copy counts against the quotas. To go back, copy it to the name of its source.</p>
      )}
    </Dialog>
  );
}
