import { Trash2 } from "lucide-preact";
import { useState } from "preact/hooks";
import { recall, remember } from "../ui/browser";
import { Button, Search, Text } from "../ui/controls";
import { moment } from "../ui/format";
import { useCounter } from "../ui/hooks";

const MAX_ENTRIES = 100;
const MAX_CHARACTERS = 20_000;

const entries = () => recall<{ query: string; time: number }[]>("history", []);

/** Adds a query to the history. Parameters are not kept. */
export function record(query: string) {
  if (query.length > MAX_CHARACTERS) return;
  remember("history", [{ query, time: Date.now() }, ...entries().filter((entry) => entry.query !== query)].slice(0, MAX_ENTRIES));
}

export function History({ onPick }: { onPick(query: string): void }) {
  const [search, setSearch] = useState("");
  const [, changed] = useCounter();
  const found = entries().filter(({ query }) => query.toLowerCase().includes(search.toLowerCase()));
  return (
    <section class="drawer" aria-label="History">
      <div class="line">
        <Search label="Search the history" value={search} onChange={setSearch} />
        <span class="grow" />
        <Button
          icon={Trash2}
          kind="quiet"
          onClick={() => {
            remember("history", []);
            changed();
          }}
        >
          Clear
        </Button>
      </div>
      <div class="scroll history">
        {found.map(({ query, time }) => (
          <button class="entry" onClick={() => onPick(query)}>
            <Text of={query} length={200} />
            <small>{moment(time)}</small>
          </button>
        ))}
        {!found.length && <p class="nothing">No queries.</p>}
      </div>
    </section>
  );
}
