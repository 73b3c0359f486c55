package api_test

import (
	"fmt"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/scripts/test/bubble"
)

func createKeys(prefix string, count int) string {
	return fmt.Sprintf("UNWIND range(1, %d) AS i CREATE (d) SET d['%s' + i] = 1", count, prefix)
}

// In virtual time, as the race detector makes 65 536 names outlast a query's time limit.
func TestNames_OfAnEarlierLevelMakeRoom(t *testing.T) { bubble.Test(t, namesOfAnEarlierLevelMakeRoom) }

func namesOfAnEarlierLevelMakeRoom(t *testing.T) {
	c := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}, Born: command.LevelProbes})
	at := c.Leader(t)
	_, key := c.Tenant(t, "ann")
	must(t, at, key, createKeys("old", 65_536))
	must(t, at, key, "MATCH (d) DELETE d")
	if _, err := askAs(at, apitest.Authenticate(t, at, key), statement.Request{Query: "CREATE ({title: 1})"}); err == nil {
		t.Fatal("names were freed although an earlier release could not apply that")
	}
	if _, err := at.Service.FinalizeUpgrade(t.Context(), c.Operator(t, at)); err != nil {
		t.Fatal(err)
	}
	h := connection{t, at, key}.hold(transaction.TxSpec{})
	h.mustRun("CREATE ({title: 1})", "")
	h.mustCommit()
	if got := must(t, at, key, "CREATE ({total: 2}) WITH 1 AS one MATCH (n) RETURN collect(keys(n))").text(); got != `[[["title"],["total"]]]` {
		t.Errorf("got %s", got)
	}
}

func TestNames_AreReusedBetweenTheCommitsOfAQuery(t *testing.T) {
	c := apitest.Start(t, 3)
	_, key := c.Tenant(t, "ann")
	for _, step := range [][2]string{
		{"CREATE (:Old {old: 1})", ""},
		{`MATCH (n:Old) WHERE n.old = 1 CALL (n) { REMOVE n:Old, n.old } IN TRANSACTIONS CALL (n) { SET n:New, n.new = 2 } IN TRANSACTIONS
			RETURN n:Old, n.old, n:New, n.new`, "[false,null,true,2]"},
		{"MATCH (n) CREATE (n)-[:STAYS]->(n)-[r:GONE]->(n) DELETE r", ""},
		{"CALL gds.graph.project('a', 'New', 'GONE') YIELD nodeCount, relationshipCount RETURN *", "[1,0]"},
		{"CALL gds.graph.project('b', 'Old', '*') YIELD nodeCount RETURN *", "[0]"},
	} {
		if got := must(t, c.Follower(t), key, step[0]).text(); got != step[1] {
			t.Errorf("%s: got %s, want %s", step[0], got, step[1])
		}
	}
}
