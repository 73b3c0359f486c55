import { ChevronLeft, ChevronRight, ChevronsLeft, ChevronsRight } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Button } from "./controls";
import { number } from "./format";

/** Cuts `total` rows into pages: the indexes of the current page, and the buttons that turn it. */
export function usePages(total: number, size: number) {
  const [wanted, turn] = useState(0);
  const last = Math.max(0, Math.ceil(total / size) - 1);
  const page = Math.min(wanted, last);
  const indexes = Array.from({ length: Math.min(size, total - page * size) }, (_, i) => page * size + i);
  const pager = last > 0 && (
    <footer class="pager">
      <span class="grow">
        {number(page * size + 1)}–{number(page * size + indexes.length)} of {number(total)}
      </span>
      <Button icon={ChevronsLeft} label="First page" disabled={page === 0} onClick={() => turn(0)} />
      <Button icon={ChevronLeft} label="Previous page" disabled={page === 0} onClick={() => turn(page - 1)} />
      <Button icon={ChevronRight} label="Next page" disabled={page === last} onClick={() => turn(page + 1)} />
      <Button icon={ChevronsRight} label="Last page" disabled={page === last} onClick={() => turn(last)} />
    </footer>
  );
  return { page, indexes, pager, turn };
}

interface Props<T> {
  rows: T[];
  columns: Record<string, (row: T) => ComponentChildren>;
  empty: string;
  size?: number;
}

export function Table<T>({ rows, columns, empty, size = 10 }: Props<T>) {
  const { indexes, pager } = usePages(rows.length, size);
  if (!rows.length) return <p class="nothing">{empty}</p>;
  return (
    <>
      <div class="scroll" tabIndex={0}>
        <table>
          <thead>
            <tr>
              {Object.keys(columns).map((name) => (
                <th>{name}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {indexes.map((i) => (
              <tr>
                {Object.values(columns).map((cell) => (
                  <td>{cell(rows[i])}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {pager}
    </>
  );
}
