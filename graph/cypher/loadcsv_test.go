package cypher

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// memoryFiles holds texts by their URLs.
type memoryFiles map[string]string

var errNoFile = errors.New("no such file")

func (m memoryFiles) Open(_ context.Context, url string, _ bool) (io.Reader, error) {
	text, found := m[url]
	if !found {
		return nil, errNoFile
	}
	return strings.NewReader(text), nil
}

// jsonRows collects rows of values that need no graph.
type jsonRows []string

func (*jsonRows) Columns([]string) error { return nil }

func (r *jsonRows) Row(_ *graph.Graph, row []value.Value) error {
	text := string(value.AppendJSON(nil, value.List(row)))
	*r = append(*r, text[1:len(text)-1])
	return nil
}

// load runs a query on an empty graph, and returns its rows, the codes of its notifications, and its error.
func load(t *testing.T, text string, opts Options) string {
	t.Helper()
	q, err := Prepare(text)
	if err != nil {
		return err.Error()
	}
	var rows jsonRows
	var summary Summary
	if q.InTransactions() {
		summary, err = Transact(t.Context(), q, graph.Empty(), opts, &Commits{Graph: graph.Empty()}, &rows)
		rows = append(rows, fmt.Sprint("batched ", summary.Stats.NodesCreated))
	} else {
		summary, err = Write(t.Context(), q, graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{}), opts, &rows)
	}
	if err != nil {
		return err.Error()
	}
	for _, n := range summary.Notifications {
		rows = append(rows, n.Code)
	}
	return strings.Join(rows, "; ")
}

func TestLoadCSV_ReadsNeo4jsDialect(t *testing.T) {
	const plain, headers = "LOAD CSV FROM 'f' AS r RETURN r", "LOAD CSV WITH HEADERS FROM 'f' AS r RETURN r"
	for _, c := range []struct{ query, file, want string }{
		{plain, "", ""},
		{headers, "", ""},
		{headers, "a,b\n", ""},
		{plain, "a,b\r\nc\rd\n\n\r\ne", `["a","b"]; ["c"]; ["d"]; ["e"]`},
		{plain, `,"", ,` + "\n,", `[null,""," ",null]; [null,null]`},
		{plain, `"a,""b""","c\"d\\","e\n",f\"g, "h"`, `["a,\"b\"","c\"d\\","e\\n","f\\\"g"," \"h\""]`},
		{plain, "\"a\r\n\nb\",'c,d'", `["a\r\n\nb","'c","d'"]`},
		{headers, "a,,a\n3,2,3\n,,4", `{"":"2","a":"3"}; {"":null,"a":"4"}`},
		{headers, "a\n1\n1,2\n", "line 3: the row has 2 fields"},
		{headers, "a,a\n1,2\n", "line 2: the fields 1 and 2 differ"},
		{headers, "a,a\n1\n", "line 2: the fields 1 and 2 differ"},
		{headers, "a,b\n1,2,\n", "line 2: the row has 3 fields"},
		{`LOAD CSV FROM 'f' AS r FIELDTERMINATOR '\t' RETURN r`, "a,b\t\"c\"\td", `["a,b","c","d"]`},
		{`LOAD CSV FROM 'f' AS r FIELDTERMINATOR '\u00a7' RETURN r`, "a§°§\"b\"§", `["a","°","b",null]`},
		{plain, "a\r\n\"b\nc", "cannot read f, line 2: a quote is never closed"},
		{plain, "\"a\nb\"c", "line 2: text follows a closing quote"},
		{plain, "a\nb,caf\xe9", "line 2: field 2 is not UTF-8"},
		{plain, strings.Repeat(",", 20_000), "more than 16384 fields"},
	} {
		got := load(t, c.query, Options{Files: memoryFiles{"f": c.file}})
		if got != c.want && (!strings.Contains(got, "InvalidCSV") || c.want == "" || !strings.Contains(got, c.want)) {
			t.Errorf("%.40q: got %s, want %s", c.file, got, c.want)
		}
	}
}

var someFiles = memoryFiles{"file:///d/a.csv": "n\n\nx\n\"y\ny\"\nx", "https://u:p@h/b.csv?s=1": "1\n2", "index": "file:///d/a.csv,y\nother,n"}

func TestLoadCSV_AmongOtherClauses(t *testing.T) {
	expand := strings.NewReplacer("@A", "LOAD CSV WITH HEADERS FROM 'file:///d/a.csv' AS a", "@B", "LOAD CSV FROM 'https://u:p@h/b.csv?s=1' AS b")
	for query, want := range map[string]string{
		"RETURN linenumber(), file()":            "null,null",
		"@A RETURN linenumber(), file() LIMIT 2": `2,"/d/a.csv"; 3,"/d/a.csv"`,
		"@B RETURN DISTINCT file()":              `"b.csv"`,
		"@A WITH a.n AS n ORDER BY n DESC WITH * WHERE linenumber() > 2 RETURN linenumber()":                                           "3; 4",
		"@A CREATE (n {l: linenumber()}) SET n.m = linenumber() RETURN n.l, n.m, [linenumber()]":                                       "2,2,[2]; 3,3,[3]; 4,4,[4]",
		"@A WITH max(linenumber()) AS m RETURN m, linenumber()":                                                                        "4,null",
		"@A RETURN a.n AS n, collect(linenumber()) ORDER BY n LIMIT 1":                                                                 `"x",[2,4]`,
		"@B CALL { @A RETURN max(linenumber()) AS m } RETURN m, linenumber()":                                                          "4,1; 4,2",
		"@B CALL (b) { WITH count(*) AS c RETURN linenumber() AS l } RETURN l":                                                         "1; 2",
		"@B @A WITH * LIMIT 1 RETURN linenumber(), file()":                                                                             `2,"/d/a.csv"`,
		"@B WITH b LIMIT 1 RETURN *":                                                                                                   `["1"]`,
		"@B CREATE (:N {l: linenumber()}) WITH b MATCH (n:N {l: linenumber()}) RETURN n.l":                                             "1; 2",
		"@B CREATE (:N {l: 1}) WITH b MATCH (n:N) WHERE n.l = linenumber() RETURN count(*)":                                            "2",
		"RETURN COUNT { @B } AS n UNION ALL @A RETURN count(a) AS n":                                                                   "2; 3",
		"@A CALL (a) { CREATE (n {l: linenumber()}) RETURN n } IN TRANSACTIONS OF 2 ROWS RETURN n.l":                                   "2; 3; 4; batched 3",
		`CALL apoc.periodic.iterate("@B RETURN b", "CYPHER 25 runtime=slotted CREATE ()", {}) YIELD committedOperations AS n RETURN n`: "2; batched 2",
		`CALL apoc.periodic.iterate("@B RETURN b", "CREATE ()", {}) YIELD total RETURN total`:                                          "2; batched 2",
		"USING PERIODIC COMMIT 2 @A WITH a WHERE a.n = 'x' CREATE (n) WITH n, a SET n.l = a.n":                                         "batched 2",
		"USING PERIODIC COMMIT @A CREATE (n) RETURN count(*)":                                                                          "3; PERIODIC_COMMIT_IGNORED",
		"USING PERIODIC COMMIT @A CREATE (n) WITH count(*) AS c CREATE ()":                                                             "PERIODIC_COMMIT_IGNORED",
		"CREATE CONSTRAINT c IF NOT EXISTS ON (n:A) ASSERT (n.a, n.b) IS NODE KEY":                                                     "",
		"create constraint on (n:A) assert exists(n.a)":                                                                                "",
		"CREATE INDEX ON :A(a, b)":                            "",
		"USING PERIODIC COMMIT CREATE ()":                     "!expected LOAD CSV",
		"@A":                                                  "!cannot end with LOAD CSV",
		"LOAD CSV FROM 1 AS r RETURN r":                       "!must be STRING",
		"LOAD CSV FROM null AS r RETURN r":                    "!must be STRING",
		"WITH 1 AS a @A RETURN a":                             "!already declared",
		"LOAD CSV FROM 'none' AS r RETURN r":                  "!no such file",
		`LOAD CSV FROM 'f' AS r FIELDTERMINATOR '"' RETURN r`: "!field terminator",
	} {
		got := load(t, expand.Replace(query), Options{Files: someFiles})
		if part, fails := strings.CutPrefix(want, "!"); fails && !strings.Contains(got, part) || !fails && got != want {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
	if got := load(t, "LOAD CSV FROM 'f' AS r RETURN r", Options{}); !strings.Contains(got, "cannot run here") {
		t.Errorf("without files: got %s", got)
	}
}

func TestLoadCSV_HoldsOnlyWhatTheQueryKeeps(t *testing.T) {
	row := strings.Repeat("x", 1000) + "\n"
	opts := Options{Files: memoryFiles{"rows": strings.Repeat(row, 2000), "field": strings.Repeat("x", 1<<20)}, Limits: Limits{MaxMemoryBytes: 512 << 10}}
	for query, want := range map[string]string{
		"LOAD CSV FROM 'rows' AS r RETURN count(r)":                                           "2000",
		"LOAD CSV FROM 'rows' AS r CALL (r) { MERGE (:A) } IN TRANSACTIONS OF 100 ROWS":       "batched 1",
		"LOAD CSV FROM 'rows' AS r RETURN size(collect(r))":                                   "(memory)",
		"LOAD CSV WITH HEADERS FROM 'rows' AS r WITH r ORDER BY linenumber() RETURN count(r)": "(memory)",
		"LOAD CSV FROM 'rows' AS r CREATE (n) SET n.a = size(r)":                              "(memory)",
		"LOAD CSV FROM 'field' AS r RETURN 1":                                                 "(memory)",
	} {
		if got := load(t, query, opts); !strings.HasSuffix(got, want) {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
}

func TestQuery_FileURLsNeedNoGraph(t *testing.T) {
	opts := Options{Files: someFiles, Parameters: value.NewMap([]string{"p"}, []value.Value{value.String("p/")})}
	for query, want := range map[string]string{
		"MATCH (n) LOAD CSV FROM $p + 'a' AS r SET n += $other":                                             "[{p/a false}]",
		"WITH 'b' AS base MATCH (n) WITH base, count(n) AS c LOAD CSV FROM base + 1 AS r RETURN r":          "[{b1 false}]",
		"UNWIND [x IN ['a', 'b', 'a', 'c'] | x] AS f WITH f WHERE f < 'c' LOAD CSV FROM f AS r FINISH":      "[{a false} {b false}]",
		"WITH 'a' AS f CALL (f) { LOAD CSV FROM f AS r CREATE () } RETURN COUNT { LOAD CSV FROM 'b' AS r }": "[{a false} {b false}]",
		"LOAD CSV FROM 'index' AS i WITH i WHERE i[1] = 'y' LOAD CSV FROM i[0] AS r RETURN r":               "[{index false} {file:///d/a.csv true}]",
		`CALL apoc.periodic.iterate("LOAD CSV FROM 'a' AS r RETURN r", "CREATE ()", {})`:                    "[{a false}]",
		"MATCH (n) LOAD CSV FROM n.url AS r RETURN r":                                                       "[]",
		"LOAD CSV FROM head(COLLECT { MATCH (n) RETURN n.url }) AS r RETURN r":                              "[]",
		"CALL db.labels() YIELD label LOAD CSV FROM label AS r RETURN r":                                    "[]",
		"LOAD CSV FROM $missing AS r LOAD CSV FROM toString(rand()) AS s RETURN r":                          "[]",
		"EXPLAIN LOAD CSV FROM 'a' AS r RETURN r":                                                           "[]",
	} {
		q, err := Prepare(query)
		if err != nil {
			t.Fatalf("%s: %v", query, err)
		}
		if got, err := q.FileURLs(t.Context(), opts); err != nil || fmt.Sprint(got) != want {
			t.Errorf("%s: got %v and error %v, want %s", query, got, err, want)
		}
	}
}
