// A cluster started by "nexus dev", and Chromium with its console.
//
// NEXUS is the program, CHROMIUM the browser (default: chromium on the PATH), CONSOLE_PORT the cluster's first port.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { type Browser, chromium, type Page } from "playwright-core";

const { NEXUS = "../../../../bin/nexus", CHROMIUM, PATH = "" } = process.env;
export const CONSOLE_PORT = Number(process.env.CONSOLE_PORT ?? 26100);
/** Less than the minute after which a query ends by itself, so that this cannot pass for a stop. */
const PATIENCE_MS = 45_000;

const NORTHWIND = "../../../../../shared/data/northwind";
/** The paths of Northwind's files; none where the data set is absent. */
export const northwind = (existsSync(NORTHWIND) ? readdirSync(NORTHWIND) : [])
  .filter((name) => name.endsWith(".csv"))
  .map((name) => join(NORTHWIND, name));

/** Waits until a condition holds. */
export async function until(holds: () => unknown) {
  for (const end = Date.now() + PATIENCE_MS; !(await holds()); await pause(50)) assert(Date.now() < end, `never true: ${holds}`);
}

/** Waits until some assertions pass, and fails with the last of their errors. */
export async function eventually<T>(check: () => Promise<T>) {
  for (const end = Date.now() + PATIENCE_MS; ; await pause(50)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}

interface Dev {
  operator_key: string;
  nodes: { name: string; http: string; pid: number }[];
  tenants: { id: string; name: string; key: string }[];
}

export interface Options {
  /** More arguments of nexus dev. */
  flags?: string[];
  /** More of its environment, given a temporary directory. */
  environment?(directory: string): Record<string, string>;
  /** Runs in each page before its own scripts. */
  script?(): void;
}

export class World {
  /** Uncaught errors, breaches of the security policy, alerts, and requests to other addresses. */
  incidents: string[] = [];
  link = "";
  dev!: Dev;
  page!: Page;
  private killed = new Set<string>();
  private browser?: Browser;
  private processes: { child: ChildProcess; exited: Promise<unknown[]> }[] = [];
  readonly folder = mkdtempSync(join(tmpdir(), "nexus-console-"));
  private options: Options;

  constructor(options: Options = {}) {
    this.options = options;
  }

  async start() {
    const executablePath =
      CHROMIUM ??
      PATH.split(delimiter)
        .map((folder) => join(folder, "chromium"))
        .find(existsSync);
    assert(executablePath, "install chromium, or name it in CHROMIUM");
    this.browser = await chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
    const data = join(this.folder, "dev");
    this.link = await this.nexus("dev", "--data", data, "--base-port", String(CONSOLE_PORT), ...(this.options.flags ?? []));
    this.dev = JSON.parse(readFileSync(join(data, "dev.json"), "utf8"));
    this.page = await this.open(this.link);
  }

  async stop() {
    await this.browser?.close();
    for (const { child, exited } of this.processes) {
      child.kill("SIGINT");
      await exited;
    }
    rmSync(this.folder, { recursive: true });
  }

  /** Starts a command, and returns the link in its first line. */
  async nexus(...args: string[]) {
    const env = { ...process.env, NEXUS_API_KEY: "", ...this.options.environment?.(this.folder) };
    const child = spawn(NEXUS, args, { stdio: ["ignore", "pipe", "inherit"], env });
    const exited = once(child, "exit");
    this.processes.push({ child, exited });
    const [line] = await Promise.race([once(createInterface(child.stdout), "line"), exited]);
    return /http:\S+/.exec(line)?.[0] ?? assert.fail(`nexus ${args[0]} printed no link`);
  }

  /** Opens a link in a browser that knows nothing yet. */
  async open(link: string) {
    const context = await this.browser!.newContext({
      viewport: { width: 1360, height: 860 },
      locale: "en-US",
      reducedMotion: "reduce",
      permissions: ["clipboard-read", "clipboard-write"],
    });
    context.setDefaultTimeout(PATIENCE_MS);
    context.on("weberror", (event) => this.incidents.push(String(event.error().stack)));
    context.on("console", (message) => /Content.Security.Policy/i.test(message.text()) && this.incidents.push(message.text()));
    context.on(
      "request",
      (request) => new URL(request.url()).origin !== new URL(link).origin && this.incidents.push(request.url()),
    );
    context.on("dialog", (dialog) => {
      this.incidents.push(dialog.message());
      return dialog.dismiss();
    });
    if (this.options.script) await context.addInitScript(this.options.script);
    const page = await context.newPage();
    await page.goto(link);
    return page;
  }

  kill(node: string) {
    this.killed.add(node);
    process.kill(this.dev.nodes.find(({ name }) => name === node)!.pid, "SIGKILL");
  }

  /** Sends a request to the first node that the test has not killed. */
  request(path: string, body: unknown, key: string, method = body ? "POST" : "GET") {
    return fetch(`http://${this.dev.nodes.find(({ name }) => !this.killed.has(name))!.http}${path}`, {
      method,
      body: body instanceof FormData ? body : JSON.stringify(body),
      headers: { Authorization: `Bearer ${key}` },
    });
  }

  /** Asks the cluster directly, by default as its operator. A refusal that says "later" is waited out. */
  async ask(path: string, body?: unknown, key = this.dev.operator_key, method?: string) {
    let response!: Response;
    await until(async () => {
      response = await this.request(path, body, key, method);
      return ![401, 429, 503].includes(response.status); // 401: a new key has not reached this node yet
    });
    const text = await response.text();
    assert(response.ok, text);
    return JSON.parse(text);
  }

  async cypher(query: string, parameters?: object, key = this.dev.tenants[0].key): Promise<unknown[][]> {
    return (await this.ask("/cypher", { query, parameters }, key)).rows;
  }

  /** Imports Northwind into the database of that name of the first tenant. */
  async importNorthwind() {
    const form = new FormData();
    for (const path of northwind) form.append("file", new Blob([readFileSync(path)]), path.slice(NORTHWIND.length + 1));
    await this.cypher("CREATE DATABASE northwind");
    const options = "database=northwind&quotes=partial&decimal=point&link=employees.csv=reportsTo:REPORTS_TO:Employee";
    await this.ask(`/ingest?${options}`, form, this.dev.tenants[0].key);
  }

  /** Drops files and directories of this machine on the page. */
  async drop(files: string[]) {
    const session = await this.page.context().newCDPSession(this.page);
    for (const type of ["dragEnter", "dragOver", "drop"] as const)
      await session.send("Input.dispatchDragEvent", { type, x: 300, y: 400, data: { items: [], files, dragOperationsMask: 1 } });
  }

  async write(query: string) {
    await this.page.getByRole("textbox", { name: "Query" }).focus();
    await this.page.keyboard.press("ControlOrMeta+a");
    await this.page.keyboard.insertText(query);
    await this.page.keyboard.press("Escape"); // completions would cover what is clicked next
  }

  async run(query: string) {
    await this.page.getByRole("button", { name: /^Run( selection)?$/ }).waitFor(); // not Stop
    await this.write(query);
    await this.page.keyboard.press("ControlOrMeta+Enter");
  }
}
