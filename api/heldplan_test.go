package api_test

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/fsm/command"
)

// The first match of this graph depends on the plan: the pairs are in opposite orders at their two ends.
const (
	opposedPairs = `UNWIND range(1, 1500) AS n CREATE (:Page {n: n}) WITH count(*) AS all
		UNWIND range(1600, 1, -1) AS n CREATE (t:Tag {n: n}) WITH t WHERE t.n <= 1500 MATCH (p:Page {n: t.n}) CREATE (p)-[:HAS]->(t)`
	anyPair     = "MATCH (p:Page)-[:HAS]->(t:Tag) RETURN p.n, t.n LIMIT 1"
	anyRarePair = "MATCH (p:Page) MATCH (p)-[:HAS]->(t:Tag) WHERE t.n IN [1, 2] RETURN p.n, t.n LIMIT 1"
)

// readAt begins a transaction with a read that the node answers itself.
func (c connection) readAt(text, want string) (h *heldTx) {
	apitest.WaitFor(c, "a read on this node", func() bool {
		h = c.hold(transaction.TxSpec{})
		if h.mustRun(text, want).summary.Node == c.at.Name {
			return true
		}
		h.mustCommit()
		return false
	})
	return h
}

// awaitIndexes returns when every node has built the tenant's indexes, on which its plans depend.
func awaitIndexes(t *testing.T, c *apitest.Cluster, key string) {
	for _, n := range c.Nodes {
		apitest.WaitFor(t, "the indexes of "+n.Name, func() bool { return must(t, n, key, "CALL db.awaitIndexes()").summary.Node == n.Name })
	}
}

func TestHeld_IsRepeatedWithItsOwnPlan(t *testing.T) {
	c := apitest.Start(t, 3)
	for place, at := range map[string]*apitest.Node{"leader": c.Leader(t), "follower": c.Follower(t)} {
		_, key := c.Tenant(t, place)
		must(t, at, key, opposedPairs)
		h := connection{t, at, key}.readAt(anyPair, "[1,1]")
		must(t, at, key, "UNWIND range(1, 4000) AS n CREATE (:Page)")
		if got := must(t, at, key, anyPair).text(); got == "[1,1]" {
			t.Fatalf("at the %s the new statistics give the same row, so the test proves nothing", place)
		}
		h.mustRun("CREATE (:Seen)", "")
		h.mustCommit()
	}
}

// TestHeld_PlansAsOlderNodesDo: a leader of an earlier release repeats a read with its own planner.
func TestHeld_PlansAsOlderNodesDo(t *testing.T) {
	c := apitest.StartWith(t, 3, apitest.Options{Born: command.LevelPublishedHub})
	_, key := c.Tenant(t, "ann")
	client := connection{t, c.Follower(t), key}
	must(t, client.at, key, opposedPairs)
	must(t, client.at, key, "CREATE CONSTRAINT FOR (t:Tag) REQUIRE t.n IS UNIQUE")
	awaitIndexes(t, c, key)
	if plan := must(t, client.at, key, "EXPLAIN "+anyRarePair).text(); strings.Contains(plan, "LabelScan p") {
		t.Fatalf("the plan keeps the written order, so the test proves nothing: %s", plan)
	}
	before, across := client.readAt(anyRarePair, "[1,1]"), client.readAt(anyRarePair, "[1,1]")
	if plan, err := before.run("EXPLAIN " + anyRarePair); err != nil || !strings.Contains(plan.text(), "LabelScan p") {
		t.Errorf("before the upgrade is finished: got %s and error %v, want the written order", plan.text(), err)
	}
	before.mustRun("CREATE (:Seen)", "")
	before.mustCommit()
	if _, err := c.Leader(t).Service.FinalizeUpgrade(t.Context(), c.Operator(t, c.Leader(t))); err != nil {
		t.Fatal(err)
	}
	across.mustRun("CREATE (:Seen)", "")
	across.mustCommit()
}

func TestHeld_KeepsTheJoinOrdersOfItsLevel(t *testing.T) {
	c := apitest.StartWith(t, 3, apitest.Options{Born: command.LevelCells})
	_, key := c.Tenant(t, "ann")
	client := connection{t, c.Follower(t), key}
	for _, text := range []string{opposedPairs, "CREATE CONSTRAINT FOR (p:Page) REQUIRE p.n IS UNIQUE", "MATCH (t:Tag) WHERE t.n <= 100 SET t:Top"} {
		must(t, client.at, key, text)
	}
	awaitIndexes(t, c, key)
	const selective, fromPages, fromTags = "MATCH (p:Page) WHERE p.n <= 2 MATCH (p)-[:HAS]->(t:Top) RETURN p.n, t.n LIMIT 1", "[1,1]", "[2,2]"
	if got := must(t, client.at, key, selective).text(); got != fromPages {
		t.Errorf("outside of a transaction: got %s, want %s", got, fromPages)
	}
	before := client.readAt("MATCH (t:Top) RETURN count(t)", "[100]")
	before.mustRun(selective, fromTags)
	before.mustRun("CREATE (:Seen)", "")
	before.mustCommit()
	if _, err := c.Leader(t).Service.FinalizeUpgrade(t.Context(), c.Operator(t, c.Leader(t))); err != nil {
		t.Fatal(err)
	}
	apitest.WaitFor(t, "the new level", func() bool { return client.at.Machine.FeatureLevel() >= command.LevelProbes })
	after := client.readAt(selective, fromPages)
	after.mustRun("CREATE (:Seen)", "")
	after.mustCommit()
}

func TestHeld_KeepsTheScansOfLevel20(t *testing.T) {
	c := apitest.StartWith(t, 3, apitest.Options{Born: command.LevelLargeBatches})
	_, key := c.Tenant(t, "ann")
	client := connection{t, c.Follower(t), key}
	must(t, client.at, key, "CREATE INDEX FOR (p:Page) ON (p.n)")
	must(t, client.at, key, "UNWIND [3, 2, 1] AS n CREATE (:Page {n: n})")
	awaitIndexes(t, c, key)
	const chain, byIndex, byScan = "MATCH (p:Page) WHERE 0 < p.n < 9 RETURN p.n LIMIT 1", "[1]", "[3]"
	if got := must(t, client.at, key, chain).text(); got != byIndex {
		t.Errorf("outside of a transaction: got %s, want %s", got, byIndex)
	}
	held := client.readAt("MATCH (p:Page) RETURN count(p)", "[3]")
	held.mustRun(chain, byScan)
	held.mustRun("CREATE (:Seen)", "")
	held.mustCommit()
}

func TestHeld_KeepsTheStartsOfLevel21(t *testing.T) {
	c := apitest.StartWith(t, 3, apitest.Options{Born: command.LevelPlans})
	_, key := c.Tenant(t, "ann")
	client := connection{t, c.Follower(t), key}
	must(t, client.at, key, "CREATE CONSTRAINT FOR (t:Tag) REQUIRE t.n IS UNIQUE")
	must(t, client.at, key, "UNWIND range(1, 50) AS n CREATE (:Tag {n: n})")
	must(t, client.at, key, "MATCH (t:Tag {n: 1}) UNWIND range(1, 1500) AS n CREATE (:Page {n: n})-[:HAS]->(t)")
	must(t, client.at, key, "UNWIND [5, 3] AS n MATCH (p:Page {n: n}), (t:Tag {n: 2}) CREATE (p)-[:HAS]->(t)")
	awaitIndexes(t, c, key)
	const both, fromRare, fromPopular = "MATCH (:Tag {n: 1})<-[:HAS]-(p)-[:HAS]->(:Tag {n: 2}) RETURN p.n LIMIT 1", "[5]", "[3]"
	if got := must(t, client.at, key, both).text(); got != fromRare {
		t.Errorf("outside of a transaction: got %s, want %s", got, fromRare)
	}
	before := client.readAt("MATCH (p:Page) RETURN count(p)", "[1500]")
	before.mustRun(both, fromPopular)
	if _, err := c.Leader(t).Service.FinalizeUpgrade(t.Context(), c.Operator(t, c.Leader(t))); err != nil {
		t.Fatal(err)
	}
	apitest.WaitFor(t, "the new level", func() bool { return client.at.Machine.FeatureLevel() >= command.LevelDegrees })
	for _, held := range []*heldTx{before, client.readAt(both, fromRare)} {
		held.mustRun("CREATE (:Seen)", "")
		held.mustCommit()
	}
}
