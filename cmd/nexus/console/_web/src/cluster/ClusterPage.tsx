import { ShieldAlert, ShieldCheck, ShieldX } from "lucide-preact";
import type { Key } from "../api/http";
import type { Status, Tenant } from "../api/shapes";
import { Audit } from "../audit/Audit";
import { Badge, Text, type Tone } from "../ui/controls";
import { count, moment, number, sentence } from "../ui/format";
import { useGet } from "../ui/hooks";
import { Await, Failure } from "../ui/states";
import { Members } from "./Members";
import { Queries } from "./Queries";
import { Tenants } from "./Tenants";

const CONDITIONS = {
  healthy: { Icon: ShieldCheck, tone: "good" },
  degraded: { Icon: ShieldAlert, tone: "warn" },
  down: { Icon: ShieldX, tone: "bad" },
};

const HUB_TONES: Record<string, Tone> = { fresh: "good", stale: "warn", expired: "bad" };

export function ClusterPage({ operator }: { operator: Key }) {
  const status = useGet<Status>(operator, "/cluster/status", 1000);
  const tenants = useGet<{ tenants: Tenant[] }>(operator, "/admin/tenants", 10_000);
  if (status.problem && ["INVALID_TOKEN", "UNREACHABLE", "NO_SESSION"].includes(status.problem.code))
    return <Failure problem={status.problem} />;
  return (
    <div class="page">
      <Await of={status}>
        {(data) => (
          <>
            <Summary status={data} />
            <Members operator={operator} status={data} onChange={status.reload} />
          </>
        )}
      </Await>
      <Queries operator={operator} tenants={tenants.data?.tenants ?? []} />
      <Tenants operator={operator} loaded={tenants} />
      <Audit reader={operator} />
    </div>
  );
}

function Summary({ status }: { status: Status }) {
  const lost = status.nodes.filter(({ state }) => state !== "alive").map(({ name }) => name);
  const condition = status.condition ?? (!status.quorum || !status.leader ? "down" : lost.length ? "degraded" : "healthy");
  const { Icon, tone } = CONDITIONS[condition];
  const state = lost.length ? `${lost.join(", ")} ${lost.length > 1 ? "do" : "does"} not answer` : sentence(condition);
  const outlook =
    condition === "down"
      ? status.quorum && status.leader
        ? "takes no writes"
        : "has no leader in reach"
      : `tolerates ${status.failures_tolerated ? count(status.failures_tolerated, "failure") : "no failure"}`;
  const hub = status.hivehub;
  return (
    <header class="card summary">
      <span class={`emblem ${tone}`}>
        <Icon size={24} />
      </span>
      <div class="grow">
        <h1 aria-live="polite">
          <Text of={state} length={200} />: the cluster {outlook}
        </h1>
        {condition !== "healthy" &&
          [status.summary, status.next].map(
            (text) =>
              text && (
                <p>
                  <Text of={text} length={600} />
                </p>
              ),
          )}
        <p class="muted">
          {count(status.nodes.length, "node")} · term {status.term} · {number(status.commit_index)} log entries committed
        </p>
      </div>
      <dl class="facts">
        <dt>HiveHub</dt>
        <dd>
          <Badge tone={HUB_TONES[hub.state]}>
            {hub.state}
            {hub.breaker && hub.breaker !== "closed" && `, breaker ${hub.breaker}`}
          </Badge>
        </dd>
        {hub.state !== "off" && (
          <>
            <dt>Last pull</dt>
            <dd>{hub.last_pull ? moment(hub.last_pull) : "never"}</dd>
            <dt>Reports waiting</dt>
            <dd>{number(hub.outbox)}</dd>
          </>
        )}
      </dl>
    </header>
  );
}
