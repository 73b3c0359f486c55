// What the graph page shows before a query has run.
import { Link, Sprout, Waypoints } from "lucide-preact";
import type { Target } from "../api/query";
import type { Schema } from "../api/shapes";
import { quoted } from "../api/values";
import { colorOf } from "../picture/appearance";
import { Button, Dot, Text } from "../ui/controls";
import { number } from "../ui/format";
import { type Loaded, useGet } from "../ui/hooks";
import { Failure, State } from "../ui/states";

export const OVERVIEW = "MATCH (n)\nOPTIONAL MATCH (n)-[r]->(m)\nRETURN n, r, m LIMIT 300";

const FIRST_NODES = 'CREATE path = (:Person {name: "Ada"})-[:KNOWS]->(:Person {name: "Grace"})\nRETURN path';

interface Props {
  target: Target;
  schema: Loaded<Schema>;
  onRun(query: string): void;
  onWrite(query: string): void;
}

export const useNodeCount = ({ key, database }: Target) =>
  useGet<{ node_count: number }>(key, "/stats?" + new URLSearchParams({ database })).data?.node_count;

export function Welcome({ target, schema, onRun, onWrite }: Props) {
  const nodes = useNodeCount(target);
  if (schema.problem && schema.problem.code !== "FUNCTION_NOT_ALLOWED")
    return <Failure problem={schema.problem} retry={schema.reload} />;
  if (nodes === 0 && !schema.data?.labels.length) return <EmptyGraph onWrite={onWrite} />;
  return (
    <State icon={Waypoints} title="Ask the graph something">
      <p>Write a query, or begin with what is there.</p>
      <div class="row">
        {schema.data?.labels.slice(0, 12).map(({ name, count }) => (
          <Button onClick={() => onRun(OVERVIEW.replace("(n)", () => `(n:${quoted(name)})`))}>
            <Dot color={colorOf(name)} />
            <Text of={name} length={24} />
            <small>{number(count)}</small>
          </Button>
        ))}
      </div>
      <Button kind="primary" onClick={() => onRun(OVERVIEW)}>
        Show me the graph
      </Button>
    </State>
  );
}

export const EmptyGraph = ({ onWrite }: Pick<Props, "onWrite">) => (
  <State icon={Sprout} title="This database is empty">
    <p>Create its first nodes with a query, or drop files on this page to import them.</p>
    <Button kind="primary" onClick={() => onWrite(FIRST_NODES)}>
      Write an example for me
    </Button>
  </State>
);

export const FromLink = () => (
  <State icon={Link} title="This query has not run yet">
    <p>It came with a link. Read it first: it runs with your key. Explain tells what it would touch.</p>
  </State>
);
