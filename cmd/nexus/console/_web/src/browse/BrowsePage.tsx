import { Circle, MoveRight, Shapes, Tag } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Target } from "../api/query";
import type { Schema } from "../api/shapes";
import { EmptyGraph, useNodeCount } from "../graph/Welcome";
import { colorOf } from "../picture/appearance";
import { Dot, Search, Text } from "../ui/controls";
import { number } from "../ui/format";
import type { Loaded } from "../ui/hooks";
import { Await } from "../ui/states";
import { Listing, type Subject } from "./Listing";
import { SchemaView } from "./SchemaView";

const MAX_LISTED = 100;

export function BrowsePage({ target, schema }: { target: Target; schema: Loaded<Schema> }) {
  const [subject, setSubject] = useState<Subject>();
  const [search, setSearch] = useState("");
  const nodes = useNodeCount(target);

  function list(
    title: string,
    kind: Subject["kind"],
    entries: { name: string; count?: number }[],
    icon: (name: string) => ComponentChildren,
  ) {
    const found = entries.filter(({ name }) => name.toLowerCase().includes(search.toLowerCase()));
    return (
      <section>
        <h3>{title}</h3>
        {found.slice(0, MAX_LISTED).map(({ name, count }) => (
          <button
            class="entry"
            aria-current={subject?.kind === kind && subject.name === name}
            onClick={() => setSubject({ kind, name })}
          >
            {icon(name)}
            <Text of={name} />
            {count !== undefined && <small>{number(count)}</small>}
          </button>
        ))}
        {found.length > MAX_LISTED && <small>{number(found.length - MAX_LISTED)} more: search to find them</small>}
        {!found.length && <small>None</small>}
      </section>
    );
  }

  if (nodes === 0 && !schema.data?.labels.length && !schema.data?.indexes.length && !schema.data?.constraints.length)
    return <EmptyGraph onWrite={(query) => (location.hash = "/graph?" + new URLSearchParams({ query }))} />;
  return (
    <Await of={schema}>
      {(data) => (
        <div class="workspace browse">
          <aside class="card panel" aria-label="Names">
            <Search label="Search the schema" value={search} onChange={setSearch} />
            <section>
              <button class="entry" aria-current={!subject} onClick={() => setSubject(undefined)}>
                <Shapes size={12} />
                Schema
              </button>
              <button
                class="entry"
                aria-current={subject?.kind === "all"}
                onClick={() => setSubject({ kind: "all", name: "All nodes" })}
              >
                <Circle size={12} />
                All nodes
              </button>
            </section>
            {list("Labels", "label", data.labels, (name) => (
              <Dot color={colorOf(name)} />
            ))}
            {list("Relationship types", "type", data.relationship_types, () => (
              <MoveRight size={12} />
            ))}
            {list(
              "Property keys",
              "key",
              data.property_keys.map((name) => ({ name })),
              () => (
                <Tag size={12} />
              ),
            )}
          </aside>
          {subject ? (
            <Listing key={subject} target={target} subject={subject} />
          ) : (
            <SchemaView target={target} schema={data} onOpen={setSubject} />
          )}
        </div>
      )}
    </Await>
  );
}
