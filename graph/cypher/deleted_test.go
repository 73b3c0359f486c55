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

// A node is gone from the moment of its DELETE, whether its relationships go before it or after.
func TestDelete_HidesANodeThatStillHasRelationships(t *testing.T) {
	g := graph.Empty()
	for _, text := range []string{
		"CREATE CONSTRAINT FOR (a:Addr) REQUIRE a.k IS NODE KEY", "CREATE INDEX FOR (a:Addr) ON (a.rank)",
		"CREATE (u:User {k: 1})-[:HAS]->(:Addr {k: 2, rank: 1}), (u)-[:HAS]->(:Addr {k: 3, rank: 2})",
	} {
		var err error
		if g, _, err = cypher.AskWith(t, g, text, cypher.Options{}); err != nil {
			t.Fatal(err)
		}
	}
	outcome := func(text string) string {
		after, rows, err := cypher.AskWith(t, g, text, cypher.Options{})
		if err != nil {
			return fmt.Sprint("an error about deletion: ", strings.Contains(err.Error(), "delete") || strings.Contains(err.Error(), "no node"))
		}
		_, stored, err := cypher.AskWith(t, after, "MATCH (n) RETURN labels(n), properties(n), COUNT { (n)--() } ORDER BY n.k", cypher.Options{})
		return fmt.Sprint(rows, stored, err)
	}
	for _, between := range []string{
		"MATCH (n:Addr) RETURN collect(n.k) AS x", "MATCH (n) RETURN collect(n.k) AS x", "MATCH (n) RETURN count(n) AS x",
		"MATCH (n:Addr) RETURN count(n) AS x", "MATCH (n:Addr {k: 2}) RETURN count(*) AS x", "MATCH (n:Addr) WHERE n.rank > 0 RETURN sum(n.rank) AS x",
		"MATCH (n:Addr) RETURN n.k AS x ORDER BY n.rank LIMIT 1", "MATCH (n) WHERE id(n) = id(old) RETURN count(*) AS x",
		"MATCH (n) WHERE elementId(n) = elementId(old) RETURN count(*) AS x", "MATCH (u)-[:HAS]->(n:Addr) RETURN collect(n.k) AS x",
		"MATCH (:User)-[:HAS]->(:Addr) RETURN count(*) AS x", "RETURN EXISTS { (:Addr {rank: 1}) } AS x",
		"MERGE (n:Addr {k: 2}) RETURN n.rank AS x", "CREATE (n:Addr {k: 2}) RETURN n.k AS x", "MERGE (u)-[:HAS]->(n:Addr {k: 2}) RETURN n.rank AS x",
		"RETURN old.k AS x", "RETURN properties(old) AS x", "RETURN labels(old) AS x", "RETURN keys(old) AS x", "RETURN old {.*} AS x",
		"SET old.k = 5, old += {a: 1, b: 2} RETURN 1 AS x", "SET old:Addr WITH 1 AS one MATCH (n:Addr) RETURN count(n) AS x",
		"CREATE (u)-[:NEW]->(old) RETURN 1 AS x", "RETURN apoc.any.isDeleted(old) AS x", "DETACH DELETE old RETURN 1 AS x",
		"CALL apoc.cypher.run('MATCH (n) RETURN count(n) AS c', {}) YIELD value RETURN value.c AS x",
	} {
		const match = "MATCH (u:User)-[r:HAS]->(old:Addr {k: 2}) "
		call := " WITH * CALL (*) { " + between + " } "
		want, got := outcome(match+"DELETE r, old"+call+"RETURN x"), outcome(match+"DELETE old"+call+"DELETE r RETURN x")
		if got != want || strings.HasSuffix(want, "false") {
			t.Errorf("%s:\ngot  %s\nwant %s", between, got, want)
		}
	}
	for _, pattern := range []string{
		"()-[p]->()", "()<-[p]-()", "(a)-[p:HAS]->(b)", "(b)<-[p:HAS]-(a)", "()-[p]->(:Addr)", "()-[p*1..2]->()", "()<-[p*1..2]-()", "() (()-[p]->())+ ()", "ANY SHORTEST ()-[p]->+()",
		"(a)-[p]->() WHERE id(a) = id(u)", "()<-[p]-(a) WHERE elementId(a) = elementId(u)", "(a)-[p]->() WHERE id(a) IN [id(u), 99]", "(a)-[p]->() WHERE a = u", "(u)-[p]->()",
		"(:$([]))-[p]->()", "(b:Addr), (a)-[p]->() WHERE id(a) + 0 = id(u) + b.k - b.k", "(a)-[p]->(b) WHERE id(a) = id(u) OR id(a) = 99", "(a), (b:Addr), (a)-[p]->(b)",
		"p = shortestPath((a)-[*]->(b:Addr)) WHERE a <> b", "(a)-[p]->() WHERE id(p) = id(rs[0])", "(b:Addr) MATCH (b)<-[p]-()", "(a)-[p]->() WHERE COUNT { (a)-->() } = 2",
	} {
		for _, count := range []string{"count(*)", "count(p)", "size(collect(p))"} {
			const match = "MATCH (u:User)-[r]->() WITH u, collect(r) AS rs "
			read, end := "WITH u, rs MATCH "+pattern+" WITH u, rs, "+count+" AS n ", "FOREACH (r IN rs | DELETE r) RETURN n"
			if got, want := outcome(match+"DELETE u "+read+end), outcome(match+read+"DELETE u "+end); got != want {
				t.Errorf("%s of %s, whose relationships are still there:\ngot  %s\nwant %s", count, pattern, got, want)
			}
		}
	}
	for _, text := range []string{
		"MATCH (u:User) DELETE u WITH count(*) AS n MATCH ()-[r]->() DELETE r",
		"MATCH (u:User) DELETE u WITH u MATCH (u)-[r]->() DELETE r", "MATCH (a:Addr) CALL (a) { MATCH (a)<-[r]-(u) DELETE r, u }",
		"MATCH (u:User) DELETE u WITH u DETACH DELETE u",
	} {
		if got, want := outcome(text), outcome("MATCH (u:User) DETACH DELETE u"); got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", text, got, want)
		}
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
