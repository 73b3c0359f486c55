import { Trash2 } from "lucide-preact";
import { useState } from "preact/hooks";
import type { Key } from "../api/http";
import { Badge, Button, Search, Text } from "../ui/controls";
import { moment } from "../ui/format";
import { useCounter } from "../ui/hooks";
import { clearHistory, type Entry, history } from "./library";

/** The database of a query. */
export const Place = ({ entry: { database } }: { entry: Entry }) => (
  <Badge>
    <Text of={database ?? "no database recorded"} length={50} />
  </Badge>
);

export function History({ owner, onPick }: { owner: Key; onPick(entry: Entry): void }) {
  const [search, setSearch] = useState("");
  const [, changed] = useCounter();
  const found = history(owner).filter(({ query, database }) =>
    `${query} ${database}`.toLowerCase().includes(search.toLowerCase()),
  );
  function clear() {
    clearHistory(owner);
    changed();
  }
  return (
    <section class="drawer" aria-label="History">
      <div class="line">
        <Search label="Search the history" value={search} onChange={setSearch} />
        <span class="grow" />
        <Button icon={Trash2} kind="quiet" onClick={clear}>
          Clear
        </Button>
      </div>
      <div class="scroll history">
        {found.map((entry, i) => (
          <button key={i} class="entry" onClick={() => onPick(entry)}>
            <code class="grow">
              <Text of={entry.query} length={200} />
            </code>
            <Place entry={entry} />
            <small class="wide">{moment(entry.time)}</small>
          </button>
        ))}
        {!found.length && <p class="nothing">No queries.</p>}
      </div>
    </section>
  );
}
