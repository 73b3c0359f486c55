package exec

import (
	"reflect"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// lopsided returns a graph with many nodes of one label and few of another. The total and the schema version are always
// the same.
func lopsided(t *testing.T, many, few string) *graph.Graph {
	t.Helper()
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	for i := range 40 {
		label := many
		if i < 4 {
			label = few
		}
		if _, err := d.CreateNode([]string{label}, nil); err != nil {
			t.Fatal(err)
		}
	}
	return d.Graph()
}

// TestPlans_DependOnTheGraphAlone checks that the plan for a graph does not depend on the other graphs on which the
// query ran, so that one tenant's plan and row order do not depend on other tenants.
func TestPlans_DependOnTheGraphAlone(t *testing.T) {
	tree, err := parse.Parse("MATCH (a:A)-->(b:B) RETURN a, b")
	if err != nil {
		t.Fatal(err)
	}
	query, err := bind.Bind(tree, nil)
	if err != nil {
		t.Fatal(err)
	}
	graphs := []*graph.Graph{lopsided(t, "A", "B"), lopsided(t, "B", "A"), graph.Empty()}
	if plan.Make(query, graphs[0], plan.AllRules).String() == plan.Make(query, graphs[1], plan.AllRules).String() {
		t.Fatal("both graphs have the same plan, so the test proves nothing")
	}
	var plans Plans
	for round := range 6 {
		g := graphs[round%len(graphs)]
		got := plans.cached(query, g, plan.Basis{Rules: plan.AllRules}, nil, planning{ctx: t.Context()}).plan.String()
		if want := plan.Make(query, g, plan.AllRules).String(); got != want {
			t.Errorf("round %d: the plan is\n%s\nwant\n%s", round, got, want)
		}
	}
}

// Each database gets an entry that survives a write, and all with the same operators share one program.
func TestPlans_AreKeptForEveryDatabase(t *testing.T) {
	tree, err := parse.Parse("MATCH (a:A) RETURN a")
	if err != nil {
		t.Fatal(err)
	}
	query, err := bind.Bind(tree, nil)
	if err != nil {
		t.Fatal(err)
	}
	grown := func(g *graph.Graph, n int) *graph.Graph {
		d := graph.NewDraft(g, graph.VersionID{Term: 1, Sequence: g.Stamp().Sequence + 1}, graph.DraftLimits{})
		for range n {
			if _, err := d.CreateNode([]string{"A"}, nil); err != nil {
				t.Fatal(err)
			}
		}
		return d.Graph()
	}
	var plans Plans
	basis, g, graphs := plan.Basis{Rules: plan.AllRules}, graph.Empty(), []*graph.Graph(nil)
	for range 40 {
		g = grown(g, 128)
		plans.cached(query, g, basis, nil, planning{ctx: t.Context()})
		graphs = append(graphs, g)
	}
	for i, g := range graphs {
		var used plan.Basis
		if g = grown(g, 1); plans.find(g, basis, &used) == nil {
			t.Errorf("graph %d is planned again after a write", i)
		} else if want := plan.Make(query, g, plan.AllRules).Basis(); !reflect.DeepEqual(&used, want) {
			t.Errorf("graph %d: got the basis %v, want its own: %v", i, used, want)
		}
	}
	if programs, _ := plans.Size(); programs != 1 {
		t.Errorf("got %d programs, want 1", programs)
	}
	if plans.find(grown(g, 5000), basis, nil) != nil {
		t.Error("a plan is reused for a graph of twice the size")
	}
}

func TestPlans_AreBounded(t *testing.T) {
	tree, err := parse.Parse("MATCH (a:A) RETURN a")
	if err != nil {
		t.Fatal(err)
	}
	query, err := bind.Bind(tree, nil)
	if err != nil {
		t.Fatal(err)
	}
	var plans Plans
	for i := range 3 * maxGroups {
		plans.cached(query, graph.Empty(), plan.Basis{Rules: plan.AllRules ^ plan.Rules(i)}, nil, planning{ctx: t.Context()})
	}
	if programs, _ := plans.Size(); programs != maxGroups {
		t.Errorf("got %d programs, want %d", programs, maxGroups)
	}
}
