// Importing files that are dropped on the page.
import assert from "node:assert/strict";
import type { Locator } from "playwright-core";
import {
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
} from "./scenario";
import { northwind } from "./world";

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
    "people.csv": `id,name,zip,${MARKUP},boss\n1,Ada,8010,x,\n2,"${MARKUP}",1010,y,1\n`,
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
  await page.route(/\/api\/ingest/, (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await click("Import");
  await click("Try again");
  await see("Imported 2 nodes, 2 relationships");
  assert.deepEqual(await rows("MATCH (a:Author)-[r]->(b) RETURN properties(a), type(r), b.id ORDER BY a.id"), [
    [{ id: 1, fullName: "Ada", zip: "8010" }, "WROTE_TO", 2],
    [{ id: 2, fullName: MARKUP, zip: "1010", boss: 1 }, "REPORTS_TO", 1],
  ]);
});

step("what cannot be guessed is asked for, and bad lines hold the import back", async (page) => {
  await drop(page.locator("main"), { "<b>=.csv": "day,n\n01/02/2024,1\n" });
  await says("--dates");
  await page.getByLabel("Further options").fill("--dry-run false");
  await click("Check");
  await says("--dry-run is chosen elsewhere");
  await page.getByLabel("Further options").fill("--dates dmy");
  await click("Check");
  await says("1 node");
  await see("<b>_.csv");
  await click("Discard");

  await drop(page.locator("main"), { "authors.csv": `id,boss\n1,7\n3,8\n4,9\n5,${MARKUP}\n` });
  await see(MARKUP, region("1 bad line"));
  assert(await button("Import").isDisabled());
  await page.getByLabel("Leave out bad lines").check();
  await page.getByLabel("Update nodes").check();
  await click("Check");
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

northwindStep("Northwind is chosen and imported", async (page) => {
  await world.cypher("CREATE DATABASE northwind");
  await visit("Import");
  await useDatabase("northwind");
  await page.locator("input[type=file]").setInputFiles(northwind);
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
