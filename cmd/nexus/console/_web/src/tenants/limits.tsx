// The fields for the limits of a plan or a tenant.
import type { Tenant } from "../api/shapes";
import { sentence } from "../ui/format";

type Limits = Tenant["limits"];

const titleOf = (limit: string) => sentence(limit.replaceAll("_", " "));

export function LimitField({ name, limit, disabled }: { name: string; limit: Limits[string]; disabled?: boolean }) {
  return (
    <label class="field">
      {titleOf(name)}
      <input
        name={name}
        type="number"
        min={0}
        max={Number.MAX_SAFE_INTEGER}
        placeholder="no limit"
        disabled={disabled}
        defaultValue={String(limit ?? "")}
      />
    </label>
  );
}

/** The limits of a form that differ from those that it began with. */
export function changedLimits(form: FormData, before: Limits): Limits {
  return Object.fromEntries(
    Object.keys(before)
      .filter((name) => form.has(name))
      .map((name) => [name, form.get(name) === "" ? null : Number(form.get(name))] as const)
      .filter(([name, limit]) => limit !== before[name]),
  );
}
