package exec_test

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// conditions are conditions on a path p.
var conditions = []string{
	"true", "length(p) > 1", "length(p) % 2 = 0", "any(n IN nodes(p) WHERE n.x = 3)", "all(r IN relationships(p) WHERE r.x = 1)",
	"none(n IN nodes(p) WHERE n.x = 3)", "all(n IN nodes(p) WHERE n.x <> 4) AND length(p) > 2", "none(r IN relationships(p) WHERE r.x = 1) OR length(p) = 3",
	"all(r IN relationships(p) WHERE r.x < length(p))", "none(r IN relationships(p) WHERE r.none = 1)",
}

// TestShortestPath_AgreesWithAllPaths compares the results with the shortest of all paths that meet a condition.
func TestShortestPath_AgreesWithAllPaths(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		g := sparseGraph(t)
		relationship := rapid.SampledFrom([]string{
			"-[:R*]->", "<-[:R*]-", "-[:R*]-", "-[*..2]-", "-[*0..3]->", "-[:R|S*1..4]->", "-[{x: 1}]-", "-[:R {x: 1}]->", "-[* {x: 1}]-",
		}).Draw(t, "relationship")
		condition := rapid.SampledFrom(conditions).Draw(t, "condition")
		where := " WHERE " + condition
		ends := "MATCH (a {x: 1}), (b {x: 2}) "
		all, ok := read(t, g, ends+"MATCH p = (a)"+relationship+"(b)"+where+" WITH a, b, min(length(p)) AS n MATCH p = (a)"+relationship+
			"(b) WHERE length(p) = n AND ("+condition+") RETURN p", plan.AllRules)
		if !ok {
			return
		}
		got := rowsOf(t, g, ends+"MATCH p = allShortestPaths((a)"+relationship+"(b))"+where+" RETURN p")
		if !slices.Equal(sortedRows(all), got) {
			t.Fatalf("%s%s\nallShortestPaths returns\n  %s\nwant\n  %s", relationship, where, strings.Join(got, "\n  "), strings.Join(all, "\n  "))
		}
		one := rowsOf(t, g, ends+"MATCH p = shortestPath((a)"+relationship+"(b))"+where+" RETURN p")
		pairs := rowsOf(t, g, ends+"MATCH p = allShortestPaths((a)"+relationship+"(b))"+where+" RETURN DISTINCT a, b")
		if len(one) != len(pairs) {
			t.Fatalf("%s%s: shortestPath returns %d paths for %d connected pairs", relationship, where, len(one), len(pairs))
		}
		for _, path := range one {
			if !slices.Contains(all, path) {
				t.Fatalf("%s%s: shortestPath returns %s, which is not a shortest path", relationship, where, path)
			}
		}
	})
}

func TestShortestPath_FindsItsOtherEnd(t *testing.T) {
	spread := 0
	seed.Check(t, func(t *rapid.T) {
		g := write(t, sparseGraph(t), "UNWIND range(1, 30) AS i CREATE ()")
		relationship := rapid.SampledFrom([]string{"-[:R*..3]->", "<-[*0..2]-", "-[*..4]-", "-[]-", "-[*..3 {x: 1}]-", "-[:None*0..2]-"}).Draw(t, "relationship")
		pattern := rapid.SampledFrom([]string{"((a)" + relationship + "(b))", "((b {x: 2})" + relationship + "(a))"}).Draw(t, "pattern")
		for _, text := range []string{
			"MATCH (a {x: 1}) WITH a SKIP 0 MATCH p = allShortestPaths" + pattern + " RETURN a, b, p",
			"MATCH (a {x: 1}) WITH a SKIP 0 MATCH p = shortestPath" + pattern + " RETURN a, b, length(p)",
		} {
			want, _ := read(t, g, text, plan.AllRules&^plan.RulePrune)
			if got := rowsOf(t, g, text); !slices.Equal(got, sortedRows(want)) {
				t.Fatalf("%s\ngot  %v\nwant %v", text, got, sortedRows(want))
			}
			if !strings.Contains(plan.Make(prepare(t, text), g, plan.AllRules).String(), "ShortestPathInto") {
				spread++
			}
		}
	})
	if spread == 0 {
		t.Error("every plan has scanned for the other end")
	}
}

// sparseGraph is a graph small enough to list all its paths.
func sparseGraph(t *rapid.T) *graph.Graph {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	const nodes = 9
	for i := range nodes {
		x := value.Int(int64(i%4 + 1))
		if _, err := d.CreateNode(nil, value.NewMap([]string{"x"}, []value.Value{x})); err != nil {
			t.Fatalf("%v", err)
		}
	}
	for range rapid.IntRange(3, 12).Draw(t, "relationships") {
		typ := rapid.SampledFrom([]string{"R", "S"}).Draw(t, "type")
		from, to := rapid.IntRange(0, nodes-1).Draw(t, "from"), rapid.IntRange(0, nodes-1).Draw(t, "to")
		x := value.Int(int64(rapid.IntRange(1, 2).Draw(t, "x")))
		if _, err := d.CreateRelationship(typ, graph.NodeID(from), graph.NodeID(to), value.NewMap([]string{"x"}, []value.Value{x})); err != nil {
			t.Fatalf("%v", err)
		}
	}
	return d.Graph()
}
