// The picture of a result, which the user expands, thins out and edits.
import { Expand, EyeOff, Pin, PinOff, Undo2, Waypoints } from "lucide-preact";
import { useRef, useState } from "preact/hooks";
import { rowsOf, type Target } from "../api/query";
import { Subgraph } from "../api/values";
import { Inspector } from "../entity/Inspector";
import { Button } from "../ui/controls";
import { Dialog } from "../ui/Dialog";
import { count, number } from "../ui/format";
import { useAction, useCounter, useLoad } from "../ui/hooks";
import { Await, Notice, ProblemNotice, Progress, State } from "../ui/states";
import { Canvas } from "./Canvas";
import { Legend } from "./Legend";
import { isVertex, type Item, Scene, type Vertex } from "./scene";
import type { Stage } from "./stage";
import type { Source } from "./styling";

/** More than this is drawn only after a question. */
const FLUID = { nodes: 5000, relationships: 20_000, expansion: 300 };
const SAMPLE_NODES = 1000;

export function Picture({ graph, target, columns = [] }: { graph: Subgraph; target: Target; columns?: Source[] }) {
  const wide = graph.nodes.size > FLUID.nodes || graph.relationships.size > FLUID.relationships;
  const [wanted, setWanted] = useState(wide ? undefined : graph);
  const scene = useLoad(async (signal) => wanted && new Scene().add(await withEnds(wanted, target, signal)), [wanted]);
  if (wanted) return <Await of={scene}>{(data) => <Explorer scene={data!} target={target} columns={columns} />}</Await>;
  return (
    <State icon={Waypoints} title="This is a wide graph" tone="warn">
      <p>
        It has {graph.full && "at least "}
        {count(graph.nodes.size, "node")} and {count(graph.relationships.size, "relationship")}. So many take a while to settle,
        and are hard to read. The table has every row.
      </p>
      <div class="row">
        <Button kind="primary" onClick={() => setWanted(sample(graph))}>
          Draw a part
        </Button>
        <Button onClick={() => setWanted(graph)}>{graph.full ? "Draw that many" : "Draw all"}</Button>
      </div>
    </State>
  );
}

/** The first relationships with their nodes, filled up with the first nodes. */
function sample(graph: Subgraph) {
  const part = new Subgraph();
  for (const r of [...graph.relationships.values()].slice(0, SAMPLE_NODES))
    part.collect([r, graph.nodes.get(r.startNodeId), graph.nodes.get(r.endNodeId)]);
  for (const node of graph.nodes.values()) if (part.nodes.size < SAMPLE_NODES) part.collect(node);
  return part;
}

/** Fetches the nodes of relationships that came without them. */
async function withEnds(graph: Subgraph, target: Target, signal: AbortSignal) {
  const ids = [...new Set([...graph.relationships.values()].flatMap((r) => [r.startNodeId, r.endNodeId]))].filter(
    (id) => !graph.nodes.has(id),
  );
  if (!ids.length) return graph;
  const ends = new Subgraph().collect(
    await rowsOf(target, "UNWIND $ids AS id MATCH (n) WHERE id(n) = id RETURN collect(n)", { ids }, signal),
  );
  for (const [id, node] of ends.nodes) graph.nodes.set(id, node);
  return graph;
}

function Explorer({ scene, target, columns }: { scene: Scene; target: Target; columns: Source[] }) {
  const stage = useRef<Stage>(null);
  const [, changed] = useCounter();
  const { busy, problem, perform } = useAction();
  const [crowd, setCrowd] = useState<{ vertex: Vertex; total: number }>();
  const [exhausted, setExhausted] = useState<object>();
  const { selected } = scene;

  function add(action: string, rows: unknown[], around?: Vertex) {
    if (!rows.length) return setExhausted(scene.edges);
    scene.checkpoint(action);
    scene.add(new Subgraph().collect(rows), around);
    stage.current!.arrange(around ? 0.4 : 1, around);
    changed();
  }

  function unseen<Row>(vertex: Vertex, returns: string, limit = 1) {
    const parameters = { id: vertex.entity.id, seen: scene.edgesOf(vertex).map(({ entity }) => entity.id), limit };
    return rowsOf<Row>(
      target,
      `MATCH (n) WHERE id(n) = $id MATCH (n)-[r]-(m) WHERE NOT id(r) IN $seen RETURN ${returns} LIMIT $limit`,
      parameters,
    );
  }

  async function expand(vertex: Vertex) {
    const rows = await unseen(vertex, "r, m", FLUID.expansion + 1);
    if (rows.length <= FLUID.expansion) return add("expand", rows, vertex);
    const [[total]] = await unseen<[number]>(vertex, "count(r)");
    setCrowd({ vertex, total });
  }

  async function connect() {
    const ids = scene.vertices.map(({ entity }) => entity.id);
    add(
      "connect",
      await rowsOf(
        target,
        "UNWIND $ids AS id MATCH (n) WHERE id(n) = id MATCH (n)-[r]->(m) WHERE id(m) IN $ids RETURN r LIMIT $limit",
        { ids, limit: FLUID.relationships },
      ),
    );
  }

  const open = (item: Item) => isVertex(item) && !busy && perform(() => expand(item));
  const hide = () => {
    if (scene.selected) scene.hide((item) => item === scene.selected);
    changed();
  };
  const pin = () => {
    if (scene.selected && isVertex(scene.selected)) scene.selected.pinned = !scene.selected.pinned;
    changed();
  };
  const undo = () => {
    stage.current!.freeze();
    scene.undo();
    stage.current!.moved();
    changed();
  };

  return (
    <div class="split">
      <Canvas
        scene={scene}
        stage={stage}
        onChange={changed}
        onOpen={open}
        shortcuts={{ h: hide, p: pin, u: undo, "Mod-z": undo }}
      >
        {scene.lastAction && (
          <Button icon={Undo2} onClick={undo}>
            Undo {scene.lastAction}
          </Button>
        )}
        {!scene.edges.length && scene.vertices.length > 1 && (
          <Button icon={Waypoints} disabled={busy} onClick={() => perform(connect)}>
            Connect these nodes
          </Button>
        )}
        {busy ? <Progress /> : exhausted === scene.edges && <Notice tone="plain">No more relationships found</Notice>}
        <ProblemNotice problem={problem} />
      </Canvas>
      {selected ? (
        <Inspector
          key={selected.entity.elementId}
          entity={selected.entity}
          caption={isVertex(selected) ? selected.caption : undefined}
          target={target}
          onClose={() => {
            scene.selected = undefined;
            changed();
          }}
          onEdited={() => {
            scene.restyle();
            changed();
          }}
          onDeleted={() => {
            scene.forget(selected);
            changed();
          }}
        >
          {isVertex(selected) && (
            <>
              <Button icon={Expand} onClick={() => open(selected)}>
                Expand
              </Button>
              <Button icon={selected.pinned ? PinOff : Pin} onClick={pin}>
                {selected.pinned ? "Unpin" : "Pin"}
              </Button>
            </>
          )}
          <Button icon={EyeOff} onClick={hide}>
            Hide
          </Button>
        </Inspector>
      ) : (
        <Legend
          scene={scene}
          columns={columns}
          onChange={changed}
          onRule={(kind, rule) => {
            scene.rules[kind] = rule;
            stage.current!.restyle();
            changed();
          }}
        />
      )}
      {crowd && (
        <Dialog
          title={`This node has ${number(crowd.total)} more relationships`}
          action="Expand"
          onClose={() => setCrowd(undefined)}
          onSubmit={async (form) => add("expand", await unseen(crowd.vertex, "r, m", Number(form.get("limit"))), crowd.vertex)}
        >
          <label class="field">
            How many to add now
            <input name="limit" type="number" required min={1} max={FLUID.nodes} defaultValue="100" />
          </label>
        </Dialog>
      )}
    </div>
  );
}
