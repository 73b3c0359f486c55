import { RefreshCw } from "lucide-preact";
import { rowsOf, type Target } from "../api/query";
import { Button, Card, Text } from "../ui/controls";
import { duration, number } from "../ui/format";
import { useLoad, useWindowEvent } from "../ui/hooks";
import { Await } from "../ui/states";
import { Table } from "../ui/Table";

interface Shape {
  query: string;
  shape: string;
  processorTimeInUs: number;
  failures: number;
  rows: number;
  missingIndex: string | null;
  invocationSummary: { invocationCount: number; executionTimeInUs: { avg: number; max: number } };
}

const RETRIEVE = "CALL db.stats.retrieve('QUERIES') YIELD data RETURN data";

/** The costliest queries of a database. Loading them is a query too, so they are not polled. */
export function QueryShapes({ target }: { target: Target }) {
  const loaded = useLoad((signal) => rowsOf<[Shape]>(target, RETRIEVE, {}, signal), [target.key.id, target.database]);
  useWindowEvent("graphchange", loaded.reload);
  return (
    <Card
      title={`Costliest queries in ${target.database}`}
      tools={<Button icon={RefreshCw} label="Reload the queries" onClick={loaded.reload} />}
    >
      <Await of={loaded}>
        {(rows) => (
          <Table
            rows={rows.map(([shape]) => shape)}
            empty="No query has run in the last hour."
            columns={{
              Query: (s) => (
                <code title={`Shape ${s.shape}`}>
                  <Text of={s.query} length={120} />
                </code>
              ),
              "Processor time": (s) => duration(s.processorTimeInUs / 1000),
              Calls: (s) => number(s.invocationSummary.invocationCount),
              Failures: (s) => number(s.failures),
              Mean: (s) => duration(s.invocationSummary.executionTimeInUs.avg / 1000),
              Longest: (s) => duration(s.invocationSummary.executionTimeInUs.max / 1000),
              Rows: (s) => number(s.rows),
              "An index would help": (s) =>
                s.missingIndex && (
                  <code>
                    <Text of={s.missingIndex} length={200} />
                  </code>
                ),
            }}
          />
        )}
      </Await>
    </Card>
  );
}
