// A cluster started by "nexus dev", and Chromium with its console.
//
// NEXUS is the program, CHROMIUM the browser (default: chromium on the PATH), CONSOLE_PORT the cluster's first port.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { chromium } from "playwright-core";

const { NEXUS = "../../../../bin/nexus", CHROMIUM, PATH } = process.env;
export const CONSOLE_PORT = process.env.CONSOLE_PORT ?? "26100";
/** Less than the minute after which a query ends by itself, so that this cannot pass for a stop. */
const PATIENCE_MS = 45_000;

/** Waits until a condition holds. */
export async function until(holds) {
  for (const end = Date.now() + PATIENCE_MS; !(await holds()); await pause(50)) assert(Date.now() < end, `never true: ${holds}`);
}

export class World {
  /** Uncaught errors, breaches of the security policy, alerts, and requests to other addresses. */
  incidents = [];
  #processes = [];
  #folder = mkdtempSync(join(tmpdir(), "nexus-console-"));

  async start() {
    const executablePath =
      CHROMIUM ??
      PATH.split(delimiter)
        .map((folder) => join(folder, "chromium"))
        .find(existsSync);
    assert(executablePath, "install chromium, or name it in CHROMIUM");
    this.browser = await chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
    this.link = await this.nexus("dev", "--data", this.#folder, "--base-port", CONSOLE_PORT);
    this.dev = JSON.parse(readFileSync(join(this.#folder, "dev.json"), "utf8"));
    this.page = await this.open(this.link);
  }

  async stop() {
    await this.browser?.close();
    for (const { child, exited } of this.#processes) {
      child.kill("SIGINT");
      await exited;
    }
    rmSync(this.#folder, { recursive: true });
  }

  /** Starts a command, and returns the link in its first line. */
  async nexus(...args) {
    const child = spawn(NEXUS, args, { stdio: ["ignore", "pipe", "inherit"], env: { ...process.env, NEXUS_API_KEY: "" } });
    const exited = once(child, "exit");
    this.#processes.push({ child, exited });
    const [line] = await Promise.race([once(createInterface(child.stdout), "line"), exited]);
    return /http:\S+/.exec(line)?.[0] ?? assert.fail(`nexus ${args[0]} printed no link`);
  }

  /** Opens a link in a browser that knows nothing yet. */
  async open(link) {
    const context = await this.browser.newContext({
      viewport: { width: 1360, height: 860 },
      locale: "en-US",
      reducedMotion: "reduce",
      permissions: ["clipboard-read", "clipboard-write"],
    });
    context.setDefaultTimeout(PATIENCE_MS);
    context.on("weberror", (event) => this.incidents.push(event.error().stack));
    context.on("console", (message) => /Content.Security.Policy/i.test(message.text()) && this.incidents.push(message.text()));
    context.on(
      "request",
      (request) => new URL(request.url()).origin !== new URL(link).origin && this.incidents.push(request.url()),
    );
    context.on("dialog", (dialog) => {
      this.incidents.push(dialog.message());
      dialog.dismiss();
    });
    const page = await context.newPage();
    await page.goto(link);
    return page;
  }

  /** Asks the cluster directly, by default as its operator. A refusal that says "later" is waited out. */
  async ask(path, body, key = this.dev.operator_key) {
    let response;
    await until(async () => {
      response = await fetch(`http://${this.dev.nodes[0].http}${path}`, {
        method: body ? "POST" : "GET",
        body: JSON.stringify(body),
        headers: { Authorization: `Bearer ${key}` },
      });
      return ![401, 429, 503].includes(response.status); // 401: a new key has not reached this node yet
    });
    const text = await response.text();
    assert(response.ok, text);
    return JSON.parse(text);
  }

  async cypher(query, parameters, key = this.dev.tenants[0].key) {
    return (await this.ask("/cypher", { query, parameters }, key)).rows;
  }

  async write(query) {
    await this.page.getByRole("textbox", { name: "Query" }).focus();
    await this.page.keyboard.press("ControlOrMeta+a");
    await this.page.keyboard.insertText(query);
    await this.page.keyboard.press("Escape"); // completions would cover what is clicked next
  }

  async run(query) {
    await this.write(query);
    await this.page.keyboard.press("ControlOrMeta+Enter");
  }
}
