// The nodes of the cluster, with moving leadership and draining.
import { Crown, Server, ServerOff } from "lucide-preact";
import { useState } from "preact/hooks";
import { change, type Key } from "../api/http";
import type { Drain, Member, Status } from "../api/shapes";
import { Badge, Button, type Children, Meter, Text } from "../ui/controls";
import { Dialog } from "../ui/Dialog";
import { bytes, clip, count, duration, number } from "../ui/format";
import { useAction, useGet } from "../ui/hooks";
import { Notice, ProblemNotice, Progress } from "../ui/states";

const drainPath = ({ id }: Member) => `/cluster/members/${encodeURIComponent(id)}/drain`;

/** `disabled` while the cluster has no quorum, which all actions need. */
export function Members({
  operator,
  status,
  disabled,
  onChange,
}: {
  operator: Key;
  status: Status;
  disabled: boolean;
  onChange(): void;
}) {
  const [leading, setLeading] = useState<Member>();
  const [leaving, setLeaving] = useState<Member>();
  const [drained, setDrained] = useState<Member>();
  const staying = status.nodes.filter(({ id, role }) => id !== leaving?.id && (role === "leader" || role === "voter"));
  const tolerated = staying.filter(({ state }) => state === "alive").length - Math.floor(staying.length / 2) - 1;
  return (
    <>
      {drained && !status.nodes.some(({ id }) => id === drained.id) && (
        <Notice tone="good">
          <Text of={drained.name} /> has left the cluster.
        </Notice>
      )}
      <div class="tiles">
        {status.nodes.map((member) => (
          <MemberTile key={member.id} member={member}>
            {member.role === "draining" ? (
              <Draining operator={operator} member={member} disabled={disabled} />
            ) : (
              <footer class="row">
                <Button
                  disabled={disabled || member.role !== "voter" || member.state !== "alive"}
                  onClick={() => setLeading(member)}
                >
                  Make leader…
                </Button>
                <Button disabled={disabled || status.nodes.length === 1} onClick={() => setLeaving(member)}>
                  Drain…
                </Button>
              </footer>
            )}
          </MemberTile>
        ))}
      </div>
      {leading && (
        <Dialog
          title={`Make ${clip(leading.name)} the leader?`}
          action="Transfer"
          onClose={() => setLeading(undefined)}
          onSubmit={() => change(operator, "POST", "/cluster/leader", { node: leading.id }).then(onChange)}
        >
          <p>Writes wait while it catches up and takes over. Open transactions must begin again.</p>
        </Dialog>
      )}
      {leaving && (
        <Dialog
          title={`Drain ${clip(leaving.name)}?`}
          action="Drain"
          danger
          onClose={() => setLeaving(undefined)}
          onSubmit={async () => {
            await change(operator, "POST", drainPath(leaving));
            setDrained(leaving);
            onChange();
          }}
        >
          <p>It takes no new work, finishes what it has, and leaves the cluster for good.</p>
          <Notice>
            With {count(staying.length, "voter")} left, the cluster{" "}
            {tolerated < 0 ? "has no majority" : `tolerates ${tolerated ? count(tolerated, "failure") : "no failure"}`}.
          </Notice>
        </Dialog>
      )}
    </>
  );
}

function MemberTile({ member, children }: Children & { member: Member }) {
  const { name, role, state, behind, disk_free_bytes: free, disk_total_bytes: total, last_contact_ms: silence } = member;
  const alive = state === "alive";
  const Icon = !alive ? ServerOff : role === "leader" ? Crown : Server;
  return (
    <section class={`card tile ${alive ? "" : "lost"}`} aria-label={`Node ${clip(name)}`}>
      <header class="line">
        <Icon size={17} />
        <h2 class="grow">
          <Text of={name} />
        </h2>
        <Badge tone={role === "leader" ? "accent" : "plain"}>{role}</Badge>
        <Badge tone={alive ? "good" : "bad"}>{state}</Badge>
      </header>
      <dl class="facts">
        <dt>Address</dt>
        <dd>
          <code>{member.http}</code>
        </dd>
        {alive ? (
          <>
            <dt>Version</dt>
            <dd>
              <Text of={member.version} length={24} />
            </dd>
            <dt>Lag</dt>
            <dd>{behind ? `${number(behind)} behind the leader` : "none"}</dd>
            <dt>Graphs in memory</dt>
            <dd>{bytes(member.resident_bytes)}</dd>
            <dt>Disk</dt>
            <dd>
              {bytes(free)} free{total ? ` of ${bytes(total)}` : ""}
            </dd>
          </>
        ) : (
          <>
            <dt>Last heard</dt>
            <dd>{silence === null ? "never" : `${duration(silence)} ago`}</dd>
          </>
        )}
      </dl>
      {alive && !!total && <Meter label="Disk" used={total - free} limit={total} />}
      {member.note && (
        <Notice tone={alive ? "warn" : "bad"}>
          <Text of={member.note} length={300} />
        </Notice>
      )}
      {children}
    </section>
  );
}

function Draining({ operator, member, disabled }: { operator: Key; member: Member; disabled: boolean }) {
  const { data, problem } = useGet<Drain>(operator, drainPath(member), 500);
  const cancel = useAction();
  return (
    <>
      {data && (
        <Notice tone="accent">
          Draining:{" "}
          <Text
            of={
              data.held_by || `${count(data.requests_left, "request")} left, ${count(data.transactions_open, "transaction")} open`
            }
            length={300}
          />
        </Notice>
      )}
      <ProblemNotice problem={cancel.problem ?? problem} />
      <footer class="row">
        <Button
          disabled={disabled || cancel.busy}
          onClick={() => cancel.perform(() => change(operator, "DELETE", drainPath(member)))}
        >
          Cancel the drain
        </Button>
        <Progress />
      </footer>
    </>
  );
}
