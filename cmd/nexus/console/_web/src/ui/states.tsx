// What is shown in place of data: nothing yet, nothing at all, or a problem.
import { CircleAlert, Gauge, KeyRound, Link, Lock, type LucideIcon, Unplug } from "lucide-preact";
import { type ComponentChildren, createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Problem } from "../api/http";
import { Button, type Children, Text, type Tone } from "./controls";
import { sentence } from "./format";
import type { Loaded } from "./hooks";

export function State({
  icon: Icon,
  title,
  tone = "accent",
  children,
}: Children & { icon: LucideIcon; title: string; tone?: Tone }) {
  return (
    <div class="state" role={tone === "bad" ? "alert" : undefined}>
      <span class={`emblem ${tone}`}>
        <Icon size={22} />
      </span>
      <h2>{title}</h2>
      {children}
    </div>
  );
}

const ICONS: Record<string, LucideIcon> = {
  AUTHENTICATION_REQUIRED: KeyRound,
  INVALID_TOKEN: KeyRound,
  FUNCTION_NOT_ALLOWED: Lock,
  TENANT_SUSPENDED: Lock,
  NO_SESSION: Link,
  UNREACHABLE: Unplug,
  UNKNOWN_OUTCOME: Unplug,
  NO_LEADER: Unplug,
  AUTH_STALE: Unplug,
  QUOTA_EXCEEDED: Gauge,
  RATE_LIMIT_EXCEEDED: Gauge,
  STORAGE_QUOTA_EXCEEDED: Gauge,
  QUERY_LIMIT_EXCEEDED: Gauge,
};

export const askForKey = () => dispatchEvent(new Event("askforkey"));

export function Failure({ problem, retry }: { problem: Problem; retry?(): void }) {
  const { code, title, detail, hint, position } = problem;
  const icon = ICONS[code] ?? CircleAlert;
  return (
    <State icon={icon} title={title} tone="bad">
      <p>
        <Text of={detail ?? ""} length={600} />
      </p>
      {hint && (
        <strong>
          <Text of={sentence(hint)} length={300} />
        </strong>
      )}
      <code class="muted">
        {code}
        {position && ` · line ${position.line}, column ${position.column}`}
      </code>
      <div class="row">
        {(icon === KeyRound || icon === Lock) && (
          <Button kind="primary" onClick={askForKey}>
            Use another key
          </Button>
        )}
        {retry && <Button onClick={retry}>Try again</Button>}
      </div>
    </State>
  );
}

export const Notice = ({ tone = "warn", children }: Children & { tone?: Tone }) => (
  <div class={`notice ${tone}`} role={tone === "bad" ? "alert" : "status"}>
    {children}
  </div>
);

export function ProblemNotice({ problem, children }: Children & { problem?: Problem }) {
  return problem ? (
    <Notice tone="bad">
      <strong>
        {problem.title}. {children}
      </strong>{" "}
      <Text of={[problem.detail, problem.hint].filter(Boolean).join(": ")} length={400} />
    </Notice>
  ) : null;
}

export function Missing({ nodes }: { nodes: string[] }) {
  const reported = useContext(OutageReported);
  return nodes.length && !reported ? (
    <Notice>
      Incomplete: no answer from <Text of={nodes.join(", ")} length={200} />.
    </Notice>
  ) : null;
}

export const Progress = () => <div class="progress" role="progressbar" aria-label="Working" />;

/** Whether a problem comes from a cluster that cannot serve, and not from the request. */
export const isOutage = (problem?: Problem) => ["NO_LEADER", "AUTH_STALE", "STALE", "NOT_READY"].includes(problem?.code ?? "");

/** True within a page that says by itself that the cluster is down, so that its parts need not repeat it. */
export const OutageReported = createContext(false);

/** Shows data once it is there, and says so if it could not be renewed. */
export function Await<T>({ of, children }: { of: Loaded<T>; children(data: T): ComponentChildren }) {
  const reported = useContext(OutageReported) && isOutage(of.problem);
  if (reported && of.data === undefined) return <p class="nothing">Not available now.</p>;
  if (of.data === undefined)
    return of.problem ? (
      <Failure problem={of.problem} retry={of.reload} />
    ) : (
      <div class="state">
        <Progress />
      </div>
    );
  return (
    <>
      <ProblemNotice problem={reported ? undefined : of.problem}>What you see is out of date.</ProblemNotice>
      {children(of.data)}
    </>
  );
}
