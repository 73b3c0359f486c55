import { ArrowDown, ArrowUp } from "lucide-preact";
import { Text } from "./controls";

export interface Order<T> {
  by: T;
  descending: boolean;
}

/** The order after a click on a column: ascending, descending, then none. */
export function nextOrder<T>(order: Order<T> | undefined, by: T): Order<T> | undefined {
  if (order?.by !== by) return { by, descending: false };
  return order.descending ? undefined : { by, descending: true };
}

/** The head of a column that sorts. `descending` is undefined unless the rows are sorted by it. */
export function SortHeader({ name, descending, onClick }: { name: string; descending?: boolean; onClick(): void }) {
  const Arrow = descending ? ArrowDown : ArrowUp;
  return (
    <th aria-sort={descending === undefined ? undefined : descending ? "descending" : "ascending"}>
      <button class="sorter" onClick={onClick}>
        <Text of={name} />
        {descending !== undefined && <Arrow size={12} />}
      </button>
    </th>
  );
}
