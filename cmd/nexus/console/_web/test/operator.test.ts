// The operator's page: tenants and keys, backups, cells.
import assert from "node:assert/strict";
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  button,
  click,
  dialog,
  fitsNarrowWindow,
  MARKUP,
  region,
  scenario,
  screenshot,
  see,
  select,
  step,
  submit,
  visit,
  world,
} from "./scenario.ts";
import { eventually, until } from "./world.ts";

let backups = "";

scenario({
  flags: ["--cells", "2", "--nodes", "1", "--no-hub"],
  environment: (directory) => ({ NEXUS_BACKUP_TARGET: (backups = join(directory, "backups")), NEXUS_BACKUP_SCHEDULE: "2s" }),
});

const listed = () => region("Tenants").locator("tbody .link").allInnerTexts();
const lists = (names: string[]) => eventually(async () => assert.deepEqual((await listed()).slice(0, names.length), names));
const row = (name: string) => region("Cells").getByRole("row").filter({ hasText: name });
const answers = (key: string, status: number) =>
  until(async () => (await world.request("/cypher", { query: "RETURN 1" }, key)).status === status);

/** Submits a dialog that stands on top of a tenant's. */
async function confirm(title: string | RegExp, action: string) {
  const inner = world.page.getByRole("dialog", { name: title });
  await click(action, inner);
  await inner.waitFor({ state: "detached" });
}

step("a tenant and its key are created, limited, suspended and revoked", async (page) => {
  await visit("Cluster");
  await click("New tenant…");
  await dialog().getByLabel("Name").fill(MARKUP);
  await select("Plan", "pro");
  await select("Cell", "home");
  await confirm("New tenant", "Create");
  await click("Keys", dialog());
  await click("New key…");
  await dialog().getByLabel("Name").fill(MARKUP);
  await dialog().getByLabel("Permissions").fill("cypher.read, cypher.wrote");
  await click("Create", dialog());
  await see("cypher.wrote", dialog());
  await dialog().getByLabel("Permissions").fill("cypher.read, stats.read");
  await dialog().getByLabel("Days until it expires").fill("30");
  await confirm(/^New key/, "Create");
  await confirm("The new key", "Copy and close");
  const key = await page.evaluate(() => navigator.clipboard.readText());
  await answers(key, 200);
  assert.equal((await world.request("/cypher", { query: "CREATE ()" }, key)).status, 403);
  await see(/^until /, dialog());
  assert.doesNotMatch(
    await page.evaluate(() => JSON.stringify([localStorage, sessionStorage, document.body.innerHTML])),
    /nx_(live|test)_\w/,
  );
  await fitsNarrowWindow("keys");

  await click("Suspend…");
  await confirm(/^Suspend/, "Suspend");
  await answers(key, 403);
  await click("Resume…");
  await confirm(/^Resume/, "Resume");
  await answers(key, 200);

  await click("Limits", dialog());
  await select("Plan", "enterprise");
  await page.getByLabel("Max nodes").fill("7");
  await fitsNarrowWindow("limits");
  await submit("Save");
  const { plan, nodes } = await world.ask("/cluster/stats/self", undefined, key);
  assert.deepEqual([plan, nodes.limit], ["enterprise", 7]);

  await click(MARKUP, region("Tenants"));
  await click("Keys", dialog());
  await click("Revoke…");
  await confirm(/^Revoke/, "Revoke");
  await see("revoked", dialog());
  await answers(key, 401);

  await click("New key…");
  await dialog().getByLabel("Name").fill("assistant");
  await dialog().getByLabel("Attributes").fill('{"user": 9007199254740993}');
  await click("Create", dialog());
  await see(/requires data_role/, dialog());
  await dialog().getByLabel("Data role").fill("member");
  const sent = page.waitForRequest((request) => request.url().endsWith("/admin/keys"));
  await confirm(/^New key/, "Create");
  assert.match((await sent).postData()!, /"user":9007199254740993/);
  await confirm("The new key", "Copy and close");
  await see("as member: reads in default", dialog());
  await click("Close", dialog());
});

step("the server sorts, pages and searches the tenants", async (page) => {
  const asked: string[] = [];
  page.on("request", (request) => asked.push(request.url()));
  for (let i = 1; i <= 12; i++) {
    const { id } = await world.ask("/admin/tenants", {
      name: `shop ${i}`,
      cell: "home",
      plan: "pro",
      limits: { max_nodes: 100 * i * i },
    });
    const { key } = await world.ask("/admin/keys", { tenant_id: id, name: "app" });
    await world.cypher("UNWIND range(1, $n) AS i CREATE ()", { n: 20 * i }, key);
  }
  await click("Nodes", region("Tenants"));
  await lists(["shop 12", "shop 11"]);
  await click("Next page", region("Tenants"));
  await lists(["shop 2", "shop 1"]);
  const { total } = await world.ask("/admin/top"); // nexus dev places its own two tenants in either cell
  await see(`11–${total} of ${total}`);
  await click("Previous page", region("Tenants"));
  await lists(["shop 12"]);
  await click("Nearest limit");
  await lists(["shop 1", "shop 2"]);
  await page.getByLabel("Search the tenants").fill("HOP 1");
  await lists(["shop 1", "shop 10", "shop 11", "shop 12"]);
  await see("1–4 of 4");
  await page.getByLabel("Search the tenants").fill("");
  // No request may grow with the number of tenants.
  assert.deepEqual(
    asked.filter((url) => /\/admin\/(tenants|keys)$|\/usage/.test(url)),
    [],
  );
  assert(asked.filter((url) => url.includes("/admin/top?")).every((url) => url.includes("limit=10&")));
});

step("cells are listed, a tenant moves, and the page follows it", async (page) => {
  await world.ask("/admin/cells/cell2", { labels: ["eu", "plan:enterprise"] }, undefined, "PATCH");
  await see("connected", row("home"));
  await see("eu, plan:enterprise", row("cell2"));
  await see("the cell home tolerates no failure");
  const before = (await world.ask("/admin/top")).total;
  await page.getByLabel("Search the tenants").fill("shop 7");
  await lists(["shop 7"]);
  await click("shop 7", region("Tenants"));
  await see("in home", dialog());
  await click("Cell", dialog());
  await click("Move…");
  await confirm(/^Move/, "Move");
  await see("It lives in cell2", dialog());
  await see(/^in cell2$/, dialog());
  await click("Close", dialog());
  await see("shop 7 is in the cell cell2");
  await eventually(async () =>
    assert.deepEqual((await row("cell2").getByRole("cell").allInnerTexts()).slice(3, 5), [String(16 - before), "0"]),
  );
  await page.getByLabel("Search the tenants").fill("");
  await see(`of ${before - 1}`, region("Tenants"));
  await eventually(async () => assert.equal(await row("home").getByRole("cell").nth(4).innerText(), "0"));
  await region("Cells").scrollIntoViewIfNeeded();
  await screenshot("cells");
  await fitsNarrowWindow("cells");

  await click("Show cell2");
  await see("the cell cell2 tolerates no failure");
  await region("Node n2").waitFor();
  await eventually(async () =>
    assert.deepEqual(
      (await listed()).filter((name) => name.startsWith("shop")),
      ["shop 7"],
    ),
  );
  await see("connected", row("home"));
  await click("Show home");
});

step("backups show their last success and their failure", async () => {
  await see("working", region("Backups"));
  await see(backups, region("Backups"));
  await see(/^Last backup.*(ago|just now)$/, region("Backups"));
  // A node may make the directory anew between the two calls.
  let attempt = 0;
  await eventually(async () => {
    renameSync(backups, `${backups}.${++attempt}`);
    writeFileSync(backups, "");
  });
  await see("failing", region("Backups"));
  await region("Backups").getByRole("alert").scrollIntoViewIfNeeded();
  await fitsNarrowWindow("backups");
  assert(await button("New tenant…").isEnabled());
});
