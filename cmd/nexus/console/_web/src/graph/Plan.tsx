// A plan, in the order in which rows flow through it.
import { type Operator, Run } from "../api/query";
import { Badge, Text } from "../ui/controls";
import { Refusal } from "../api/http";
import { duration, number } from "../ui/format";
import { useLoad } from "../ui/hooks";
import { Await } from "../ui/states";
import { Table } from "../ui/Table";

type Step = Operator & { depth: number };

const WRITES = /^(Create|Merge|Update|Delete|Detach|Schema)/;
const READS = /Scan|Seek|ByID|^(All|Expand|VarExpand|Shortest|Count|ReadColumns)/;

/** An operator's first child feeds it; the others run inside it. The children of a union are equals. */
function stepsOf(operator: Operator, depth: number): Step[] {
  const inputs = operator.operator.startsWith("Union") ? 0 : 1;
  return [
    ...operator.children.slice(0, inputs).flatMap((child) => stepsOf(child, depth)),
    { ...operator, depth },
    ...operator.children.slice(inputs).flatMap((child) => stepsOf(child, depth + 1)),
  ];
}

async function planOf(run: Run) {
  if (run.summary?.plan) return run.summary.plan;
  const explained = new Run(run.target, "EXPLAIN " + run.query, run.parameters);
  await explained.finished;
  if (explained.problem) throw new Refusal(explained.problem);
  if (!explained.summary?.plan) throw new Error("This statement has no plan.");
  return explained.summary.plan;
}

export function Plan({ run }: { run: Run }) {
  const plan = useLoad(() => planOf(run), [run]);
  return <Await of={plan}>{(root) => <Steps steps={stepsOf(root, 0)} ran={!run.summary?.plan} />}</Await>;
}

function Steps({ steps, ran }: { steps: Step[]; ran: boolean }) {
  const measured = steps.some((step) => step.rows !== undefined);
  const timed = steps.some((step) => step.time_ms !== undefined);
  const matching = (kind: RegExp) => steps.filter(({ operator }) => kind.test(operator));
  const [reads, writes, calls] = [READS, WRITES, /^Call$/].map(matching);
  const badges = (list: Step[], tone: "accent" | "warn") =>
    list.map((step) => (
      <Badge tone={tone}>
        <Text of={`${step.operator} ${step.details}`} />
      </Badge>
    ));

  function bars(field: "estimated_rows" | "rows" | "hits" | "time_ms", format: (n: number) => string = number) {
    const most = Math.max(...steps.map((step) => step[field] ?? 0)) || 1;
    return ({ [field]: n = 0 }: Step) => (
      <div class="amount">
        {format(n)}
        <div class="meter accent">
          <div style={{ width: `${(100 * n) / most}%` }} />
        </div>
      </div>
    );
  }

  return (
    <>
      <div class="touches">
        <strong>
          {measured
            ? "The query ran, and each operator was measured."
            : ran
              ? "These are estimates. Profile runs the query again and measures it."
              : "Nothing has run. This is what the query would touch."}
        </strong>
        {reads.length > 0 && (
          <div class="row">
            <small>Reads</small>
            {badges(reads, "accent")}
          </div>
        )}
        <div class="row">
          <small>Writes</small>
          {badges(writes, "warn")}
          {calls.length ? (
            <Badge tone="warn">whatever its procedures write</Badge>
          ) : (
            !writes.length && <Badge tone="good">nothing</Badge>
          )}
        </div>
      </div>
      <Table
        rows={steps}
        size={200}
        empty=""
        columns={{
          Operator: ({ operator, depth }) => (
            <strong class={`operator ${WRITES.test(operator) ? "warn" : "accent"}`} style={{ "--indent": `${20 * depth}px` }}>
              {operator}
            </strong>
          ),
          Details: ({ details }) => (
            <code class="wrap">
              <Text of={details} length={400} />
            </code>
          ),
          "Estimated rows": bars("estimated_rows"),
          ...(measured && { Rows: bars("rows"), "Graph accesses": bars("hits") }),
          ...(timed && { Time: bars("time_ms", duration) }),
        }}
      />
    </>
  );
}
