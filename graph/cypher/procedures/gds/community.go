package gds

import (
	"math"
	"sync"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/algorithm"
	"github.com/hivellm/nexus/graph/value"
)

const (
	componentColumns = "componentCount nodePropertiesWritten preProcessingMillis computeMillis writeMillis postProcessingMillis componentDistribution configuration"
	levelColumns     = "nodeId communityId intermediateCommunityIds"
	timeColumns      = "preProcessingMillis computeMillis writeMillis postProcessingMillis "
	countedColumns   = " nodeCount nodePropertiesWritten preProcessingMillis computeMillis postProcessingMillis writeMillis configuration"
)

var communities = []*definition{
	{name: "wcc", description: "weakly connected components", streamed: "nodeId componentId", written: componentColumns, weighted: true, configure: weakComponents},
	{name: "scc", description: "strongly connected components", streamed: "nodeId componentId", written: componentColumns, configure: strongComponents},
	{
		name: "labelPropagation", description: "communities by label propagation", streamed: "nodeId communityId", weighted: true, configure: labelPropagation,
		written: timeColumns + "nodePropertiesWritten communityCount ranIterations didConverge communityDistribution configuration",
	}, {
		name: "louvain", description: "communities by the Louvain method", streamed: levelColumns, weighted: true, configure: louvain,
		written: timeColumns + "nodePropertiesWritten communityCount ranLevels modularity modularities communityDistribution configuration",
	}, {
		name: "leiden", description: "communities by the Leiden method", streamed: levelColumns, weighted: true, configure: leiden,
		written: timeColumns + "communityCount ranLevels modularity modularities nodeCount didConverge nodePropertiesWritten communityDistribution configuration",
	},
	{name: "triangleCount", description: "the triangles of each node", streamed: "nodeId triangleCount", written: "globalTriangleCount" + countedColumns, configure: triangleCount},
	{
		name: "localClusteringCoefficient", description: "the local clustering coefficient", streamed: "nodeId localClusteringCoefficient",
		written: "averageClusteringCoefficient" + countedColumns, configure: clustering,
	}, {
		name: "kcore", description: "the k-core decomposition", streamed: "nodeId coreValue", configure: kCore,
		written: "degeneracy preProcessingMillis computeMillis postProcessingMillis writeMillis nodePropertiesWritten configuration",
	},
}

// grouping has the options that all algorithms for components and communities share.
type grouping struct {
	// kind is "component" or "community".
	kind        string
	seed        string
	consecutive bool
	minSize     int64
	// incremental says that the seeds are written back, which needs only those that have changed.
	incremental bool
}

// readGrouping reads them. minSize is the name of that option, and "" for an algorithm without it and without seeds.
func readGrouping(o *options, m mode, kind, minSize string) grouping {
	g := grouping{kind: kind, consecutive: o.flag("consecutiveIds")}
	if minSize == "" {
		return g
	}
	g.seed = o.name("seedProperty")
	if g.seed != "" && g.consecutive {
		o.fail("seedProperty and consecutiveIds exclude each other")
	}
	if m == modeStream || m == modeWrite {
		g.minSize = o.integer(minSize, 0, 0, math.MaxInt64)
	} else {
		o.only(minSize, value.Int(0), "use the mode stream or write")
	}
	g.incremental = m == modeWrite && value.Equivalent(o.used["writeProperty"], o.used["seedProperty"])
	return g
}

// groupBytes is the memory for counting the nodes of a group.
const groupBytes = 64

// groups has the size of each group in the order of their first nodes, and the position of each node's group in that order.
type groups struct{ sizes, positions []int64 }

func countGroups(r *runner, ids []int64) (g groups, err error) {
	if g.positions, err = allocate[int64](r, len(ids)); err != nil {
		return g, err
	}
	known := map[int64]int64{}
	return g, r.each(len(ids), recordUnits, func(u uint32) (err error) {
		at, ok := known[ids[u]]
		if !ok {
			at, err = int64(len(g.sizes)), r.Reserve(groupBytes)
			if err != nil {
				return err
			}
			known[ids[u]] = at
			g.sizes = append(g.sizes, 0)
		}
		g.positions[u] = at
		g.sizes[at]++
		return nil
	})
}

// outcome makes that of an algorithm which has given each node an id.
func (g grouping) outcome(v *view, ids []int64) (*outcome, error) {
	count := sync.OnceValues(func() (groups, error) { return countGroups(v.runner, ids) })
	out := &outcome{nodes: &nodeValues{stored: intColumn(ids)}, figures: map[string]func() (value.Value, error){
		g.kind + "Count": func() (value.Value, error) {
			counted, err := count()
			return integer(len(counted.sizes)), err
		},
		g.kind + "Distribution": func() (value.Value, error) {
			counted, err := count()
			if err != nil {
				return value.Null, err
			}
			return distributionOf(v.runner, len(counted.sizes), func(i uint32) int64 { return counted.sizes[i] }, sizePercentiles, value.Int)()
		},
	}}
	if !g.consecutive && g.minSize <= 1 && !g.incremental {
		return out, nil
	}
	counted, err := count()
	seeds, _ := v.of.property(g.seed)
	out.nodes.skips = func(u uint32) bool {
		return counted.sizes[counted.positions[u]] < g.minSize || g.incremental && value.Equivalent(seeds.at(v.outer(u)), out.nodes.stored.at(u))
	}
	if g.consecutive {
		out.nodes.stored = intColumn(counted.positions)
	}
	return out, err
}

func weakComponents(_ *fn.Context, o *options, m mode) func(*view) (*outcome, error) {
	g := readGrouping(o, m, "component", "minComponentSize")
	settings := algorithm.WCCOptions{}
	settings.Threshold, _ = o.get("threshold", fn.Number, value.Float(0)).Number()
	settings.HasThreshold = settings.Threshold != 0
	if settings.HasThreshold && o.used["relationshipWeightProperty"].IsNull() {
		o.fail("threshold needs relationshipWeightProperty")
	}
	return func(v *view) (_ *outcome, err error) {
		if settings.Seeds, err = v.integers(g.seed); err != nil {
			return nil, err
		}
		result, err := algorithm.WCC(v, v.graph, settings)
		if err != nil {
			return nil, err
		}
		return g.outcome(v, result.Components)
	}
}

func strongComponents(_ *fn.Context, o *options, m mode) func(*view) (*outcome, error) {
	g := readGrouping(o, m, "component", "")
	return func(v *view) (*outcome, error) {
		result, err := algorithm.SCC(v, v.graph)
		if err != nil {
			return nil, err
		}
		return g.outcome(v, result.Components)
	}
}

func labelPropagation(_ *fn.Context, o *options, m mode) func(*view) (*outcome, error) {
	g := readGrouping(o, m, "community", "minCommunitySize")
	weights := o.name("nodeWeightProperty")
	settings := algorithm.LabelPropagationOptions{MaxIterations: o.count("maxIterations", 10, 1)}
	return func(v *view) (_ *outcome, err error) {
		if settings.Seeds, err = v.integers(g.seed); err != nil {
			return nil, err
		}
		if settings.NodeWeights, err = v.floats(weights); err != nil {
			return nil, err
		}
		result, err := algorithm.LabelPropagation(v, v.graph, settings)
		if err != nil {
			return nil, err
		}
		out, err := g.outcome(v, result.Communities)
		out.figures["ranIterations"], out.figures["didConverge"] = constant(integer(result.RanIterations)), constant(value.Bool(result.DidConverge))
		return out, err
	}
}

// hierarchy is what Louvain and Leiden share.
type hierarchy struct {
	grouping
	maxLevels    int
	tolerance    float64
	intermediate bool
}

func readHierarchy(o *options, m mode) hierarchy {
	h := hierarchy{readGrouping(o, m, "community", "minCommunitySize"), o.count("maxLevels", 10, 1), o.number("tolerance", 1e-4, 0, math.Inf(1)), o.flag("includeIntermediateCommunities")}
	if h.intermediate && h.consecutive {
		o.fail("includeIntermediateCommunities and consecutiveIds exclude each other")
	}
	return h
}

func (h hierarchy) run(find func(v *view, seeds []int64) (algorithm.HierarchyResult, error)) func(*view) (*outcome, error) {
	return func(v *view) (*outcome, error) {
		seeds, err := v.integers(h.seed)
		if err != nil {
			return nil, err
		}
		v.growth = float64(min(h.maxLevels, len(v.ids))) * float64(len(v.ids)) * levelNodeBytes
		result, err := find(v, seeds)
		if err != nil {
			return nil, err
		}
		out, err := h.outcome(v, result.Communities)
		out.nodes.streamed = []column{out.nodes.stored, nullColumn}
		if h.intermediate {
			out.nodes.stored = levelColumn(result.Levels)
			out.nodes.streamed[1] = out.nodes.stored
		}
		out.figures["ranLevels"], out.figures["didConverge"] = constant(integer(len(result.Modularities))), constant(value.Bool(result.DidConverge))
		out.figures["modularity"], out.figures["modularities"] = constant(value.Float(result.Modularity)), constant(listOf(result.Modularities, value.Float))
		return out, err
	}
}

func levelColumn(levels [][]int64) column {
	c := column{typeName: typeIntegers, rowBytes: int64(len(levels)) * valueBytes, at: func(u uint32) value.Value {
		return listOf(levels, func(level []int64) value.Value { return value.Int(level[u]) })
	}}
	for _, level := range levels {
		c.bytes += bytesOf(level)
	}
	return c
}

func louvain(_ *fn.Context, o *options, m mode) func(*view) (*outcome, error) {
	h := readHierarchy(o, m)
	iterations := o.count("maxIterations", 10, 1)
	return h.run(func(v *view, seeds []int64) (algorithm.HierarchyResult, error) {
		return algorithm.Louvain(v, v.graph, algorithm.LouvainOptions{
			MaxLevels: h.maxLevels, MaxIterations: iterations, Tolerance: h.tolerance, Seeds: seeds, IncludeIntermediateCommunities: h.intermediate,
		})
	})
}

func leiden(c *fn.Context, o *options, m mode) func(*view) (*outcome, error) {
	h := readHierarchy(o, m)
	settings := algorithm.LeidenOptions{
		MaxLevels: h.maxLevels, Tolerance: h.tolerance, IncludeIntermediateCommunities: h.intermediate,
		Gamma: o.number("gamma", 1, 0, math.Inf(1)), Theta: o.number("theta", 0.01, 0, math.Inf(1)), RandomSeed: o.seed("randomSeed", c),
	}
	return h.run(func(v *view, seeds []int64) (algorithm.HierarchyResult, error) {
		settings.Seeds = seeds
		return algorithm.Leiden(v, v.graph, settings)
	})
}

// withFigure returns an outcome with one figure of its own.
func withFigure(stored column, name string, figure value.Value) *outcome {
	return &outcome{nodes: &nodeValues{stored: stored}, figures: map[string]func() (value.Value, error){name: constant(figure)}}
}

func triangleCount(_ *fn.Context, o *options, _ mode) func(*view) (*outcome, error) {
	settings := algorithm.TriangleCountOptions{MaxDegree: o.integer("maxDegree", math.MaxInt64, 2, math.MaxInt64)}
	return func(v *view) (*outcome, error) {
		result, err := algorithm.TriangleCount(v, v.graph, settings)
		return withFigure(intColumn(result.Triangles), "globalTriangleCount", value.Int(result.Global)), err
	}
}

func clustering(_ *fn.Context, o *options, _ mode) func(*view) (*outcome, error) {
	counted := o.name("triangleCountProperty")
	return func(v *view) (*outcome, error) {
		triangles, err := numbers(v, counted, func(x value.Value) int64 {
			if n, ok := x.Whole(); ok {
				return n
			}
			return -1
		})
		if err != nil {
			return nil, err
		}
		result, err := algorithm.LocalClusteringCoefficient(v, v.graph, algorithm.ClusteringCoefficientOptions{Triangles: triangles})
		return withFigure(floatColumn(result.Coefficients), "averageClusteringCoefficient", value.Float(result.Average)), err
	}
}

func kCore(*fn.Context, *options, mode) func(*view) (*outcome, error) {
	return func(v *view) (*outcome, error) {
		result, err := algorithm.KCore(v, v.graph)
		return withFigure(intColumn(result.Cores), "degeneracy", value.Int(result.Degeneracy)), err
	}
}
