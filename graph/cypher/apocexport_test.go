package cypher_test

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/value"
)

func TestRun_APOCExport(t *testing.T) { scenarios(t, "apocexport.txt") }

// document joins the first column of all rows.
type document struct {
	strings.Builder
	rows int
}

func (*document) Columns([]string) error { return nil }

func (d *document) Row(_ *graph.Graph, row []value.Value) error {
	d.WriteString(row[0].Str())
	d.rows++
	return nil
}

func exported(t *testing.T, g *graph.Graph, text string, limits cypher.Limits) *document {
	t.Helper()
	var out document
	if _, err := cypher.Read(t.Context(), mustPrepare(t, text), g, cypher.Options{Limits: limits}, &out); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return &out
}

const hostileText = "a`b'c\"d\\e\\u0060\\u0022,;\n:commit\r\t// }) DETACH DELETE n /* é"

func hostileGraph(t *testing.T) *graph.Graph {
	return write(t, graph.Empty(), map[string]value.Value{"s": value.String(hostileText)},
		"CREATE CONSTRAINT `a``b` FOR (n:`U ``1`) REQUIRE (n.`k;`, n.id) IS UNIQUE",
		`CREATE CONSTRAINT typed FOR ()-[r:R]-() REQUIRE r.w IS :: INTEGER`,
		`CREATE FULLTEXT INDEX words FOR (n:A|B) ON EACH [n.text]`,
		"CREATE VECTOR INDEX near FOR (n:A) ON (n.v) OPTIONS {indexConfig: {`vector.dimensions`: 2}}",
		`CREATE POINT INDEX places FOR (n:A) ON (n.p)`,
		"CREATE (a:A:$($s) {text: $s, id: 1}), (b:`U ``1`:B {`k;`: $s, id: 2}), (c:`U ``1` {id: 3}), (d {id: 4}), (a)-[:$($s) {text: $s}]->(b), (b)-[:R {w: 1}]->(c), (d)-[:R]->(d)"+
			` SET a[$s] = [$s], d += {min: -9223372036854775808, floats: [1e300, -0.5, 1.0 / 0, -1.0 / 0], nan: 0.0 / 0, yes: true, none: [], p: point({latitude: 1, longitude: 2, height: 3}),
			v: vector([1, 2], 2, INTEGER8), d: date('2020-01-02'), t: time('10:00+01:00'), lt: localtime('10:00'), dt: datetime('2020-01-02T10:00[Europe/Paris]'),
			ldt: localdatetime('2020-01-02T10:00'), span: duration('P1M-2DT0.5S')}`)
}

func TestExport_CypherRecreatesTheGraph(t *testing.T) {
	contents := func(g *graph.Graph) (all string) {
		for _, text := range []string{
			`MATCH (n) RETURN coll.sort(labels(n)), properties(n), valueType(n.v) ORDER BY n.id`,
			`MATCH (a)-[r]->(b) RETURN a.id, type(r), properties(r), b.id ORDER BY a.id`,
			`SHOW INDEXES YIELD createStatement RETURN createStatement ORDER BY createStatement`,
			`SHOW CONSTRAINTS YIELD createStatement RETURN createStatement ORDER BY createStatement`,
		} {
			rows, err := readWith(t.Context(), t, g, text, cypher.Options{})
			if err != nil {
				t.Fatal(err)
			}
			all += rows
		}
		return all
	}
	g := hostileGraph(t)
	for _, options := range []string{
		"batchSize: 100", "batchSize: 1", "cypherFormat: 'updateAll'", "useOptimizations: {type: 'NONE'}", "useOptimizations: {type: 'none'}, cypherFormat: 'updateAll'",
	} {
		text := exported(t, g, "CALL apoc.export.cypher.all(null, {stream: true, format: 'plain', saveIndexNames: true, "+options+"}) YIELD cypherStatements RETURN *", cypher.Limits{}).String()
		var statements []string
		for reader := parse.NewScriptReader(strings.NewReader(text)); ; {
			s, err := reader.Next()
			if errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				t.Fatal(err)
			}
			statements = append(statements, s.Text)
		}
		if got, want := contents(write(t, graph.Empty(), nil, statements...)), contents(g); got != want {
			t.Errorf("%s: the script\n%s\nmakes\n%s\nwant\n%s", options, text, got, want)
		}
	}
}

func TestExport_CSVAndJSONKeepText(t *testing.T) {
	g := hostileGraph(t)
	for _, quotes := range []string{"always", "ifNeeded"} {
		reader := csv.NewReader(strings.NewReader(exported(t, g, "CALL apoc.export.csv.all(null, {stream: true, delim: ';', quotes: '"+quotes+"'}) YIELD data RETURN *", cypher.Limits{}).String()))
		reader.Comma = ';'
		rows, err := reader.ReadAll()
		if err != nil || len(rows) != 8 {
			t.Fatalf("%s: got %q, %v", quotes, rows, err)
		}
		if !slices.Contains(rows[0], hostileText) || !slices.Contains(rows[1], hostileText) {
			t.Errorf("%s: got %q", quotes, rows[:2])
		}
	}
	for _, shape := range []string{"ARRAY_JSON", "JSON", "JSON_ID_AS_KEYS"} {
		text := exported(t, g, "CALL apoc.export.json.all(null, {stream: true, batchSize: 2, jsonFormat: '"+shape+"'}) YIELD data RETURN *", cypher.Limits{}).String()
		if !json.Valid([]byte(text)) {
			t.Errorf("%s: got %s", shape, text)
		}
	}
}

func TestExport_NeedsTheMemoryOfOneBatch(t *testing.T) {
	g := write(t, graph.Empty(), nil, `UNWIND range(1, 505) AS i CREATE (:N {text: apoc.text.repeat('x', 2000)})`)
	const config = "null, {stream: true, batchSize: 10})"
	for _, call := range []string{
		"json.all(" + config + " YIELD data", "csv.all(" + config + " YIELD data", "cypher.all(" + config + " YIELD cypherStatements",
		"json.query('MATCH (n) RETURN n', " + config + " YIELD data", "csv.query('MATCH (n) RETURN n', " + config + " YIELD data",
		"cypher.query('MATCH (n) RETURN n', " + config + " YIELD cypherStatements",
	} {
		if got := exported(t, g, "CALL apoc.export."+call+" RETURN *", cypher.Limits{MaxMemoryBytes: 400 << 10}); got.rows != 51 || got.Len() < 505*2000 {
			t.Errorf("%s: got %d bytes in %d rows", call, got.Len(), got.rows)
		}
	}
}

// turns counts the time during which a run holds a turn.
type turns struct {
	since time.Time
	held  time.Duration
}

func (p *turns) Pace(uint64, int64) error {
	if p.since.IsZero() {
		p.since = time.Now()
	}
	return nil
}

func (p *turns) Over() {
	if !p.since.IsZero() {
		p.held, p.since = p.held+time.Since(p.since), time.Time{}
	}
}

func TestSleep_HoldsNoTurnAndEndsWithItsQuery(t *testing.T) {
	for _, c := range []struct {
		text  string
		takes time.Duration
		fails string
	}{
		{`CALL apoc.util.sleep(2550)`, 2550 * time.Millisecond, ""},
		{`CALL apoc.util.sleep(-1)`, 0, ""},
		{`CALL apoc.util.sleep(9223372036854775807)`, 5010 * time.Millisecond, "time limit"},
		{`CREATE () WITH 1 AS a CALL apoc.util.sleep(1000) RETURN a`, time.Second, ""},
		{`UNWIND [1, 2] AS a CALL apoc.cypher.doIt('CALL apoc.util.sleep(600)', {}) YIELD value RETURN a`, 600 * time.Millisecond, "at most 1000 ms"},
		{`UNWIND [1, 2] AS a CALL () { CALL apoc.util.sleep(600) CREATE () } IN TRANSACTIONS OF 1 ROW`, 2400 * time.Millisecond, ""}, // Commits runs each batch twice
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 5010*time.Millisecond)
			defer cancel()
			var pacer turns
			var err error
			g, q, options, began := graph.Empty(), mustPrepare(t, c.text), cypher.Options{Pacer: &pacer}, time.Now()
			if q.InTransactions() {
				_, err = cypher.Transact(ctx, q, g, options, &cypher.Commits{Graph: g}, &lines{})
			} else {
				_, err = cypher.Write(ctx, q, graph.NewDraft(g, graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{}), options, &lines{})
			}
			if (err == nil) != (c.fails == "") || err != nil && !strings.Contains(err.Error(), c.fails) {
				t.Errorf("%s: got the error %v, want %q", c.text, err, c.fails)
			}
			if took := time.Since(began).Round(10 * time.Millisecond); took != c.takes || pacer.held > time.Millisecond {
				t.Errorf("%s: took %v with a turn for %v, want %v without one", c.text, took, pacer.held, c.takes)
			}
		})
	}
}
