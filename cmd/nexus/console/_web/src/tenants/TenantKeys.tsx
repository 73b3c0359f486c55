// A tenant's keys, as its operator creates and revokes them.
import { Plus } from "lucide-preact";
import { useState } from "preact/hooks";
import { change, type Key } from "../api/http";
import type { KeyRecord, Tenant } from "../api/shapes";
import { parseExact } from "../api/values";
import { keyState } from "../tenant/TenantPage";
import { Button, Text } from "../ui/controls";
import { Dialog } from "../ui/Dialog";
import { clip } from "../ui/format";
import { useGet } from "../ui/hooks";
import { Await, Notice } from "../ui/states";
import { Table } from "../ui/Table";

const DAY_MS = 86_400_000;
const MAX_DAYS = 36_500;

/** The names in a field, or undefined for an empty one, which means all. */
function listIn(form: FormData, field: string) {
  const text = String(form.get(field)).trim();
  return text ? text.split(/[\s,]+/).filter(Boolean) : undefined;
}

/** The attributes of a data role. Integers keep all their digits, since another number would be another user. */
function attributesIn(form: FormData) {
  const text = String(form.get("attributes")).trim();
  return text ? parseExact(text) : undefined;
}

function expiryIn(form: FormData) {
  const days = Number(form.get("days"));
  return days ? new Date(Date.now() + days * DAY_MS).toISOString() : undefined;
}

export function TenantKeys({ operator, tenant }: { operator: Key; tenant: Tenant }) {
  const loaded = useGet<{ keys: KeyRecord[] }>(operator, `/admin/tenants/${tenant.id}/keys`);
  const [creating, setCreating] = useState(false);
  const [secret, setSecret] = useState<string>();
  const [doomed, setDoomed] = useState<KeyRecord>();

  async function create(form: FormData) {
    const body = {
      tenant_id: tenant.id,
      name: form.get("name"),
      allowed_functions: listIn(form, "functions"),
      databases: listIn(form, "databases"),
      data_role: form.get("role") || undefined,
      attributes: attributesIn(form),
      expires_at: expiryIn(form),
    };
    setSecret((await (await change(operator, "POST", "/admin/keys", body)).json()).key);
    loaded.reload();
  }

  return (
    <>
      <div class="card">
        <Await of={loaded}>
          {({ keys }) => (
            <Table
              rows={keys.toSorted((a, b) => (b.created_at ?? "").localeCompare(a.created_at ?? ""))}
              size={6}
              empty="This tenant has no keys."
              columns={{
                Name: (key) => (
                  <>
                    <div>
                      <Text of={key.name} length={28} />
                    </div>
                    <code class="muted">{key.key_id}</code>
                  </>
                ),
                "May use": ({ allowed_functions: functions, databases, data_role: role }) => (
                  <Text
                    of={
                      (role ? `as ${role}: ` : "") +
                      (functions ? functions.join(", ") || "nothing" : role ? "reads" : "everything") +
                      (databases ? ` in ${databases.join(", ")}` : "")
                    }
                    length={40}
                  />
                ),
                State: keyState,
                "": (key) => (!key.revoked_at || key.grace_until) && <Button onClick={() => setDoomed(key)}>Revoke…</Button>,
              }}
            />
          )}
        </Await>
      </div>
      <div class="row">
        <Button icon={Plus} onClick={() => setCreating(true)}>
          New key…
        </Button>
      </div>
      {creating && (
        <Dialog title={`New key of ${clip(tenant.name)}`} action="Create" onSubmit={create} onClose={() => setCreating(false)}>
          <label class="field">
            Name
            <input name="name" required maxLength={128} autocomplete="off" />
          </label>
          <label class="field">
            Permissions
            <input name="functions" autocomplete="off" placeholder="all; or such as cypher.read, schema.read" />
          </label>
          <label class="field">
            Databases
            <input name="databases" autocomplete="off" placeholder="all" />
          </label>
          <label class="field">
            Data role
            <input name="role" maxLength={64} autocomplete="off" placeholder="none: it sees all data" />
          </label>
          <label class="field">
            Attributes
            <input name="attributes" autocomplete="off" placeholder='for the role, such as {"user": "ann"}' />
          </label>
          <label class="field">
            Days until it expires
            <input name="days" type="number" min={1} max={MAX_DAYS} placeholder="never" />
          </label>
        </Dialog>
      )}
      {secret && !creating && (
        <Dialog
          title="The new key"
          action="Copy and close"
          onSubmit={() => navigator.clipboard.writeText(secret)}
          onClose={() => setSecret(undefined)}
        >
          <pre class="secret">{secret}</pre>
          <Notice>It is shown only now. Neither the cluster nor the console can show it again.</Notice>
        </Dialog>
      )}
      {doomed && (
        <Dialog
          title={`Revoke ${clip(doomed.name)}?`}
          action="Revoke"
          danger
          onSubmit={() => change(operator, "POST", `/admin/keys/${encodeURIComponent(doomed.key_id)}/revoke`).then(loaded.reload)}
          onClose={() => setDoomed(undefined)}
        >
          <p>It is refused from now on, and its running queries end. This cannot be undone.</p>
        </Dialog>
      )}
    </>
  );
}
