// The tenants of one cluster or cell. The server sorts, searches and pages them, so their number does not matter here.
import { ChevronLeft, ChevronRight, Plus } from "lucide-preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { get, type Key, problemOf } from "../api/http";
import type { Cell, RankedTenant, Ranking, Tenant } from "../api/shapes";
import { Badge, Button, Card, Meter, Search, Text } from "../ui/controls";
import { bytes, duration, number } from "../ui/format";
import { useGet, useLoad, useSettled } from "../ui/hooks";
import { SortHeader } from "../ui/SortHeader";
import { Await, Missing, Notice, ProblemNotice } from "../ui/states";
import { NewTenant, TenantDialog } from "./TenantDialog";

const PAGE = 10;
/** How many pages one can go back. */
const MAX_PAGES = 1000;
const REFRESH_MS = 5000;

const percent = (share: number) => `${number(100 * share)}%`;

/** As the server's order "share", without the number of databases. */
function nearestLimit({ shares }: RankedTenant) {
  const limited = Object.entries(shares).flatMap(([name, share]) => (name === "databases" || share === null ? [] : [share]));
  return limited.length ? Math.max(...limited) : null;
}

/** By the name of their order: the title, the figure, and the share of its limit where it can have one. */
const MEASURES: Record<string, [string, (t: RankedTenant) => string, ((t: RankedTenant) => number | null)?]> = {
  storage: ["Storage", (t) => bytes(t.storage_bytes), (t) => t.shares.storage],
  nodes: ["Nodes", (t) => number(t.nodes), (t) => t.shares.nodes],
  month_requests: ["Requests", (t) => number(t.month_requests), (t) => t.shares.month_requests],
  month_writes: ["Writes", (t) => number(t.month_writes), (t) => t.shares.month_writes],
  processor: ["Processor", (t) => duration(t.processor_ms)],
  share: ["Nearest limit", (t) => (nearestLimit(t) === null ? "none" : percent(nearestLimit(t)!))],
};

interface Props {
  operator: Key;
  /** Empty in a single cluster. */
  cells: Cell[];
  /** The cell whose tenants are listed. */
  cell?: string;
  disabled: boolean;
}

export function Tenants({ operator, cells, cell, disabled }: Props) {
  const [typed, setTyped] = useState("");
  const [sort, setSort] = useState("storage");
  const [opened, open] = useState<string>();
  const [creating, setCreating] = useState(false);
  const search = useSettled(typed).trim();
  // The cursors of the pages so far, which belong to one order and one search.
  const [paging, setPaging] = useState({ sort, search, cursors: [] as string[], page: 0 });
  const { cursors, page } = paging.sort === sort && paging.search === search ? paging : { cursors: [], page: 0 };
  const query = new URLSearchParams({ sort, search, limit: String(PAGE), after: cursors.at(-1) ?? "" });
  const loaded = useGet<Ranking>(operator, `/admin/top?${query}`, page ? undefined : REFRESH_MS);
  // The last page stays until the next one has come, so that the table and the focus in it do not vanish.
  const [last, setLast] = useState<Ranking>();
  useLayoutEffect(() => setLast((old) => loaded.data ?? old), [loaded.data]);
  const data = loaded.data ?? (loaded.problem ? undefined : last);
  const anywhere = { ...operator, cell: undefined }; // a request about one tenant finds its cell
  const turn = (by: number, next: string[]) => setPaging({ sort, search, cursors: next.slice(-MAX_PAGES), page: page + by });

  return (
    <Card
      title="Tenants"
      tools={
        <>
          <Search label="Search the tenants" value={typed} onChange={setTyped} />
          <Button icon={Plus} disabled={disabled} onClick={() => setCreating(true)}>
            New tenant…
          </Button>
        </>
      }
    >
      {cell && search && !opened && <Elsewhere operator={anywhere} search={search} cell={cell} onOpen={open} />}
      <Await of={{ ...loaded, data, reload: page ? () => turn(-page, []) : loaded.reload }}>
        {({ tenants, total, next, missing }) => (
          <>
            <Missing nodes={missing} />
            <Rows tenants={tenants} cell={cell} sort={sort} onSort={setSort} onOpen={open} />
            <footer class="pager">
              <span class="grow">
                {tenants.length
                  ? `${number(page * PAGE + 1)}–${number(page * PAGE + tenants.length)} of ${number(total)}`
                  : "No such tenants"}
                <span class="wide"> · requests and writes of this month, processor time of the last minute</span>
              </span>
              <Button
                icon={ChevronLeft}
                label="Previous page"
                disabled={cursors.length < Math.min(2, page) || !page}
                onClick={() => turn(-1, cursors.slice(0, -1))}
              />
              <Button
                icon={ChevronRight}
                label="Next page"
                disabled={!next}
                aria-disabled={!loaded.data}
                onClick={() => loaded.data && turn(1, [...cursors, next!])}
              />
            </footer>
          </>
        )}
      </Await>
      {creating && <NewTenant operator={anywhere} cells={cells} onCreated={open} onClose={() => setCreating(false)} />}
      {opened && !creating && (
        <TenantDialog
          operator={anywhere}
          id={opened}
          cells={cells}
          onClose={() => {
            open(undefined);
            loaded.reload();
          }}
        />
      )}
    </Card>
  );
}

interface RowsProps {
  tenants: RankedTenant[];
  cell?: string;
  sort: string;
  onSort(sort: string): void;
  onOpen(id: string): void;
}

function Rows({ tenants, cell, sort, onSort, onOpen }: RowsProps) {
  return (
    <div class="scroll" tabIndex={0}>
      <table>
        <thead>
          <tr>
            <SortHeader name="Tenant" descending={sort === "id" ? false : undefined} onClick={() => onSort("id")} />
            {cell && <th>Cell</th>}
            <th>Plan</th>
            {Object.entries(MEASURES).map(([order, [title]]) => (
              <SortHeader key={order} name={title} descending={sort === order || undefined} onClick={() => onSort(order)} />
            ))}
          </tr>
        </thead>
        <tbody>
          {tenants.map((tenant) => (
            <tr key={tenant.id}>
              <td>
                <span class="line">
                  <button class="link" onClick={() => onOpen(tenant.id)}>
                    <Text of={tenant.name} length={32} />
                  </button>
                  <code class="muted">{tenant.id}</code>
                  {tenant.status !== "active" && <Badge tone="bad">{tenant.status}</Badge>}
                </span>
              </td>
              {cell && (
                <td>
                  <Text of={cell} />
                </td>
              )}
              <td>
                <Text of={tenant.plan} />
              </td>
              {Object.values(MEASURES).map(([title, figure, shareOf]) => {
                const share = shareOf?.(tenant) ?? null;
                return (
                  <td key={title}>
                    <div class="amount">
                      <span>
                        {figure(tenant)} {share !== null && <small>· {percent(share)}</small>}
                      </span>
                      {shareOf && <Meter label={title} used={share ?? 0} limit={share === null ? null : 1} />}
                    </div>
                  </td>
                );
              })}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** Finds a tenant of another cell by its whole name or its id. */
function Elsewhere({
  operator,
  search,
  cell,
  onOpen,
}: {
  operator: Key;
  search: string;
  cell: string;
  onOpen(id: string): void;
}) {
  const { data, problem } = useLoad(
    async (signal) => {
      if (!/^t[1-9]\d*$/.test(search))
        return (await get<{ tenants: Tenant[] }>(operator, "/admin/tenants?" + new URLSearchParams({ name: search }), signal))
          .tenants[0];
      return get<Tenant>(operator, "/admin/tenants/" + search, signal).catch((error) => {
        if (problemOf(error).code !== "NOT_FOUND") throw error;
      });
    },
    [operator.id, search],
    REFRESH_MS,
  );
  if (!data?.cell || data.cell === cell)
    return <ProblemNotice problem={problem}>The other cells were not searched.</ProblemNotice>;
  return (
    <Notice tone="accent">
      <button class="link" onClick={() => onOpen(data.id)}>
        <Text of={data.name} />
      </button>{" "}
      is in the cell <Text of={data.cell} />.
    </Notice>
  );
}
