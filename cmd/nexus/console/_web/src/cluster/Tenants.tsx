// The tenants, ordered by what they use, and their limits.
import { useState } from "preact/hooks";
import { change, get, type Key, problemOf } from "../api/http";
import type { Tenant, Usage } from "../api/shapes";
import { type Allowance, allowances } from "../tenant/TenantPage";
import { Badge, Button, Card, Meter, Search, Segments, Text } from "../ui/controls";
import { Dialog } from "../ui/Dialog";
import { clip, number, sentence } from "../ui/format";
import { type Loaded, useLoad, useSettled } from "../ui/hooks";
import { Await, Notice, ProblemNotice } from "../ui/states";
import { Table } from "../ui/Table";

const MEASURES = ["Storage", "Nodes", "Requests", "Writes"];
/** Usage takes a request for each tenant. */
const MAX_MEASURED = 2000;
const AT_ONCE = 3;

async function usageOf(operator: Key, ids: string[], signal: AbortSignal) {
  const found = new Map<string, Record<string, Allowance>>();
  const queue = ids.values();
  async function work() {
    for (const id of queue) {
      try {
        found.set(id, allowances(await get<Usage>(operator, `/admin/tenants/${id}/usage`, signal)));
      } catch (error) {
        if (problemOf(error).code !== "NOT_FOUND") throw error; // else deleted since it was listed
      }
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  return found;
}

export function Tenants({ operator, loaded }: { operator: Key; loaded: Loaded<{ tenants: Tenant[] }> }) {
  const [typed, setTyped] = useState("");
  const [order, setOrder] = useState(MEASURES[0]);
  const [edited, edit] = useState<Tenant>();
  const search = useSettled(typed).toLowerCase();
  const found =
    loaded.data?.tenants.filter((t) => `${t.id} ${t.name} ${t.plan} ${t.status}`.toLowerCase().includes(search)) ?? [];
  const ids = found.slice(0, MAX_MEASURED).map(({ id }) => id);
  const usage = useLoad((signal) => usageOf(operator, ids, signal), [operator.id, ids.join()], 5000 + 100 * ids.length);
  const used = ({ id }: Tenant) => usage.data?.get(id)?.[order].used ?? -1;

  const measure =
    (name: string) =>
    ({ id }: Tenant) => {
      const a = usage.data?.get(id)?.[name];
      return (
        a && (
          <div class="amount">
            <span>
              {a.format(a.used)} {a.limit !== null && <small>of {a.format(a.limit)}</small>}
            </span>
            <Meter label={name} used={a.used} limit={a.limit} />
          </div>
        )
      );
    };

  return (
    <Card
      title="Tenants"
      tools={
        <>
          <Search label="Search the tenants" value={typed} onChange={setTyped} />
          <Segments label="Order by" options={MEASURES} value={order} onChange={setOrder} />
        </>
      }
    >
      <ProblemNotice problem={usage.problem} />
      {found.length > MAX_MEASURED && (
        <Notice>Only the first {number(MAX_MEASURED)} tenants are ranked. Search to see the use of others.</Notice>
      )}
      <Await of={loaded}>
        {() => (
          <Table
            rows={found.sort((a, b) => used(b) - used(a))}
            empty="No such tenants."
            columns={{
              Name: (t) => (
                <span class="line">
                  <strong>
                    <Text of={t.name} length={40} />
                  </strong>
                  <code class="muted">{t.id}</code>
                  {t.status !== "active" && <Badge tone="bad">{t.status}</Badge>}
                </span>
              ),
              Plan: (t) => <Text of={t.plan} />,
              ...Object.fromEntries(MEASURES.map((name) => [name, measure(name)])),
              "": (t) => <Button onClick={() => edit(t)}>Limits…</Button>,
            }}
          />
        )}
      </Await>
      {edited && (
        <Limits
          operator={operator}
          tenant={edited}
          onClose={() => {
            edit(undefined);
            loaded.reload();
            usage.reload();
          }}
        />
      )}
    </Card>
  );
}

function Limits({ operator, tenant, onClose }: { operator: Key; tenant: Tenant; onClose(): void }) {
  // Only changed limits are sent: one that is sent no longer follows the plan.
  async function save(form: FormData) {
    const changed = [...form]
      .map(([name, text]) => [name, text === "" ? null : Number(text)] as const)
      .filter(([name, limit]) => limit !== tenant.limits[name]);
    if (changed.length) await change(operator, "PATCH", "/admin/tenants/" + tenant.id, { limits: Object.fromEntries(changed) });
  }
  return (
    <Dialog
      title={`Limits of ${clip(tenant.name)}`}
      action={tenant.user_id ? undefined : "Save"}
      onSubmit={save}
      onClose={onClose}
    >
      {tenant.user_id && <Notice>This tenant is a user of HiveHub, which decides on its plan and limits.</Notice>}
      <div class="fields">
        {Object.entries(tenant.limits).map(([name, limit]) => (
          <label class="field">
            {sentence(name.replaceAll("_", " "))}
            <input
              name={name}
              type="number"
              readOnly={!!tenant.user_id}
              min={0}
              placeholder="no limit"
              defaultValue={String(limit ?? "")}
            />
          </label>
        ))}
      </div>
    </Dialog>
  );
}
