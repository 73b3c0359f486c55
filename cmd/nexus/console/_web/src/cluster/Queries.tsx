import { useState } from "preact/hooks";
import { change, type Key } from "../api/http";
import type { RunningQuery, Tenant } from "../api/shapes";
import { Badge, Button, Card, Text } from "../ui/controls";
import { Dialog } from "../ui/Dialog";
import { bytes, duration, number } from "../ui/format";
import { useGet } from "../ui/hooks";
import { Await, Missing } from "../ui/states";
import { Table } from "../ui/Table";

/** A tenant's id, until its name is known. */
function TenantName({ operator, id }: { operator: Key; id: string }) {
  return <Text of={useGet<Tenant>(operator, "/admin/tenants/" + id).data?.name ?? id} />;
}

/** The running queries, the oldest first. */
export function Queries({ operator }: { operator: Key }) {
  const loaded = useGet<{ queries: RunningQuery[]; missing: string[] }>(operator, "/admin/queries", 1000);
  const [chosen, choose] = useState<RunningQuery>();
  const owner = ({ tenant_id }: RunningQuery) => <TenantName operator={operator} id={tenant_id} />;
  return (
    <Card title="Running queries">
      <Await of={loaded}>
        {({ queries, missing }) => (
          <>
            <Missing nodes={missing} />
            <Table
              rows={queries.toSorted((a, b) => b.elapsed_ms - a.elapsed_ms)}
              empty="Nothing is running."
              columns={{
                Tenant: owner,
                Database: (q) => q.database,
                Function: (q) => <code>{q.function}</code>,
                Fingerprint: (q) => <code class="muted">{q.fingerprint}</code>,
                Node: (q) => <Text of={q.node} />,
                State: (q) => <Badge tone="accent">{q.state}</Badge>,
                For: (q) => duration(q.elapsed_ms),
                Rows: (q) => number(q.rows),
                Memory: (q) => bytes(q.memory_bytes),
                "": (q) => <Button onClick={() => choose(q)}>Kill…</Button>,
              }}
            />
          </>
        )}
      </Await>
      {chosen && (
        <Dialog
          title="Kill this query?"
          action="Kill"
          danger
          onClose={() => choose(undefined)}
          onSubmit={() => change(operator, "DELETE", "/admin/queries/" + encodeURIComponent(chosen.id)).then(loaded.reload)}
        >
          <p>
            It belongs to {owner(chosen)} and has run for {duration(chosen.elapsed_ms)}. Its client is told that an operator ended
            it.
          </p>
        </Dialog>
      )}
    </Card>
  );
}

interface TopQuery {
  shape: string;
  processor_ms: number;
  calls: number;
  failures: number;
  mean_ms: number;
  tenants: number;
  costliest_tenant: string;
  missing_index: boolean;
}

/** The costliest query shapes of all tenants. */
export function TopQueries({ operator }: { operator: Key }) {
  const loaded = useGet<{ shapes: TopQuery[]; missing: string[] }>(operator, "/admin/top/queries", 30_000);
  return (
    <Card title="Costliest query shapes">
      <Await of={loaded}>
        {({ shapes, missing }) => (
          <>
            <Missing nodes={missing} />
            <Table
              rows={shapes}
              empty="No query has run in the last hour."
              columns={{
                Shape: (s) => <code class="muted">{s.shape}</code>,
                "Processor time": (s) => duration(s.processor_ms),
                Calls: (s) => number(s.calls),
                Failures: (s) => number(s.failures),
                Mean: (s) => duration(s.mean_ms),
                Tenants: (s) => number(s.tenants),
                "Costliest in": (s) => <TenantName operator={operator} id={s.costliest_tenant} />,
                "": (s) => s.missing_index && <Badge tone="warn">an index would help</Badge>,
              }}
            />
          </>
        )}
      </Await>
    </Card>
  );
}
