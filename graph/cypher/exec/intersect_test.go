package exec_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// counter is a Pacer that counts a run's checkpoints.
type counter struct{ checkpoints int }

func (c *counter) Pace(uint64, int64) error { c.checkpoints++; return nil }

func (*counter) Over() {}

// TestCycles_GiveTheSameRowsWithIntersections runs cycles of every direction with and without the filters of neighbours, on a
// graph with hubs, loops and parallel relationships.
func TestCycles_GiveTheSameRowsWithIntersections(t *testing.T) {
	random := rand.New(rand.NewPCG(4, 9))
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Sequence: 1}, graph.DraftLimits{})
	const nodes = 150
	for i := range nodes {
		if _, err := d.CreateNode([][]string{{"A"}, {"A", "B"}}[i%2], nil); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 700 {
		node := func() graph.NodeID { return graph.NodeID(random.IntN(1 + random.IntN(nodes))) }
		if _, err := d.CreateRelationship([]string{"R", "R", "S"}[i%3], node(), node(), nil); err != nil {
			t.Fatal(err)
		}
	}
	g := d.Graph()
	run := func(query string, rules plan.Rules) ([]string, int) {
		var sink rows
		var work counter
		in := exec.Inputs{Basis: &plan.Basis{Rules: rules}, Pacer: &work}
		if _, err := exec.Run(context.Background(), prepare(t, query), &exec.Plans{}, g, nil, in, &sink); err != nil {
			t.Fatalf("%s: %v", query, err)
		}
		return sink.list, work.checkpoints
	}
	var with, without int
	for i := range 60 {
		var pattern strings.Builder
		length := 2 + i%2 + i%10/9
		for step := range length {
			arrow := []string{"-[r%d%s]->", "<-[r%d%s]-", "-[r%d%s]-"}[random.IntN(3)]
			fmt.Fprintf(&pattern, "(n%d%s)"+arrow, step, []string{"", ":A", ":B"}[random.IntN(3)], step, []string{"", ":R", ":R", ":S", ":S|R|None"}[random.IntN(5)])
		}
		query := []string{"MATCH ", "MATCH (n0:B) OPTIONAL MATCH "}[i%7/6] + pattern.String() + "(n0) RETURN id(r0), id(r1), id(n1)"
		got, less := run(query, plan.AllRules)
		want, more := run(query, plan.AllRules&^plan.RuleHashLookups)
		if with, without = with+less, without+more; !slices.Equal(got, want) {
			t.Fatalf("%s: got %d rows, want %d in the same order", query, len(got), len(want))
		}
	}
	if 5*with > 4*without {
		t.Errorf("the cycles took %d checkpoints, and %d without filters", with, without)
	}
}
