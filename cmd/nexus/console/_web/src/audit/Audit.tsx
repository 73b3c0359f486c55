import { useMemo, useState } from "preact/hooks";
import type { Key } from "../api/http";
import type { AuditRecord } from "../api/shapes";
import { Badge, Card, Search, Segments, Text } from "../ui/controls";
import { count, duration, moment, number } from "../ui/format";
import { useLoad, useSettled } from "../ui/hooks";
import { Await, Missing, Notice } from "../ui/states";
import { Table } from "../ui/Table";
import { Chart } from "./Chart";
import { MAX_RECORDS, Scan } from "./scan";

const SPANS: Record<string, number> = { "5 min": 300_000, "1 h": 3_600_000, "24 h": 86_400_000, "7 d": 604_800_000 };

/** A record with more changes shows them on request. */
const OPEN_CHANGES = 4;

const shown = (value: unknown) => (value === undefined ? "–" : JSON.stringify(value));

function Action({ record: { action, changes = [] } }: { record: AuditRecord }) {
  if (!changes.length) return <code>{action}</code>;
  return (
    <details open={changes.length <= OPEN_CHANGES}>
      <summary>
        <code>{action}</code> <small>{count(changes.length, "change")}</small>
      </summary>
      {changes.map((change) => (
        <div>
          <small>
            <Text of={`${change.object} ${change.field}:`} length={120} /> <Text of={shown(change.old)} length={200} /> →{" "}
            <Text of={shown(change.new)} length={200} />
          </small>
        </div>
      ))}
    </details>
  );
}

/** Requests as a chart and as records: a tenant's own, or for an operator everybody's. */
export function Audit({ reader }: { reader: Key }) {
  const [span, setSpan] = useState("5 min");
  const [typed, setTyped] = useState("");
  const [monitoring, setMonitoring] = useState(false);
  const search = useSettled(typed);
  const [typedAction, setAction] = useState("");
  const [typedTenant, setTenant] = useState("");
  const action = useSettled(typedAction).trim();
  const tenant = useSettled(typedTenant);
  const scan = useMemo(
    () =>
      new Scan(reader, SPANS[span], search.toLowerCase().match(/\S+/g) ?? [], monitoring, {
        ...(action && { action }),
        ...(tenant && { tenant_name: tenant }),
      }),
    [reader.id, span, search, monitoring, action, tenant],
  );
  const loaded = useLoad((signal) => scan.advance(signal), [scan], 2000);
  const tools = (
    <>
      <label class="line muted" title="Reads of status, usage, schema and audit log, such as this page makes">
        <input type="checkbox" checked={monitoring || !!search} disabled={!!search} onChange={() => setMonitoring(!monitoring)} />
        With monitoring
      </label>
      <Search label="Search the audit log" value={typed} onChange={setTyped} />
      <Search label="Exact action" value={typedAction} onChange={setAction} />
      {reader.operator && <Search label="Exact tenant name" value={typedTenant} onChange={setTenant} />}
      <Segments label="Time span" options={Object.keys(SPANS)} value={span} onChange={setSpan} />
    </>
  );
  return (
    <Card title="Requests and audit log" tools={tools}>
      <Await of={loaded}>
        {() => (
          <>
            <Missing nodes={scan.missing} />
            {scan.reading && (
              <Notice tone="accent">Still reading{scan.reached && `: the log is covered up to ${moment(scan.reached)}`}.</Notice>
            )}
            <Chart scan={scan} />
            <Table<AuditRecord>
              rows={scan.records}
              size={8}
              empty="No such requests in this time."
              columns={{
                Time: (r) => moment(r.time),
                Function: (r) => (
                  <code>
                    <Text of={`${r.function} ${r.object ?? ""}`} />
                  </code>
                ),
                Action: (r) => r.action && <Action key={r} record={r} />,
                Database: (r) => r.database && <Text of={r.database} />,
                Outcome: (r) => <Badge tone={r.outcome === "ok" ? "good" : "bad"}>{r.code ?? r.outcome}</Badge>,
                ...(reader.operator && {
                  Tenant: (r: AuditRecord) => r.tenant_id && <Text of={`${r.tenant_name ?? ""} ${r.tenant_id}`} />,
                }),
                Key: (r) => <code>{r.key_id}</code>,
                Node: (r) => <Text of={r.node} />,
                Rows: (r) => r.rows !== undefined && number(r.rows),
                Took: (r) => duration(r.duration_ms),
                Request: (r) => <code class="muted">{r.request_id}</code>,
              }}
            />
            {scan.records.length === MAX_RECORDS && (
              <Notice tone="plain">The newest {number(MAX_RECORDS)} are listed. A search covers the whole time.</Notice>
            )}
          </>
        )}
      </Await>
    </Card>
  );
}
