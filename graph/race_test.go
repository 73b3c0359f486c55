package graph_test

import (
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/hivellm/nexus/graph"
)

// TestVersion_IsReadWhileDraftsWrite reads frozen versions in other goroutines, while their draft and another one on
// top of them continue to write. It is meant to run with the race detector.
func TestVersion_IsReadWhileDraftsWrite(t *testing.T) {
	random := rand.New(rand.NewPCG(9, 9))
	p := &program{choose: random.IntN, model: newModel(), schema: true}
	draft := newDraft(t)
	var readers sync.WaitGroup
	for range 15 {
		for range 30 {
			if err := p.step(draft); err != nil {
				t.Fatal(err)
			}
		}
		version := draft.Graph()
		for range 3 {
			readers.Go(func() {
				first := graphText(version)
				if digest, _ := version.RecomputeDigest(); digest != version.Meta().Digest || graphText(version) != first {
					t.Error("a version changed while it was read")
				}
				branch := graph.NewDraft(version, graph.VersionID{Sequence: 5}, graph.DraftLimits{})
				for range 20 {
					if _, err := branch.CreateNode([]string{"Person", "Branch"}, properties("name", "x")); err != nil {
						continue // a random constraint may refuse the second one
					}
				}
				branch.Graph()
			})
		}
	}
	readers.Wait()
}

// TestApply_NothingChanged applies an empty draft, which only sets the stamp.
func TestApply_NothingChanged(t *testing.T) {
	stored := openDisk(t).database()
	d := newDraft(t)
	if !d.Empty() {
		t.Fatal("a new draft is not empty")
	}
	for _, in := range []graph.Input{{Graph: graph.Empty()}, {Reader: stored.space()}, {Graph: graph.Empty(), Built: d.Graph()}} {
		in.Changes = d.Changes()
		out, err := graph.Apply(in)
		if err != nil || out.Meta != (graph.Meta{Stamp: graph.VersionID{Term: 1, Sequence: 1}}) {
			t.Fatalf("meta %+v, %v; want only stamp 1.1", out, err)
		}
		stored.commit(out)
		if meta, err := graph.LoadMeta(stored.space()); err != nil || meta != out.Meta {
			t.Fatalf("stored meta %+v, %v; want %+v", meta, err, out.Meta)
		}
	}
}
