package algorithm

import (
	"fmt"
	"slices"
	"testing"
)

func wantHierarchy(t *testing.T, g *Graph, got HierarchyResult, gamma float64, maxLevels int) {
	t.Helper()
	var modularities []float64
	for i, level := range got.Levels {
		modularities = append(modularities, modularityOf(g, level, gamma))
		for u, first := range bySmallestNode(got.Levels[max(i-1, 0)]) {
			if level[u] != level[first] {
				t.Fatalf("level %d divides the community of node %d", i, u)
			}
		}
	}
	wantClose(t, "modularities", got.Modularities, modularities, 1e-12)
	if last := len(got.Levels) - 1; last >= maxLevels || !slices.Equal(got.Communities, got.Levels[last]) || got.Modularity != got.Modularities[last] {
		t.Errorf("the result is not the last of at most %d levels: %v", maxLevels, got)
	}
}

func someSeeds(nodes, seed int) []int64 {
	if seed%3 != 0 {
		return nil
	}
	seeds := make([]int64, nodes)
	for u := range seeds {
		seeds[u] = int64(u%23) - 8
	}
	return seeds
}

func TestLouvain_HasNestedLevelsWithTheirModularities(t *testing.T) {
	for seed := range 20 {
		c, weights := recipe{seed, 300, 700, 10, 60}, form(seed%2)*weighted
		o := LouvainOptions{1 + seed%5, 10, 1e-4, someSeeds(c.Nodes, seed), true}
		g := c.graph(undirected | weights)
		got := must(Louvain(serial, g, o))
		wantHierarchy(t, g, got, 1, o.MaxLevels)
		wantHierarchy(t, g, must(Louvain(serial, c.graph(weights), o)), 1, o.MaxLevels)
		o.IncludeIntermediateCommunities = false
		wantEqual(t, "communities without levels", must(Louvain(serial, g, o)).Communities, got.Communities...)
	}
}

func TestLeiden_HasNestedLevelsOfConnectedCommunities(t *testing.T) {
	for seed := range 20 {
		c := recipe{seed, 300, 700, 10, 60}
		g := c.graph(undirected | form(seed%2)*weighted)
		o := LeidenOptions{1 + seed%7, 0.5 + float64(seed%4)/2, 0.01, 1e-4, int64(seed), someSeeds(c.Nodes, seed), true}
		got := must(Leiden(serial, g, o))
		wantHierarchy(t, g, got, o.Gamma, o.MaxLevels)
		for i, level := range got.Levels {
			inner := slices.DeleteFunc(c.edges(), func(e edge) bool { return level[e.from] != level[e.to] })
			components := must(WCC(serial, build(c.Nodes, inner, directed), WCCOptions{})).Components
			wantEqual(t, fmt.Sprintf("seed %d: components within level %d", seed, i), components, bySmallestNode(level)...)
		}
	}
}

func TestSeeds_NameTheCommunityThatHasMostOfThem(t *testing.T) {
	// Node e has the seed of the other clique, and the triangle has none.
	g := parse("abcdefghijk", "ab ac ad bc bd cd ef eg eh fg fh gh de ij jk ki", undirected)
	seeds := []int64{3, 3, 3, NoSeed, 3, 7, 7, NoSeed, NoSeed, NoSeed, NoSeed}
	want := []int64{3, 3, 3, 3, 7, 7, 7, 7, 16, 16, 16}
	wantEqual(t, "Louvain", must(Louvain(serial, g, with(defaultLouvain, func(o *LouvainOptions) { o.Seeds = seeds }))).Communities, want...)
	wantEqual(t, "Leiden", must(Leiden(serial, g, with(defaultLeiden, func(o *LeidenOptions) { o.Seeds = seeds }))).Communities, want...)
	wantEqual(t, "WCC", must(WCC(serial, g, WCCOptions{Seeds: seeds})).Components, 3, 3, 3, 3, 3, 3, 3, 3, 16, 16, 16)
}

// An undirected graph lets the algorithm skip nodes, and the same edges as a directed graph do not.
func TestLabelPropagation_SkipsOnlyNodesThatWouldNotChange(t *testing.T) {
	for seed := range 10 {
		g := recipe{seed, 300, 700, 10, 80}.graph(undirected | weighted)
		o := LabelPropagationOptions{MaxIterations: 2 + seed, Seeds: someSeeds(g.Nodes(), seed)}
		got, want := must(LabelPropagation(serial, g, o)), must(LabelPropagation(serial, &Graph{g.Offsets, g.Targets, g.Weights, false}, o))
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("seed %d: %v, want %v", seed, got, want)
		}
	}
}

func TestSCC_FollowsALongCycle(t *testing.T) {
	const n = 200_000
	g := &Graph{Offsets: make([]uint32, n+1), Targets: make([]uint32, n)}
	for u := range uint32(n) {
		g.Offsets[u+1], g.Targets[u] = u+1, (u+1)%n
	}
	if last := slices.Max(must(SCC(serial, g)).Components); last != 0 {
		t.Errorf("node %d begins a second component", last)
	}
}
