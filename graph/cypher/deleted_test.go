//go:build linux && !race

package cypher_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func TestRefactoring_RefusesWhatAnyBatchHasDeleted(t *testing.T) {
	const setup = "CREATE (:P {id: 1})-[:PAID {amount: 500}]->(:P {id: 2})-[:PAID]->(:P {id: 3})"
	for _, call := range []string{
		"mergeNodes([a, b]) YIELD node", "cloneSubgraph([a], [r]) YIELD error", "cloneSubgraphFromPaths([p]) YIELD error", "cloneNodes([b]) YIELD error",
		"collapseNode([b], 'X') YIELD error", "extractNode([r], ['X'], 'A', 'B') YIELD error", "invert(r) YIELD error", "deleteAndReconnect(p, [a]) YIELD nodes",
	} {
		for _, batches := range []string{"", " IN TRANSACTIONS"} {
			g, _, err := cypher.AskWith(t, graph.Empty(), setup, cypher.Options{})
			if err != nil {
				t.Fatal(err)
			}
			text := "MATCH p = (a {id: 1})-[r]->(b) CALL (b) { DETACH DELETE b }" + batches + " CALL (*) { CALL apoc.refactor." + call + " RETURN 1 AS one }" + batches + " RETURN one"
			if _, _, err := cypher.AskWith(t, g, text, cypher.Options{}); err == nil || !strings.Contains(err.Error(), "was deleted") {
				t.Errorf("%s: got the error %v", text, err)
			}
		}
	}
}

func TestRefactoring_RefusesADeletedNodeThatStillHasRelationships(t *testing.T) {
	const text = "CREATE ()-[r:R]->(b), (c) DELETE b WITH * CALL apoc.refactor.mergeNodes([b, c]) YIELD node DELETE r"
	if _, _, err := cypher.AskWith(t, graph.Empty(), text, cypher.Options{}); err == nil || !strings.Contains(err.Error(), "was deleted") {
		t.Errorf("got the error %v", err)
	}
}

// Code that overlooks that a relationship is gone gets the zero value, and so the type and the node with the number 0. Both are decoys here.
func TestCalls_TakeNoOtherRelationshipForADeletedOne(t *testing.T) {
	g, _, err := cypher.AskWith(t, graph.Empty(), "CREATE (d:Decoy {decoy: 1})-[:DECOY]->(d) CREATE (:Customer {k: 1})-[:BOUGHT {k: 2}]->(:Item {k: 3})", cypher.Options{})
	if err != nil {
		t.Fatal(err)
	}
	showsDecoy := func(text string) bool {
		_, rows, err := cypher.AskWith(t, g, text, cypher.Options{})
		return err == nil && strings.Contains(strings.ToLower(rows), "decoy")
	}
	type argument struct {
		kind value.Kind
		text string
	}
	deleted := []argument{{value.KindRelationship, "r"}, {value.KindPath, "p"}, {value.KindList, "[r]"}, {value.KindList, "[p]"}}
	plain := []argument{{value.KindString, "'k'"}, {value.KindMap, "{}"}, {value.KindList, "[]"}, {value.KindBool, "true"}, {value.KindInt, "1"}, {value.KindNode, "c"}}
	otherArgument := func(types fn.Types) string {
		if at := slices.IndexFunc(plain, func(a argument) bool { return types.Has(a.kind) }); at >= 0 {
			return plain[at].text
		}
		return "null"
	}
	tried := 0
	for _, c := range callables() {
		if procedure := cypher.Builtins[c.name]; procedure != nil && len(procedure.Columns) > 0 {
			c.text += " YIELD `" + strings.Join(procedure.Columns, "`, `") + "` RETURN `" + strings.Join(procedure.Columns, "`, `") + "`"
		}
		for at, types := range c.params {
			for _, given := range deleted {
				if !types.Has(given.kind) {
					continue
				}
				call := c.text
				for i := len(c.params) - 1; i >= 0; i-- {
					text := otherArgument(c.params[i])
					if i == at {
						text = given.text
					}
					call = strings.ReplaceAll(call, fmt.Sprint("$p", i), text)
				}
				const match = "MATCH p = (c:Customer)-[r]->() "
				if tried++; showsDecoy(match+"DELETE r WITH * "+call) && !showsDecoy(match+call) {
					t.Errorf("after DELETE r, %s shows another relationship", call)
				}
			}
		}
	}
	if tried < 1000 {
		t.Errorf("only %d calls were tried", tried)
	}
}
