import type { Backups as State } from "../api/shapes";
import { Badge, Card, Text } from "../ui/controls";
import { duration, moment } from "../ui/format";
import { Notice } from "../ui/states";

const ago = (time: string | null, seconds: number | null) =>
  time === null || seconds === null
    ? "none yet"
    : `${moment(time)}, ${seconds > 0 ? duration(1000 * seconds) + " ago" : "just now"}`;

/** The scheduled backups, as the node that answers has last seen them. */
export function Backups({ state }: { state?: State }) {
  if (!state)
    return (
      <Card title="Backups" tools={<Badge tone="warn">not scheduled</Badge>}>
        <p class="nothing">
          Set <code>backup.target</code> on all nodes to schedule backups. Those made by hand are not shown here.
        </p>
      </Card>
    );
  const facts = {
    Target: state.target,
    "Last backup": ago(state.last_backup_at, state.last_backup_age_seconds),
    "Restorable until":
      ago(state.restorable_until, state.restorable_age_seconds) + (state.archive ? "" : " (the log is not archived)"),
    "Next backup": state.next_backup_at ? moment(state.next_backup_at) : "not known yet",
  };
  const [tone, word] = state.error
    ? (["bad", "failing"] as const)
    : state.last_backup_at
      ? (["good", "working"] as const)
      : (["warn", "none yet"] as const);
  return (
    <Card title="Backups" tools={<Badge tone={tone}>{word}</Badge>}>
      {state.error && (
        <Notice tone="bad">
          <Text of={state.error} length={600} />
        </Notice>
      )}
      <dl class="figures">
        {Object.entries(facts).map(([name, text]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>
              <Text of={text} length={200} />
            </dd>
          </div>
        ))}
      </dl>
    </Card>
  );
}
