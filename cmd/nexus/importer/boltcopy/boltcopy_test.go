package boltcopy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"
	"github.com/neo4j/neo4j-go-driver/v6/neo4j/dbtype"
)

// fakeSource answers as Neo4j or Memgraph do. Each node has a relationship to itself, with its own id.
type fakeSource struct {
	memgraph   bool
	id         string
	listings   map[string][]row
	nodes      []int64
	properties map[string]any
	// fail may end a page after some of its rows.
	fail  func(first, last int64, sent int) error
	seeks int64
}

func (f *fakeSource) run(_ context.Context, text string, parameters map[string]any, each func(*neo4j.Record) error) error {
	found := func(v any) error { return each(&neo4j.Record{Keys: []string{"found"}, Values: []any{v}}) }
	switch {
	case text == "SHOW VERSION" && f.memgraph:
		return nil
	case strings.HasPrefix(text, "CALL db.info"):
		return found(f.id)
	case strings.Contains(text, "CALL db.migrations."):
		return &neo4j.Neo4jError{Code: "Neo.ClientError.Procedure.ProcedureNotFound", Msg: "no such procedure"}
	case strings.Contains(text, "count("):
		return found(int64(len(f.nodes)))
	case strings.Contains(text, "collect(block)"):
		var blocks []any
		for _, id := range slices.Backward(f.nodes) {
			if !slices.Contains(blocks, any(id/blockIDs)) {
				blocks = append(blocks, id/blockIDs)
			}
		}
		return found(blocks)
	case strings.HasPrefix(text, "UNWIND"):
		return f.page(text, parameters["first"].(int64), parameters["last"].(int64), each)
	}
	rows, known := f.listings[text]
	if !known {
		return &neo4j.Neo4jError{Code: "Neo.ClientError.Statement.SyntaxError", Msg: "unknown command"}
	}
	for _, listed := range rows {
		var r neo4j.Record
		for key, v := range listed {
			r.Keys, r.Values = append(r.Keys, key), append(r.Values, v)
		}
		if err := each(&r); err != nil {
			return err
		}
	}
	return nil
}

func (f *fakeSource) page(text string, first, last int64, each func(*neo4j.Record) error) error {
	if f.memgraph && strings.Contains(text, "]->(b) WHERE id(e)") {
		return errors.New("this would scan all relationships for each id")
	}
	f.seeks += last - first + 1
	sent := 0
	for _, id := range f.nodes {
		if id < first || id > last {
			continue
		}
		if f.fail != nil {
			if err := f.fail(first, last, sent); err != nil {
				return err
			}
		}
		columns := []any{id, f.properties, []any{"A"}}
		if strings.Contains(text, "type(e)") {
			columns = []any{id, map[string]any{}, "R", id, id}
		}
		if err := each(&neo4j.Record{Values: columns}); err != nil {
			return err
		}
		sent++
	}
	return nil
}

func withoutSchema(nodes ...int64) *fakeSource {
	return &fakeSource{nodes: nodes, listings: map[string][]row{
		"SHOW INDEXES YIELD *": nil, "SHOW CONSTRAINTS YIELD *": nil, "SHOW INDEX INFO": nil, "SHOW CONSTRAINT INFO": nil, "SHOW TRIGGERS": nil,
	}}
}

// fakeTarget is an empty database with these indexes.
type fakeTarget []string

func (indexes fakeTarget) Query(_ context.Context, text string) ([]byte, error) {
	switch {
	case strings.HasPrefix(text, "SHOW INDEXES"):
		return json.Marshal([]any{indexes})
	case strings.HasPrefix(text, "SHOW"):
		return []byte("[[]]"), nil
	}
	return []byte("[0]"), nil
}

func open(t *testing.T, path string, asJSON bool) *Download {
	t.Helper()
	d, err := Open(path, asJSON, false)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// fetch completes a download, and returns its lines.
func fetch(t *testing.T, d *Download, f *fakeSource, existing ...string) []string {
	t.Helper()
	if err := d.Fetch(t.Context(), &Source{run: f.run}, fakeTarget(existing)); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(d.Path)
	if err != nil {
		t.Fatal(err)
	}
	return slices.Collect(strings.Lines(string(text)))
}

func newDownload(t *testing.T) *Download { return open(t, filepath.Join(t.TempDir(), "copy"), false) }

func wantEach(t *testing.T, what string, got []string, want ...string) {
	t.Helper()
	if !slices.EqualFunc(got, want, strings.Contains) {
		t.Errorf("%s: got\n%s\nwant lines with\n%s", what, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func lines(findings Findings) (texts []string) {
	for _, f := range findings {
		texts = append(texts, f.String())
	}
	return texts
}

func TestParseAddress_NeverRepeatsAPassword(t *testing.T) {
	for _, text := range []string{"neo4j://u:secret@h", "bolt://u:secret", "bolt://u:se/cret@h", "bolt://u:1/secret@h", "bolt://u:1?secret@h", "bolt://u:1#secret@h", "bolt://u:secret%@h"} {
		if _, err := ParseAddress(text); err == nil || strings.Contains(err.Error(), "cret") {
			t.Errorf("%s: got the error %v", text, err)
		}
	}
	got, err := ParseAddress("NEO4J+S://ada@[::1]:7688/movies?region=eu")
	if want := (Address{"neo4j+s://[::1]:7688?region=eu", "ada", "movies"}); got != want || err != nil {
		t.Errorf("got %v and %v, want %v", got, err, want)
	}
}

func TestFetch_PassesOverUnusedIDs(t *testing.T) {
	f := withoutSchema(0, blockIDs-1, blockIDs, 5*pageIDs+7, 1<<50)
	if got := fetch(t, newDownload(t), f); len(got) != 10 || f.seeks != 2*4*blockIDs {
		t.Errorf("got %d lines for %d seeks, want 10 for %d", len(got), f.seeks, 2*4*blockIDs)
	}
}

// TestFetch_GivesTheSameFileAfterEveryFailure ends pages after some rows, in ways that are repeated, that need a smaller page, and
// that end the run.
func TestFetch_GivesTheSameFileAfterEveryFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := withoutSchema()
		for id := range int64(300) {
			f.nodes = append(f.nodes, id*100)
		}
		f.properties = map[string]any{"m": map[string]any{}}
		clean := newDownload(t)
		want := fetch(t, clean, f)

		calls, broken := 0, errors.New("broken")
		f.fail = func(first, last int64, sent int) error {
			switch calls++; {
			case sent == 20:
				return &neo4j.Neo4jError{Code: "Neo.TransientError.General.MemoryPoolOutOfMemoryError"}
			case calls%37 == 0:
				return &neo4j.ConnectivityError{Inner: broken}
			case calls%331 == 0:
				return broken
			}
			return nil
		}
		path, runs := filepath.Join(t.TempDir(), "copy"), 1
		for ; open(t, path, false).Fetch(t.Context(), &Source{run: f.run}, fakeTarget{}) != nil; runs++ {
			if runs == 50 {
				t.Fatal("the download does not advance")
			}
		}
		d := open(t, path, false)
		if got := fetch(t, d, f); runs < 2 || !slices.Equal(got, want) || d.Read != clean.Read || !slices.Equal(d.Omitted, clean.Omitted) {
			t.Errorf("after %d runs: got %d lines, %v and %v; want %d, %v and %v", runs, len(got), d.Read, d.Omitted, len(want), clean.Read, clean.Omitted)
		}
	})
}

func TestFetch_ResumesOnlyTheSameCopy(t *testing.T) {
	d, f := newDownload(t), withoutSchema(1)
	fetch(t, d, f)
	f.id = "another"
	if err := open(t, d.Path, false).Fetch(t.Context(), &Source{run: f.run}, fakeTarget{}); err == nil {
		t.Error("another database went on with the download")
	}
	if _, err := Open(d.Path, true, false); err == nil {
		t.Error("another --as-json went on with the download")
	}
	if err := os.Truncate(d.Path, d.Size-1); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(d.Path, false, false); err == nil {
		t.Error("a file that was cut short was opened")
	}
}

func list(items ...any) []any { return items }

func TestFetch_ReadsNeo4jsSchema(t *testing.T) {
	listed := func(id int64, name, kind, entity string, labels, properties any, more ...any) row {
		r := row{"id": id, "name": name, "type": kind, "entityType": entity, "labelsOrTypes": labels, "properties": properties}
		for pair := range slices.Chunk(more, 2) {
			r[pair[0].(string)] = pair[1]
		}
		return r
	}
	config := func(settings map[string]any) any {
		return map[string]any{"indexConfig": settings, "indexProvider": "any-1.0"}
	}
	f := withoutSchema()
	f.listings["SHOW INDEXES YIELD *"] = []row{
		listed(0, "tokens", "LOOKUP", "RELATIONSHIP", nil, nil),
		listed(1, "old", "BTREE", "NODE", list("A"), list("a", "b c"), "uniqueness", "NONUNIQUE", "options", config(map[string]any{"spatial.cartesian.min": list(-1e6, -1e6)})),
		listed(2, "old unique", "BTREE", "NODE", list("B"), list("a"), "uniqueness", "UNIQUE"),
		listed(4, "key", "RANGE", "RELATIONSHIP", list("R"), list("a"), "owningConstraint", "key"),
		listed(6, "wo`rds", "FULLTEXT", "NODE", list("A", "B"), list("t"), "options", config(map[string]any{"fulltext.analyzer": "english", "fulltext.eventually_consistent": false})),
		listed(7, "plugin", "FULLTEXT", "NODE", list("C"), list("t"), "options", config(map[string]any{"fulltext.analyzer": "it's own"})),
		listed(8, "near", "VECTOR", "NODE", list("A"), list("v"), "options", config(map[string]any{"vector.dimensions": int64(3), "vector.similarity_function": "COSINE", "vector.newer": 1.5})),
		listed(9, "at", "POINT", "NODE", list("A"), list("p"), "options", config(map[string]any{"spatial.wgs-84.min": list(-180.0, -90.0)})),
		listed(10, "taken", "TEXT", "NODE", list("A"), list("t")),
		listed(11, "same", "RANGE", "NODE", list("S"), list("t")),
		listed(12, "future", "QUANTUM", "NODE", list("A"), list("t")),
	}
	f.listings["SHOW CONSTRAINTS YIELD *"] = []row{
		listed(3, "old unique", "UNIQUENESS", "NODE", list("B"), list("a")),
		listed(5, "key", "RELATIONSHIP_KEY", "RELATIONSHIP", list("R"), list("a")),
		listed(13, "needed", "NODE_PROPERTY_EXISTENCE", "NODE", list("A"), list("a")),
		listed(14, "typed", "NODE_PROPERTY_TYPE", "NODE", list("A"), list("a"), "propertyType", "STRING | LIST<STRING NOT NULL>"),
		listed(15, "hostile", "NODE_PROPERTY_TYPE", "NODE", list("A"), list("b"), "propertyType", "STRING MATCH (n) DELETE n"),
		listed(16, "implied", "NODE_LABEL_EXISTENCE", "NODE", list("A"), nil),
	}
	d := newDownload(t)
	wantEach(t, "file", fetch(t, d, f, "CREATE INDEX taken FOR (n:Other) ON (n.x)", "CREATE INDEX same FOR (n:S) ON (n.t)"),
		`"id":"0","statement":"CREATE LOOKUP INDEX `+"`tokens` IF NOT EXISTS FOR ()-[e]-() ON EACH type(e)",
		"CREATE RANGE INDEX `old` IF NOT EXISTS FOR (e:A) ON (e.a, e.`b c`)\"",
		`"id":"2","statement":"CREATE CONSTRAINT `+"`old unique` IF NOT EXISTS FOR (e:B) REQUIRE (e.a) IS UNIQUE",
		"FOR ()-[e:R]-() REQUIRE (e.a) IS RELATIONSHIP KEY",
		"`wo``rds` IF NOT EXISTS FOR (e:A|B) ON EACH [e.t] OPTIONS {indexConfig: {`fulltext.analyzer`: 'english', `fulltext.eventually_consistent`: false}}",
		"{`vector.dimensions`: 3, `vector.similarity_function`: 'COSINE'}",
		"{`spatial.wgs-84.min`: [-180.0, -90.0]}",
		"`same`",
		"IS NOT NULL",
		"IS :: STRING | LIST<STRING NOT NULL>")
	wantEach(t, "omitted", lines(d.Omitted), "QUANTUM", `"hostile"`, "NODE_LABEL_EXISTENCE", "`plugin`", "`taken`")
	wantEach(t, "notes", lines(d.Notes), "vector.newer")
}

func TestFetch_CopiesVectorIndexesWithFiltersAndTuning(t *testing.T) {
	listed := func(name, label string) row {
		return row{
			"name": name, "type": "VECTOR", "entityType": "NODE", "labelsOrTypes": list(label), "properties": list("v", "year", "a b"),
			"options": map[string]any{"indexConfig": map[string]any{"vector.quantization.type": "BINARY", "vector.default_search_expansion_factor": 3.0}},
		}
	}
	f := withoutSchema()
	f.listings["SHOW INDEXES YIELD *"] = []row{listed("plots", "A"), listed("known", "B")}
	d := newDownload(t)
	wantEach(t, "file", fetch(t, d, f, "CREATE VECTOR INDEX own FOR (n:B) ON n.v WITH [n.year, n.`a b`]"),
		"ON (e.v) WITH [e.year, e.`a b`] OPTIONS {indexConfig: {`vector.default_search_expansion_factor`: 3.0, `vector.quantization.type`: 'BINARY'}}")
	wantEach(t, "omitted", lines(d.Omitted))
	wantEach(t, "notes", lines(d.Notes), "has it already as `own`")
}

func TestFetch_KnowsAnExpiryRuleUnderAnotherName(t *testing.T) {
	f := withoutSchema()
	var existing []string
	for label, seconds := range map[string]int64{"Same": 60, "Longer": 120} {
		f.listings["SHOW INDEXES YIELD *"] = append(f.listings["SHOW INDEXES YIELD *"], row{
			"name": "theirs" + label, "type": "RANGE", "entityType": "NODE", "labelsOrTypes": list(label), "properties": list("seen"),
			"options": map[string]any{"indexConfig": map[string]any{"expiry.after": dbtype.Duration{Seconds: seconds}}},
		})
		existing = append(existing, "CREATE CONSTRAINT FOR (n:"+label+") REQUIRE n.seen IS :: ZONED DATETIME",
			"CREATE INDEX own"+label+" FOR (n:"+label+") ON n.seen OPTIONS {indexConfig: {`expiry.after`: duration('PT1M')}}")
	}
	d := newDownload(t)
	fetch(t, d, f, existing...)
	wantEach(t, "omitted", lines(d.Omitted), "theirsLonger")
	wantEach(t, "notes", lines(d.Notes), "has it already as `ownSame`")
}

func TestFetch_ListsASchemaThatItMayNotRead(t *testing.T) {
	d, f := newDownload(t), withoutSchema(1)
	delete(f.listings, "SHOW INDEXES YIELD *")
	fetch(t, d, f)
	wantEach(t, "omitted", lines(d.Omitted), "all indexes, which the source does not list")
}

func TestFetch_ReadsMemgraphsSchema(t *testing.T) {
	index := func(kind string, label, property any) row {
		return row{"index type": kind, "label": label, "property": property}
	}
	constraint := func(kind string, properties any, dataType string) row {
		return row{"constraint type": kind, "label": "A", "properties": properties, "data_type": dataType}
	}
	f := withoutSchema(7)
	f.memgraph = true
	f.listings["SHOW CONSTRAINT INFO"] = []row{
		constraint("unique", list("id"), ""), constraint("exists", "id", ""), constraint("data_type", "at", "LOCAL DATE TIME"), constraint("data_type", "m", "MAP"),
	}
	f.listings["SHOW INDEX INFO"] = []row{
		index("label", "A", nil), index("edge-type", "R", nil), index("label+property", "A", "id"), index("label+property", "A", list("a", "b")),
		index("label+property (DESC)", "A", list("a", "b")), index("label+property", "A", list("m.x")), index("edge-type+property", "R", "w"),
		index("edge-property", nil, "w"), index("point", "A", "p"), index("label_text (name: words)", "A", list("t")),
		index("label_text (name: all)", "A", list()), index("label+property_vector", ":A", "v"),
	}
	f.listings["SHOW VECTOR INDEX INFO"] = []row{
		{"index_name": "near", "label": ":A", "property": "v", "dimension": int64(2), "metric": "l2sq", "index_type": "label+property_vector"},
		{"index_name": "bits", "label": ":A", "property": "b", "dimension": int64(2), "metric": "hamming"},
	}
	f.listings["SHOW TRIGGERS"] = []row{{"trigger name": "audit"}}
	d := newDownload(t)
	wantEach(t, "file", fetch(t, d, f),
		`{"type":"schema","statement":"CREATE CONSTRAINT IF NOT EXISTS FOR (e:A) REQUIRE (e.id) IS UNIQUE"}`, "(e.id) IS NOT NULL", "IS :: LOCAL DATETIME",
		"RANGE INDEX IF NOT EXISTS FOR (e:A) ON (e.a, e.b)", "FOR ()-[e:R]-() ON (e.w)", "POINT INDEX", "FULLTEXT INDEX `words`", "'euclidean'",
		`{"type":"node","id":"7"`, `{"type":"relationship","label":"R","start":{"id":"7"}`)
	wantEach(t, "omitted", lines(d.Omitted), "data_type MAP", "m.x", "edge-property", "name: all", `"bits"`, `"audit"`)
}

func TestFetch_CarriesOrListsEveryValue(t *testing.T) {
	f := withoutSchema(1, 2)
	f.memgraph = true
	f.properties = map[string]any{
		"ago": dbtype.Duration{Seconds: -1, Nanos: -500_000_000}, "big": list(int64(1<<53+1), 0.5), "huge": strings.Repeat("x", 1<<20),
		"map": map[string]any{"b": int64(1), "a": nil}, "nulls": list(nil), "zone": &dbtype.InvalidValue{Err: errors.New("unknown time zone")},
	}
	d := newDownload(t)
	wantEach(t, "file", fetch(t, d, f)[:1], `"properties":{"ago":"PT-1.5S","big":[9007199254740993,0.5]},"types":{"ago":"duration"}}`)
	wantEach(t, "omitted", lines(d.Omitted), `"huge"`, `"map" of a node is left out: it is a map or an enum, which --as-json keeps as text (node 1 and 1 more)`, `"nulls"`, "unknown time zone")

	d = open(t, filepath.Join(t.TempDir(), "copy"), true)
	wantEach(t, "file", fetch(t, d, f)[:1], `"big":[9007199254740993,0.5],"map":"{\"a\":null,\"b\":1}","nulls":"[null]"`)
	wantEach(t, "omitted", lines(d.Omitted), `"huge"`, `"zone"`)
	wantEach(t, "notes", lines(d.Notes), `"map"`, `"nulls"`)

	f.memgraph, f.properties = false, map[string]any{"id": map[string]any{"originalType": "UUID", "reason": "UNKNOWN_TYPE"}}
	d = open(t, filepath.Join(t.TempDir(), "copy"), true)
	fetch(t, d, f)
	wantEach(t, "omitted", lines(d.Omitted), `its type "UUID" is not supported`)

	f.properties = map[string]any{"a": dbtype.Vector[float32]{Elems: []float32{0.5, -2}}, "b": dbtype.Vector[int16]{Elems: []int16{-300, 7}}}
	line := fetch(t, newDownload(t), f)[:1]
	for _, want := range []string{"[0.5,-2.0]", "coordinateType:float}", "[-300,7]", "coordinateType:short}"} {
		wantEach(t, "file", line, want)
	}
}

func TestFindings_AreBounded(t *testing.T) {
	var findings Findings
	for i := range 2 * maxFindings {
		findings.add(fmt.Sprint(i), "")
	}
	if len(findings) != maxFindings+1 || findings[maxFindings].Count != maxFindings {
		t.Errorf("got %d findings, the last one %v", len(findings), findings[len(findings)-1])
	}
}

func TestFetch_NamesAnEntityThatIsTooLarge(t *testing.T) {
	f, text := withoutSchema(7), strings.Repeat("x", 800<<10)
	f.properties = map[string]any{"a": text, "b": text + "x", "c": text, "": int64(1)}
	d := newDownload(t)
	if line := fetch(t, d, f)[0]; !strings.Contains(line, `{"":1,"a":"x`) || strings.Contains(line, `"b":`) || !strings.Contains(line, `"c":`) {
		t.Errorf("the file has %.80s…", line)
	}
	wantEach(t, "omitted", lines(d.Omitted), `a node has more than 2 MiB, so its property "b" is left out (node 7)`)
}
