import { Download, Plus, Trash2, Upload } from "lucide-preact";
import { useState } from "preact/hooks";
import type { Key } from "../api/http";
import { download } from "../ui/browser";
import { Button, FileButton, Search, Text } from "../ui/controls";
import { Dialog } from "../ui/Dialog";
import { clip, number } from "../ui/format";
import { useAction, useCounter } from "../ui/hooks";
import { Notice, ProblemNotice } from "../ui/states";
import { Place } from "./History";
import { type Entry, exportSaved, importSaved, MAX_NAME, MAX_SAVED_CHARACTERS, savedQueries, storeSaved } from "./library";

/** The saved queries of a key. `current` returns the one in the editor. */
export function SavedQueries({ owner, current, onPick }: { owner: Key; current(): Entry; onPick(entry: Entry): void }) {
  const without = (unwanted: string) => savedQueries(owner).filter((other) => other.name !== unwanted);
  const [search, setSearch] = useState("");
  const [name, setName] = useState<string>();
  const [doomed, setDoomed] = useState<string>();
  const [added, setAdded] = useState<number>();
  const [, changed] = useCounter();
  const { problem, perform } = useAction();
  const all = savedQueries(owner);
  const found = all.filter((entry) => `${entry.name} ${entry.query}`.toLowerCase().includes(search.toLowerCase()));
  const taken = all.some((entry) => entry.name === name?.trim());

  function save() {
    if (!current().query.trim()) throw new Error("The editor is empty.");
    storeSaved(owner, [...without(name!.trim()), { ...current(), name: name!.trim() }]);
    changed();
  }

  async function read([file]: File[]) {
    setAdded(undefined);
    if (file.size > 8 * MAX_SAVED_CHARACTERS) throw new Error("The file is too large for saved queries.");
    setAdded(importSaved(owner, await file.text()));
  }

  return (
    <section class="drawer" aria-label="Saved queries">
      <div class="row">
        <Button icon={Plus} onClick={() => setName("")}>
          Save this query…
        </Button>
        <Search label="Search the saved queries" value={search} onChange={setSearch} />
        <span class="grow" />
        <Button icon={Download} kind="quiet" disabled={!all.length} onClick={() => download("queries.json", exportSaved(owner))}>
          Export
        </Button>
        <FileButton icon={Upload} kind="quiet" accept=".json" onFiles={(files) => perform(() => read(files))}>
          Import…
        </FileButton>
      </div>
      <ProblemNotice problem={problem} />
      {added !== undefined && <Notice tone="good">New queries from the file: {number(added)}.</Notice>}
      <div class="scroll history">
        {found.map((entry) => (
          <div key={entry.name} class="line">
            <button class="entry grow" onClick={() => onPick(entry)}>
              <strong>
                <Text of={entry.name} length={40} />
              </strong>
              <code class="grow muted">
                <Text of={entry.query} length={200} />
              </code>
              <Place entry={entry} />
            </button>
            <Button icon={Trash2} label={`Delete ${clip(entry.name)}`} onClick={() => setDoomed(entry.name)} />
          </div>
        ))}
        {!found.length && <p class="nothing">No saved queries.</p>}
      </div>
      {name !== undefined && (
        <Dialog
          title="Save this query"
          action={taken ? "Replace" : "Save"}
          disabled={!name.trim()}
          onSubmit={save}
          onClose={() => setName(undefined)}
        >
          <label class="field">
            Name
            <input maxLength={MAX_NAME} autocomplete="off" value={name} onInput={(event) => setName(event.currentTarget.value)} />
          </label>
          <p class="muted">This browser keeps the text and its database for this key, without parameters.</p>
        </Dialog>
      )}
      {doomed !== undefined && (
        <Dialog
          title={`Delete ${clip(doomed)}?`}
          action="Delete"
          danger
          onSubmit={() => storeSaved(owner, without(doomed))}
          onClose={() => setDoomed(undefined)}
        />
      )}
    </section>
  );
}
