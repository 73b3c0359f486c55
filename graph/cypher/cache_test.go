//go:build linux && !race

package cypher_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/scripts/test/liveheap"
	"github.com/hivellm/nexus/scripts/test/size"
)

// numbered repeats a part with a rising number in place of #.
func numbered(part string, times int) string {
	var text strings.Builder
	for i := range times {
		text.WriteString(strings.ReplaceAll(part, "#", fmt.Sprint(i)))
	}
	return text.String()
}

// denseQueries returns texts whose plans are large for their length.
func denseQueries(n int) []string {
	variables := "WITH 1 AS v" + numbered(",1 AS v#", n)
	return []string{
		"MATCH (n:a {text: $p}) RETURN n.a",
		"RETURN 'a' =~ '" + numbered("a{99}", 1+n/10) + "'",
		"RETURN true" + numbered(` OR 'a'=~'\\pL#'`, n),
		"WITH 1 AS a RETURN [a" + numbered(",a", 10*n) + "]",
		"WITH 1 AS a RETURN a" + numbered("+a", n),
		"WITH 1 AS a RETURN a" + numbered("<a", n),
		"MATCH ()" + numbered("--()", n) + " RETURN 1",
		"MATCH ()" + numbered("-[*]-()", n) + " RETURN 1",
		"MATCH ()" + numbered("(()--())+()", n/3) + " RETURN 1",
		"MATCH ()" + numbered(",()", n) + " RETURN 1",
		"CREATE ()" + numbered(",()", n),
		"MATCH (a) WHERE a.a=1" + numbered(" AND (a)--()", n) + " RETURN 1",
		"MATCH (a:a) WHERE a.text='a'" + numbered(" OR a.text>'#'", n) + " RETURN 1",
		variables + " MATCH (n)" + numbered(" SET n.a=1 CREATE ()", n) + " RETURN *",
		numbered("MERGE (v#:a) ", n),
		numbered("OPTIONAL MATCH (v#) ", n) + "RETURN *",
		variables + numbered(" WITH *", n) + " RETURN *",
		variables + numbered(" WITH DISTINCT *", n) + " RETURN *",
		variables + numbered(" ORDER BY v", n) + " RETURN *",
		variables + numbered(" CALL(*){FINISH}", n) + " RETURN *",
		variables + " RETURN [1" + numbered(",COUNT{RETURN *}", n) + "]",
		"RETURN 1 AS a" + numbered(" UNION RETURN 1 AS a", n),
		"RETURN range(1, 100000), apoc.text.repeat('a', 1000000)",
		numbered("CALL apoc.meta.relTypeProperties() YIELD relType AS t# ", min(n, 10)) + "RETURN 1",
		"SHOW TRANSACTIONS YIELD *",
	}
}

// A query is planned once, and then as for eight databases that each need another plan.
func TestCache_CountsWhatItKeeps(t *testing.T) {
	const noiseBytes = 8 << 10
	g, texts := smallGraph(t), slices.Concat(denseQueries(3), denseQueries(size.Long(40, 150))[1:])
	for sample := range slices.Chunk(callables(), 4*stride()) {
		if _, err := cypher.Prepare(sample[0].text); err == nil { // else its arguments are syntax
			texts = append(texts, sample[0].text)
		}
	}
	for _, text := range texts {
		for _, plans := range []int{1, 8} {
			cache := cypher.NewCache(1 << 30)
			q, err := cache.Prepare("EXPLAIN " + text)
			if err != nil {
				t.Fatalf("%.60s: %v", text, err)
			}
			for i := range plans {
				options := cypher.Options{PlanOnly: true, Basis: &cypher.PlanBasis{Rules: plan.AllRules ^ plan.Rules(i)}}
				if _, err := cypher.Write(t.Context(), q, graph.NewDraft(g, g.Stamp(), graph.DraftLimits{}), options, &discard{}); err != nil {
					t.Fatalf("%.60s: %v", text, err)
				}
			}
			if counted, kept := cache.Bytes(), liveheap.Free(&cache); kept > counted+noiseBytes {
				t.Errorf("…%s with %d plans keeps %d bytes and counts %d", text[max(0, len(text)-50):], plans, kept, counted)
			}
		}
	}
}

func TestCache_EvictsAQueryThatOutgrowsIt(t *testing.T) {
	cache := cypher.NewCache(32 << 10)
	for _, text := range []string{"RETURN 1", `RETURN 'a' =~ '\\pL\\pN'`} {
		q, err := cache.Prepare(text)
		if err == nil {
			_, err = cypher.Read(t.Context(), q, graph.Empty(), cypher.Options{}, &discard{})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if cache.Len() != 1 || cache.Bytes() > 10<<10 {
		t.Errorf("got %d queries with %d bytes, want only the small one", cache.Len(), cache.Bytes())
	}
}
