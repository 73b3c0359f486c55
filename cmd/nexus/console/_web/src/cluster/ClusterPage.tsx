import { ShieldAlert, ShieldCheck, ShieldX } from "lucide-preact";
import { useState } from "preact/hooks";
import type { Key } from "../api/http";
import type { Cell, CellList, Status } from "../api/shapes";
import { Audit } from "../audit/Audit";
import { Plans } from "../tenants/Plans";
import { Tenants } from "../tenants/Tenants";
import { Badge, Text, type Tone } from "../ui/controls";
import { clip, count, moment, number, sentence } from "../ui/format";
import { type Loaded, useGet } from "../ui/hooks";
import { Await, Failure, isOutage, Notice, OutageReported, ProblemNotice } from "../ui/states";
import { Backups } from "./Backups";
import { Cells } from "./Cells";
import { Members } from "./Members";
import { Queries, TopQueries } from "./Queries";

const CONDITIONS = {
  healthy: { Icon: ShieldCheck, tone: "good" },
  degraded: { Icon: ShieldAlert, tone: "warn" },
  down: { Icon: ShieldX, tone: "bad" },
};

const HUB_TONES: Record<string, Tone> = { fresh: "good", stale: "warn", expired: "bad" };

const CELLS_MS = 3000;

export function ClusterPage({ operator }: { operator: Key }) {
  const cells = useGet<CellList>(operator, "/admin/cells", CELLS_MS);
  const [chosen, choose] = useState<string>();
  const other = cells.data?.cells.find(({ name, self }) => name === chosen && !self)?.name;
  const there = { ...operator, cell: other };
  const status = useGet<Status>(there, "/cluster/status", 1000);
  if (!other && status.problem && ["INVALID_TOKEN", "UNREACHABLE", "NO_SESSION"].includes(status.problem.code))
    return <Failure problem={status.problem} />;
  const leaderless = !!status.data && (!status.data.quorum || !status.data.leader);
  const shown = other ?? status.data?.cell;
  return (
    <div class="page">
      <OutageReported.Provider value={leaderless || isOutage(status.problem)}>
        {cells.data?.cells.length ? (
          <Cells operator={operator} loaded={cells} shown={shown} onShow={({ name }) => choose(name)} />
        ) : (
          status.data?.cell &&
          !isOutage(cells.problem) && <ProblemNotice problem={cells.problem}>The cells are not listed.</ProblemNotice>
        )}
        <Cluster
          key={other}
          operator={there}
          status={status}
          cells={cells.data?.cells ?? []}
          cell={shown}
          leaderless={leaderless}
        />
      </OutageReported.Provider>
    </div>
  );
}

interface Props {
  operator: Key;
  status: Loaded<Status>;
  cells: Cell[];
  cell?: string;
  leaderless: boolean;
}

/** One cluster, which may be a cell. */
function Cluster({ operator, status, cells, cell, leaderless }: Props) {
  const down = leaderless || isOutage(status.problem);
  return (
    <>
      <OutageReported.Provider value={false}>
        <Await of={status}>
          {(data) => (
            <>
              <Summary status={data} />
              {leaderless && !status.problem && (
                <Notice tone="bad">
                  Without a quorum nothing can be changed, and the lists below may be incomplete or out of date.
                </Notice>
              )}
              <Members operator={operator} status={data} disabled={down} onChange={status.reload} />
            </>
          )}
        </Await>
      </OutageReported.Provider>
      <Queries operator={operator} />
      <TopQueries operator={operator} />
      <Tenants operator={operator} cells={cells} cell={cell} disabled={down} />
      <Plans operator={{ ...operator, cell: undefined }} disabled={down} />
      {status.data && <Backups state={status.data.backups} />}
      <Audit reader={operator} />
    </>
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
          <Text of={state} length={200} />: the {status.cell ? `cell ${clip(status.cell)}` : "cluster"} {outlook}
        </h1>
        {condition !== "healthy" &&
          [status.summary, status.next].map(
            (text, i) =>
              text && (
                <p key={i}>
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
