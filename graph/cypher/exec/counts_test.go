package exec_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// answer returns the sorted rows of a query, or its error, and the most memory that it was charged.
func answer(t *testing.T, g *graph.Graph, query string, rules plan.Rules, limit uint64) (string, int64) {
	var sink rows
	var held peak
	in := exec.Inputs{Basis: &plan.Basis{Rules: rules}, Pacer: &held, MaxMemoryBytes: limit}
	if _, err := exec.Run(context.Background(), prepare(t, query), &exec.Plans{}, g, nil, in, &sink); err != nil {
		return err.Error(), 0
	}
	slices.Sort(sink.list)
	return fmt.Sprint(sink.list), held.bytes
}

// rings has 300 nodes with 20 relationships each, among them loops and parallel ones.
func rings(t *testing.T) *graph.Graph {
	return write(t, graph.Empty(), `UNWIND range(0, 299) AS i CREATE (n:N {i: i}) WITH collect(n) AS all UNWIND all AS a UNWIND range(0, 19) AS j
		WITH a, j, all[(a.i + j * j % 31) % 300] AS b CREATE (a)-[:R {own: a.i * 20 + j, mixed: [1, 1.0, 'a', [1]][a.i / 75]}]->(b)`)
}

func TestCounts_DoNotDependOnMemory(t *testing.T) {
	g := rings(t)
	for query, table := range map[string]int64{
		"MATCH (a)<-[:R]-(b:N)-[:R]->(c) WHERE a <> c RETURN count(*)":                       0,
		"MATCH (a)<-[:R]-(b:N)-[:R]->(c) WHERE a <> c AND NOT (a)-[:R]->(c) RETURN count(*)": 0,
		"MATCH ()-[r]->() RETURN r.own % 3, count(*)":                                        4096 * 64,
		"MATCH ()-[r]->() RETURN valueType(r.mixed), count(*)":                               0,
	} {
		want, _ := answer(t, g, query, 0, 0)
		if got, held := answer(t, g, query, plan.AllRules, 1<<30); got != want || held < table {
			t.Errorf("%s: got %s with %d bytes, want %s with %d", query, got, held, want, table)
		}
		if got, _ := answer(t, g, query, plan.AllRules, 4096); got != want {
			t.Errorf("%s without room for a table: got %s, want %s", query, got, want)
		}
	}
}

func TestCounts_AddLikeSingleRows(t *testing.T) {
	g := rings(t)
	for _, x := range []string{"b.i - 99", "b.i / 7.0", "b.i * 900000000000000", "b.i * -900000000000000", "[1, 0.1, null][b.i % 3]", "duration({days: b.i})"} {
		for _, function := range []string{"sum", "avg"} {
			query := "MATCH (b:N)-[:R]->(), (b)<-[:R]-() WHERE b.i < 60 RETURN " + function + "(" + x + ")"
			want, _ := answer(t, g, query, 0, 0)
			if got, _ := answer(t, g, query, plan.AllRules, 0); got != want {
				t.Errorf("%s: got %s, want %s", query, got, want)
			}
		}
	}
}

func TestCounts_FailOnlyIfTheResultOverflows(t *testing.T) {
	g := write(t, graph.Empty(), `CREATE (:Root)-[:R]->(h:Hub), (leaf) WITH h, leaf UNWIND range(1, 1500) AS i
		CREATE (h)-[:A]->(leaf), (h)-[:B]->(leaf), (h)-[:C]->(leaf), (h)-[:D]->(leaf), (h)-[:E]->(leaf), (h)-[:F]->(leaf)`)
	const four = "MATCH (h:Hub)-[:A]->(), (h)-[:A]->(), (h)-[:B]->(), (h)-[:B]->()"
	const six = ", (h)-[:A]->(), (h)-[:B]->(), (h)-[:C]->(), (h)-[:D]->(), (h)-[:E]->(), (h)-[:F]->()"
	for query, want := range map[string]string{
		four + ", (h)-[:C]->() RETURN count(*)":                             fmt.Sprint(1500 * 1499 * 1500 * 1499 * 1500),
		four + ", (h)-[:C]->(), (h)-[:C]->() RETURN count(*)":               "IntegerOverflow",
		four + " OPTIONAL MATCH (h)-[:C]->(), (h)-[:D]->() RETURN count(*)": "IntegerOverflow",
		"RETURN COUNT { " + four + ", (h)-[:C]->(), (h)-[:C]->() }":         "IntegerOverflow",
		"MATCH ()<-[:R]-(:Root)-[:R]->(h)" + six + " RETURN count(*)":       "[0]",
	} {
		if got, _ := answer(t, g, query, plan.AllRules, 0); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
}

func TestPairs_CostLittleMoreThanListing(t *testing.T) {
	g := write(t, graph.Empty(), "CREATE (h:H) WITH h UNWIND range(0, 1999) AS i CREATE (h)-[:K]->(:P {v: i % 3})")
	const match = "MATCH (a)<-[:K]-(h:H)-[:K]->(c) WHERE a <> c "
	if _, got := hits(t, g, match+"RETURN DISTINCT h LIMIT 1"); got > 100 {
		t.Errorf("one match takes %d hits", got)
	}
	if _, got := hits(t, g, match+"AND a.v > 5 AND any(i IN range(9, 99) WHERE c.v = i) RETURN count(*)"); got > 20_000 {
		t.Errorf("a loop behind a filter that passes nothing takes %d hits", got)
	}
	if _, got := hits(t, g, match+"AND a.v > 5 AND COUNT { (c)--()--(y) WHERE y.v = c.v } > 0 RETURN count(*)"); got > 20_000 {
		t.Errorf("a subquery behind a filter that passes nothing takes %d hits", got)
	}
}

func TestLookAhead_KeepsWhatTheConditionsAccept(t *testing.T) {
	g := write(t, graph.Empty(), `CREATE (h:H) WITH h UNWIND range(1, 100) AS i UNWIND [0, -0.0, 1, 1.0, 1.5, -1, 0.0 / 0.0, 1.0 / 0.0, -1.0 / 0.0, '1', [1], true, null] AS v
		CREATE (h)-[:R]->(:P {v: v, w: v, i: i})`)
	g = write(t, write(t, g, "CREATE INDEX FOR (p:P) ON (p.v)"), "CREATE INDEX FOR (p:P) ON (p.i)")
	queries := []string{"MATCH (h:H)-->(p:P) RETURN h, count(p.v)", "MATCH (h:H)-->(p:P) RETURN h, count(p.i)"}
	for _, match := range []string{"(p:P)", "(:H)-->(p)", "(:H)-[*]->(p)"} {
		for _, condition := range []string{"v > 0", "v >= 1", "v < 1", "v <= 0", "w = 1", "w = '1'"} {
			queries = append(queries, "MATCH "+match+" WHERE p."+condition+" RETURN DISTINCT id(p)")
		}
	}
	for _, query := range queries {
		want, _ := answer(t, g, query, 0, 0)
		if got, _ := answer(t, g, query, plan.AllRules, 0); got != want {
			t.Errorf("%s: got %.80s, want %.80s", query, got, want)
		}
	}
}
