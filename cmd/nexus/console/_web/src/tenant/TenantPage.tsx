import type { Key } from "../api/http";
import type { Target } from "../api/query";
import type { KeyRecord, Quota, Usage } from "../api/shapes";
import { Audit } from "../audit/Audit";
import { Badge, Card, Meter, Text } from "../ui/controls";
import { bytes, duration, moment, number } from "../ui/format";
import { useGet } from "../ui/hooks";
import { Await } from "../ui/states";
import { Table } from "../ui/Table";
import { Databases } from "./Databases";
import { Migrations } from "./Migrations";
import { QueryShapes } from "./QueryShapes";

interface Allowance extends Quota {
  format(n: number): string;
  resets?: string;
}

function allowances({ storage, nodes, relationships, databases, period }: Usage): Record<string, Allowance> {
  return {
    Storage: { used: storage.used_bytes, limit: storage.limit_bytes, format: bytes },
    Nodes: { ...nodes, format: number },
    Relationships: { ...relationships, format: number },
    Requests: { used: period.requests_used, limit: period.requests_limit, format: number, resets: period.resets_at },
    Writes: { used: period.writes_used, limit: period.writes_limit, format: number, resets: period.resets_at },
    Databases: { ...databases, format: number },
  };
}

export function TenantPage({ target, onUse }: { target: Target; onUse(database: string): void }) {
  const tenant = target.key;
  const usage = useGet<Usage>(tenant, "/cluster/stats/self", 1500);
  return (
    <div class="page">
      <Await of={usage}>
        {(data) => (
          <>
            <header class="row">
              <h1>
                <Text of={tenant.id && tenant.name !== tenant.id ? tenant.name : "Tenant"} />
              </h1>
              <code class="muted">{data.tenant_id}</code>
              <Badge tone="accent">
                <Text of={`${data.plan} plan`} />
              </Badge>
              <Badge tone={data.status === "active" ? "good" : "bad"}>{data.status}</Badge>
              <span class="grow" />
              <span class="muted">
                {data.rate.limit_per_second === null
                  ? "No limit on the rate of requests"
                  : `Up to ${number(data.rate.limit_per_second)} requests a second`}
                {data.rate.burst !== null && `, ${number(data.rate.burst)} at once`}
              </span>
            </header>
            <div class="tiles">
              {Object.entries(allowances(data)).map(([name, allowance]) => (
                <Tile name={name} {...allowance} />
              ))}
            </div>
          </>
        )}
      </Await>
      <Databases target={target} onUse={onUse} />
      <QueryShapes target={target} />
      <Migrations reader={tenant} path="/migrations" database={target.database} />
      <Audit reader={tenant} />
      <Keys tenant={tenant} />
    </div>
  );
}

function Tile({ name, used, limit, format, resets }: Allowance & { name: string }) {
  return (
    <section class="card tile" aria-label={name}>
      <h3>
        {name}
        {resets && " this month"}
      </h3>
      <p>
        <span class="figure">{format(used)}</span> {limit !== null && <span class="muted">of {format(limit)}</span>}
      </p>
      <Meter label={name} used={used} limit={limit} />
      <small class="line">
        <span class="grow">{limit === null ? "No limit" : used >= limit ? "Used up" : `${format(limit - used)} left`}</span>
        {resets && (
          <time dateTime={resets} title={moment(resets)}>
            Resets in {duration(Math.max(0, Date.parse(resets) - Date.now()))}
          </time>
        )}
      </small>
    </section>
  );
}

function Keys({ tenant }: { tenant: Key }) {
  const loaded = useGet<{ keys: KeyRecord[] }>(tenant, "/keys", 10_000);
  return (
    <Card title="Keys">
      <Await of={loaded}>
        {({ keys }) => (
          <Table
            rows={keys}
            empty="This tenant has no keys."
            columns={{
              Name: (key) => (
                <span class="line">
                  <Text of={key.name} />
                  {key.key_id === tenant.id && <Badge tone="accent">in use here</Badge>}
                  {key.data_role && <Badge>role {key.data_role}</Badge>}
                </span>
              ),
              Id: (key) => <code>{key.key_id}</code>,
              "May use": ({ allowed_functions: functions, data_role: role }) =>
                !functions ? (
                  role ? (
                    "the functions that read"
                  ) : (
                    "every function of a tenant"
                  )
                ) : !functions.length ? (
                  "nothing"
                ) : (
                  <span class="row">
                    {functions.map((name) => (
                      <Badge>{name}</Badge>
                    ))}
                  </span>
                ),
              Created: (key) => key.created_at && moment(key.created_at),
              State: keyState,
            }}
          />
        )}
      </Await>
    </Card>
  );
}

export function keyState({ revoked_at, expires_at, grace_until }: KeyRecord) {
  if (revoked_at && !grace_until) return <Badge tone="bad">revoked</Badge>;
  const end = [expires_at, grace_until].filter(Boolean).sort()[0];
  if (!end) return <Badge tone="good">active</Badge>;
  return Date.parse(end) > Date.now() ? <Badge tone="warn">until {moment(end)}</Badge> : <Badge tone="bad">expired</Badge>;
}
