import { type LucideIcon, Search as SearchIcon } from "lucide-preact";
import type { ComponentChildren, ComponentProps } from "preact";
import { useRef } from "preact/hooks";
import type { Quota } from "../api/shapes";
import { clip } from "./format";

export interface Children {
  children?: ComponentChildren;
}

export type Tone = "good" | "warn" | "bad" | "accent" | "plain";

type ButtonProps = Omit<ComponentProps<"button">, "icon"> & {
  icon?: LucideIcon;
  kind?: "primary" | "danger" | "quiet";
  label?: string;
};

/** A button. One without text needs a label. */
export function Button({ icon: Icon, kind, label, children, ...rest }: ButtonProps) {
  return (
    <button
      type="button"
      class={`button ${kind ?? ""} ${children ? "" : "quiet square"}`}
      aria-label={label}
      title={label}
      {...rest}
    >
      {Icon && <Icon size={15} />}
      {children}
    </button>
  );
}

/** A button that opens the browser's choice of files. */
export function FileButton({
  accept,
  multiple,
  onFiles,
  ...rest
}: ButtonProps & { accept?: string; multiple?: boolean; onFiles(files: File[]): void }) {
  const input = useRef<HTMLInputElement>(null);
  function chosen({ currentTarget }: { currentTarget: HTMLInputElement }) {
    if (currentTarget.files?.length) onFiles([...currentTarget.files]);
    currentTarget.value = ""; // so that the same file can be chosen again
  }
  return (
    <>
      <Button {...rest} onClick={() => input.current!.click()} />
      <input ref={input} type="file" hidden accept={accept} multiple={multiple} onChange={chosen} />
    </>
  );
}

/** A stored text, isolated from what stands around it. */
export const Text = ({ of, length }: { of: string; length?: number }) => <bdi>{clip(of, length)}</bdi>;

export const Badge = ({ tone = "plain", children }: Children & { tone?: Tone }) => (
  <span class={`badge ${tone}`}>{children}</span>
);

export const Dot = ({ color }: { color: string }) => <span class="dot" style={{ background: color }} />;

export function Search({
  label,
  value,
  onChange,
  onEnter,
}: {
  label: string;
  value: string;
  onChange(value: string): void;
  onEnter?(): void;
}) {
  return (
    <label class="search">
      <SearchIcon size={14} />
      <input
        type="search"
        aria-label={label}
        placeholder={label}
        value={value}
        onInput={(event) => onChange(event.currentTarget.value)}
        onKeyDown={(event) => event.key === "Enter" && onEnter?.()}
      />
    </label>
  );
}

/** A choice beside its label. Each option is a value and its text. */
export function Select({
  label,
  options,
  value,
  onChange,
}: {
  label: string;
  options: [string, string][];
  value: string;
  onChange(value: string): void;
}) {
  return (
    <label class="setting">
      {label}
      <select aria-label={label} value={value} onChange={(event) => onChange(event.currentTarget.value)}>
        {options.map(([option, text]) => (
          <option key={option} value={option}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}

export function Segments<T extends string>({
  label,
  options,
  value,
  onChange,
}: {
  label: string;
  options: T[];
  value: T;
  onChange(value: T): void;
}) {
  return (
    <div class="segments" role="group" aria-label={label}>
      {options.map((option) => (
        <button key={option} type="button" aria-pressed={option === value} onClick={() => onChange(option)}>
          {option}
        </button>
      ))}
    </div>
  );
}

/** How much of a limit is used. */
export function Meter({ label, used, limit }: Quota & { label: string }) {
  if (limit === null) return <div class="meter unlimited" />;
  const share = limit ? Math.min(1, used / limit) : 1;
  return (
    <div
      class={`meter ${share >= 0.95 ? "bad" : share >= 0.8 ? "warn" : "accent"}`}
      role="meter"
      aria-label={label}
      aria-valuenow={used}
      aria-valuemax={limit}
    >
      <div style={{ width: `${share && Math.max(1, share * 100)}%` }} />
    </div>
  );
}

export function Card({ title, tools, children }: Children & { title: string; tools?: ComponentChildren }) {
  return (
    <section class="card" aria-label={title}>
      <header class="bar">
        <h2 class="grow">{title}</h2>
        {tools}
      </header>
      {children}
    </section>
  );
}
