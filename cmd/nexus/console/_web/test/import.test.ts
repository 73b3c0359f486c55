// Importing files that are dropped on the page.
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import type { Locator } from "playwright-core";
import { inPageWords } from "../src/import/wording.ts";
import {
  addKey,
  button,
  click,
  fitsNarrowWindow,
  MARKUP,
  northwindStep,
  picture,
  region,
  scenario,
  screenshot,
  see,
  select,
  step,
  useDatabase,
  visit,
  world,
} from "./scenario.ts";
import { northwind } from "./world.ts";

scenario({ flags: ["--nodes", "1"] });

const says = (text: string | RegExp) => see(text, region("Import"));
const rows = (query: string) => world.cypher(`USE shop ${query}`);

async function drop(on: Locator, files: Record<string, string>) {
  const dataTransfer = await world.page.evaluateHandle((contents) => {
    const transfer = new DataTransfer();
    for (const [name, text] of Object.entries(contents)) transfer.items.add(new File([text], name));
    return transfer;
  }, files);
  await on.dispatchEvent("dragover", { dataTransfer });
  await see("Drop the files to see");
  await on.dispatchEvent("drop", { dataTransfer });
}

async function fill(label: string, text: string, within: Locator) {
  await within.getByLabel(label, { exact: true }).fill(text);
  await world.page.keyboard.press("Tab");
}

step("dropped files show their mapping, which is edited before anything is written", async (page) => {
  await picture(10, 15);
  await world.cypher("CREATE DATABASE shop");
  await useDatabase("shop");
  await drop(page.getByRole("textbox", { name: "Query" }), {
    "people.csv": `id,name,zip,${MARKUP},boss\n1,Ada,8010,x,\n2,"Bo ${MARKUP}",1010,y,1\n`,
    "knows.csv": "source,target,since\n1,2,1833\n",
  });
  await says("2 nodes, 1 relationship for acme / shop");
  const [people, knows] = [region("people.csv"), region("knows.csv")];
  await see("(:Person)-[:KNOWS]->(:Person)", knows);
  await click("Mapping", people);
  await fill("Label", "Author", people);
  await see("(:Author)-[:KNOWS]->(:Author)", knows);
  await select("Type of zip", "string");
  await select(`Type of ${MARKUP}`, "leave out");
  await fill("Property of name", "fullName", people);
  await click("Add a link");
  assert(await button("Import").isDisabled());
  await click("Check");
  await says("people.csv: the type of a link is missing");
  await select("Link by", "boss");
  await fill("With the type", "REPORTS_TO", people);
  await fill("To the label", "Author", people);
  await fitsNarrowWindow("mapping");
  await click("Mapping", knows);
  await fill("Type", "WROTE_TO", knows);
  await click("Check");
  await says("2 nodes, 2 relationships");
  assert.deepEqual(await rows("MATCH (n) RETURN count(n)"), [[0]]);

  await useDatabase("default"); // the check was for another database
  await says("2 files for acme / default");
  assert(await button("Import").isDisabled());
  await useDatabase("shop");

  // The response is lost, so the user tries again.
  await page.route(/\/import\?/, (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await click("Import");
  await click("Try again");
  await see("Imported 2 nodes, 2 relationships");
  assert.deepEqual(await rows("MATCH (a:Author)-[r]->(b) RETURN properties(a), type(r), b.id ORDER BY a.id"), [
    [{ id: 1, fullName: "Ada", zip: "8010" }, "WROTE_TO", 2],
    [{ id: 2, fullName: `Bo ${MARKUP}`, zip: "1010", boss: 1 }, "REPORTS_TO", 1],
  ]);
});

step("a sheet of a workbook is left out, and taken back", async (page) => {
  await page.locator("input[type=file]").setInputFiles("../../cli/testdata/workbooks/sheets.xlsx");
  await says("2 nodes, 1 relationship");
  await click("Leave out this sheet", region("sheets.xlsx/Knows"));
  await says("2 nodes, 0 relationships");
  await click("All sheets");
  await says("2 nodes, 1 relationship");
  await click("Discard");
});

step("what cannot be guessed is asked for, and bad lines hold the import back", async (page) => {
  await drop(page.locator("main"), { "<b>=.csv": "day,n\n01/02/2024,1\n" });
  await says("Under Mapping, see “Order of dates” and “Columns”.");
  await page.getByLabel("Further options").fill("--dry-run false");
  await click("Check");
  await says("--dry-run is chosen elsewhere");
  await page.getByLabel("Further options").fill("");
  await click("Mapping");
  await see("01/02/2024", page.getByRole("table"));
  await select("Order of dates", "day first");
  await says("1 node");
  await see("<b>_.csv");
  await click("Discard");

  await drop(page.locator("main"), { "authors.csv": `id,boss\n1,7\n3,8\n4,9\n5,${MARKUP}\n` });
  await see(MARKUP, region("1 bad line"));
  assert(await button("Import").isDisabled());
  await page.getByLabel("Leave out bad lines").check();
  await page.getByLabel("Update nodes").check();
  await click("Check");
  await says("which may have been made from a column such as boss");
  await click("Mapping");
  await select("Links that a row no longer has", "keep");
  await says("3 nodes");
  await click("Import");
  await see("Left out: 1 bad line");
  assert.deepEqual(await rows("MATCH (a:Author) RETURN a.id, a.boss ORDER BY a.id"), [
    [1, 7],
    [2, 1],
    [3, 8],
    [4, 9],
  ]);
});

step("rows become relationships against the guess", async (page) => {
  await drop(page.locator("main"), { "pairs.csv": "who,whom\n3,4\n" });
  await says("1 node, 0 relationships");
  const pairs = region("pairs.csv");
  await click("Mapping", pairs);
  await click("Relationships", pairs);
  for (const [label, text] of Object.entries({ Type: "CITES", "Start label": "Author.id", "End label": "Author.id" }))
    await fill(label, text, pairs);
  await click("Check");
  await says("0 nodes, 1 relationship");
  await click("Import");
  await see("Imported 0 nodes, 1 relationship");
  assert.deepEqual(await rows("MATCH (a)-[:CITES]->(b) RETURN a.id, b.id"), [[3, 4]]);
});

step("messages name fields instead of options, and keep the values that they quote", async () => {
  for (const [message, want] of [
    [
      'n: "a: --id; b" is not a long: correct it, or say --null TEXT or --column n:string',
      'n: "a: --id; b" is not a long. Under Mapping, see “Text for no value” and “Columns”.',
    ],
    [
      "a.csv: --label-column a.csv=x: no such column; FILE= before the value limits it",
      "a.csv: “More labels from” is x: no such column",
    ],
    ["my--id.csv: the table has no rows", "my--id.csv: the table has no rows"],
  ])
    assert.equal(inPageWords(message), want);
});

step("a directory with a gzipped file and without headers is mapped, and becomes a picture", async (page) => {
  const directory = join(world.folder, "rail");
  mkdirSync(directory);
  writeFileSync(join(directory, "stations.csv.gz"), gzipSync("1,Graz\n2,Linz\n3,Wien\n"));
  writeFileSync(join(directory, "trains.csv"), "1,2,IC\n2,3,RJ\n");
  await world.cypher("CREATE DATABASE rail");
  await useDatabase("rail");
  await world.drop([directory]);
  const [stations, trains] = [region("rail/stations.csv.gz"), region("rail/trains.csv")];
  await see("“Column names”", trains);
  assert.doesNotMatch(await page.locator(".import").innerText(), /--/);
  await click("Mapping", stations);
  await stations.getByLabel("The first row is data").check();
  await see("3 rows", stations);
  await see("Graz", stations);
  await select("Found by", "column1");
  await fill("Property of column2", "name", stations);
  await fitsNarrowWindow("headerless");
  await click("Mapping", trains);
  await fill("Column names", "from,to,kind", trains);
  await says("3 nodes, 2 relationships");
  await click("Import");
  await click("Query the graph");
  await click("Run");
  await picture(3, 2);
  assert.deepEqual(await world.cypher("USE rail MATCH (a)-[{kind: 'RJ'}]->(b) RETURN a.name, b.name"), [["Linz", "Wien"]]);
});

step("a key is shown by its tenant's name, and a guess beyond the quota can be corrected", async (page) => {
  const { id } = await world.ask("/admin/tenants", { name: "small", plan: "free", limits: { max_nodes: 3 } });
  await addKey((await world.ask("/admin/keys", { tenant_id: id, name: "app" })).key, "");
  await page.getByRole("option", { name: "small", selected: true }).waitFor({ state: "attached" });
  await drop(page.locator("main"), { "follows.csv": "fan,idol\n1,2\n2,1\n1,3\n3,2\n" });
  await says("they would become 4 nodes");
  const follows = region("follows.csv");
  await click("Mapping", follows);
  await fitsNarrowWindow("quota");
  await click("Relationships", follows);
  for (const [label, text] of Object.entries({ Type: "FOLLOWS", "Start label": "User", "End label": "User" }))
    await fill(label, text, follows);
  await page.getByLabel("Create the nodes").check();
  await click("Check");
  await says("3 nodes, 4 relationships for small / default");
  await click("Import");
  await see("Imported 3 nodes, 4 relationships");
  await select("Tenant’s key", "acme");
});

northwindStep("Northwind is chosen and imported", async (page) => {
  await world.cypher("CREATE DATABASE northwind");
  await visit("Import");
  await useDatabase("northwind");
  await page.locator("input[type=file]").setInputFiles(northwind);
  for (const name of ["products.csv", "order-details.csv", "orders.csv", "customers.csv", "suppliers.csv"]) {
    const table = region(name);
    await click("Mapping", table);
    await table.locator("details").evaluate((details: HTMLDetailsElement) => (details.open = true));
    await select("Decimal mark", "point: 1,234.5", table);
    await select("Quotes", "are missing around a comma before a space", table);
    await click("Mapping", table);
  }
  await says("1,104 nodes, 4,071 relationships");
  const details = region("order-details.csv");
  await click("Mapping", details);
  await fill("Type", "CONTAINS", details);
  await click("Check");
  await says("1,104 nodes");
  await screenshot("import");
  await fitsNarrowWindow("import");
  await click("Import");
  await see("Imported 1,104 nodes");
  assert.deepEqual(await world.cypher("USE northwind MATCH (:Order)-[r:CONTAINS]->(:Product) RETURN count(r)"), [[2155]]);
});
