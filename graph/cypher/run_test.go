package cypher_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

func readWith(ctx context.Context, t *testing.T, g *graph.Graph, text string, options cypher.Options) (string, error) {
	t.Helper()
	var out lines
	_, err := cypher.Read(ctx, mustPrepare(t, text), g, options, &out)
	return out.String(), err
}

func TestRead_LimitOfRows(t *testing.T) {
	options := cypher.Options{Limits: cypher.Limits{MaxRows: 3}}
	if _, err := readWith(t.Context(), t, graph.Empty(), `UNWIND range(1, 3) AS x RETURN x`, options); err != nil {
		t.Fatal(err)
	}
	_, err := readWith(t.Context(), t, graph.Empty(), `UNWIND range(1, 4) AS x RETURN x`, options)
	var limit *cypher.LimitError
	if !errors.As(err, &limit) || limit.Limit != "rows" || limit.Value != 3 {
		t.Fatalf("got the error %v, want the limit of 3 rows", err)
	}
}

func TestRead_LimitOfMemory(t *testing.T) {
	g := write(t, graph.Empty(), nil, `UNWIND range(1, 1000) AS x CREATE (:N {x: x, s: 'a text of some length, to weigh something'})`)
	options := cypher.Options{Limits: cypher.Limits{MaxMemoryBytes: 1 << 20}}
	for _, text := range []string{
		`MATCH (a:N), (b:N) RETURN collect(a.s + b.s) AS list`,
		`MATCH (a:N), (b:N) RETURN a.x, b.x ORDER BY a.x + b.x`,
		`MATCH (a:N), (b:N) RETURN DISTINCT a.x, b.x`,
		`MATCH (a:N), (b:N) RETURN a.x, b.x, count(*) AS n`,
		`RETURN range(1, 60000000) AS list`,
		`RETURN [x IN range(1, 20000) | [y IN range(1, 20000) | y]] AS list`,
		`RETURN reduce(s = 'x', i IN range(1, 40) | s + s) AS s`,
		`RETURN reduce(s = [1], i IN range(1, 40) | s + s) AS s`,
		`CALL apoc.cypher.run('MATCH (a:N), (b:N) RETURN a.s + b.s AS s', {}) YIELD value RETURN collect(value) AS list`,
		`CALL apoc.cypher.run('MATCH (a:N), (b:N) RETURN a.s + b.s AS s ORDER BY s', {}) YIELD value RETURN count(value) AS n`,
		`MATCH (a:N) WITH collect(a.s) AS held UNWIND range(1, 100) AS i CALL apoc.cypher.run('UNWIND range(1, 40000) AS x RETURN collect(x) AS l', {}) YIELD value RETURN held, count(value) AS n`,
		`RETURN apoc.cypher.runFirstColumnMany('UNWIND range(1, 10000000) AS x RETURN x', {}) AS list`,
	} {
		_, err := readWith(t.Context(), t, g, text, options)
		var limit *cypher.LimitError
		if !errors.As(err, &limit) || limit.Limit != "memory" {
			t.Errorf("%s: got the error %v, want the memory limit", text, err)
		}
	}
	for _, text := range []string{
		`MATCH (a:N) UNWIND range(1, 1000) AS i WITH a.s AS s RETURN count(*) AS n`,
		`UNWIND range(1, 2000) AS i CALL apoc.cypher.run('MATCH (a:N) RETURN collect(a.s) AS s', {}) YIELD value RETURN count(*) AS n`,
	} {
		if _, err := readWith(t.Context(), t, g, text, options); err != nil {
			t.Errorf("%s: rows that are not kept must not count: %v", text, err)
		}
	}
}

// TestRead_LimitsEachValue checks that no value can grow without limit, however it grows and however much memory there
// is: code that walks through a value is recursive, and copying one cannot be interrupted.
func TestRead_LimitsEachValue(t *testing.T) {
	grow := func(by string) string {
		return `RETURN size(toString(size([reduce(a = [], i IN range(1, 100000) | ` + by + `)]))) AS n`
	}
	for text, limit := range map[string]string{
		grow(`[a]`):                         "nesting",
		grow(`[1, a, 2]`):                   "nesting",
		grow(`{a: a}`):                      "nesting",
		grow(`[{a: a}]`):                    "nesting",
		grow(`[x IN [a] | [x]]`):            "nesting",
		grow(`[x IN [[a]] | x]`):            "nesting",
		grow(`[a] + a[..1]`):                "value bytes",
		grow(`[a, a]`):                      "value bytes",
		grow(`{a: a, b: a}`):                "value bytes",
		grow(`CASE WHEN true THEN [a] END`): "nesting",
		grow(`coalesce([a], 1)`):            "nesting",
		grow(`head([[a]])`):                 "nesting",
		grow(`tail([1, a])`):                "nesting",
		grow(`COLLECT { RETURN a }`):        "nesting",
		grow(`properties({a: a})`):          "nesting",
		`RETURN size(reduce(s = 'x', i IN range(1, 40) | s + s)) AS n`:                          "text bytes",
		`RETURN size(reduce(s = 'x', i IN range(1, 40) | replace(s, 'x', 'xxxx'))) AS n`:        "text bytes",
		`WITH [] AS a ` + strings.Repeat(`WITH collect(a) AS a `, 1100) + `RETURN size(a) AS n`: "nesting",
	} {
		_, err := readWith(t.Context(), t, graph.Empty(), text, cypher.Options{Limits: anyMemory})
		var reached *cypher.LimitError
		if !errors.As(err, &reached) || reached.Limit != limit {
			t.Errorf("%.100s: got the error %v, want the limit %q", text, err, limit)
		}
	}
	if got, err := readWith(t.Context(), t, graph.Empty(), `RETURN size(reduce(a = [], i IN range(1, 900) | [a])) AS n`, cypher.Options{}); err != nil || !strings.Contains(got, "1") {
		t.Errorf("900 levels: got %q, %v, want 1", got, err)
	}
}

func TestRead_RefusesToWrite(t *testing.T) {
	_, err := readWith(t.Context(), t, graph.Empty(), `CREATE ()`, cypher.Options{})
	if _, ok := errors.AsType[*cypher.Error](err); !ok {
		t.Fatalf("got the error %v, want one that refuses to write", err)
	}
}

func TestRead_SharedByGoroutines(t *testing.T) {
	g := people(t, 300)
	q := mustPrepare(t, `MATCH (p:Person {id: $id})-[:KNOWS]->(f) WHERE exists { (f)-->() } RETURN collect(f.id) AS ids, count(*) AS n`)
	want := make([]string, 50)
	run := func(id int) (string, error) {
		var out lines
		_, err := cypher.Read(context.Background(), q, g, cypher.Options{Parameters: named(map[string]value.Value{"id": value.Int(int64(id))})}, &out)
		return out.String(), err
	}
	for id := range want {
		var err error
		if want[id], err = run(id); err != nil {
			t.Fatal(err)
		}
	}
	var wait sync.WaitGroup
	for range 4 {
		wait.Go(func() {
			for id := range want {
				if got, err := run(id); err != nil || got != want[id] {
					t.Errorf("id %d: got %q, %v, want %q", id, got, err, want[id])
				}
			}
		})
	}
	wait.Wait()
}

// TestQuery_PlanFitsOtherGraphs runs a prepared query on graphs with and without its index.
func TestQuery_PlanFitsOtherGraphs(t *testing.T) {
	indexed := write(t, graph.Empty(), nil, `CREATE INDEX FOR (n:N) ON (n.x)`, `UNWIND range(1, 9) AS x CREATE (:N {x: x})`)
	plain := write(t, graph.Empty(), nil, `CREATE INDEX FOR (n:M) ON (n.y)`, `UNWIND range(1, 9) AS x CREATE (:N {x: x})`)
	q := mustPrepare(t, `MATCH (n:N) WHERE n.x IN [3, 4] OR n.x = 5 MATCH (m:N {x: n.x}) RETURN m.x AS x ORDER BY x`)
	for _, g := range []*graph.Graph{indexed, plain, indexed} {
		var out lines
		if _, err := cypher.Read(t.Context(), q, g, cypher.Options{}, &out); err != nil || out.String() != "x\n3\n4\n5\n" {
			t.Fatalf("got %q, %v, want the rows 3, 4 and 5", out.String(), err)
		}
	}
}

func TestQuery_Kind(t *testing.T) {
	for text, want := range map[string]cypher.Kind{
		`MATCH (n) RETURN n`: cypher.KindRead, `CREATE ()`: cypher.KindWrite, `SHOW INDEXES`: cypher.KindSchemaRead,
		`DROP INDEX a`: cypher.KindSchemaWrite, `EXPLAIN CREATE ()`: cypher.KindRead,
		`MATCH (n) CALL { WITH n SET n.x = 1 } RETURN n`: cypher.KindWrite, `CALL db.labels()`: cypher.KindRead,
		`CALL apoc.cypher.run('CREATE ()', {})`: cypher.KindRead, `CALL apoc.cypher.doIt('RETURN 1', {})`: cypher.KindWrite,
		`CALL apoc.when(true, 'CREATE ()')`: cypher.KindRead, `RETURN COUNT { CALL db.labels() YIELD label } AS n`: cypher.KindRead,
	} {
		q := mustPrepare(t, text)
		if q.Kind() != want || q.Writes() != (want == cypher.KindWrite || want == cypher.KindSchemaWrite) {
			t.Errorf("%s: kind %d, writes: %t, want kind %d", text, q.Kind(), q.Writes(), want)
		}
	}
}

func TestQuery_Parameters(t *testing.T) {
	q := mustPrepare(t, `MATCH (n {x: $b}) WHERE n.y = $a RETURN n LIMIT $b`)
	if got := strings.Join(q.Parameters(), " "); got != "a b" {
		t.Fatalf("got the parameters %q, want %q", got, "a b")
	}
	options := cypher.Options{
		Parameters: value.NewMap([]string{"a", "b"}, []value.Value{value.Int(1), value.Int(2)}),
		Now:        time.Date(2026, 11, 24, 1, 2, 3, 0, time.UTC),
	}
	if out, err := readWith(t.Context(), t, graph.Empty(), `RETURN $a + $b AS sum, toString(datetime()) AS now`, options); err != nil || out != "sum | now\n3 | \"2026-11-24T01:02:03Z\"\n" {
		t.Fatalf("got %q, %v, want the sum 3 and the time in Options.Now", out, err)
	}
}

func TestQuery_Builtins(t *testing.T) {
	g := write(t, graph.Empty(), nil, `CREATE (:B {y: 1})-[:R {x: 1}]->(:A)`)
	for text, want := range map[string]string{
		`CALL db.labels()`: "label\n\"A\"\n\"B\"\n", `CALL db.relationshipTypes() YIELD relationshipType AS t RETURN t`: "t\n\"R\"\n",
		`CALL db.propertyKeys`: "propertyKey\n\"x\"\n\"y\"\n",
	} {
		if out, err := readWith(t.Context(), t, g, text, cypher.Options{}); err != nil || out != want {
			t.Errorf("%s: got %q, %v, want %q", text, out, err, want)
		}
	}
}

func TestQuery_SeedDecidesRandomNumbers(t *testing.T) {
	ask := func(seed uint64) string {
		out, err := readWith(t.Context(), t, graph.Empty(), `RETURN rand() AS a, rand() AS b, randomUUID() AS c`, cypher.Options{Seed: seed})
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	if first := ask(1); first != ask(1) || first == ask(2) {
		t.Fatal("random numbers do not depend on the seed alone")
	}
}

func TestCache_HasAMaximumSize(t *testing.T) {
	c := cypher.NewCache(80 << 10)
	first, err := c.Prepare(`RETURN 0 AS x`)
	if err != nil {
		t.Fatal(err)
	}
	if again, _ := c.Prepare(`RETURN 0 AS x`); again != first {
		t.Fatal("the second Prepare does not return the cached query")
	}
	for i := range 100 {
		if _, err := c.Prepare(fmt.Sprintf(`RETURN %d AS x`, i)); err != nil {
			t.Fatal(err)
		}
	}
	if n := c.Len(); n == 0 || n > 10 {
		t.Fatalf("%d queries are cached, want 1 to 10", n)
	}
	if _, err := c.Prepare(`RETURN`); err == nil {
		t.Fatal("an invalid query is prepared without an error")
	}
	if _, err := cypher.NewCache(0).Prepare(`RETURN 1`); err != nil {
		t.Fatal(err)
	}
}

// A condition with rand() is drawn for each match, however few of the pattern's variables it names.
func TestRead_DrawsARandomConditionForEachMatch(t *testing.T) {
	draft := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	fill, err := cypher.Prepare(`CREATE (a:Hub {share: 0.5}) FOREACH (i IN range(1, 200) | CREATE (a)-[:TO]->(:Leaf))`)
	if err == nil {
		_, err = cypher.Write(t.Context(), fill, draft, cypher.Options{}, &lines{})
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, match := range []string{`(b:Leaf) WHERE rand() < 0.5`, `(a:Hub)-->(b) WHERE rand() < a.share`} {
		out, err := readWith(t.Context(), t, draft.Graph(), `MATCH `+match+` RETURN b`, cypher.Options{Seed: 1})
		if rows := strings.Count(out, "\n"); err != nil || rows < 70 || rows > 130 {
			t.Errorf("%s: %d rows, %v; want about 100", match, rows, err)
		}
	}
}
