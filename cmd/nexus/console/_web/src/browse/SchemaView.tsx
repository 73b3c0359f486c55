// The schema as a picture, with its indexes and constraints.
import { useRef } from "preact/hooks";
import { rowsOf, type Target } from "../api/query";
import type { Counted, Schema } from "../api/shapes";
import { isNode, Subgraph } from "../api/values";
import { Canvas } from "../picture/Canvas";
import { type Item, Scene } from "../picture/scene";
import type { Stage } from "../picture/stage";
import { Badge, Button, Card, Text } from "../ui/controls";
import { clip, number } from "../ui/format";
import { useCounter, useLoad } from "../ui/hooks";
import { Await } from "../ui/states";
import { Table } from "../ui/Table";
import type { Subject } from "./Listing";

async function sceneOf(target: Target, schema: Schema, signal: AbortSignal) {
  const graph = new Subgraph().collect(await rowsOf(target, "CALL db.schema.visualization()", {}, signal));
  const counts = (list: Counted[]) => new Map(list.map(({ name, count }) => [name, number(count)]));
  const [labels, types] = [counts(schema.labels), counts(schema.relationship_types)];
  const arrows = Map.groupBy(graph.relationships.values(), ({ type }) => type);
  return new Scene((entity) => {
    if (isNode(entity)) return labels.get(entity.labels[0]) ?? "0";
    // Counts are kept by type, so they do not belong on one of several arrows.
    return clip(entity.type, 20) + (arrows.get(entity.type)!.length === 1 ? ` · ${types.get(entity.type) ?? 0}` : "");
  }).add(graph);
}

const subjectOf = ({ entity }: Item): Subject =>
  isNode(entity) ? { kind: "label", name: entity.labels[0] } : { kind: "type", name: entity.type };

export function SchemaView({ target, schema, onOpen }: { target: Target; schema: Schema; onOpen(subject: Subject): void }) {
  const stage = useRef<Stage>(null);
  const [, changed] = useCounter();
  const loaded = useLoad(
    (signal) => sceneOf(target, schema, signal),
    [JSON.stringify([schema.labels, schema.relationship_types])],
  );
  const selected = loaded.data?.selected && subjectOf(loaded.data.selected);
  const definitions = [...schema.constraints, ...schema.indexes].filter(
    ({ labelsOrTypes }) => !selected || labelsOrTypes.includes(selected.name),
  );
  return (
    <div class="fill stack">
      <section class="card fill">
        <Await of={loaded}>
          {(scene) => (
            <Canvas scene={scene} stage={stage} onChange={changed} onOpen={(item) => onOpen(subjectOf(item))}>
              {selected && (
                <Button kind="primary" onClick={() => onOpen(selected)}>
                  Browse <Text of={selected.name} length={24} />
                </Button>
              )}
            </Canvas>
          )}
        </Await>
      </section>
      <div class="definitions">
        <Card title={`Indexes and constraints${selected ? " of " + clip(selected.name) : ""}`}>
          <Table
            rows={definitions}
            size={50}
            empty="None. CREATE INDEX makes finding by a property fast."
            columns={{
              Name: ({ name }) => <Text of={name} />,
              Kind: ({ type, state }) => `${type.toLowerCase().replaceAll("_", " ")} ${state ? "index" : "constraint"}`,
              On: ({ labelsOrTypes, properties }) => (
                <code>
                  <Text of={labelsOrTypes.join("|")} />(<Text of={properties.join(", ")} />)
                </code>
              ),
              State: ({ state = "enforced", populationPercent = 0 }) =>
                state === "POPULATING" ? (
                  <Badge tone="warn">building, {number(populationPercent)}%</Badge>
                ) : (
                  <Badge tone="good">{state.toLowerCase()}</Badge>
                ),
            }}
          />
        </Card>
      </div>
    </div>
  );
}
