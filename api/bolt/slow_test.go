package bolt_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/graph/value"
)

// A client that stops reading keeps a version. Once writes have replaced more of it than queries may hold, its query ends
// without waiting for it. A client that reads on gets more rows than that memory would hold.
func TestDriver_PaysForTheVersionThatItKeeps(t *testing.T) {
	w := newWorldWith(t, 1, apitest.Options{QueryMemoryBytes: 4 << 20})
	node := w.cluster.Nodes[0]
	driver := w.driver("bolt", node)
	for range 8 {
		w.ask(driver, "UNWIND range(1, 100) AS i CREATE (:Page {text: $text})", map[string]any{"text": strings.Repeat("x", 10_000)})
	}
	session := driver.NewSession(w.context, neo4j.SessionConfig{FetchSize: 1})
	defer func() { _ = session.Close(w.context) }()
	begin := func() neo4j.Result {
		result, err := session.Run(w.context, "MATCH (p:Page) RETURN p.text", nil)
		if err != nil || !result.Next(w.context) {
			t.Fatalf("no first row: %v", err)
		}
		return result
	}
	if rest, err := begin().Collect(w.context); err != nil || len(rest) != 799 {
		t.Fatalf("got %d more rows, %v; want 799", len(rest), err)
	}
	stalled := begin()
	w.run(driver, "MATCH (p:Page) DELETE p")
	apitest.WaitFor(t, "the query has ended", func() bool {
		return slices.ContainsFunc(node.Service.Metrics().Figures(), func(f api.Figure) bool { return f.Name == "nexus_queries_running" && f.Value == 0 })
	})
	if _, err := stalled.Collect(w.context); !neo4j.IsRetryable(err) || !strings.Contains(err.Error(), "memory") {
		t.Errorf("got %v, want a failure that names memory and may be retried", err)
	}
}

// In virtual time work takes no time, so all that the query could be billed is its waiting.
func TestCompute_LeavesOutTheWaitsForAClient(t *testing.T) {
	onRoutes(t, []route{atLeader, atFollower}, func(w *routed, _ route) {
		const rows = 600 // more than are kept for a client
		c := w.login()
		c.send(tagRun, value.String("UNWIND range(1, 600) AS i RETURN $text"), options("text", strings.Repeat("x", 4000)), options())
		c.expect("SUCCESS")
		for range 3 {
			<-time.After(2 * time.Second)
			c.send(tagPull, options("n", rows/3))
			for range rows / 3 {
				c.receive()
			}
			c.expect("SUCCESS")
		}
		<-time.After(time.Minute)
		leader := w.cluster.Leader(w.t)
		usage, err := leader.Service.Components().Tenants.OwnUsage(w.t.Context(), apitest.Authenticate(w.t, leader, w.key))
		if totals := usage.Running().Totals; err != nil || totals.Requests < 2 || totals.ComputeMs != 0 {
			w.t.Errorf("got %+v and error %v, want no compute time", totals, err)
		}
	})
}
