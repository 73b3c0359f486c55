package cypher_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

// hostile holds queries that would run for minutes or use gigabytes, each in a different part of the evaluator.
var hostile = []struct{ name, text string }{
	{"unwind", `UNWIND range(1, 2000000) AS a UNWIND range(1, 2000000) AS b WITH a + b AS c WHERE c < 0 RETURN c`},
	{"cartesian product", `MATCH (a), (b), (c), (d) RETURN count(*) AS n`},
	{"filtered product", `MATCH (a), (b), (c), (d), (e) WITH a, e WHERE a.i + e.i < 0 RETURN a`},
	{"sorted join", `MATCH (a), (b), (c), (d), (e) WHERE a.i + b.i + d.i = c.i - e.i RETURN a ORDER BY b.i DESC`},
	{"paths of any length", `MATCH (a)-[*]->(b) RETURN count(*) AS n`},
	{"paths", `MATCH p = (a:P {i: 0})-[:R*1..30]-(b) RETURN count(p) AS n`},
	{"paths to a known node", `MATCH p = (a:P {i: 0})-[:R*1..30]->(b:P {i: 7}) RETURN count(p) AS n`},
	{"all shortest paths", `UNWIND range(1, 500000) AS i MATCH (a:P {i: 0}), (b:P {i: i % 60}) WHERE a <> b MATCH p = allShortestPaths((a)-[:R*]-(b)) RETURN sum(length(p)) AS n`},
	{"collect", `UNWIND range(1, 2000000) AS i RETURN size(collect(i)) AS n`},
	{"collect of lists", `UNWIND range(1, 100000) AS i RETURN size(collect(range(1, 100000))) AS n`},
	{"sort", `UNWIND range(1, 2000000) AS i RETURN i ORDER BY i % 1000, -i`},
	{"sort of texts", `UNWIND range(1, 2000000) AS i WITH toString(i) AS s RETURN s ORDER BY reverse(s)`},
	{"distinct", `UNWIND range(1, 2000000) AS i RETURN count(DISTINCT i % 2000000) AS n`},
	{"groups", `UNWIND range(1, 2000000) AS i RETURN i % 2000000 AS g, count(*) AS n`},
	{"percentile", `UNWIND range(1, 2000000) AS i RETURN percentileCont((i * 7919) % 1000003, 0.5) AS n`},
	{"percentiles", `UNWIND range(1, 2000000) AS i RETURN i % 2 AS g, percentileDisc((i * 7919) % 1000003, 0.5) AS n`},
	{"comprehension", `RETURN size([x IN range(1, 2000000) WHERE x % 7 = 0 | x * x]) AS n`},
	{"nested comprehensions", `RETURN size([x IN range(1, 100000) | size([y IN range(1, 100000) | x * y])]) AS n`},
	{"quantifier", `MATCH (a) WHERE all(x IN range(1, 2000000) WHERE x > 0) RETURN a`},
	{"reduce", `RETURN reduce(s = 0, x IN range(1, 2000000) | s + x % 3) AS n`},
	{"reduce of texts", `RETURN size(reduce(s = '', x IN range(1, 2000000) | s + 'x')) AS n`},
	{"in a long list", `WITH range(1, 2000000) AS l UNWIND range(1, 1000000) AS x WITH x WHERE -x IN l RETURN count(*) AS n`},
	{"equality of long lists", `WITH range(1, 2000000) AS l, range(1, 2000000) AS k UNWIND range(1, 1000000) AS x WITH x WHERE l <> k RETURN count(*) AS n`},
	{"order of long lists", `WITH range(1, 2000000) AS l, range(1, 2000000) AS k UNWIND range(1, 1000000) AS x WITH x WHERE l < k RETURN count(*) AS n`},
	{"distinct long lists", `WITH range(1, 1000000) AS l UNWIND range(1, 1000000) AS x RETURN count(DISTINCT l) AS n`},
	{"long texts", `WITH reduce(s = 'x', i IN range(1, 22) | s + s) AS t UNWIND range(1, 1000000) AS x WITH x WHERE t CONTAINS 'y' RETURN count(*) AS n`},
	{"text replaced", `WITH reduce(s = 'x', i IN range(1, 22) | s + s) AS t UNWIND range(1, 1000000) AS x RETURN sum(size(replace(t, 'xx', 'yy'))) AS n`},
	{"size of a text", `WITH reduce(s = 'é', i IN range(1, 21) | s + s) AS t UNWIND range(1, 1000000) AS x RETURN sum(size(t)) AS n`},
	{"a regular expression", `WITH reduce(s = 'x', i IN range(1, 22) | s + s) AS t UNWIND range(1, 1000000) AS x WITH x WHERE t =~ '(x|xx)*y' RETURN count(*) AS n`},
	{"exists", `UNWIND range(1, 2000000) AS i MATCH (a) WHERE NOT EXISTS { MATCH (a)-[:R*1..12]->(b:Q) } RETURN count(a) AS n`},
	{"pattern comprehension", `MATCH (a) RETURN size([(a)-[:R*1..12]-(b) | b]) AS n`},
	{"subquery", `UNWIND range(1, 500000) AS i CALL { MATCH (a), (b), (c) RETURN count(*) AS n } RETURN sum(n) AS n`},
	{"a query in a procedure", `CALL apoc.cypher.run('MATCH (a), (b), (c), (d), (e) RETURN count(*) AS n', {})`},
	{"queries in a function", `UNWIND range(1, 10000000) AS i RETURN count(apoc.cypher.runFirstColumnSingle('RETURN 1', {})) AS n`},
	{"union", `UNWIND range(1, 2000000) AS i RETURN i UNION UNWIND range(1, 2000000) AS i RETURN i`},
	{"optional", `UNWIND range(1, 2000000) AS i OPTIONAL MATCH (q:Q {i: i}) RETURN count(q) AS n`},
	{"create", `UNWIND range(1, 2000000) AS i CREATE (:X {i: i})`},
	{"merge", `UNWIND range(1, 2000000) AS i MERGE (:X {i: i % 100})`},
	{"set", `UNWIND range(1, 500000) AS i MATCH (a) SET a.x = i`},
	{"foreach", `FOREACH (x IN range(1, 2000000) | CREATE (:X))`},
}

// mesh returns a graph in which every node has six neighbours, so that the number of paths explodes.
func mesh(tb testing.TB) *graph.Graph {
	return write(tb, graph.Empty(), nil,
		`UNWIND range(0, 59) AS i CREATE (:P {i: i})`,
		`MATCH (a:P) UNWIND [1, 2, 3, 5, 8, 13] AS k MATCH (b:P {i: (a.i + k) % 60}) CREATE (a)-[:R]->(b)`)
}

// maxCancelLatency is what api/txn/running/doc.go promises; cancelAfter is how long a query runs before it is
// cancelled.
const (
	maxCancelLatency = time.Second
	cancelAfter      = 30 * time.Millisecond
)

// runHostile runs a query with limits and returns its error.
func runHostile(ctx context.Context, tb testing.TB, g *graph.Graph, text string, limits cypher.Limits) error {
	tb.Helper()
	q := mustPrepare(tb, text)
	d := graph.NewDraft(g, graph.VersionID{Term: 1, Sequence: g.Stamp().Sequence + 1}, graph.DraftLimits{MaxOperations: 1 << 30, MaxBytes: 1 << 30})
	var err error
	if q.Writes() {
		_, err = cypher.Write(ctx, q, d, cypher.Options{Limits: limits}, &discard{})
	} else {
		_, err = cypher.Read(ctx, q, g, cypher.Options{Limits: limits}, &discard{})
	}
	return err
}

// TestInterrupt_StopsEveryQuery checks that a query stops soon after its context ends, whatever it is doing. Kills,
// cancellations and the time limit all work this way. A busy machine gets three tries.
func TestInterrupt_StopsEveryQuery(t *testing.T) {
	g := mesh(t)
	for _, one := range hostile {
		t.Run(one.name, func(t *testing.T) {
			took := cancelLatency(t, g, one.text)
			for try := 1; try < 3 && took > maxCancelLatency; try++ {
				took = cancelLatency(t, g, one.text)
			}
			if took > maxCancelLatency {
				t.Errorf("the query runs for %v after its context has ended, want at most %v", took, maxCancelLatency)
			}
			t.Logf("stopped after %v", took)
		})
	}
}

// cancelLatency cancels a running query and returns how long it takes to stop.
func cancelLatency(t *testing.T, g *graph.Graph, text string) time.Duration {
	t.Helper()
	reason := errors.New("killed")
	ctx, cancel := context.WithCancelCause(t.Context())
	var ended time.Time
	timer := time.AfterFunc(cancelAfter, func() {
		ended = time.Now()
		cancel(reason)
	})
	defer timer.Stop()
	err := runHostile(ctx, t, g, text, cypher.Limits{MaxMemoryBytes: 96 << 20})
	var limit *cypher.LimitError
	switch {
	case errors.As(err, &limit) && limit.Limit == "memory":
		return 0 // it reached another limit first
	case !errors.As(err, &limit) || limit.Limit != "time" || !errors.Is(err, reason):
		t.Fatalf("got the error %v, want a time limit caused by %q", err, reason)
	}
	return time.Since(ended)
}

// TestLimits_AreNamed checks that rows and memory are limited in every part of the evaluator, and that the error names
// the limit.
func TestLimits_AreNamed(t *testing.T) {
	g := mesh(t)
	for _, one := range []struct{ name, text, limit string }{
		{"collect", `UNWIND range(1, 200000) AS i RETURN size(collect(i)) AS n`, "memory"},
		{"sort", `UNWIND range(1, 200000) AS i RETURN i ORDER BY -i`, "memory"},
		{"groups", `UNWIND range(1, 200000) AS i RETURN i, count(*) AS n`, "memory"},
		{"distinct", `UNWIND range(1, 200000) AS i WITH DISTINCT i AS d RETURN count(d) AS n`, "memory"},
		{"percentile", `UNWIND range(1, 200000) AS i RETURN percentileDisc(i, 0.5) AS n`, "memory"},
		{"a list", `RETURN size(range(1, 200000)) AS n`, "memory"},
		{"a text", `RETURN size(reduce(s = 'x', i IN range(1, 24) | s + s)) AS n`, "memory"},
		{"shortest paths", `MATCH (a:P {i: 0}), (b:P {i: 30}) MATCH p = allShortestPaths((a)-[:R*]-(b)) WITH collect(p) AS l UNWIND range(1, 4000) AS i RETURN collect([i, l]) AS n`, "memory"},
		{"paths", `MATCH (a:P {i: 0})-[:R*1..9]-(b) RETURN b.i AS n`, "rows"},
		{"a cartesian product", `MATCH (a), (b), (c) RETURN a.i AS n`, "rows"},
		{"rows", `UNWIND range(1, 5000) AS i RETURN i`, "rows"},
	} {
		err := runHostile(t.Context(), t, g, one.text, cypher.Limits{MaxMemoryBytes: 1 << 20, MaxRows: 1000})
		var limit *cypher.LimitError
		if !errors.As(err, &limit) || limit.Limit != one.limit || limit.Value == 0 {
			t.Errorf("%s: got the error %v, want the limit %q", one.name, err, one.limit)
		}
	}
}

// sortPacer counts the checkpoints during a sort: those before the first row is returned and without more memory in use
// than before.
type sortPacer struct {
	held    int64
	sorting int
}

func (p *sortPacer) Pace(rows uint64, memory int64) error {
	if rows == 0 && memory > 0 && memory == p.held {
		p.sorting++
	}
	p.held = memory
	return nil
}

func (p *sortPacer) Over() {}

// TestInterrupt_ASortHasCheckpoints checks that a sort has checkpoints while it orders its rows.
func TestInterrupt_ASortHasCheckpoints(t *testing.T) {
	q := mustPrepare(t, `UNWIND range(1, 50000) AS i RETURN i ORDER BY i % 1009, -i`)
	p := &sortPacer{}
	if _, err := cypher.Read(t.Context(), q, graph.Empty(), cypher.Options{Pacer: p, Limits: anyMemory}, &discard{}); err != nil {
		t.Fatal(err)
	}
	if p.sorting < 10 {
		t.Errorf("%d checkpoints while 50000 rows are sorted, want at least 10", p.sorting)
	}
}
