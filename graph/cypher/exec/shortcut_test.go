package exec_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

const shortcuts = plan.RuleColumns | plan.RulePathCount | plan.RuleDegreeCount | plan.RuleEndCount

// sameWithoutShortcuts checks that a query returns the same rows in the same order under some rules as without any
// shortcut, or fails in both cases.
func sameWithoutShortcuts(t require, g *graph.Graph, text string, rules ...plan.Rules) {
	t.Helper()
	q := prepare(t, text)
	run := func(rules plan.Rules) ([]string, error) {
		var sink rows
		_, err := exec.RunWith(context.Background(), q, &exec.Plans{}, g, nil, exec.Inputs{}, &sink, rules)
		return sink.list, err
	}
	want, wantErr := run(plan.AllRules &^ shortcuts)
	for _, with := range rules {
		if got, err := run(with); !slices.Equal(got, want) || (err == nil) != (wantErr == nil) {
			t.Fatalf("%s\nreturns %q, %v\nwithout shortcuts %q, %v", text, got, err, want, wantErr)
		}
	}
}

func pick[T any](random *rand.Rand, from ...T) T { return from[random.IntN(len(from))] }

// palettes are what a property may be over a stretch of nodes.
var palettes = [][]value.Value{
	{value.Int(0), value.Int(1), value.Int(2), value.Int(-3)},
	{value.Int(1), value.Int(5), value.Null},
	{value.Int(math.MaxInt64), value.Int(math.MinInt64), value.Int(1<<53 + 1), value.Int(1)},
	{value.Float(0.1), value.Float(1), value.Float(1 << 53), value.Float(-2.7), value.Null},
	{value.Float(math.NaN()), value.Float(math.Inf(-1)), value.Float(0), value.Float(math.Copysign(0, -1))},
	{value.Int(1), value.Float(1), value.Float(1.5)},
	{value.String("u"), value.String(""), value.Bool(true), value.List([]value.Value{value.Int(1)}), value.Null},
	{value.String(strings.Repeat("u", 200)), value.Null},
}

// stretches returns a graph in which each of three segments has some nodes with the label A and its own palettes.
func stretches(t *testing.T, random *rand.Rand) *graph.Graph {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	for _, every := range []int{8, pick(random, 16, 100), 16} {
		x, y := pick(random, palettes[:6]...), pick(random, palettes...)
		for i := range graph.SegmentSize {
			var labels []string
			var b value.MapBuilder
			if i%every == 0 {
				labels = []string{"A", pick(random, "B", "C")}
				b.Set("x", pick(random, x...))
				b.Set("y", pick(random, y...))
				b.Set("z", value.Int(random.Int64N(100)))
			}
			if _, err := d.CreateNode(labels, b.Map()); err != nil {
				t.Fatal(err)
			}
		}
	}
	return d.Graph()
}

func aggregation(random *rand.Rand) string {
	comparison := pick(random, "a.x", "a.y") + pick(random, " = ", " <> ", " < ", " <= ", " > ", " >= ") + pick(random, "0", "1", "1.0", "0.5", "9007199254740993")
	where := pick(random, "true", comparison, comparison, "a.z > 30 AND "+comparison, "a.x = a.y", "a.y IS NULL", "a.y STARTS WITH 'u'", "a:B",
		"a.x IN [1, 2]", "a.none IS NULL", "a.x <> 0 AND 1 / a.x > 0", "id(a) % 3 = 0", "exists { MATCH (a:B) }", "a['x'] = 1", "a{.x} = {x: 1}")
	keys := pick(random, "", "", "a.x, ", "a.y, ", "a.x, a.y, ", "a.z, ", "toString(a.x), ", "a.none, ", "labels(a), ", "7, ")
	call := pick(random, "count", "sum", "avg", "min", "max", "collect") + "(" + pick(random, "a.x", "a.x", "a.x", "a.y", "DISTINCT a.x", "a.z + 1") + ")"
	return "MATCH " + pick(random, "(a:A)", "(a:A)", "(a:A)", "(a:A:B)", "(a:A {x: 1})", "(a:A {x: a.y})") + " WHERE " + where +
		" RETURN " + keys + call + " AS v, " + pick(random, "count(*)", "count(a)", "sum(a.z)") + pick(random, "", "", " ORDER BY v LIMIT 3")
}

// TestReadColumns_AnswersAsRowsDo asks versions that share their columns: older and newer ones, and several on one base.
func TestReadColumns_AnswersAsRowsDo(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		versions := []*graph.Graph{stretches(t, random)}
		for range 6 {
			change := pick(random, "SET a.x = 2", "SET a.x = 4", "SET a.y = a.z", "REMOVE a.x", "REMOVE a:A", "DELETE a", "CREATE (:A {x: 1})")
			versions = append(versions, write(t, pick(random, versions...), fmt.Sprintf("MATCH (a:A) WHERE a.z %% 30 = %d %s", random.IntN(30), change)))
			for range 10 {
				sameWithoutShortcuts(t, pick(random, versions...), aggregation(random), plan.AllRules)
			}
		}
		if versions[0].Columns().ColumnBytes() == 0 {
			t.Fatal("no column was made, so the test proves nothing")
		}
	}
}

// counting returns a query that counts the matches of a chain.
func counting(random *rand.Rand, most int) string {
	labels := func() string { return pick(random, "", "", "", "", "", "", ":A", ":A", ":B", ":B", ":A:B", ":!A") }
	text, hops := "MATCH (n0"+labels()+")", 1+random.IntN(most)
	for i := 1; i <= hops; i++ {
		inner := pick(random, "", "", ":R", ":R", ":S", ":R|S", ":S|None")
		if hops < most && i == 1 {
			inner += pick(random, "", "", "*2", "*0..2")
		}
		text += fmt.Sprintf(pick(random, "-[%s]->", "<-[%s]-", "-[%s]-")+"(n%d%s)", inner, i, labels())
	}
	if random.IntN(3) == 0 {
		last := fmt.Sprint("n", hops)
		if random.IntN(4) == 0 { // relationships of another MATCH may be taken again
			text, last = text+" MATCH ("+last+")--(further)", "further"
		}
		return text + " RETURN " + pick(random, "", "", "n0, ", "n1.x, ") + "count(DISTINCT " + pick(random, last, last, last, "n0", "n1") + ")"
	}
	return text + " RETURN " + pick(random, "count(*)", "count(*)", "count(n1), count(*)", "n0, count(*)", "n1.x, count(n1)")
}

func TestCountPaths_AnswersAsRowsDo(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		g, random := randomGraph(t), rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0))
		for range 20 {
			sameWithoutShortcuts(t, g, counting(random, 3), plan.AllRules, plan.AllRules&^plan.RulePathCount)
		}
	})
}

// TestCountPaths_AtAHub counts where a node keeps its relationships in trees, and nodes fill several pages.
func TestCountPaths_AtAHub(t *testing.T) {
	for _, hub := range []string{"(h:A)-[:R]->(h)-[:S]->(h)", "(h:A)"} {
		g := write(t, graph.Empty(), "CREATE "+hub+` WITH h UNWIND range(1, 24) AS i
			CREATE (h)-[:R]->(b:B)-[:S]->(h), (b)-[:R]->(), (:A:B)-[:R]->(h)`)
		sameWithoutShortcuts(t, g, "MATCH ()-->()-->() RETURN count(*)", plan.AllRules)
		random := rand.New(rand.NewPCG(1, 0))
		for range 100 {
			sameWithoutShortcuts(t, g, counting(random, 3), plan.AllRules, plan.AllRules&^plan.RulePathCount)
		}
	}
}

var withShortcuts = []string{
	"MATCH (a:A) RETURN a.x, sum(a.x)", "MATCH (:A)-->()-->() RETURN count(*)", "MATCH (a:A)-->() RETURN a.x, count(*)",
	"MATCH (a:A)-->(b) RETURN count(DISTINCT b)",
}

// impatient is a Pacer that ends a run at its third checkpoint.
type impatient struct{ checkpoints int }

func (*impatient) Over() {}
func (p *impatient) Pace(uint64, int64) error {
	if p.checkpoints++; p.checkpoints >= 3 {
		return context.Canceled
	}
	return nil
}

func TestShortcuts_HaveCheckpoints(t *testing.T) {
	g := write(t, graph.Empty(), "UNWIND range(1, 5000) AS i CREATE (a:A {x: 1})-[:R]->(a)")
	for _, text := range withShortcuts {
		sameWithoutShortcuts(t, g, text, plan.AllRules) // now the columns exist
		_, err := exec.Run(t.Context(), prepare(t, text), &exec.Plans{}, g, nil, exec.Inputs{Pacer: &impatient{}}, &rows{})
		if !errors.Is(err, context.Canceled) {
			t.Errorf("%s: got %v, want the Pacer's error", text, err)
		}
	}
}

func TestShortcuts_LeaveReadSetsAsTheyAre(t *testing.T) {
	g := write(t, graph.Empty(), "UNWIND range(1, 100) AS i CREATE (a:A {x: 1})-[:R]->(a)")
	var later []*graph.Graph
	for _, id := range []string{"0", "50", "99"} {
		for _, change := range []string{"SET a.x = 2", "SET a.y = 2", "SET r.x = 2", "SET a:B", "REMOVE a:A", "DELETE r", "CREATE ()", "CREATE (a)-[:R]->()", "CREATE (a)<-[:S]-()"} {
			later = append(later, write(t, g, "MATCH (a)-[r]->() WHERE id(a) = "+id+" "+change).Advanced(graph.VersionID{Term: 2}, 0, 0))
		}
	}
	for _, text := range withShortcuts {
		var sets []*graph.ReadSet
		for _, rules := range []plan.Rules{plan.AllRules, plan.AllRules &^ shortcuts} {
			d := graph.NewDraft(g, graph.VersionID{Term: 1, Sequence: 2}, graph.DraftLimits{})
			sets = append(sets, d.Track())
			if _, err := exec.RunWith(t.Context(), prepare(t, text), &exec.Plans{}, d.View(), d, exec.Inputs{}, &rows{}, rules); err != nil {
				t.Fatal(err)
			}
		}
		if sets[0].Bytes() != sets[1].Bytes() {
			t.Errorf("%s: the read set has %d bytes, without shortcuts %d", text, sets[0].Bytes(), sets[1].Bytes())
		}
		for _, changed := range later {
			if with, without := differenceBy(sets[0].Difference, g, changed), differenceBy(sets[1].Difference, g, changed); with != without {
				t.Errorf("%s conflicts with %q, without shortcuts with %q", text, with, without)
			}
		}
	}
}

func TestCountEnds_HasCheckpointsWithinOneWalk(t *testing.T) {
	g := write(t, graph.Empty(), "CREATE (h:Hub) WITH h UNWIND range(1, 20000) AS i CREATE (h)-[:R]->(:A)")
	sameWithoutShortcuts(t, g, "MATCH (h:Hub)-->()-[:None]-(x) RETURN h, count(DISTINCT x)", plan.AllRules)
	text := "MATCH (h:Hub)-->()--(x) RETURN count(DISTINCT x)"
	_, err := exec.Run(t.Context(), prepare(t, text), &exec.Plans{}, g, nil, exec.Inputs{Pacer: &impatient{}}, &rows{})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the Pacer's error", err)
	}
}

// differenceBy runs a comparison of a read set without pauses.
func differenceBy(compare func(base, current *graph.Graph, pause func() error) (string, error), base, current *graph.Graph) string {
	about, _ := compare(base, current, nil) // only a pause has an error
	return about
}
