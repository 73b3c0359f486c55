// Copies of databases, and the pause of their expiry.
import assert from "node:assert/strict";
import { scenario, step, world } from "./scenario";

scenario({ flags: ["--nodes", "1", "--no-sample"] });

step("a database is copied, with its expiry paused, and replaced only after the user has agreed", async (page) => {
  await world.cypher("CREATE CONSTRAINT FOR (s:Session) REQUIRE s.seen IS :: ZONED DATETIME");
  await world.cypher("CREATE INDEX FOR (s:Session) ON (s.seen) OPTIONS {indexConfig: {`expiry.after`: duration('PT8H')}}");
  await world.cypher("UNWIND range(1, 7) AS i CREATE (:Session {seen: datetime()})");
  await page.getByRole("link", { name: "Tenant" }).click();
  const row = (name: RegExp) => page.getByRole("row").filter({ hasText: name }).filter({ hasText: "Copy…" });
  const dialog = page.getByRole("dialog");

  await row(/^default/)
    .getByRole("button")
    .click();
  await dialog.getByLabel("Name of the copy").fill("before");
  await dialog.getByRole("button", { name: "Copy" }).click();
  assert.match(await row(/^before/).innerText(), /expiry paused\s+7\s/);
  assert.doesNotMatch(await row(/^default/).innerText(), /paused/);

  await world.cypher("MATCH (s:Session) DELETE s");
  await row(/^before/)
    .getByRole("button")
    .click();
  await dialog.getByLabel("Name of the copy").fill("neo4j");
  assert(await dialog.getByRole("button", { name: "Replace" }).isDisabled());
  await dialog.getByRole("checkbox").check();
  await dialog.getByRole("button", { name: "Replace" }).click();
  assert.match(await row(/^defaultexpiry paused/).innerText(), /paused\s+7\s/);
});
