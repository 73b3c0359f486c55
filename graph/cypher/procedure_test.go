package cypher_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// written are procedures in Cypher, and one in Go that counts as writing.
var written = fn.NewProcedures(
	&fn.Procedure{
		Name: "double", Params: []fn.Param{{Name: "x", Types: fn.Integer}, {Name: "by", Types: fn.Integer}}, Optional: 1, Columns: []string{"y", "z"},
		Query: `RETURN x * coalesce(by, 2) AS y, x AS z UNION ALL RETURN -x AS y, x AS z`,
	},
	&fn.Procedure{
		Name: "tag", Params: []fn.Param{{Name: "n", Types: fn.Node}, {Name: "tag", Types: fn.Text}}, Columns: []string{"node", "tags"},
		Query: `SET n.tags = coalesce(n.tags, '') + tag WITH n RETURN n AS node, n.tags AS tags`,
	},
	&fn.Procedure{Name: "clear", Query: `MATCH (n) DETACH DELETE n`},
	&fn.Procedure{Name: "fails", Params: []fn.Param{{Name: "x", Types: fn.Any}}, Columns: []string{"y"}, Query: `RETURN 1 / x AS y`},
	&fn.Procedure{
		Name: "count", Columns: []string{"n"}, Writes: true,
		Call: func(c *fn.Context, _ []value.Value, yield func([]value.Value) error) error {
			nodes, n := c.Graph.Nodes(), int64(0)
			for _, ok := nodes.Next(); ok; _, ok = nodes.Next() {
				n++
			}
			return yield([]value.Value{value.Int(n)})
		},
	},
)

func TestProcedure_InCypher(t *testing.T) {
	for text, want := range map[string]string{
		`CALL double(3)`: "y | z\n6 | 3\n-3 | 3\n", `CALL double(3, 5) YIELD y`: "y\n15\n-3\n", `CALL double YIELD *`: "y | z\n28 | 4\n-4 | 4\n",
		`UNWIND [1, 2] AS y CALL double(y) YIELD z AS again, y AS twice WHERE twice > 0 RETURN y, again, twice`: "y | again | twice\n1 | 1 | 2\n2 | 2 | 4\n",
		`CALL double(1) YIELD y CALL double(y) YIELD y AS x RETURN collect(x) AS all`:                           "all\n[4, -2, -2, 1]\n",
		`RETURN COLLECT { CALL double(2) YIELD y RETURN y } AS all`:                                             "all\n[4, -2]\n",
		`CREATE (n:A) WITH n UNWIND ['a', 'b'] AS t CALL tag(n, t) YIELD tags RETURN tags`:                      "tags\n\"a\"\n\"ab\"\n",
		`CREATE (n:A) WITH n CALL tag(n, 'a') YIELD node AS m SET m.x = 1 RETURN m = n AS same, n.x AS x`:       "same | x\ntrue | 1\n",
		`CREATE (:A), (:B) WITH 1 AS x CALL clear() MATCH (n) RETURN count(n) AS n`:                             "n\n0\n",
		`CREATE (:A) WITH 1 AS x CALL count() YIELD n RETURN n`:                                                 "n\n1\n",
		`CALL count()`: "n\n0\n",
	} {
		q, err := cypher.PrepareWith(text, written)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		var out lines
		d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
		options := cypher.Options{Procedures: written, Parameters: value.NewMap([]string{"x", "by"}, []value.Value{value.Int(4), value.Int(7)})}
		if _, err := cypher.Write(t.Context(), q, d, options, &out); err != nil || out.String() != want {
			t.Errorf("%s: got %q, %v, want %q", text, out.String(), err, want)
		}
		if writes := strings.Contains(text, "CREATE") || strings.Contains(text, "count()"); q.Writes() != writes {
			t.Errorf("%s: writes is %t, want %t", text, q.Writes(), writes)
		}
	}
}

// TestProcedure_ErrorsPointAtTheCall checks errors of a procedure's arguments and query.
func TestProcedure_ErrorsPointAtTheCall(t *testing.T) {
	for text, detail := range map[string]string{
		`UNWIND [0] AS x CALL fails(x) YIELD y RETURN y`:                        "DivisionByZero",
		`UNWIND ['a'] AS x CALL fails(x) YIELD y RETURN y`:                      "InvalidArgumentType",
		`UNWIND ['a', 1] AS x CALL double(x) YIELD y RETURN y`:                  "InvalidArgumentType",
		`UNWIND [1] AS x   CALL double(x, 2, 3) YIELD y RETURN y`:               "InvalidNumberOfArguments",
		`UNWIND [1] AS x   CALL double(x) RETURN x`:                             "UndefinedVariable",
		`MATCH (n) RETURN  COLLECT { CALL tag(n, 'a') YIELD tags RETURN tags }`: "InvalidClauseComposition",
	} {
		q, err := cypher.PrepareWith(text, written)
		if err == nil {
			_, err = cypher.Read(t.Context(), q, graph.Empty(), cypher.Options{Procedures: written}, &lines{})
		}
		var e *cypher.Error
		if !errors.As(err, &e) || e.Detail != detail || e.Column != 1+strings.Index(text, "CALL") {
			t.Errorf("%s: got %v, want %s at the CALL", text, err, detail)
		}
	}
}
