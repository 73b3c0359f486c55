package cypher_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

// memoryPacer records the most memory that was reported to it.
type memoryPacer struct{ most int64 }

func (p *memoryPacer) Pace(_ uint64, memory int64) error {
	p.most = max(p.most, memory)
	return nil
}

func (p *memoryPacer) Over() {}

// TestLimits_CountEverythingInARow checks that lists which each fit the limit exceed it together, wherever they are in
// the row.
func TestLimits_CountEverythingInARow(t *testing.T) {
	const list, more = `range(1, 100000)`, 20 // 2.4 MB each
	for name, text := range map[string]string{
		"columns":          `WITH ` + list + ` AS a` + repeated(more, `, `+list+` AS a#`) + ` RETURN 1 AS n`,
		"columns in turn":  `WITH ` + list + ` AS a` + repeated(more, ` WITH *, `+list+` AS a#`) + ` RETURN 1 AS n`,
		"items of a list":  `RETURN size([` + list + repeated(more, `, `+list) + `]) AS n`,
		"entries of a map": `WITH {a: ` + list + repeated(more, `, a#: `+list) + `} AS m RETURN 1 AS n`,
		"a comprehension":  `RETURN size([x IN range(1, 20) | ` + list + `]) AS n`,
		"reduce":           `RETURN size(reduce(a = [], x IN range(1, 20) | a + [` + list + `])) AS n`,
		"nested, sorted":   `UNWIND range(1, 20) AS i WITH i, {l: ` + list + `} AS m ORDER BY -i RETURN size(m.l) AS n`,
		"nested, distinct": `UNWIND range(1, 20) AS i WITH DISTINCT [[i], ` + list + `] AS m RETURN size(m) AS n`,
		"collected":        `UNWIND range(1, 20) AS i RETURN size(collect(` + list + `)) AS n`,
		"distinct lists":   `UNWIND range(1, 20) AS i RETURN count(DISTINCT [i, ` + list + `]) AS n`,
		"an inner query":   `RETURN size(apoc.cypher.runFirstColumnMany('UNWIND range(1, 20) AS i RETURN ` + list + `', {})) AS n`,
		"a list to unwind": `UNWIND [` + list + repeated(more, `, `+list) + `] AS l RETURN size(l) AS n`,
	} {
		_, err := readWith(t.Context(), t, graph.Empty(), text, cypher.Options{Limits: cypher.Limits{MaxMemoryBytes: 16 << 20}})
		var limit *cypher.LimitError
		if !errors.As(err, &limit) || limit.Limit != "memory" {
			t.Errorf("%s: got the error %v, want the memory limit", name, err)
		}
	}
}

// The database stores a label once, but each combination of labels has its text.
func TestLimits_CountTheTypesOfNodes(t *testing.T) {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	for i := range 500 {
		if _, err := d.CreateNode([]string{strings.Repeat("a", 16_000), strings.Repeat("b", i+1)}, nil); err != nil {
			t.Fatal(err)
		}
	}
	const query = "CALL db.schema.nodeTypeProperties() YIELD nodeType RETURN count(*) AS n"
	_, err := readWith(t.Context(), t, d.Graph(), query, cypher.Options{Limits: cypher.Limits{MaxMemoryBytes: 4 << 20}})
	if limit, ok := errors.AsType[*cypher.LimitError](err); !ok || limit.Limit != "memory" {
		t.Errorf("got the error %v, want the memory limit", err)
	}
}

// TestLimits_ReleaseMemory checks that memory for one row, item or step is released before the next one.
func TestLimits_ReleaseMemory(t *testing.T) {
	const list = `range(1, 10000)` // 240 KB
	for _, text := range []string{
		`UNWIND range(1, 200) AS i WITH i, ` + list + ` AS l RETURN sum(size(l)) AS n`,
		`UNWIND range(1, 200) AS i WITH i WHERE size(` + list + `) > i RETURN count(i) AS n`,
		`UNWIND range(1, 200) AS i UNWIND [` + list + `] AS l RETURN count(*) AS n`,
		`RETURN size([x IN range(1, 200) | size(` + list + `)]) AS n`,
		`RETURN all(x IN range(1, 200) WHERE size(` + list + `) > x) AS n`,
		`RETURN reduce(s = 0, x IN range(1, 200) | s + size(` + list + `)) AS n`,
		`RETURN size(reduce(s = '', x IN range(1, 20000) | s + 'x')) AS n`,
		`UNWIND range(1, 200) AS i WITH i ORDER BY size(` + list + `) RETURN count(i) AS n`,
		`UNWIND range(1, 200) AS i CALL { RETURN size(` + list + `) AS s } RETURN sum(s) AS n`,
		`WITH ` + list + ` AS l` + strings.Repeat(` WITH l`, 200) + ` RETURN size(l) AS n`,
		`WITH ` + list + ` AS l` + strings.Repeat(` WITH tail(l) AS l`, 200) + ` RETURN size(l) AS n`,
	} {
		if _, err := readWith(t.Context(), t, graph.Empty(), text, cypher.Options{Limits: cypher.Limits{MaxMemoryBytes: 4 << 20}}); err != nil {
			t.Errorf("%.150s: unexpected error: %v", text, err)
		}
	}
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	q := mustPrepare(t, `UNWIND range(1, 400) AS i CREATE (n:X {l: size(range(1, 10000))}) SET n.m = size(range(1, 10000)), n += {l: tail(range(1, 100))}`)
	if _, err := cypher.Write(t.Context(), q, d, cypher.Options{Limits: cypher.Limits{MaxMemoryBytes: 4 << 20}}, &discard{}); err != nil {
		t.Errorf("properties: unexpected error: %v", err)
	}
}

// TestLimits_ReportLargeAllocationsInAdvance checks that the Pacer, which manages the node's memory, learns of a large
// allocation before it is made.
func TestLimits_ReportLargeAllocationsInAdvance(t *testing.T) {
	p := &memoryPacer{}
	if _, err := readWith(t.Context(), t, graph.Empty(), `RETURN size(range(1, 1000000)) AS n`, cypher.Options{Pacer: p}); err != nil {
		t.Fatal(err)
	}
	if p.most < 24_000_000 {
		t.Errorf("the pacer was told of at most %d bytes, want at least 24000000", p.most)
	}
}

// TestLimits_HeldRowsCountWhatTheyNeed runs within the memory of the smallest plan.
func TestLimits_HeldRowsCountWhatTheyNeed(t *testing.T) {
	const shared = `WITH [i IN range(1, 3000) | {id: i}] AS rows UNWIND rows AS row `
	const unread = `UNWIND range(1, 400) AS i WITH i, range(i, 10000) AS list ` // 240 KB for each row
	g := write(t, graph.Empty(), nil, `CREATE INDEX FOR (n:Item) ON (n.id)`, `UNWIND range(1, 3000) AS i CREATE (:Item {id: i})`)
	for _, text := range []string{
		shared + `MERGE (n:Item {id: row.id}) SET n.seen = true RETURN count(*)`,
		shared + `MERGE (n:Item {id: row.id}) SET n.of = size(rows) RETURN sum(size(rows))`,
		shared + `WITH * ORDER BY -row.id RETURN sum(size(rows))`,
		shared + `WITH * ORDER BY -row.id LIMIT 900 RETURN sum(size(rows))`,
		shared + `WITH row, {all: rows} AS m CREATE () RETURN sum(size(m.all))`,
		`WITH [range(1, 5000), range(2, 5000)] AS two UNWIND range(1, 1000) AS i UNWIND two AS list CREATE () RETURN sum(size(list))`,
		`WITH range(1, 5000) AS list UNWIND range(1, 700) AS i WITH DISTINCT list, i RETURN count(*)`,
		`MATCH (n:Item) WITH collect(n) AS items UNWIND items AS n SET n.seen = 2 RETURN count(*)`,
		unread + `CREATE ({n: size(list)}) WITH * RETURN sum(i)`,
		unread + `ORDER BY size(list) RETURN sum(i)`,
	} {
		d := graph.NewDraft(g, graph.VersionID{Term: 2, Sequence: 1}, graph.DraftLimits{})
		if _, err := cypher.Write(t.Context(), mustPrepare(t, text), d, cypher.Options{}, &discard{}); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
	d := graph.NewDraft(g, graph.VersionID{Term: 2, Sequence: 1}, graph.DraftLimits{})
	_, err := cypher.Write(t.Context(), mustPrepare(t, unread+`CREATE () RETURN sum(size(list))`), d, cypher.Options{}, &discard{})
	if limit, ok := errors.AsType[*cypher.LimitError](err); !ok || limit.Limit != "memory" {
		t.Errorf("a list for each row that is read later: got the error %v, want the memory limit", err)
	}
}
