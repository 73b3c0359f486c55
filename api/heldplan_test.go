package api_test

import (
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/transaction"
)

// The first match of this graph depends on the plan: the pairs are in opposite orders at their two ends.
const (
	opposedPairs = `UNWIND range(1, 1500) AS n CREATE (:Page {n: n}) WITH count(*) AS all
		UNWIND range(1600, 1, -1) AS n CREATE (t:Tag {n: n}) WITH t WHERE t.n <= 1500 MATCH (p:Page {n: t.n}) CREATE (p)-[:HAS]->(t)`
	anyPair = "MATCH (p:Page)-[:HAS]->(t:Tag) RETURN p.n, t.n LIMIT 1"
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
