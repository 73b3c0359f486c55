package graph_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

var errInterrupted = errors.New("interrupted")

// interruptAfter returns a pause that fails after some calls.
func interruptAfter(calls int) func() error {
	return func() error {
		if calls--; calls < 0 {
			return errInterrupted
		}
		return nil
	}
}

func longText(number int) *value.Map {
	var text strings.Builder
	for i := range 3000 {
		fmt.Fprintf(&text, "w%d ", number*1000+i)
	}
	return value.NewMap([]string{"a", "b"}, []value.Value{value.String(text.String()), value.String(fmt.Sprint("w", number*1000))})
}

func noError[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func withTextIndexes() *graph.Graph {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	for name, properties := range map[string][]string{"one": {"a"}, "two": {"a", "b"}} {
		noError(d.CreateIndex(graph.IndexDefinition{Name: name, Kind: graph.FulltextIndex, LabelsOrTypes: []string{"D"}, Properties: properties}))
	}
	return noError(graph.BuildAll(d.Graph()))
}

func hitsOf(g *graph.Graph) (all []graph.Hit) {
	for _, name := range []string{"one", "two"} {
		all = append(all, noError(noError(g.Search(name, graph.FulltextIndex)).Words(graph.Words{Query: "w0 w1000 w2000 w3999 w5000"}))...)
	}
	return all
}

// A follower is interrupted at random, and builds at random. It must end with the searches of a leader that never was.
func TestApply_LeavesInterruptedIndexesToABuild(t *testing.T) {
	behind := 0
	seed.Check(t, func(t *rapid.T) {
		leader := withTextIndexes()
		follower := leader
		var nodes []graph.NodeID
		for step := range uint64(rapid.IntRange(1, 4).Draw(t, "writes")) {
			d := graph.NewDraft(leader, graph.VersionID{Term: 1, Sequence: step + 2}, graph.DraftLimits{})
			if len(nodes) > 0 && rapid.Bool().Draw(t, "deletes") {
				noError(0, d.DeleteNode(nodes[0]))
				nodes = nodes[1:]
			}
			nodes = append(nodes, noError(d.CreateNode([]string{"D"}, longText(rapid.IntRange(0, 3).Draw(t, "text")))))
			leader = d.Graph()
			before, pause := follower, interruptAfter(rapid.IntRange(0, 6).Draw(t, "pauses"))
			follower = noError(graph.Apply(graph.Input{Meta: before.Meta(), Graph: before, Changes: d.Changes(), Pause: pause})).Graph
			follower = graph.CarryIndexes(before, follower, pause)
			if follower.Meta() != leader.Meta() {
				t.Fatalf("the follower has %+v, and the leader %+v", follower.Meta(), leader.Meta())
			}
			if follower.Schema().Unbuilt(graph.NeedAll) {
				behind++
			}
			if rapid.Bool().Draw(t, "builds") {
				follower = noError(graph.BuildAll(follower))
			}
		}
		if got, want := hitsOf(noError(graph.BuildAll(follower))), hitsOf(leader); !slices.Equal(got, want) {
			t.Fatalf("the follower finds %v, and the leader %v", got, want)
		}
	})
	if behind == 0 {
		t.Error("no index has fallen behind")
	}
}

func TestDraft_StopsWithinOneTextAndResumesFromItsBase(t *testing.T) {
	d := graph.NewDraft(withTextIndexes(), graph.VersionID{Term: 1, Sequence: 2}, graph.DraftLimits{})
	for number := range 20 {
		noError(d.CreateNode([]string{"D"}, longText(number)))
	}
	base := d.Graph()
	d = graph.NewDraft(base, graph.VersionID{Term: 1, Sequence: 3}, graph.DraftLimits{})
	d.OnLongWork(interruptAfter(0))
	if _, err := d.CreateNode([]string{"D"}, longText(0)); err != errInterrupted {
		t.Fatalf("the write ended with %v", err)
	}
	if d.Graph().MemoryBytes() < base.MemoryBytes() {
		t.Error("the indexes that are behind do not count as memory")
	}
	if err := graph.NewBuild(d.Graph()).Run(interruptAfter(10)); err != nil {
		t.Errorf("the build began again with the first text: %v", err)
	}
}
