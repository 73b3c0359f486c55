package cypher_test

import (
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	_ "github.com/hivellm/nexus/graph/cypher/internal/plantest" // all queries run under a plan's limits
)

// anyMemory is for the tests of what happens beyond the limits of a plan.
var anyMemory = cypher.Limits{MaxMemoryBytes: 1 << 40}

func TestLimits_OfAPlanApplyToEveryTest(t *testing.T) {
	if _, err := readWith(t.Context(), t, graph.Empty(), `RETURN size(range(1, 10000000))`, cypher.Options{}); err == nil {
		t.Error("a list of 240 MB fits")
	}
}

// TestLimits_ASubqueryThatIsEndedEarlyReleasesItsMemory relies on plantest, which panics if bytes are held at the end.
func TestLimits_ASubqueryThatIsEndedEarlyReleasesItsMemory(t *testing.T) {
	for _, inner := range []string{"RETURN DISTINCT x", "RETURN x ORDER BY x", "RETURN x, count(*) AS n", "RETURN x UNION RETURN 0 AS x"} {
		write(t, graph.Empty(), nil, "CALL () { UNWIND [1, 2, 3] AS x "+inner+" } RETURN x LIMIT 1")
	}
	write(t, graph.Empty(), nil, "CREATE () RETURN 1 AS x UNION ALL RETURN 2 AS x")
}
