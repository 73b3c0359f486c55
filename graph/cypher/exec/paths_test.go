package exec_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// agree runs two queries that mean the same: the first without any rule, the second with random ones.
func agree(t *rapid.T, plain, indexed *graph.Graph, reference, other string) {
	want, ok := read(t, plain, reference, 0)
	if !ok {
		return
	}
	if got, ok := read(t, indexed, other, someRules(t)); ok && !slices.Equal(sortedRows(got), sortedRows(want)) {
		t.Fatalf("%s\nreturns %q\n%s\nreturns %q", other, sortedRows(got), reference, sortedRows(want))
	}
}

func someRules(t *rapid.T) plan.Rules {
	if rapid.Bool().Draw(t, "all rules") {
		return plan.AllRules
	}
	return plan.Rules(rapid.Uint32().Draw(t, "rules")) & plan.AllRules
}

func oneOf(t *rapid.T, texts ...string) string { return rapid.SampledFrom(texts).Draw(t, "text") }

// listableGraph draws a graph whose paths are few enough to be listed.
func listableGraph(t *rapid.T) *graph.Graph {
	return write(t, randomGraph(t), "MATCH ()-[r]->() WHERE id(r) > 5 OR id(r) > 3 AND startNode(r) = endNode(r) DELETE r")
}

func TestQuantifiedPath_IsTheUnionOfItsRepetitions(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		g := listableGraph(t)
		between := oneOf(t, "-[r#]->", "-[r#]-", "<-[r#:R]-", "-[r#]->()<--", "-[r#]-(:!A)-[:R|S]->", "-[r# {x: 0}]-")
		condition := oneOf(t, "true", "u#.x <= v#.x", "v#:!B", "r#.x <> a.x", "u#.x <= b.x", "u# <> b", "EXISTS { (v#)-->+() }")
		match, beside := oneOf(t, "MATCH ", "MATCH REPEATABLE ELEMENTS "), oneOf(t, "", ", (b {x: 0})", ", (b:A)", ", (b)-->()", ", (a)--(b)")
		least := rapid.IntRange(1, 2).Draw(t, "least")
		var parts []string
		for n := least; n <= 2; n++ {
			path, conditions, firsts, from := "(a)", "true", "[]", "a"
			for i := range n {
				to := []string{"b", "m"}[n-1-i]
				names := strings.NewReplacer("u#", from, "v#", to, "#", fmt.Sprint(i))
				path, conditions, firsts = path+names.Replace(between+"(v#)"), conditions+" AND "+names.Replace(condition), firsts+names.Replace(" + [u#, r#]")
				from = to
			}
			parts = append(parts, match+"p = "+path+beside+" WHERE "+conditions+" RETURN p, "+firsts+" AS firsts")
		}
		body := strings.ReplaceAll("(u)"+between+"(v) WHERE "+condition, "#", "")
		agree(t, g, g, strings.Join(parts, " UNION ALL "),
			fmt.Sprintf("%sp = (a) (%s){%d,2} (b)%s RETURN p, reduce(l = [], i IN range(0, size(u) - 1) | l + [u[i], r[i]])", match, body, least, beside))
	})
}

// selectable draws a path from a to b with conditions inside. If bounded, all its quantifiers are.
func selectable(t *rapid.T, bounded bool) string {
	path := "(a" + oneOf(t, "", "", ":!A") + ")"
	for legs := rapid.IntRange(1, 3).Draw(t, "legs"); legs > 0; legs-- {
		quantifier := oneOf(t, "+", "*", "{2,}", "{1,3}", "{,2}", "{2}")
		if bounded {
			quantifier = oneOf(t, "{1,2}", "{,1}")
		}
		path += strings.NewReplacer("#", fmt.Sprint(legs), "?", quantifier).Replace(oneOf(t,
			"--?", "-->?", "<-[:R]-?", "--", "-[r# WHERE r#.x <> 1]->", "-[*1..2 {x: 0}]-", " ((u#)--(v#) WHERE u#.x <= v#.x)? ", " (()--()-->())? ", " ((u# WHERE u# <> b)--())? "))
		if legs > 1 {
			path += oneOf(t, "()", "(m)", "(:!B)", "(m WHERE m <> b)", "(a)", "(b)")
		}
	}
	return "(p = " + path + oneOf(t, "(b)", "(b)", "(b:A)", "(b {x: 0})") + " WHERE " +
		oneOf(t, "true", "true", "length(p) % 2 = 0", "none(n IN nodes(p) WHERE n:C)", "all(e IN relationships(p) WHERE e:R)") + ")"
}

func TestSelector_KeepsTheShortestOfAllMatches(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		g, k, mode := listableGraph(t), rapid.IntRange(1, 4).Draw(t, "k"), oneOf(t, "", "", "", "REPEATABLE ELEMENTS ")
		match, path := oneOf(t, "", "MATCH (b) ", "MATCH (a), (b) ")+"MATCH "+mode, selectable(t, mode != "")
		after := " WHERE " + oneOf(t, "true", "length(p) > 1", "a <> b")
		agree(t, g, g,
			fmt.Sprintf("%s%s ORDER BY length(p) WITH a, b, collect(p)[..%d] AS kept UNWIND kept AS p WITH *%s RETURN a, b, length(p)", match, path, k, after),
			fmt.Sprintf("%sSHORTEST %d %s%s RETURN a, b, length(p)", match, k, path, after))
		agree(t, g, g,
			fmt.Sprintf("%s%s WITH a, b, length(p) AS l, collect(p) AS ps ORDER BY l WITH a, b, collect(ps)[..%d] AS kept UNWIND kept AS ps UNWIND ps AS p WITH *%s RETURN p", match, path, k, after),
			fmt.Sprintf("%sSHORTEST %d GROUPS %s%s RETURN p", match, k, path, after))
	})
}

// Here the searches from both ends meet long before they have seen all nodes.
func TestSelector_FindsDetoursInAWideGraph(t *testing.T) {
	g := write(t, graph.Empty(), `UNWIND range(0, 100) AS i CREATE (n:N {i: i}) WITH collect(n) AS all
UNWIND all AS a UNWIND [a.i * a.i + 1, a.i * 7 + 3] AS to WITH a, all[to % 101] AS b CREATE (a)-[:R]->(b)`)
	for _, between := range []string{"--{1,5}", "-->{,8}", "-->{1,3}()<--{,3}", " (()-->()--()){1,2} ()-->{,2}"} {
		path := "({i: 5})" + between + "(b WHERE b.i % 9 = 5)"
		want, _ := readWithin(t, time.Minute, g, "MATCH p = "+path+` WITH b, length(p) AS l, collect(p) AS ps ORDER BY l
WITH b, collect(ps)[..3] AS kept UNWIND kept AS ps UNWIND ps AS p RETURN p`, 0)
		got, _ := readWithin(t, time.Minute, g, "MATCH p = SHORTEST 3 GROUPS "+path+" RETURN p", plan.AllRules)
		if len(want) == 0 || !slices.Equal(sortedRows(got), sortedRows(want)) {
			t.Errorf("%s: got %q, want %q", path, sortedRows(got), sortedRows(want))
		}
	}
}

// A grid has too many paths to list them, and a dead end has no second one.
func TestSelector_SearchesWhereListingWouldNotEnd(t *testing.T) {
	g := write(t, graph.Empty(), `UNWIND range(0, 143) AS i CREATE (n:N {i: i}) WITH collect(n) AS all
UNWIND all AS a UNWIND [1, 12] AS step WITH a, all[a.i + step] AS b WHERE b IS NOT NULL AND (step = 12 OR b.i % 12 > 0) CREATE (a)-[:R]->(b)`)
	g = write(t, g, "MATCH (n {i: 0}) CREATE (n)<-[:R]-(:Leaf), (:Alone)")
	for pattern, want := range map[string]string{
		"SHORTEST 3 ({i: 0})--+({i: 143})":      "3 | 22",
		"SHORTEST 2 GROUPS ({i: 0})--+({i: 1})": "2 | 3",
		"SHORTEST 2 (:Leaf)--+({i: 0})":         "2 | 5",
		"SHORTEST 1 (:Leaf)--+()":               "144 | 23",
		"ANY 5 (a:Leaf)--+(a)":                  "0 | null",
		"ALL SHORTEST (:Leaf)--+(:Alone)":       "0 | null",
	} {
		if got, _ := readWithin(t, time.Minute, g, "MATCH p = "+pattern+" RETURN count(*), max(length(p))", plan.AllRules); !slices.Equal(got, []string{want}) {
			t.Errorf("%s: got %q, want %s", pattern, got, want)
		}
	}
}

// BenchmarkSelector searches between random pairs of a million nodes, each with three relationships to random others.
func BenchmarkSelector(b *testing.B) {
	const nodes = 1_000_000
	random := rand.New(rand.NewPCG(1, 2))
	g := write(b, graph.Empty(), "CREATE INDEX FOR (n:N) ON (n.i)")
	d := graph.NewDraft(g, graph.VersionID{Term: 2, Sequence: 1}, graph.DraftLimits{MaxOperations: math.MaxInt, MaxBytes: math.MaxInt32})
	for i := range 4 * nodes {
		var err error
		if i < nodes {
			_, err = d.CreateNode([]string{"N"}, value.NewMap([]string{"i"}, []value.Value{value.Int(int64(i))}))
		} else {
			_, err = d.CreateRelationship("R", graph.NodeID(i%nodes), graph.NodeID(random.IntN(nodes)), nil)
		}
		if err != nil {
			b.Fatal(err)
		}
	}
	g = d.Graph()
	for _, selector := range []string{"SHORTEST 1", "ALL SHORTEST", "SHORTEST 5"} {
		b.Run(selector, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				query := fmt.Sprintf("MATCH p = %s (:N {i: %d})-[:R]-+(:N {i: %d}) RETURN p", selector, random.IntN(nodes), random.IntN(nodes))
				if found, _ := readWithin(b, time.Minute, g, query, plan.AllRules); len(found) == 0 {
					b.Fatal(query, " finds nothing")
				}
			}
		})
	}
}
