package cypher_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

// repeated returns a text count times, with # replaced by the index.
func repeated(count int, part string) string {
	var b strings.Builder
	for i := range count {
		b.WriteString(strings.ReplaceAll(part, "#", fmt.Sprint(i)))
	}
	return b.String()
}

// TestPrepare_IsLinearInTheText checks that a text of four times the length allocates about four times as much, not
// sixteen or sixty-four times. A dump pasted as one query has thousands of clauses and variables.
func TestPrepare_IsLinearInTheText(t *testing.T) {
	for name, text := range map[string]func(count int) string{
		"a dump": func(count int) string {
			return repeated(count, "CREATE (n#:Person {name: 'p#'}) ") + repeated(count, "CREATE (n#)-[:KNOWS {since: #}]->(n0) ")
		},
		"a dump after a match": func(count int) string {
			return "MERGE (m:Root) WITH m LIMIT 1 " + repeated(count, "CREATE (m)-[:HAS]->(:Item {at: #}) ")
		},
		"steps":      func(count int) string { return repeated(count, "WITH # AS x# ") + "RETURN 1 AS a" },
		"columns":    func(count int) string { return "RETURN 1 AS a" + repeated(count, ", # AS x#") },
		"parts":      func(count int) string { return "RETURN 1 AS a" + repeated(count, " UNION ALL RETURN # AS a") },
		"subqueries": func(count int) string { return repeated(count, "CALL { RETURN # AS x# } ") + "RETURN 1 AS a" },
	} {
		allocated := func(count int) uint64 {
			text := text(count)
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
			if _, err := cypher.Write(t.Context(), mustPrepare(t, text), d, cypher.Options{}, &lines{}); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			runtime.ReadMemStats(&after)
			return after.TotalAlloc - before.TotalAlloc
		}
		if few, many := allocated(1000), allocated(4000); many > 7*few {
			t.Errorf("%s: four times the text allocates %.1f times as much, want about 4", name, float64(many)/float64(few))
		}
	}
}
