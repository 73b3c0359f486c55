package cypher_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// shop has 2 000 customers, who have placed and seen 8 000 sales.
func shop(t *testing.T) *graph.Graph {
	return write(t, graph.Empty(), nil,
		"CREATE CONSTRAINT FOR (c:Customer) REQUIRE c.id IS UNIQUE", "CREATE CONSTRAINT FOR (s:Sale) REQUIRE s.id IS UNIQUE",
		"CREATE INDEX FOR (s:Sale) ON (s.day)", "CREATE INDEX FOR (s:Sale) ON (s.at)", "CREATE INDEX FOR (s:Sale) ON (s.state)", "CREATE INDEX FOR (s:Sale) ON (s.shelf, s.due)",
		"CREATE INDEX FOR ()-[r:PLACED]-() ON (r.id)", "CREATE INDEX FOR ()-[r:SAW]-() ON (r.id)",
		`UNWIND range(0, 1999) AS i CREATE (c:Customer {id: i, name: 'n' + i * 7919 % 2003, age: i % 60}) WITH c, i UNWIND range(4 * i, 4 * i + 3) AS j
		CREATE (c)-[:PLACED {id: j, n: j}]->(s:Sale {id: j, day: j * 7919 % 2003, at: datetime({epochSeconds: j}), state: j % 4, shelf: j % 5, due: j, total: j % 900})
		CREATE (c)-[:SAW {id: 8000 + j}]->(s)`)
}

type jsonRows []string

func (*jsonRows) Columns([]string) error { return nil }

func (r *jsonRows) Row(_ *graph.Graph, row []value.Value) error {
	*r = append(*r, string(value.AppendJSON(nil, value.List(row))))
	return nil
}

func readFor(t *testing.T, g *graph.Graph, q *cypher.Query, k value.Value, basis *plan.Basis) (rows jsonRows, _ cypher.Summary) {
	t.Helper()
	parameters := value.NewMap([]string{"k", "label", "none"}, []value.Value{k, value.String("Sale"), value.Null})
	summary, err := cypher.Read(t.Context(), q, g, cypher.Options{Parameters: parameters, Basis: basis, Limits: cypher.Limits{MaxMemoryBytes: 64 << 20}}, &rows)
	if err != nil {
		t.Fatalf("%s: %v", q.Text(), err)
	}
	return rows, summary
}

func hitsOf(root *plan.Node) (hits uint64) {
	for _, child := range root.Children {
		hits += hitsOf(child)
	}
	return hits + root.Hits
}

// The plans of the written order, without index ranges, give the same rows, and take more hits.
func TestSpellings_CostWhatTheyMust(t *testing.T) {
	g := shop(t)
	const placed, newest = "MATCH (c:Customer)-[r:PLACED]->(s:Sale) ", " ORDER BY s.day DESC, s.id LIMIT 10"
	for most, texts := range map[uint64][]string{
		40: {
			"MATCH (s) WHERE s:Sale AND s.id = $k RETURN s.total",
			"MATCH (s {id: $k}) WITH s AS t WHERE $label IN labels(t) RETURN t.total",
			"MATCH (s WHERE s:Sale OR s:Customer) WHERE s.id = $k OR s.id = 9 RETURN count(*)",
			"MATCH (s) WHERE any(l IN labels(s) WHERE l IN ['Sale', 'Customer']) AND s.id = $k RETURN count(*)",
			"MATCH (s) WHERE s:Sale RETURN count(s)",
			"RETURN EXISTS { MATCH (s) WHERE labels(s)[0] = $label AND s.id = -$k }",
			"MATCH (s:Sale) WHERE $k <= s.id < $k + 5 RETURN sum(s.total)",
			"MATCH (s:Sale) WHERE NOT (s.id <> $k OR s.total IS NULL) RETURN s.total",
			"MATCH (s:Sale) WHERE s.at < datetime({epochSeconds: $k}) RETURN sum(s.total)",
			"MATCH (s:Sale) WHERE ($k IS NULL OR s.id = $k) AND (s.state = $none OR $none IS NULL) RETURN s.total",
			"MATCH (s:Sale) WHERE s.id = coalesce($k, s.id) RETURN s.total",
			placed + "WHERE CASE WHEN $k IS NULL THEN true ELSE s.id = $k END RETURN c.name",
			"UNWIND [{id: 1}, {id: 2}] AS f MATCH (s:Sale) WHERE (f.state IS NULL OR s.state = f.state) AND (f.id IS NULL OR s.id = f.id) RETURN s.total",
			"MATCH ()-[r:PLACED|SAW {id: $k}]->(s) RETURN s.id",
			"MATCH (:Customer)-[r]-(s) WHERE type(r) IN ['PLACED', 'SAW'] AND (r.id = $k OR r.id = 9000) RETURN sum(s.id)",
			"MATCH (s:Sale) RETURN min(s.day), max(s.day), max(s.id)",
			placed + "RETURN max(s.day)",
		},
		400: {
			"MATCH (s:Sale) WHERE s.id < $k AND s.id <= 7000.5 RETURN s.id",
			"MATCH (s:Sale) WHERE s.id < $k AND s.day > 0 MATCH (t:Sale) WHERE s.id = 1 AND t.id > s.id AND t.day < s.id RETURN t.id",
			"MATCH (s:Sale {state: 1}) WHERE s.id > 8000 - $k RETURN s.id",
			"MATCH (s:Sale) RETURN s.id" + newest,
			"MATCH (s:Sale {state: 1}) RETURN s.id" + newest,
			"MATCH (s:Sale) WHERE s.day < 900 OR s.day = 900 AND s.id > $k RETURN s.id" + newest,
			"MATCH (s:Sale) WHERE [s.day, s.id] < [900, $k] RETURN s.id" + newest,
			"MATCH (last:Sale {id: $k}) MATCH (s:Sale) WHERE s.day < last.day RETURN s.id" + newest,
			"MATCH (s:Sale) WHERE $none IS NULL OR s.day < $none WITH s ORDER BY s.day, s.id RETURN s.id SKIP 20 LIMIT $k",
			"MATCH (s:Sale) WHERE s.shelf IN [1, 2] AND s.due > 0 RETURN s.id ORDER BY s.due LIMIT 10",
			"MATCH (s:Sale {shelf: 1}) RETURN s.id ORDER BY s.due DESC LIMIT 10",
			"MATCH (s:Sale) RETURN s {.day, .id} AS s" + newest,
			"MATCH (s:Sale|Customer) RETURN s.id ORDER BY s.id LIMIT 10",
			placed + "RETURN s.id, c.name" + newest,
			placed + "UNWIND [c.name, c.age] AS x RETURN s.id, x" + newest,
			placed + "WHERE c.age > 20 RETURN s.id, c.name" + newest,
			placed + "WHERE s.state = 1 RETURN s.id, c.name" + newest,
			placed + "RETURN s.id, s.day, collect(c.name)" + newest,
			placed + "RETURN s.id, s.day, count(*)" + newest,
			placed + "MATCH (c)-[:SAW]->() RETURN s.id, s.day, count(*)" + newest,
			placed + "RETURN c.name ORDER BY r.id DESC LIMIT 10",
			"MATCH (c)-[r:PLACED|SAW]->() RETURN c.name ORDER BY r.id DESC LIMIT 10",
			"MATCH (s:Sale) OPTIONAL MATCH (s)<--(c) WITH s, count(c) AS n OPTIONAL MATCH (s)--(d) WITH s, n, sum(d.age) AS m RETURN n, m" + newest,
		},
		6000: {
			"MATCH (c:Customer) RETURN c {.*, sales: [(c)-->(s) | s.id]} ORDER BY c.name LIMIT 10",
			"MATCH (c:Customer) WITH c, [(c)-->(s) | s.id] AS sales RETURN size(sales) ORDER BY c.name LIMIT 10",
			"MATCH (c:Customer) CALL (c) { MATCH (c)-->(s) RETURN collect(s.id) AS sales } RETURN sales ORDER BY toUpper(c.name) LIMIT 10",
			"MATCH (c:Customer) OPTIONAL MATCH (c)-->(s) RETURN c.name, sum(s.id) ORDER BY c.name LIMIT 10",
			"MATCH (c:Customer) RETURN [(c)-->(s) | s.id] ORDER BY c.id SKIP 1900 LIMIT 10",
			"MATCH (c:Customer {id: 1}) UNWIND range(1, 1000) AS i WITH c, [(c)-->(s) | s.id] AS sales, sum(i) AS n RETURN sales, n",
		},
	} {
		for _, text := range texts {
			q := mustPrepare(t, "PROFILE "+text)
			got, now := readFor(t, g, q, value.Int(7), nil)
			want, before := readFor(t, g, q, value.Int(7), &plan.Basis{Rules: plan.WrittenOrderRules &^ plan.RuleIndexRange})
			if !slices.Equal(got, want) || hitsOf(now.Plan) > most || hitsOf(before.Plan) <= most {
				t.Errorf("%s\ngives %v after %d hits, want %v after at most %d; the written order takes %d\n%s", text, got, hitsOf(now.Plan), want, most, hitsOf(before.Plan), now.Profile)
			}
		}
	}
}

func TestOrderedStart_FollowsTheParametersOfEachRun(t *testing.T) {
	g := shop(t)
	for _, match := range []string{"MATCH (s:Sale) WHERE s.id < $k", "MATCH (c:Customer)-[:PLACED]->(s:Sale) WHERE c.id + 0 < $k"} {
		q := mustPrepare(t, "PROFILE "+match+" RETURN s.id ORDER BY s.day LIMIT 10")
		for _, k := range []int64{3, 7000, 0, 6000} {
			if _, summary := readFor(t, g, q, value.Int(k), nil); strings.Contains(summary.Profile, "ascending") != (k > 1000) {
				t.Errorf("%s has for %d the plan\n%s", q.Text(), k, summary.Profile)
			}
		}
	}
}

func TestSettings_AreThoseOfEachRun(t *testing.T) {
	g := write(t, graph.Empty(), nil, "UNWIND range(1, 12) AS i UNWIND range(1, i) AS j CREATE (:$('L' + i) {x: j})")
	values := []value.Value{value.Null, value.Int(1), value.Int(2), value.Bool(true), value.String(""), value.List(nil)}
	for name := range strings.FieldsSeq("L1 L2 L3 L4 L5 L6 L7 L8 L9 L10") {
		values = append(values, value.String(name), value.List([]value.Value{value.String(name), value.String("L12")}))
	}
	for _, where := range []string{"$k IS NULL OR n.x = $k", "$k = '' OR $k IN labels(n)", "labels(n)[0] IN $k", "NOT ($k > 1 AND n.x = 1)"} {
		q := mustPrepare(t, "MATCH (n) WHERE "+where+" RETURN count(*)")
		var foreign *plan.Basis
		options := cypher.Options{Parameters: value.NewMap([]string{"k"}, values[:1]), Planned: func(b *plan.Basis) { foreign = b }}
		if _, err := cypher.Read(t.Context(), q, g, options, ignoredRows{}); err != nil {
			t.Fatal(err)
		}
		for _, k := range slices.Concat(values, values) {
			want, _ := readFor(t, g, q, k, &plan.Basis{})
			for _, basis := range []*plan.Basis{nil, foreign} {
				if got, _ := readFor(t, g, q, k, basis); !slices.Equal(got, want) {
					t.Errorf("%s with %s: got %v, want %v", where, value.AppendJSON(nil, k), got, want)
				}
			}
		}
	}
	g = write(t, g, nil, "MATCH (n:L1) CALL apoc.cypher.doIt('SET n.seen = 1 WITH n MATCH (m) WHERE $n.seen IS NULL OR m:L2 SET m:Hit', {n: n}) YIELD value FINISH")
	if got, _ := readFor(t, g, mustPrepare(t, "MATCH (n:Hit) RETURN count(*)"), value.Null, nil); got[0] != "[2]" {
		t.Errorf("a condition on a node in a parameter has passed %v nodes, want 2", got)
	}
}

func TestMissingIndex_IsNamedUntilItExists(t *testing.T) {
	g := write(t, shop(t), nil, "CREATE (:Small {x: 1})", "MATCH (c:Customer) SET c:`Odd ``one`, c.`a b` = c.id")
	advice := func(g *graph.Graph, text string) (statements string) {
		_, summary := readFor(t, g, mustPrepare(t, "EXPLAIN "+text), value.Int(7), nil)
		for _, n := range summary.Notifications {
			if _, statement, _ := strings.Cut(n.Description, ": "); n.Code == "MISSING_INDEX" {
				statements += statement
			}
		}
		return statements
	}
	for text, want := range map[string]string{
		"MATCH (c:Customer {age: 3, name: 'n1'}) RETURN c":                     "(x:Customer) ON (x.name)",
		"MATCH (c) WHERE c:Customer AND 1 < c.age < 3 RETURN count(*)":         "(x:Customer) ON (x.age)",
		"MATCH (c:Customer) RETURN c ORDER BY c.name LIMIT 3":                  "(x:Customer) ON (x.name)",
		"UNWIND [1, 2] AS i MERGE (:Sale {total: i})":                          "(x:Sale) ON (x.total)",
		"MATCH (c:Customer {id: 1}), (s:Sale) WHERE s.total = c.age RETURN s":  "(x:Sale) ON (x.total)",
		"MATCH (n:Small|Sale {total: 1}) RETURN n":                             "(x:Sale) ON (x.total)",
		"MATCH ()-[r:PLACED]->() WHERE r.n IN [1, 2] RETURN r":                 "()-[x:PLACED]-() ON (x.n)",
		"MATCH (c:`Odd ``one` {`a b`: 1}) RETURN c":                            "(x:`Odd ``one`) ON (x.`a b`)",
		"MATCH (c:Customer) WHERE c.age <> 3 AND c.age = c.id RETURN c":        "",
		"MATCH (c:Customer {id: 1})-->(s:Sale {total: 4}) RETURN s":            "",
		"MATCH (c:Customer) USING SCAN c:Customer WHERE c.age = 3 RETURN c.id": "",
		"MATCH (n:Small {x: 1}) RETURN n":                                      "",
	} {
		got := advice(g, text)
		if strings.TrimPrefix(got, "CREATE INDEX IF NOT EXISTS FOR ") != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		} else if got != "" {
			indexed, err := graph.BuildAll(write(t, g, nil, got))
			if err != nil || advice(indexed, text) != "" || !strings.Contains(mustPrepare(t, text).Plan(indexed), "Index") {
				t.Errorf("%s: %s does not help (%v)", text, got, err)
			}
		}
	}
}

func TestConditions_FailOnlyIfNoOperandDecides(t *testing.T) {
	g := write(t, graph.Empty(), nil, "CREATE ({x: 0})")
	options := cypher.Options{Parameters: value.NewMap([]string{"k"}, []value.Value{value.Int(0)})}
	for where, fails := range map[string]bool{
		"1 / n.x = 1 OR $k = 1": true, "NOT (1 / n.x = 1 AND $k = 0)": true, "1 / $k = 1 OR n.x = 1": true, "$k = 1 OR 1 / n.x = 1": true,
		"1 / n.x = 1 OR $k = 0": false, "NOT (1 / n.x = 1 AND $k = 1)": false, "1 / $k = 1 OR n.x = 0": false,
		"$k = 0 OR 1 / n.x = 1": false, "n.x = 0 OR 1 / $k = 1": false,
	} {
		if _, err := cypher.Read(t.Context(), mustPrepare(t, "MATCH (n) WHERE "+where+" RETURN n"), g, options, ignoredRows{}); (err != nil) != fails {
			t.Errorf("%s: got the error %v, want one: %t", where, err, fails)
		}
	}
}

func TestCursor_DoesNotDisplaceASelectiveStart(t *testing.T) {
	g := write(t, shop(t), nil, "UNWIND range(2000, 3999) AS i CREATE (:Customer {id: i})")
	q := mustPrepare(t, `PROFILE MATCH (c:Customer)-[*1..3]-(s:Sale) WHERE c.name STARTS WITH 'n1381' AND (s.day > $k OR s.day = $k AND s.id > 0)
		RETURN count(*)`)
	if _, got := readFor(t, g, q, value.Int(7), nil); hitsOf(got.Plan) > 10_000 {
		t.Errorf("got %d hits, want about two for each customer\n%s", hitsOf(got.Plan), got.Profile)
	}
}
