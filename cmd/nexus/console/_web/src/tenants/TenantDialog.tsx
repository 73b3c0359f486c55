// Creating a tenant, and changing one: its status, plan and limits, keys and cell.
import { useEffect, useState } from "preact/hooks";
import { change, type Key } from "../api/http";
import type { Cell, Move, PlanList, Tenant } from "../api/shapes";
import { Migrations } from "../tenant/Migrations";
import { Badge, Button, Segments, Text } from "../ui/controls";
import { Dialog } from "../ui/Dialog";
import { clip, count } from "../ui/format";
import { useGet } from "../ui/hooks";
import { Await, Notice, ProblemNotice } from "../ui/states";
import { changedLimits, LimitField } from "./limits";
import { TenantKeys } from "./TenantKeys";

type Part = "Limits" | "Keys" | "Migrations" | "Cell";

function Choice({ label, name, options, first }: { label: string; name: string; options: string[]; first?: string }) {
  return (
    <label class="field">
      {label}
      <select name={name} aria-label={label}>
        {first && <option value="">{first}</option>}
        {options.map((option) => (
          <option key={option} value={option}>
            {clip(option)}
          </option>
        ))}
      </select>
    </label>
  );
}

const openCells = (cells: Cell[]) => cells.filter(({ state }) => state === "open").map(({ name }) => name);

export function NewTenant({
  operator,
  cells,
  onCreated,
  onClose,
}: {
  operator: Key;
  cells: Cell[];
  onCreated(id: string): void;
  onClose(): void;
}) {
  async function create(form: FormData) {
    const body = Object.fromEntries([...form].filter(([, value]) => value));
    const { id }: Tenant = await (await change(operator, "POST", "/admin/tenants", body)).json();
    onCreated(id);
  }
  return (
    <Dialog title="New tenant" action="Create" onSubmit={create} onClose={onClose}>
      <label class="field">
        Name
        <input name="name" required maxLength={128} autocomplete="off" />
      </label>
      <PlanChoice operator={operator} first="free" />
      {cells.length > 0 && <Choice label="Cell" name="cell" first="the one with the most room" options={openCells(cells)} />}
    </Dialog>
  );
}

export function TenantDialog({ operator, id, cells, onClose }: { operator: Key; id: string; cells: Cell[]; onClose(): void }) {
  const path = "/admin/tenants/" + id;
  const loaded = useGet<Tenant>(operator, path);
  const [part, setPart] = useState<Part>("Limits");
  const [suspending, setSuspending] = useState(false);
  const tenant = loaded.data;
  const active = tenant?.status === "active";

  // Only changed limits are sent: one that is sent no longer follows the plan.
  async function save(form: FormData) {
    const [plan, limits, reset] = [form.get("plan"), changedLimits(form, tenant!.limits), form.getAll("reset")];
    const body = {
      ...(plan !== tenant!.plan && { plan }),
      ...(Object.keys(limits).length > 0 && { limits }),
      ...(reset.length > 0 && { reset_limits: reset }),
    };
    if (Object.keys(body).length) await change(operator, "PATCH", path, body);
  }

  return (
    <Dialog
      title={tenant ? clip(tenant.name) : id}
      action={part === "Limits" && tenant && !tenant.user_id ? "Save" : undefined}
      wide
      onSubmit={save}
      onClose={onClose}
    >
      <Await of={loaded}>
        {(data) => (
          <>
            <div class="row">
              <Segments<Part>
                label="Part"
                options={cells.length ? ["Limits", "Keys", "Migrations", "Cell"] : ["Limits", "Keys", "Migrations"]}
                value={part}
                onChange={setPart}
              />
              <code class="muted">{id}</code>
              <Badge tone={active ? "good" : "bad"}>{data.status}</Badge>
              {data.cell && (
                <Badge tone="accent">
                  <Text of={`in ${data.cell}`} />
                </Badge>
              )}
              <span class="grow" />
              <Button onClick={() => setSuspending(true)}>{active ? "Suspend…" : "Resume…"}</Button>
            </div>
            {part === "Limits" && <Limits operator={operator} tenant={data} />}
            {part === "Keys" && <TenantKeys operator={operator} tenant={data} />}
            {part === "Migrations" && <Migrations reader={operator} path={path + "/migrations"} database="default" />}
            {part === "Cell" && <Residence operator={operator} tenant={data} cells={cells} onMoved={loaded.reload} />}
          </>
        )}
      </Await>
      {suspending && tenant && (
        <Dialog
          title={`${active ? "Suspend" : "Resume"} ${clip(tenant.name)}?`}
          action={active ? "Suspend" : "Resume"}
          danger={active}
          onSubmit={() => change(operator, "POST", path + (active ? "/suspend" : "/resume"))}
          onClose={() => {
            setSuspending(false);
            loaded.reload();
          }}
        >
          <p>
            {active ? "Its keys are refused and its queries end, until you resume it. Its data stays." : "Its keys work again."}
          </p>
        </Dialog>
      )}
    </Dialog>
  );
}

function PlanChoice({ operator, first }: { operator: Key; first: string }) {
  const { data, problem } = useGet<PlanList>(operator, "/admin/plans");
  return (
    <div>
      <Choice label="Plan" name="plan" options={[...new Set([first, ...(data?.plans ?? []).map(({ name }) => name)])]} />
      <ProblemNotice problem={problem}>The plans are not listed.</ProblemNotice>
    </div>
  );
}

function TenantLimit({ name, limit, overridden }: { name: string; limit: number | null; overridden: boolean }) {
  const [reset, setReset] = useState(false);
  return (
    <div>
      <LimitField name={name} limit={limit} disabled={reset} />
      {overridden && (
        <label class="row">
          <Badge tone="accent">override</Badge>
          <input type="checkbox" name="reset" value={name} checked={reset} onChange={() => setReset(!reset)} />
          <small>Hand back to the plan</small>
        </label>
      )}
    </div>
  );
}

function Limits({ operator, tenant: { user_id: ofHub, plan, limits, overrides = {} } }: { operator: Key; tenant: Tenant }) {
  return (
    <>
      {ofHub && <Notice>This tenant is a user of HiveHub, which decides on its plan and limits.</Notice>}
      <fieldset class="fields" disabled={!!ofHub}>
        <PlanChoice operator={operator} first={plan} />
        {Object.entries(limits).map(([name, limit]) => (
          <TenantLimit key={name} name={name} limit={limit} overridden={name in overrides} />
        ))}
      </fieldset>
      {!ofHub && <small>A limit that you change no longer follows the plan. The others follow a new plan when you save.</small>}
    </>
  );
}

function Residence({ operator, tenant, cells, onMoved }: { operator: Key; tenant: Tenant; cells: Cell[]; onMoved(): void }) {
  const path = `/admin/tenants/${tenant.id}/move`;
  const { data: move, problem, reload } = useGet<Move>(operator, path, 1000);
  const [asking, setAsking] = useState(false);
  const targets = openCells(cells).filter((name) => name !== move?.cell);
  const arrived = !!move && move.cell !== tenant.cell;
  useEffect(() => {
    if (arrived) onMoved();
  }, [arrived, onMoved]);
  return (
    <>
      <ProblemNotice problem={problem} />
      {move && (
        <div class="row">
          <p class="grow" role="status">
            <Text
              of={move.moving ? `It is moving from ${move.cell} to ${move.to ?? "another cell"}.` : `It lives in ${move.cell}.`}
              length={200}
            />
          </p>
          <Button disabled={move.moving || !targets.length} onClick={() => setAsking(true)}>
            Move…
          </Button>
        </div>
      )}
      {move?.failure && (
        <Notice>
          <Text of={`${count(move.failed_attempts, "attempt")} failed. The last: ${move.failure}`} length={400} />
        </Notice>
      )}
      {asking && (
        <Dialog
          title={`Move ${clip(tenant.name)}?`}
          action="Move"
          onSubmit={(form) => change(operator, "POST", path, { to: form.get("to") }).then(reload)}
          onClose={() => setAsking(false)}
        >
          <Choice label="To the cell" name="to" options={targets} />
          <p>It keeps working while it is copied. Its requests then wait for a moment, and open transactions must begin again.</p>
        </Dialog>
      )}
    </>
  );
}
