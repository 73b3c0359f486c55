package bolt_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apitest"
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
	begin := func() neo4j.ResultWithContext {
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
		return slices.ContainsFunc(node.Service.Figures(), func(f api.Figure) bool { return f.Name == "nexus_queries_running" && f.Value == 0 })
	})
	if _, err := stalled.Collect(w.context); !neo4j.IsRetryable(err) || !strings.Contains(err.Error(), "memory") {
		t.Errorf("got %v, want a failure that names memory and may be retried", err)
	}
}
