package exec_test

import (
	"slices"
	"testing"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

func TestRecurringNumbers_GiveTheSameSums(t *testing.T) {
	g := write(t, graph.Empty(), `UNWIND range(0, 16999) AS i
		CREATE (:Item {price: CASE i % 5 WHEN 0 THEN null WHEN 1 THEN i / 2.0 ELSE i END, weight: -i, name: 'item' + i})`)
	for _, id := range []string{"n % 300 + n % 7 % 2 * 16384", "n % 17000"} { // nodes that share their places, and nodes that hardly recur
		query := "UNWIND range(0, 29999) AS n MATCH (i) WHERE id(i) = " + id + " RETURN n % 3 AS k, sum(n * i.price + i.weight), count(i.price), max(i.name) ORDER BY k"
		got, _ := readWithin(t, time.Minute, g, query, plan.AllRules)
		if want, _ := readWithin(t, time.Minute, g, query, plan.AllRules&^plan.RuleColumns); len(want) != 3 || !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", id, got, want)
		}
	}
}
