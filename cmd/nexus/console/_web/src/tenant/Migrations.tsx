import { RefreshCw } from "lucide-preact";
import type { Key } from "../api/http";
import { Badge, Button, Card, Text } from "../ui/controls";
import { moment, number } from "../ui/format";
import { useGet, useWindowEvent } from "../ui/hooks";
import { Await, Notice } from "../ui/states";
import { Table } from "../ui/Table";

interface MigrationRecord {
  scripts: { name: string; applied: number; statements: number; updated_at: string | null; unordered?: boolean }[];
  importing?: boolean;
}

/** The record of migrations that a path returns, with the newest script first. */
export function Migrations({ reader, path, database }: { reader: Key; path: string; database: string }) {
  const loaded = useGet<MigrationRecord>(reader, `${path}?database=${encodeURIComponent(database)}`);
  useWindowEvent("graphchange", loaded.reload);
  return (
    <Card
      title={`Migrations of ${database}`}
      tools={<Button icon={RefreshCw} label="Reload the migrations" onClick={loaded.reload} />}
    >
      <Await of={loaded}>
        {({ scripts, importing }) => (
          <>
            {importing && <Notice>The import of an export has not ended. No migration runs until it does.</Notice>}
            <Table
              rows={scripts.map((_, i) => scripts[scripts.length - 1 - i])}
              empty="The database has no record of migrations."
              columns={{
                Script: (s) => <Text of={s.name} length={120} />,
                State: (s) =>
                  s.applied < s.statements ? (
                    <Badge tone="bad">incomplete</Badge>
                  ) : (
                    <Badge tone="good">{s.unordered ? "applied by itself" : "applied"}</Badge>
                  ),
                Statements: (s) => `${number(s.applied)} of ${number(s.statements)}`,
                Updated: (s) => s.updated_at && moment(s.updated_at),
              }}
            />
          </>
        )}
      </Await>
    </Card>
  );
}
