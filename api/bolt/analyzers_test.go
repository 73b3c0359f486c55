package bolt_test

import (
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/fsm/command"
)

// Only the legacy analyser finds a stop word. An index is created with and without an explicit transaction.
func TestFulltextIndex_GetsTheAnalyzersOfItsLevel(t *testing.T) {
	w := newWorldWith(t, 1, apitest.Options{Born: command.LevelAnalyzers - 1})
	node := w.cluster.Nodes[0]
	driver := w.driver("bolt", node)
	inTransaction := func(query string) int {
		t.Helper()
		result, err := neo4j.ExecuteQuery(w.context, driver, query, nil, neo4j.EagerResultTransformer)
		if err != nil {
			t.Fatalf("%s: %v", query, err)
		}
		return len(result.Records)
	}
	create := func(name string) string {
		return "CREATE FULLTEXT INDEX " + name + " FOR (n:D) ON EACH [n." + name + "] OPTIONS {indexConfig: {`fulltext.analyzer`: 'standard-folding'}}"
	}
	w.run(driver, "CREATE (:D {a: 'the', b: 'the', c: 'the', d: 'the'})")
	w.run(driver, create("a"))
	inTransaction(create("b"))
	if _, err := node.Service.FinalizeUpgrade(t.Context(), w.cluster.Operator(t, node)); err != nil {
		t.Fatal(err)
	}
	w.run(driver, create("c"))
	inTransaction(create("d"))
	w.run(driver, "CALL db.awaitIndexes()")
	for name, want := range map[string]int{"a": 1, "b": 1, "c": 0, "d": 0} {
		if got := inTransaction("CALL db.index.fulltext.queryNodes('" + name + "', 'the')"); got != want {
			t.Errorf("index %s: got %d hits, want %d", name, got, want)
		}
	}
}
