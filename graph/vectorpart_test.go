package graph_test

import (
	"cmp"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/graph/vector"
	"github.com/hivellm/nexus/scripts/test/seed"
)

func nextDraft(g *graph.Graph, limits graph.DraftLimits) *graph.Draft {
	return graph.NewDraft(g, graph.VersionID{Term: 1, Sequence: g.Stamp().Sequence + 1}, limits)
}

// checked returns a function that takes a result and fails the test for its error.
func checked[T any](t rapid.TB) func(T, error) T {
	return func(result T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return result
	}
}

var vectorsOfV = graph.IndexDefinition{Name: "v", Kind: graph.VectorIndex, LabelsOrTypes: []string{"V"}, Properties: []string{"v"}}

func TestVectorIndex_TakesAboutItsStorageSizeWithVectorsOfManyLengths(t *testing.T) {
	for _, each := range []int{1, 64} {
		d := nextDraft(graph.Empty(), graph.DraftLimits{})
		for dimensions := 1; dimensions <= 1000; dimensions += each {
			v := checked[*value.Vector](t)(value.UnpackVector(value.Integer8, slices.Repeat([]byte{1}, dimensions)))
			for range each {
				checked[graph.NodeID](t)(d.CreateNode([]string{"V"}, value.NewMap([]string{"v"}, []value.Value{value.VectorOf(v)})))
			}
		}
		without := d.Graph().MemoryBytes()
		checked[graph.IndexDefinition](t)(d.CreateIndex(vectorsOfV))
		estimate, built := d.Graph().MemoryBytes()-without, checked[*graph.Graph](t)(graph.BuildAll(d.Graph())).MemoryBytes()-without
		if built > estimate*5/2 {
			t.Errorf("%d of each length: estimated at %d bytes, takes %d", each, estimate, built)
		}
	}
}

// Parts grow and shrink past the sizes at which they get and lose an index, in drafts and while a build catches up.
func TestVectorIndex_FindsAllWhilePartsChangeTheirForm(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		d := nextDraft(graph.Empty(), graph.DraftLimits{})
		var ids []graph.NodeID
		for range 100 {
			ids = append(ids, checked[graph.NodeID](t)(d.CreateNode([]string{"V"}, nil)))
		}
		model, round := map[graph.NodeID][]float32{}, 0
		change := func() {
			from, dimensions := rapid.IntRange(0, 99).Draw(t, "from"), rapid.IntRange(1, 3).Draw(t, "dimensions")
			for i := range rapid.SampledFrom([]int{1, 30, 63, 64, 90}).Draw(t, "count") {
				id, v := ids[(from+i)%len(ids)], value.Null
				delete(model, id)
				if round++; dimensions > 1 {
					model[id] = []float32{float32(round % 17), 1, 2}[:dimensions]
					v = value.List([]value.Value{value.Int(int64(round % 17)), value.Int(1), value.Int(2)}[:dimensions])
				}
				checked[bool](t)(d.SetNodeProperty(id, "v", v))
			}
		}
		check := func(g *graph.Graph) {
			for _, sought := range [][]float32{{1, 2}, {3, 2, 1}} {
				var want []graph.Hit
				for id, v := range model {
					if len(v) == len(sought) {
						want = append(want, graph.Hit{ID: uint64(id), Score: vector.Cosine.Score(sought, v)})
					}
				}
				slices.SortFunc(want, func(a, b graph.Hit) int { return cmp.Or(cmp.Compare(b.Score, a.Score), cmp.Compare(a.ID, b.ID)) })
				s := checked[graph.Search](t)(g.Search("v", graph.VectorIndex))
				for _, k := range []int{3, len(ids)} {
					if got := checked[[]graph.Hit](t)(s.Nearest(graph.Nearest{Vector: sought, K: k})); !slices.Equal(got, want[:min(k, len(want))]) {
						t.Fatalf("the %d nearest to %v: got %v, want %v", k, sought, got, want)
					}
				}
			}
		}
		change()
		checked[graph.IndexDefinition](t)(d.CreateIndex(vectorsOfV))
		g := d.Graph()
		if build := graph.NewBuild(g); build != nil {
			change()
			change()
			if err := cmp.Or(build.Run(func() error { return nil }), build.CatchUp(d.Graph(), nil)); err != nil {
				t.Fatal(err)
			}
			g = checked[*graph.Graph](t)(build.Install())
		}
		for range 4 {
			check(g)
			d = nextDraft(g, graph.DraftLimits{})
			change()
			g = d.Graph()
		}
	})
}
