// The nodes or relationships that have a label, a type or a property key.
import { ChevronLeft, ChevronRight, SearchX } from "lucide-preact";
import { useMemo, useState } from "preact/hooks";
import { resultOf, type Target } from "../api/query";
import { type Entity, type GraphNode, isNode, quoted, Subgraph } from "../api/values";
import { Inspector } from "../entity/Inspector";
import { Cell, Name } from "../graph/Cell";
import { Captions } from "../picture/captions";
import { Picture } from "../picture/Explorer";
import { Button, Search, Segments, Text } from "../ui/controls";
import { useLoad, useSettled } from "../ui/hooks";
import { Await, State } from "../ui/states";
import { nextOrder, type Order, SortHeader } from "../ui/SortHeader";

export interface Subject {
  kind: "all" | "label" | "type" | "key";
  name: string;
}

type Row = [entity: Entity, from: GraphNode | null, to: GraphNode | null];

const PAGE = 50;
const MAX_COLUMNS = 12;

function queryOf({ kind, name }: Subject, searching: boolean, order?: Order<string>) {
  const where =
    (kind === "key" ? "e[$name] IS NOT NULL" : "true") +
    (searching ? " AND any(k IN keys(e) WHERE toLower(toStringOrNull(e[k])) CONTAINS $search)" : "");
  const named = kind === "label" || kind === "type" ? ":" + quoted(name) : "";
  const nodes = `MATCH (e${named}) WHERE ${where} RETURN e, null AS a, null AS b`;
  const relationships = `MATCH (a)-[e${named}]->(b) WHERE ${where} RETURN e, a, b`;
  const all =
    kind === "key" ? `CALL { ${nodes} UNION ALL ${relationships} } RETURN e, a, b` : kind === "type" ? relationships : nodes;
  const ordered = order ? ` ORDER BY e[$key] IS NULL, e[$key] ${order.descending ? "DESC" : "ASC"}, elementId(e)` : "";
  return `${all}${ordered} SKIP $skip LIMIT ${PAGE + 1}`;
}

export function Listing({ target, subject }: { target: Target; subject: Subject }) {
  const [page, setPage] = useState(0);
  const [view, setView] = useState<"Table" | "Picture">("Table");
  const [typed, setTyped] = useState("");
  const [order, setOrder] = useState<Order<string>>();
  const search = useSettled(typed).toLowerCase();
  const loaded = useLoad(
    (signal) =>
      resultOf<Row>(
        target,
        queryOf(subject, !!search, order),
        { name: subject.name, key: order?.by ?? null, search, skip: page * PAGE },
        signal,
      ),
    [page, search, view, order],
  );
  const graph = useMemo(() => new Subgraph().collect(loaded.data?.rows.slice(0, PAGE)), [loaded.data]);

  function content({ rows, source }: { rows: Row[]; source: Target }) {
    if (!rows.length) return <State icon={SearchX} title="Nothing found" tone="plain" />;
    return view === "Table" ? (
      <Entities
        rows={rows.slice(0, PAGE)}
        key={source.id}
        target={source}
        order={order}
        onChange={loaded.reload}
        onOrder={(key) => {
          setOrder(nextOrder(order, key));
          setPage(0);
        }}
      />
    ) : (
      <Picture key={graph} graph={graph} target={source} />
    );
  }

  return (
    <section class="card fill">
      <header class="bar">
        <h2 class="grow">
          <Text of={subject.name} />
        </h2>
        <Search
          label="Search the values"
          value={typed}
          onChange={(text) => {
            setTyped(text);
            setPage(0);
          }}
        />
        <Segments<typeof view> label="View" options={["Table", "Picture"]} value={view} onChange={setView} />
        <Button icon={ChevronLeft} label="Previous page" disabled={!page} onClick={() => setPage(page - 1)} />
        <small>Page {page + 1}</small>
        <Button
          icon={ChevronRight}
          label="Next page"
          disabled={loaded.data && loaded.data.rows.length <= PAGE}
          onClick={() => setPage(page + 1)}
        />
      </header>
      <Await of={loaded}>{content}</Await>
    </section>
  );
}

interface EntitiesProps {
  rows: Row[];
  target: Target;
  order?: Order<string>;
  onOrder(key: string): void;
  onChange(): void;
}

function Entities({ rows, target, order, onOrder, onChange }: EntitiesProps) {
  const captions = useMemo(() => new Captions(new Subgraph().collect(rows).nodes.values()), [rows]);
  const [id, select] = useState("");
  const selected = rows.find(([entity]) => entity.elementId === id)?.[0];
  const keys = [...new Set(rows.flatMap(([entity]) => Object.keys(entity.properties)))].slice(0, MAX_COLUMNS);
  return (
    <div class="split">
      <div class="scroll grow">
        <table class="selectable">
          <thead>
            <tr>
              <th />
              {keys.map((key) => (
                <SortHeader
                  key={key}
                  name={key}
                  descending={order?.by === key ? order.descending : undefined}
                  onClick={() => onOrder(key)}
                />
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map(([entity, from, to]) => (
              <tr key={entity.elementId} aria-current={entity === selected} onClick={() => select(entity.elementId)}>
                <td>
                  <button class="line">
                    {isNode(entity) ? (
                      <Name node={entity} captions={captions} />
                    ) : (
                      <>
                        <Name node={from!} captions={captions} />→<Name node={to!} captions={captions} />
                      </>
                    )}
                  </button>
                </td>
                {keys.map((key) => (
                  <td>{Object.hasOwn(entity.properties, key) && <Cell value={entity.properties[key]} captions={captions} />}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {selected && (
        <Inspector
          key={id}
          entity={selected}
          caption={isNode(selected) ? captions.of(selected) : undefined}
          target={target}
          onEdited={onChange}
          onDeleted={onChange}
          onClose={() => select("")}
        />
      )}
    </div>
  );
}
