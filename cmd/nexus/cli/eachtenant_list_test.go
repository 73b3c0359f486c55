package cli_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/cli"
	"github.com/hivellm/nexus/cmd/nexus/eachtenant"
	"github.com/hivellm/nexus/tenancy"
)

// scripts leave a price of 1201, and any other if a statement is lost, repeated or out of order.
var scripts = []types.MigrationScript{
	{Name: "1-seed", Text: "CREATE CONSTRAINT code FOR (p:Product) REQUIRE p.code IS UNIQUE;\nCREATE (:Product {code: 'a', price: 5})"},
	{Name: "02-add", Text: "MATCH (p:Product) SET p.price = p.price + 7;\nMATCH (p:Product) RETURN count(p)"},
	{Name: "10-cents", Text: "MATCH (p:Product) SET p.price = p.price * 100;\nMATCH (p:Product) SET p.price = p.price + 1"},
}

func (w *world) directory(list []types.MigrationScript) string {
	dir := w.TempDir()
	for _, s := range list {
		if err := os.WriteFile(filepath.Join(dir, s.Name+".cypher"), []byte(s.Text), 0o600); err != nil {
			w.Fatal(err)
		}
	}
	return dir
}

func (w *world) migrations(ctx context.Context, verb string, list []types.MigrationScript, flags ...string) outcome {
	return w.run(ctx, "", append([]string{"tenant", "migrations", verb, w.directory(list)}, flags...)...)
}

func (w *world) expectOutcome(o outcome, exit int, want string) {
	w.Helper()
	if o.exit != exit || !strings.Contains(o.out+o.notes, want) {
		w.Errorf("got %+v, want exit code %d and %s", o, exit, want)
	}
}

// post sends a list with a tenant's key.
func (w *world) post(key string, request types.MigrationRequest, status int, want string) {
	w.Helper()
	body, _ := json.Marshal(request) // it has only texts
	if got := w.Nodes[len(w.Nodes)-1].Do("POST", "/migrations", key, string(body)); got.Code != status || !strings.Contains(got.Body.String(), want) {
		w.Errorf("got %d %s, want %d and %s", got.Code, got.Body, status, want)
	}
}

func (w *world) expectPrice(key, price string) {
	w.Helper()
	w.expect(key, "MATCH (p) RETURN collect(p.price), count(p)", "[[["+price+"],1]]")
}

// as runs a command with a tenant's key.
func (w *world) as(key string, arguments ...string) outcome {
	var out, notes bytes.Buffer
	file := filepath.Join(w.TempDir(), "key")
	if err := os.WriteFile(file, []byte(key), 0o600); err != nil {
		w.Fatal(err)
	}
	exit := cli.Run(w.Context(), append(arguments, "--addr", w.address, "--key-file", file), strings.NewReader(""), &out, &notes)
	return outcome{exit: exit, out: out.String(), notes: notes.String()}
}

func TestMigrations_ApplyOnceBesideOthersAndSurviveACleanUp(t *testing.T) {
	t.Parallel()
	w := newWorldOf(t, 3)
	var keys []string
	for i := range 6 {
		keys = append(keys, w.tenant(fmt.Sprint("c", i), []string{"serializable", "read-committed"}[i%2]))
	}
	w.expectOutcome(w.migrations(t.Context(), "status", scripts), 8, `"pending","remaining":6,"pending":["1-seed","02-add","10-cents"]`)
	var runs sync.WaitGroup
	for _, key := range keys {
		runs.Go(func() { w.post(key, types.MigrationRequest{Scripts: scripts[:2]}, 200, `"pending":[]`) })
	}
	for range 3 {
		runs.Go(func() { w.expectOutcome(w.migrations(t.Context(), "apply", scripts), 0, "6 of 6 tenants") })
	}
	runs.Wait()
	for _, key := range keys {
		w.expectPrice(key, "1201")
	}
	w.expect(keys[0], "MATCH (n) DETACH DELETE n", "[]")
	var requests atomic.Int32
	w.intercept.Store(new(func(response http.ResponseWriter, r *http.Request, node http.Handler) {
		requests.Add(1)
		node.ServeHTTP(response, r)
	}))
	w.expectOutcome(w.migrations(t.Context(), "apply", scripts), 0, "6 unchanged")
	if got := requests.Load(); got != 2+6 {
		t.Errorf("got %d requests, want two for the listing and one for each tenant", got)
	}
}

func TestMigrations_SurviveALostAnswer(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	key := w.tenant("shop", "serializable")
	var lost atomic.Bool
	w.intercept.Store(new(func(response http.ResponseWriter, r *http.Request, node http.Handler) {
		if r.URL.Path == "/migrations" && !lost.Swap(true) {
			node.ServeHTTP(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		}
		node.ServeHTTP(response, r)
	}))
	w.expectOutcome(w.migrations(t.Context(), "apply", scripts), 0, "1 of 1")
	w.expectPrice(key, "1201")
}

func TestMigrations_CheckEverythingFirstAndNameTheLine(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	account, key := w.TenantWith(t, tenants.Spec{Name: "slow", Plan: "free", Limits: tenancy.Limits{RequestsPerSecond: tenancy.LimitOf(50), Burst: tenancy.LimitOf(1)}})
	with := func(text string) []types.MigrationScript {
		return append(scripts[:3:3], types.MigrationScript{Name: "11-more", Text: "RETURN 1;\n" + text})
	}
	for text, want := range map[string]string{
		"MATCH (p)\n  RETRUN p": `"script":"11-more","line":3`,
		"RETURN $missing":       "PARAMETER_MISSING",
		"USE other CREATE ()":   "instead of USE",
		"CREATE DATABASE other": "cannot create, alter or drop",
	} {
		w.expectOutcome(w.migrations(t.Context(), "apply", with(text)), 8, want)
	}
	if _, state, err := w.Nodes[0].Machine.DatabaseState(w.place(account.ID)); err != nil || !state.Empty() {
		t.Errorf("a list that was refused has left a record (%v)", err)
	}
	w.expectOutcome(w.migrations(t.Context(), "apply", with("CREATE (:Product {code: 'a'})")), 8, `"remaining":1,"applied":["1-seed","02-add","10-cents"],"pending":["11-more"]`)
	w.expectOutcome(w.migrations(t.Context(), "apply", with("MATCH (p) SET p.price = p.price + $n"), "--param", "n=1"), 0, `"applied":["11-more"]`)
	w.expectOutcome(w.migrations(t.Context(), "apply", with("MATCH (p) SET p.price = p.price + $n")), 0, `"unchanged"`)
	w.expectOutcome(w.migrations(t.Context(), "status", with("RETURN 2")), 8, "MIGRATION_CHANGED")
	w.expectOutcome(w.as(key, "query", "MATCH (p) RETURN p.price"), 0, "1202")
}

func TestMigrations_CorrectAScriptForTheTenantsThatFail(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	_, clean := w.Tenant(t, "clean")
	_, doubled := w.Tenant(t, "doubled")
	list := []types.MigrationScript{{Name: "1-seed", Text: "CREATE (:Topic {name: 'sales'})"}}
	w.expectOutcome(w.migrations(t.Context(), "apply", list), 0, `"done"`)
	w.expect(doubled, "CREATE (:Topic {name: 'sales'})", "[]")
	list = append(list, types.MigrationScript{Name: "2-unique", Text: "CREATE CONSTRAINT FOR (t:Topic) REQUIRE t.name IS UNIQUE"})
	directive := directiveIn(t, w.migrations(t.Context(), "apply", list).out)
	w.expect(clean, "CREATE (:Topic {name: 'other'})", "[]")
	w.expect(doubled, "CREATE (:Topic {name: 'other'})", "[]")
	list[1].Text = "MATCH (t:Topic {name: 'sales'}) WITH t LIMIT 1 DELETE t;\n" + list[1].Text
	w.post(clean, types.MigrationRequest{Scripts: list}, 409, directive)
	list[1].Text = directive + "\n" + list[1].Text
	w.expectOutcome(w.migrations(t.Context(), "apply", append(list, types.MigrationScript{Name: "3", Text: "RETURN 1"}), "--plan", "UNLIMITED"), 0, `"applied":["2-unique","3"]`)
	w.post(clean, types.MigrationRequest{Scripts: []types.MigrationScript{{Name: "renamed", Text: list[1].Text}}, Unordered: true}, 409, "under the name")
	w.post(clean, types.MigrationRequest{Scripts: []types.MigrationScript{{Name: "4", Text: "// nexus:replaces 1\nRETURN 1"}}}, 400, "must be")
	for _, key := range []string{clean, doubled} {
		w.expect(key, "MATCH (t:Topic) RETURN count(t)", "[[2]]")
	}
}

func directiveIn(t *testing.T, hint string) string {
	directive := regexp.MustCompile(`// nexus:replaces \w+`).FindString(hint)
	if directive == "" {
		t.Fatalf("there is no directive in %s", hint)
	}
	return directive
}

func TestMigrations_AskAboutRowsThatNoLongerMatch(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const cents = "MATCH (p:P {unit: 'euro'}) CALL (p) { SET p.price = p.price * $f, p.unit = 'cent' } IN TRANSACTIONS OF 2 ROWS"
	for decision, want := range map[string]string{"skip": "[[2500]]", "change": "[[52000]]"} {
		key := w.tenant(decision, "read-committed")
		send := func(text string, factor, status int, want string) {
			t.Helper()
			w.post(key, types.MigrationRequest{Scripts: []types.MigrationScript{{Name: "cents", Text: text}}, Parameters: map[string]any{"f": factor}, Unordered: true}, status, want)
		}
		w.expect(key, "UNWIND [5, 5, '5 EUR', 5, 5, 0] AS price CREATE (:P {price: price, unit: 'euro'})", "[]")
		send(cents, 100, 400, "QUERY_TYPE")
		w.expect(key, "MATCH (p:P {price: 0}) DELETE p", "[]")
		send(cents, 100, 400, "QUERY_TYPE")
		send(cents, 10, 409, "other parameters")
		w.expect(key, "MATCH (p:P {price: '5 EUR'}) SET p.price = 500, p.unit = 'cent'", "[]")
		send(cents, 100, 409, "no longer match")
		send("// nexus:unmatched "+decision+"\n"+cents, 100, 200, `"applied":["cents"]`)
		w.expect(key, "MATCH (p:P) RETURN sum(p.price)", want)
	}
}

func TestMigrations_ResumeBetweenBatches(t *testing.T) {
	t.Parallel()
	w := newWorldOf(t, 3)
	key := w.tenant("shop", "read-committed")
	list := []types.MigrationScript{
		{Name: "1-seed", Text: "UNWIND range(1, 50) AS i CREATE (:Product {i: i, price: 5, parts: sign(abs(i - 33))})-[:IN {n: 1}]->(:Shelf)"},
		{Name: "2-cents", Text: "// nexus:unmatched change\nMATCH (p:Product) WHERE p.i > 0 CALL (p) { SET p.price = p.price * 100 / p.parts CREATE (:Product {i: 99, price: 0}) } IN TRANSACTIONS OF 4 ROWS;" +
			"MATCH (s:Shelf)<-[r:IN]-(:Product) WHERE NOT EXISTS { (:Seen) } CALL (r, s) { SET r.n = r.n + 1, s:Seen } IN TRANSACTIONS OF 3 ROWS; MATCH (n:None) CALL (n) { DELETE n } IN TRANSACTIONS"},
	}
	w.post(key, types.MigrationRequest{Scripts: list}, 400, "zero")
	w.expect(key, "MATCH (p:Product {price: 500}) RETURN count(p)", "[[32]]")

	edited := []types.MigrationScript{list[0], {Name: "2-cents", Text: "MATCH (p:Product) WHERE p.i > 0 SET p.price = p.price * 100 / p.parts CREATE (:Product {i: 99, price: 0})"}}
	w.post(key, types.MigrationRequest{Scripts: list[:1], Baseline: "1-seed"}, 200, `"pending":[]`)
	w.post(key, types.MigrationRequest{Scripts: edited}, 409, "MIGRATION_CHANGED")
	w.post(key, types.MigrationRequest{Scripts: edited, Baseline: "1-seed"}, 409, "MIGRATION_CHANGED")
	w.post(key, types.MigrationRequest{Scripts: list, Baseline: "1-seed"}, 200, `"pending":["2-cents"]`)
	w.post(key, types.MigrationRequest{Scripts: []types.MigrationScript{{Name: "other", Text: "CREATE ()"}}, Unordered: true}, 409, "MIGRATION_ORDER")
	if o := w.as(key, "export"); o.exit == 0 || !strings.Contains(o.notes, "after 32 of 50 rows") {
		t.Errorf("an export: got %+v", o)
	}

	w.expectOutcome(w.migrations(t.Context(), "apply", list), 8, "as it was")
	w.expect(key, "MATCH (p:Product {i: 33}) SET p.parts = 1", "[]")
	var runs sync.WaitGroup
	for range 3 {
		runs.Go(func() { w.post(key, types.MigrationRequest{Scripts: list}, 200, `"pending":[]`) })
	}
	runs.Wait()
	w.expect(key, "MATCH (p:Product) OPTIONAL MATCH (p)-[r]->() RETURN p.price, count(p), sum(r.n) ORDER BY p.price", "[[0,50,0],[500,50,100]]")
	for _, text := range []string{
		"MATCH (a)-[r]-(b) CALL (r) { DELETE r } IN TRANSACTIONS",
		"MATCH (a)-->(b) CALL (a) { DELETE a } IN TRANSACTIONS", "MATCH (a) WITH a LIMIT 5 CALL (a) { DELETE a } IN TRANSACTIONS",
		"MATCH (a) CALL (a) { DELETE a } IN TRANSACTIONS ON ERROR CONTINUE", "CALL apoc.periodic.iterate('MATCH (a) RETURN a', 'DELETE a', {})",
	} {
		w.post(key, types.MigrationRequest{Scripts: append(list, types.MigrationScript{Name: "3", Text: text})}, 400, "progress can be recorded")
	}
	for subquery, status := range map[string]int{
		"(a, b) { DETACH DELETE a, b }": 400, "(a) { MATCH (a)-[r]-() DELETE r }": 400, "(r) { DETACH DELETE endNode(r) }": 400,
		"(a) { CALL apoc.nodes.delete([a], 1) YIELD value FINISH }": 400, "(a, r, b) { CREATE (a)-[:NEW]->(b) DELETE r }": 200,
	} {
		script := types.MigrationScript{Name: "3", Text: "// Nexus: a comment\nMATCH (a)-[r]->(b) CALL " + subquery + " IN TRANSACTIONS"}
		w.post(key, types.MigrationRequest{Scripts: append(list, script), DryRun: true}, status, map[int]string{400: "only its own", 200: `["3"]`}[status])
	}
}

func TestMigrations_ListSuspendedTenants(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	account, _ := w.TenantWith(t, tenants.Spec{Name: "paused", Plan: "pro"})
	w.expectOutcome(w.migrations(t.Context(), "apply", scripts[:1]), 0, "1 done")
	w.Nodes[0].Do("POST", "/admin/tenants/"+account.ID.String()+"/suspend", w.OperatorKey, "")
	w.expectOutcome(w.migrations(t.Context(), "apply", scripts[:1]), 0, "1 unchanged")
	w.expectOutcome(w.migrations(t.Context(), "apply", scripts), 8, "TENANT_SUSPENDED")
	for _, verb := range []string{"apply", "status"} {
		w.expectOutcome(w.migrations(t.Context(), verb, scripts, "--skip-suspended"), 0, `"suspended","remaining":4`)
	}
}

func TestMigrations_RefuseADirectoryWithoutAnOrder(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for name, want := range map[string]string{"2-other": "the same number", "fix": "no place in the order"} {
		w.expectOutcome(w.migrations(t.Context(), "apply", append(scripts[:3:3], types.MigrationScript{Name: name, Text: "RETURN 1"})), 2, want)
	}
	w.expectOutcome(w.migrations(t.Context(), "apply", scripts, "--baseline", "1-seed"), 2, "--tenant")
}

// markMigrated leaves a database as "nexus tenant each --once 1-first" of 0.23.0 did with the script migration.
func (w *world) markMigrated(key string) {
	script, err := eachtenant.ReadScript("", strings.NewReader(migration))
	if err != nil {
		w.Fatal(err)
	}
	w.expect(key, "CREATE (:Counter {n: 11}), (:__NexusMigration {name: '1-first', applied: 3, statements: 3, updated: datetime(), checksum: '"+script.MarkerChecksum(3)+"'})", "[]")
}

func TestOnce_AdoptsMarkersAndSurvivesACleanUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	key := w.tenant("shop", "serializable")
	w.markMigrated(key)
	const double = "MATCH (c:Counter) SET c.n = c.n * 2"
	w.expectOutcome(w.each(t.Context(), double, "--once", "double"), 0, "1 done")
	w.expect(key, "MATCH (n) RETURN n.n", "[[22]]")
	w.expect(key, "MATCH (n) WHERE NOT n:Counter DELETE n", "[]")
	w.expectOutcome(w.each(t.Context(), double, "--once", "double"), 0, "1 unchanged")
	w.expectOutcome(w.each(t.Context(), migration, "--once", "1-first"), 0, "1 unchanged")

	list := []types.MigrationScript{{Name: "1-first", Text: migration}, {Name: "2-next", Text: "MATCH (c:Counter) SET c.n = c.n + 1"}}
	w.expectOutcome(w.migrations(t.Context(), "apply", list), 8, "MIGRATION_BASELINE")
	w.expectOutcome(w.migrations(t.Context(), "apply", list, "--tenant", "shop", "--baseline", "1-first"), 8, `"pending":["2-next"]`)
	w.expectOutcome(w.migrations(t.Context(), "apply", list), 0, "1 done")
	w.expectOutcome(w.each(t.Context(), double, "--once", "double"), 0, "1 unchanged")
	w.expect(key, "MATCH (n) RETURN n.n", "[[23]]")
}

func TestUse_MustAgreeWithTheDatabaseFlag(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	key, script := w.tenant("shop", "serializable"), filepath.Join(t.TempDir(), "erase.cypher")
	const erase = "USE neo4j MATCH (n) DELETE n;"
	if err := os.WriteFile(script, []byte(erase), 0o600); err != nil {
		t.Fatal(err)
	}
	w.expect(key, "CREATE ()", "[]")
	w.expectOutcome(w.as(key, "query", "CREATE DATABASE staging"), 0, "")
	w.expectOutcome(w.as(key, "query", erase, "--database", "staging"), 2, "remove one of them")
	w.expectOutcome(w.as(key, "shell", "-f", script, "--database", "staging"), 1, "remove one of them")
	w.expect(key, "MATCH (n) RETURN count(n)", "[[1]]")
}

func TestOnce_SurvivesACleanUpBeforeMarkersAreAdopted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for i, cleanUp := range []string{"DELETE n", "SET n = {}", "SET n.applied = 0", "SET n.name = toUpper(n.name)", "REMOVE n:__NexusMigration"} {
		name := fmt.Sprint("shop", i)
		key := w.tenant(name, "serializable")
		w.markMigrated(key)
		w.expect(key, "MATCH (n) WHERE NOT n:Counter "+cleanUp, "[]")
		w.expectOutcome(w.each(t.Context(), migration, "--once", "1-first", "--tenant", name), 0, "1 unchanged")
		w.expect(key, "MATCH (n:Counter) RETURN n.n", "[[11]]")
	}
}

func TestScripts_StopAtAFailedBatch(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	key := w.tenant("shop", "serializable")
	w.expect(key, "UNWIND [1, 0, 1] AS n CREATE (:Old {n: n})", "[]")
	const iterate = "CALL apoc.periodic.iterate('MATCH (o:Old) RETURN o', 'SET o.m = 1 / %s', {batchSize: 1, retries: 1}) YIELD total RETURN total"
	const batches = "MATCH (o:Old) CALL (o) { SET o.m = 1 / o.n } IN TRANSACTIONS OF 1 ROW ON ERROR "
	for _, failing := range []string{batches + "CONTINUE", batches + "BREAK", fmt.Sprintf(iterate, "o.n"), "CALL apoc.periodic.commit('MATCH (o:Old) WITH o LIMIT 5 SET o.m = 1 / o.n RETURN 0')"} {
		script, path := failing+";\nMATCH (o:Old) DELETE o;\n", filepath.Join(t.TempDir(), "script.cypher")
		if err := os.WriteFile(path, []byte(script), 0o600); err != nil {
			t.Fatal(err)
		}
		w.expectOutcome(w.as(key, "query", failing), 1, "BATCHES_FAILED")
		w.expectOutcome(w.as(key, "shell", "--file", path), 1, "BATCHES_FAILED")
		w.expectOutcome(w.as(key, "import", path), 8, "BATCHES_FAILED")
		w.expectOutcome(w.each(t.Context(), script), 8, "BATCHES_FAILED")
		w.expect(key, "MATCH (o:Old) RETURN count(o)", "[[3]]")
	}
	w.expectOutcome(w.as(key, "query", fmt.Sprintf(iterate, "$_retry")), 0, "total") // a batch that succeeds at its second try is not lost
}

func TestImport_KeepsNothingOfATransactionThatFails(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	key, path := w.tenant("shop", "serializable"), filepath.Join(t.TempDir(), "script.cypher")
	w.expect(key, "CREATE (:Order)", "[]")
	almostAStep := strings.Repeat("MATCH (o:Order) SET o.a = 1;\n", 255)
	for _, script := range []string{
		":begin\nMATCH (n) DELETE n;\n", ":begin\nCREATE ();\n",
		almostAStep + ":begin\nMATCH (n) DELETE n;\nCREATE ({a: 1 / 0});\n:commit\n", almostAStep + ":begin\nCREATE ();\nCREATE ({a: 1 / 0});\n:commit\n",
	} {
		if err := os.WriteFile(path, []byte(script), 0o600); err != nil {
			t.Fatal(err)
		}
		if o := w.as(key, "import", path, "--restart"); o.exit == 0 {
			t.Errorf("got %+v", o)
		}
		w.expect(key, "MATCH (n) RETURN labels(n)", `[[["Order"]]]`)
	}
}

func TestMigrations_AdoptMarkers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	key, list := w.tenant("shop", "serializable"), []types.MigrationScript{{Name: "1-first", Text: migration}}
	w.markMigrated(key)
	w.expectOutcome(w.migrations(t.Context(), "status", list), 0, "1 unchanged")
	w.expect(key, "MATCH (m:__NexusMigration) RETURN m.applied", "[[3]]")
	w.expectOutcome(w.migrations(t.Context(), "apply", list), 0, "1 unchanged")
	w.expect(key, "MATCH (n) RETURN labels(n), n.n", `[[["Counter"],11]]`)
	w.expectOutcome(w.as(key, "query", "MERGE (:__NexusMigration {name: '1-first'})"), 2, "has a record of its migrations")
	w.expectOutcome(w.each(t.Context(), migration, "--once", "1-first"), 0, `"unchanged","remaining":0,"results":[]`)

	const fix = "MATCH (c:Counter) SET c.n = c.n * 2 RETURN c.n;\nRETURN 1 / "
	w.expectOutcome(w.each(t.Context(), fix+"0", "--once", "fix"), 8, `"remaining":1,"results":[{"line":1,"columns":["c.n"],"rows":[[22]]`)
	if o := w.each(t.Context(), fix+"1", "--once", "fix"); !strings.Contains(o.out, `"done","remaining":0,"results":[{"line":2`) || strings.Contains(o.notes, "warning") {
		t.Errorf("got %+v", o)
	}
	w.expect(key, "MATCH (n) RETURN n.n", "[[22]]")
}

func TestMigrations_NeedABaselineForOtherData(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	key := w.tenant("shop", "serializable")
	w.expect(key, "CREATE (:Product {price: 12})", "[]")
	w.expectOutcome(w.migrations(t.Context(), "apply", scripts), 8, "MIGRATION_BASELINE")
	w.expectOutcome(w.migrations(t.Context(), "apply", scripts, "--tenant", "shop", "--baseline", "02-add", "--dry-run"), 8, `"pending":["10-cents"]`)
	w.expectOutcome(w.migrations(t.Context(), "status", scripts), 8, "MIGRATION_BASELINE")
	w.expectOutcome(w.migrations(t.Context(), "apply", scripts, "--tenant", "shop", "--baseline", "02-add"), 8, `"pending":["10-cents"]`)
	w.expectPrice(key, "12")
	w.expectOutcome(w.migrations(t.Context(), "apply", scripts), 0, "1 done")
	w.expectPrice(key, "1201")
}

func TestMigrations_GoWithAnExport(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	key, newer := w.tenant("shop", "serializable"), w.tenant("newer", "serializable")
	w.post(key, types.MigrationRequest{Scripts: scripts[:2]}, 200, "")
	w.post(newer, types.MigrationRequest{Scripts: scripts}, 200, "")
	digest := func(name string) string {
		account, _ := w.Nodes[0].Machine.Registry().AccountNamed(name)
		meta, _, _ := w.Nodes[0].Machine.DatabaseState(w.place(account.ID))
		return meta.Digest.String()
	}
	for _, format := range []string{"jsonl", "csv", "cypher", "graphml"} {
		file, back := filepath.Join(t.TempDir(), "shop."+format), w.tenant(format, "read-committed")
		w.expectOutcome(w.as(key, "export", file), 0, "")
		w.expectOutcome(w.as(back, "import", file), 0, "")
		if got, want := digest(format), digest("shop"); got != want {
			t.Errorf("%s: got the digest %s, want %s", format, got, want)
		}
		w.expectOutcome(w.as(key, "import", file), 7, "already has data")
		w.post(back, types.MigrationRequest{Scripts: scripts}, 200, `"applied":["10-cents"]`)
		w.expectPrice(back, "1201")
		w.expectOutcome(w.as(newer, "import", file, "--on-error", "skip"), 7, "other migrations")
	}
	w.expectPrice(newer, "1201")

	half := w.tenant("half", "serializable")
	first, _, _ := strings.Cut(w.as(key, "export", "--format", "cypher", "--only", "state").out, ";")
	w.expect(half, first, "[]")
	w.post(half, types.MigrationRequest{Scripts: scripts}, 409, "has not ended")
}

func TestMigrations_RefuseAnExportWithMarkersBeforeItWrites(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	key, newer := w.tenant("shop", "serializable"), w.tenant("newer", "serializable")
	w.expect(key, "CREATE (:Early)", "[]")
	w.markMigrated(key)
	w.post(newer, types.MigrationRequest{Scripts: scripts}, 200, "")
	for _, format := range []string{"jsonl", "csv", "cypher", "graphml"} {
		file := filepath.Join(t.TempDir(), "shop."+format)
		w.expectOutcome(w.as(key, "export", file), 0, "")
		if o := w.as(newer, "import", file, "--step-size", "1"); o.exit == 0 || !strings.Contains(o.notes+o.out, "has a record of its migrations") {
			t.Errorf("%s: got %+v", format, o)
		}
		// An import that stops after its markers leaves none that a deployment would take over.
		half, whole, list := w.tenant("half-"+format, "serializable"), w.tenant("whole-"+format, "serializable"), []types.MigrationScript{{Name: "1-first", Text: migration}}
		broken := filepath.Join(t.TempDir(), "broken.cypher")
		if err := os.WriteFile(broken, []byte("RETURN 1 / 0;\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if o := w.as(half, "import", file, broken, "--step-size", "1"); o.exit == 0 {
			t.Errorf("%s: got %+v", format, o)
		}
		w.post(half, types.MigrationRequest{Scripts: list}, 409, "its import has not ended")
		w.expectOutcome(w.as(whole, "import", file), 0, "")
		w.post(whole, types.MigrationRequest{Scripts: list}, 200, `"applied":[]`)
	}
	w.expectPrice(newer, "1201")
}

func TestExport_NamesTheDatabasesThatItLeavesOut(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	key := w.tenant("shop", "serializable")
	if o := w.as(key, "export"); o.exit != 0 || o.notes != "" {
		t.Errorf("with one database: got %+v", o)
	}
	w.expect(key, "CREATE DATABASE invoices", "[]")
	w.expectOutcome(w.as(key, "export"), 0, "other databases: invoices.")
	w.expectOutcome(w.as(key, "export", "--database", "invoices"), 0, "other databases: default.")
}
