package algorithm

import (
	"fmt"
	"math"
	"slices"
	"testing"
)

func wantPath(t *testing.T, g *Graph, p Path, source, target uint32) {
	t.Helper()
	valid := p.Nodes[0] == source && p.Nodes[len(p.Edges)] == target && p.Costs[0] == 0 &&
		len(slices.Compact(slices.Sorted(slices.Values(p.Nodes)))) == len(p.Edges)+1
	for i, e := range p.Edges {
		valid = valid && g.Source(e) == p.Nodes[i] && g.Targets[e] == p.Nodes[i+1] && p.Costs[i+1] == p.Costs[i]+g.weight(e)
	}
	if !valid {
		t.Fatalf("%v is not a path from %d to %d", p, source, target)
	}
}

// simplePathCosts enumerates the paths that repeat no node.
func simplePathCosts(g *Graph, u, target uint32, cost float64, visited uint64) (costs []float64) {
	if u == target {
		return []float64{cost}
	}
	visited |= 1 << u
	for e := g.Offsets[u]; e < g.Offsets[u+1]; e++ {
		if visited>>g.Targets[e]&1 == 0 {
			costs = append(costs, simplePathCosts(g, g.Targets[e], target, cost+g.weight(e), visited)...)
		}
	}
	return costs
}

func TestYen_FindsEverySimplePathOnce(t *testing.T) {
	for seed := range 60 {
		g := recipe{seed, 7, 18, 1, 50}.graph(form(seed % 4))
		for e := range g.Weights {
			g.Weights[e] = math.Floor(g.Weights[e]) // some become 0
		}
		var costs []float64
		source, distinct := uint32(seed%7), map[string]bool{}
		for _, p := range must(collect(Yen, serial, g, YenOptions{source, 1, math.MaxInt})) {
			wantPath(t, g, p, source, 1)
			costs, distinct[fmt.Sprint(p.Edges)] = append(costs, totalCost(p)), true
		}
		wantEqual(t, fmt.Sprint("costs of seed ", seed), costs, slices.Sorted(slices.Values(simplePathCosts(g, source, 1, 0, 0)))...)
		if len(distinct) != len(costs) {
			t.Errorf("seed %d: %d of %d paths are distinct", seed, len(distinct), len(costs))
		}
	}
}

func TestAStar_FindsTheCheapestPathWithAnInconsistentHeuristic(t *testing.T) {
	for seed := range 40 {
		g, rng := recipe{seed, 80, 300, 4, 70}.graph(form(seed%4)), random(seed)
		remaining, asked := distances(must(Reverse(serial, g)), 30), map[uint32]bool{}
		paths := must(collect(withHeuristic, serial, g, guidedOptions{Source: 60, Target: 30, Heuristic: func(u uint32) (float64, error) {
			if asked[u] {
				t.Errorf("seed %d: node %d is estimated twice", seed, u)
			}
			asked[u] = true
			return min(remaining[u], 100) * float64(rng.below(2)), nil
		}}))
		cost := math.Inf(1)
		for _, p := range paths {
			wantPath(t, g, p, 60, 30)
			cost = totalCost(p)
		}
		if cost != remaining[60] {
			t.Errorf("seed %d: cost = %v, want %v", seed, cost, remaining[60])
		}
	}
}

func TestDijkstra_VisitsEachReachableTargetOnce(t *testing.T) {
	var got []string
	for _, p := range must(collect(Dijkstra, serial, parse("abcd", "ab:2 ab:1 bc", weighted), DijkstraOptions{0, []uint32{2, 3, 0, 2}})) {
		got = append(got, fmt.Sprint(p))
	}
	wantEqual(t, "paths", got, "{[0] [0] []}", "{[0 1 2] [0 1 2] [1 2]}")
}

func TestHaversine_MeasuresTheEarth(t *testing.T) {
	const halfway = math.Pi * 6371000
	got := []float64{haversine(10, 20, 10, 20), haversine(0, 0, 90, 77), haversine(0, 179, 0, -179), haversine(30, 0, -30, 180)}
	wantClose(t, "distances", got, []float64{0, halfway / 2, halfway / 90, halfway}, 1e-7)
}

func TestReverse_KeepsWeightsAndOrder(t *testing.T) {
	c := recipe{3, 50, 400, 1, 0}
	turned := c.edges()
	for i, e := range turned {
		turned[i] = edge{e.to, e.from, e.weight}
	}
	got, want := must(Reverse(serial, c.graph(weighted))), build(c.Nodes, turned, weighted)
	wantEqual(t, "offsets", got.Offsets, want.Offsets...)
	wantEqual(t, "targets", got.Targets, want.Targets...)
	wantEqual(t, "weights", got.Weights, want.Weights...)
}
