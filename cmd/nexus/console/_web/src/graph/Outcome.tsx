// What a command, or a statement about databases, has to show.
import { Braces, Check } from "lucide-preact";
import { Fragment } from "preact";
import { preview } from "../api/values";
import { Button, Text } from "../ui/controls";
import { State } from "../ui/states";
import { Table } from "../ui/Table";
import type { Outcome } from "./commands";

export const MODIFIER = /Mac/.test(navigator.userAgent) ? "⌘" : "Ctrl";

const HELP = {
  Commands: {
    ":param name => expression": "Sets a parameter, for $name. Also :param {a: 1, b: 2}",
    ":params": "Lists the parameters; :params clear removes them",
    ":use name": "Switches to a database",
    ":clear": "Removes the earlier results",
    ":help": "Shows this",
  },
  Keys: {
    [`${MODIFIER} Enter`]: "Runs the selection, or else everything. Statements end with a semicolon, commands with their line",
    [`${MODIFIER} Shift Enter`]: "Explains, without running",
    [`${MODIFIER} .`]: "Stops",
    [`${MODIFIER} ↑, ${MODIFIER} ↓`]: "Goes through the history, and to each query’s database",
    "Ctrl Space, Tab": "Lists completions, accepts one",
  },
};

export function OutcomeView({ outcome, onUse }: { outcome: Outcome; onUse(database: string): void }) {
  if (outcome.kind === "help")
    return (
      <div class="scroll help" tabIndex={0}>
        {Object.entries(HELP).map(([title, lines]) => (
          <Fragment key={title}>
            <h3>{title}</h3>
            {Object.entries(lines).map(([what, does]) => (
              <Fragment key={what}>
                <code>{what}</code>
                <span>{does}</span>
              </Fragment>
            ))}
          </Fragment>
        ))}
      </div>
    );
  if (outcome.kind === "parameters") {
    const rows = Object.entries(outcome.values);
    if (!rows.length) return <State icon={Braces} title="No parameters are set" tone="plain" />;
    const code = (text: string) => (
      <code>
        <Text of={text} length={300} />
      </code>
    );
    return (
      <Table
        rows={rows}
        empty=""
        columns={{ Parameter: ([name]) => code("$" + name), Value: ([, value]) => code(preview(value)) }}
      />
    );
  }
  const { title, detail, offer } = outcome;
  return (
    <State icon={Check} title={title} tone="good">
      {detail && <p>{detail}</p>}
      {offer && (
        <Button onClick={() => onUse(offer)}>
          Use <Text of={offer} />
        </Button>
      )}
    </State>
  );
}
