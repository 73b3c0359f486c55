package exec_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

func TestSkipWorse_KeepsTheFirstRows(t *testing.T) {
	g := write(t, graph.Empty(), `UNWIND range(0, 5999) AS i WITH i, i * 7919 % 101 AS n CREATE (:A {i: i, n: n, f: n / 4.0,
		some: CASE WHEN i % 997 > 0 THEN n END, nan: CASE WHEN i % 1499 > 0 THEN n * 1.0 ELSE 0.0 / 0.0 END, mixed: CASE WHEN i > 5000 THEN n + 0.5 ELSE n END,
		equal: CASE WHEN i % 2000 > 1000 THEN n * 1.0 ELSE n END, texts: CASE WHEN i % 1201 > 0 THEN n ELSE 'text' END})`)
	for _, key := range []string{"i", "n", "f", "some", "nan", "mixed", "equal", "texts"} {
		for number, order := range []string{" ASC, a.i DESC SKIP 3 LIMIT 9", " DESC, a.i DESC LIMIT 12", " SKIP 70 LIMIT 100", " DESC LIMIT 90", " LIMIT 30", " DESC LIMIT 45", " LIMIT 0"} {
			condition := [...]string{"a.i % 3 > 0 OR a.some IS NULL", "a.i % 3 > 0", "a.i % 97 = 0", "false OR a.i >= 0"}[number/2]
			query := "MATCH (a:A) WHERE " + condition + " RETURN a.i ORDER BY a." + key + order
			if text := plan.Make(prepare(t, query), g, plan.AllRules).String(); !strings.HasPrefix(text, "SkipWorse") {
				t.Fatalf("%s has the plan\n%s", query, text)
			}
			got, _ := readWithin(t, time.Minute, g, query, plan.AllRules)
			if want, _ := readWithin(t, time.Minute, g, query, 0); len(want) == 0 != (number == 6) || !slices.Equal(got, want) {
				t.Errorf("%s: got %v, want %v", query, got, want)
			}
		}
	}
}
