// The plans that an operator offers. All cells share them.
import { Plus } from "lucide-preact";
import { useState } from "preact/hooks";
import { change, type Key } from "../api/http";
import type { PlanList, TenantPlan } from "../api/shapes";
import { Button, Card, Select, Text } from "../ui/controls";
import { Dialog } from "../ui/Dialog";
import { bytes, clip, count, number } from "../ui/format";
import { useGet } from "../ui/hooks";
import { Await, Missing, Notice } from "../ui/states";
import { Table } from "../ui/Table";
import { changedLimits, LimitField } from "./limits";

const REFRESH_MS = 5000;

const pathOf = ({ name }: TenantPlan) => "/admin/plans/" + encodeURIComponent(name);
const figure =
  (name: string, format: (n: number) => string = number) =>
  ({ limits }: TenantPlan) => {
    const limit = limits[name];
    return limit === null ? "no limit" : format(limit);
  };

const Fields = ({ plan }: { plan: TenantPlan }) => (
  <div class="fields">
    {Object.entries(plan.limits).map(([name, limit]) => (
      <LimitField key={plan.name + name} name={name} limit={limit} />
    ))}
  </div>
);

export function Plans({ operator, disabled }: { operator: Key; disabled: boolean }) {
  const loaded = useGet<PlanList>(operator, "/admin/plans", REFRESH_MS);
  const [{ creating, changing, removing }, open] = useState<{ creating?: boolean; changing?: TenantPlan; removing?: TenantPlan }>(
    {},
  );
  function close() {
    open({});
    loaded.reload();
  }
  async function save(form: FormData) {
    const limits = changedLimits(form, changing!.limits);
    if (Object.keys(limits).length) await change(operator, "PATCH", pathOf(changing!), { limits });
  }
  return (
    <Card
      title="Plans"
      tools={
        <Button icon={Plus} disabled={disabled || !loaded.data} onClick={() => open({ creating: true })}>
          New plan…
        </Button>
      }
    >
      <Await of={loaded}>
        {({ plans, unknown_plans: unknown = [], pending_tenants: pending, missing_cells: missing = [] }) => (
          <>
            <Missing nodes={missing} />
            {pending > 0 && <Notice tone="accent">A change has yet to reach {count(pending, "tenant")}.</Notice>}
            {unknown.length > 0 && (
              <Notice>
                Tenants have plans that are not defined: <Text of={unknown.map(({ name }) => name).join(", ")} length={300} />.
              </Notice>
            )}
            <Table
              rows={plans}
              empty=""
              columns={{
                Plan: (plan) => (
                  <button class="link" onClick={() => open({ changing: plan })}>
                    <Text of={plan.name} />
                  </button>
                ),
                Tenants: ({ tenants }) => number(tenants),
                Storage: figure("max_storage_bytes", bytes),
                Nodes: figure("max_nodes"),
                Relationships: figure("max_relationships"),
                "Requests a second": figure("requests_per_second"),
                "Requests a month": figure("requests_per_month"),
                "": (plan) =>
                  !plan.default && (
                    <Button disabled={disabled} onClick={() => open({ removing: plan })}>
                      Remove…
                    </Button>
                  ),
              }}
            />
            {creating && <NewPlan operator={operator} plans={plans} onClose={close} />}
          </>
        )}
      </Await>
      {changing && (
        <Dialog title={clip(changing.name)} action="Save" wide disabled={disabled} onSubmit={save} onClose={close}>
          <Fields plan={changing} />
          <small>A change reaches its {count(changing.tenants, "tenant")}, except for their overrides.</small>
        </Dialog>
      )}
      {removing && (
        <Dialog
          title={`Remove ${clip(removing.name)}?`}
          action="Remove"
          danger
          onSubmit={() => change(operator, "DELETE", pathOf(removing))}
          onClose={close}
        >
          <p>A plan can be removed once it has no tenants.</p>
        </Dialog>
      )}
    </Card>
  );
}

function NewPlan({ operator, plans, onClose }: { operator: Key; plans: TenantPlan[]; onClose(): void }) {
  const [from, setFrom] = useState(plans.find(({ name }) => name === "free") ?? plans[0]);
  const create = (form: FormData) =>
    change(operator, "POST", "/admin/plans", {
      name: form.get("name"),
      from: from.name,
      limits: changedLimits(form, from.limits),
    });
  return (
    <Dialog title="New plan" action="Create" wide onSubmit={create} onClose={onClose}>
      <label class="field">
        Name
        <input name="name" required autocomplete="off" />
      </label>
      <Select
        label="Copy from"
        options={plans.map(({ name }) => [name, clip(name)])}
        value={from.name}
        onChange={(chosen) => setFrom(plans.find(({ name }) => name === chosen)!)}
      />
      <Fields plan={from} />
    </Dialog>
  );
}
