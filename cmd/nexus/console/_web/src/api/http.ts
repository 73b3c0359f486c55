// Requests to the console's own server, which passes those under /api on to the cluster.

export interface Key {
  id: string;
  name: string;
  operator: boolean;
  /** The cell in which an operator's requests run; by default that of the node that gets them. */
  cell?: string;
}

export interface Session {
  keys: Key[];
  addresses: string[];
  preview: boolean;
}

/** An error of the cluster (docs/HTTP.md), or one of the console in the same form. */
export interface Problem {
  code: string;
  title: string;
  detail: string;
  hint?: string;
  /** How many steps of an import were written before it failed. */
  committed_batches?: number;
  retry_after_seconds?: number;
  position?: { line: number; column: number; offset: number } | null;
}

export class Refusal extends Error {
  constructor(readonly problem: Problem) {
    super(problem.detail);
  }
}

export function problemOf(error: unknown): Problem {
  return error instanceof Refusal
    ? error.problem
    : { code: "FAILED", title: "This did not work", detail: error instanceof Error ? error.message : String(error) };
}

interface Options {
  key?: Key;
  method?: string;
  body?: unknown;
  accept?: string;
  token?: string;
  idempotencyKey?: string;
  signal?: AbortSignal;
}

/** How long a request is sent again while the tenant's rate is used up. */
const ratePatienceMs = 30_000;

/** Sends a request, and waits for the tenant's rate. Anything but success is thrown as a Refusal. */
export async function send(path: string, options: Options = {}): Promise<Response> {
  const until = Date.now() + ratePatienceMs;
  for (;;) {
    try {
      return await sendOnce(path, options);
    } catch (error) {
      const { code, committed_batches, retry_after_seconds } = problemOf(error);
      const waitMs = 1000 * (retry_after_seconds || 1);
      const limited = code === "RATE_LIMIT_EXCEEDED" || code.endsWith(".RateLimitExceeded");
      if (!limited || committed_batches || Date.now() + waitMs > until) throw error;
      await new Promise((resolve) => setTimeout(resolve, waitMs));
    }
  }
}

async function sendOnce(path: string, options: Options): Promise<Response> {
  const { key, method, body, signal, accept = "application/json", token = localStorage.getItem("token") ?? "" } = options;
  const headers = {
    Accept: accept,
    "X-Console-Token": token,
    "X-Console-Key": key?.id ?? "",
    ...(key?.cell && { "X-Nexus-Cell": key.cell }),
    ...(options.idempotencyKey && { "Idempotency-Key": options.idempotencyKey }),
  };
  const content = body instanceof FormData ? body : JSON.stringify(body);
  const response = await fetch(path, { method, headers, body: content, signal }).catch(() => {
    throw new Refusal({
      code: "UNREACHABLE",
      title: "The console has stopped",
      detail: "Start nexus console or nexus dev again, and open its link.",
    });
  });
  if (response.ok) return response;
  const problem = await response.json().catch(() => null);
  const [neo4j] = problem?.errors ?? []; // of Neo4j's Query API
  if (neo4j) throw new Refusal({ code: neo4j.code, title: "The query was refused", detail: neo4j.message });
  throw new Refusal(
    problem?.code
      ? problem
      : {
          code: "FAILED",
          title: "This is no answer of Nexus",
          detail: `The server responded with ${response.status}. Check --addr.`,
        },
  );
}

export async function get<T>(key: Key, path: string, signal?: AbortSignal): Promise<T> {
  return (await send("/api" + path, { key, signal })).json();
}

export function change(key: Key, method: "POST" | "PATCH" | "DELETE", path: string, body?: unknown) {
  return send("/api" + path, { key, method, body });
}

/** Continues this browser's session, or else opens one with the ticket in the address. */
export async function openSession(): Promise<Session> {
  const ticket = /^#ticket=(\w+)/.exec(location.hash)?.[1];
  if (ticket) history.replaceState(null, "", "/");
  try {
    return await (await send("/session")).json();
  } catch (error) {
    if (!ticket) throw error;
    const { token } = await (await send("/session", { method: "POST", token: ticket })).json();
    localStorage.setItem("token", token);
    return openSession();
  }
}

export async function signOut() {
  for (const name of Object.keys(localStorage)) if (/^(history|draft)\b/.test(name)) localStorage.removeItem(name);
  sessionStorage.clear();
  await send("/session", { method: "DELETE" }).finally(() => location.replace("/"));
}
