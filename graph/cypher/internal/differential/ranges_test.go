package differential

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// TestRanges_AreNarrowedWithoutChangingRows compares conditions on several indexes with plans that scan one range
// to its end. The rows must also come in the same order.
func TestRanges_AreNarrowedWithoutChangingRows(t *testing.T) {
	statements := []string{`UNWIND range(0, 599) AS i WITH {id: i, x: nullIf(i * 37 % 601, 37), y: [i % 3, i * 7 % 600 + 0.5, i, null, 'u' + i][i % 5], z: i % 2} AS m
		CREATE (n:A)-[r:R]->(n) SET n = m, r = m`}
	for _, keys := range []string{"e.id", "e.x", "e.y", "e.z", "e.z, e.x"} {
		statements = append(statements, "CREATE INDEX FOR (e:A) ON ("+keys+")", "CREATE INDEX FOR ()-[e:R]-() ON ("+keys+")")
	}
	d, random := load(t, statements), rand.New(rand.NewPCG(uint64(firstSeed(t)), 0))
	pick := func(among ...string) string { return among[random.IntN(len(among))] }
	queries, cheaper, whole := cluster.Size(400, 5000), 0, plan.Basis{Rules: plan.AllRules, Without: plan.RuleOmitWork}
	for range queries {
		var conditions []string
		for range 2 + random.IntN(2) {
			bound := pick("e.id", "e.x", "e.y") + pick(" < ", " <= ", " > ", " >= ") + pick("k", "k + 5", "6", "20.5", "300", "580", "595 - k", pick("null", "'u5'", "0.0 / 0.0", "[1]"))
			conditions = append(conditions, pick(bound, bound, bound, pick("e.z = 1", "e.z IN [0, 1]", "e.y = k", "e.y STARTS WITH 'u55'", "e.y IS NOT NULL")))
		}
		text := fmt.Sprintf("PROFILE %s MATCH %s WHERE %s RETURN e.id%s", pick("WITH 1 AS k", "UNWIND [1, 2] AS k"), pick("(e:A)", "()-[e:R]->()"),
			strings.Join(conditions, " AND "), pick("", "", " LIMIT 5", " ORDER BY e.x DESC", " ORDER BY e.id DESC LIMIT 9"))
		got, want := d.run(text, allRules, slack*largeBudget), d.run(text, whole, slack*largeBudget)
		if got.err != nil || want.err != nil || !slices.EqualFunc(got.rows, want.rows, slices.Equal) {
			t.Fatalf("%s\ngives %v, %v\nwant %v, %v\n%s", text, got.rows, got.err, want.rows, want.err, d.planner(text)(got.basis))
		}
		if len(got.rows) > 0 && 2*got.hits < want.hits && !strings.Contains(text, "LIMIT") {
			cheaper++
		}
	}
	if t.Logf("%d comparisons, %d with rows and under half the hits", queries, cheaper); cheaper < queries/50 {
		t.Error("too few scans were narrowed")
	}
}
