package gds

import (
	"math"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/algorithm"
	"github.com/hivellm/nexus/graph/value"
)

const (
	scoreColumns      = "nodeId score"
	rankColumns       = "nodePropertiesWritten ranIterations didConverge preProcessingMillis computeMillis postProcessingMillis writeMillis centralityDistribution configuration"
	centralityColumns = "centralityDistribution preProcessingMillis computeMillis postProcessingMillis writeMillis nodePropertiesWritten configuration"
)

var centralities = []*definition{
	{name: "pageRank", description: "PageRank", streamed: scoreColumns, written: rankColumns, weighted: true, configure: ranks(algorithm.PageRank, true)},
	{name: "articleRank", description: "ArticleRank", streamed: scoreColumns, written: rankColumns, weighted: true, configure: ranks(algorithm.ArticleRank, true)},
	{name: "eigenvector", description: "eigenvector centrality", streamed: scoreColumns, written: rankColumns, weighted: true, configure: ranks(algorithm.Eigenvector, false)},
	{name: "degree", description: "the number or weight of each node's relationships", streamed: scoreColumns, written: centralityColumns, weighted: true, configure: degree},
	{name: "betweenness", description: "betweenness centrality", streamed: scoreColumns, written: centralityColumns, weighted: true, configure: betweenness},
	{
		name: "closeness", description: "closeness centrality", streamed: scoreColumns, configure: closeness,
		written: "nodePropertiesWritten preProcessingMillis computeMillis postProcessingMillis writeMillis centralityDistribution configuration",
	},
}

func scored(v *view, scores []float64) *outcome {
	return &outcome{nodes: &nodeValues{stored: floatColumn(scores)}, figures: map[string]func() (value.Value, error){
		"centralityDistribution": distributionOf(v.runner, len(scores), func(u uint32) float64 { return scores[u] }, upperPercentiles, value.Float),
	}}
}

type rankFunc func(algorithm.Runner, *algorithm.Graph, algorithm.PageRankOptions) (algorithm.PageRankResult, error)

func ranks(rank rankFunc, damped bool) func(*fn.Context, *options, mode) func(*view) (*outcome, error) {
	return func(_ *fn.Context, o *options, _ mode) func(*view) (*outcome, error) {
		settings := algorithm.PageRankOptions{MaxIterations: o.count("maxIterations", 20, 1), Tolerance: o.number("tolerance", 1e-7, 0, math.Inf(1))}
		if damped {
			settings.DampingFactor = o.number("dampingFactor", 0.85, 0, math.Nextafter(1, 0))
		}
		sources := o.get("sourceNodes", fn.List|fn.Node|fn.Integer, value.List(nil))
		scale := readScaler(o)
		return func(v *view) (_ *outcome, err error) {
			if settings.SourceNodes, err = v.nodesOf("sourceNodes", sources); err != nil {
				return nil, err
			}
			result, err := rank(v, v.graph, settings)
			if err != nil {
				return nil, err
			}
			out := scored(v, result.Scores)
			out.figures["ranIterations"], out.figures["didConverge"] = constant(integer(result.RanIterations)), constant(value.Bool(result.DidConverge))
			return out, scale(v.runner, result.Scores)
		}
	}
}

// readScaler returns the function that scales scores in place. Scores that are all equal become 0 where their spread would divide them.
func readScaler(outer *options) func(*runner, []float64) error {
	given := outer.get("scaler", fn.Text|fn.Map, value.String("None"))
	if given.Kind() == value.KindString {
		given = mapOf(map[string]value.Value{"type": given})
	}
	o := newOptions("scaler", given)
	names := []string{"None", "MinMax", "Max", "Mean", "Log", "StdScore", "Center"}
	offset := 0.0
	name := names[o.choice("type", names...)]
	if name == "Log" {
		offset = o.number("offset", 0, math.Inf(-1), math.Inf(1))
	}
	outer.keep(o.check())
	return func(r *runner, scores []float64) error {
		if name == "None" {
			return nil
		}
		m, err := momentsOf(r, len(scores), func(u uint32) float64 { return scores[u] })
		if err != nil {
			return err
		}
		by := map[string][2]float64{ // what is subtracted, and what divides
			"MinMax": {m.least, m.most - m.least}, "Max": {0, m.most}, "Mean": {m.mean, m.most - m.least}, "StdScore": {m.mean, m.deviation}, "Center": {m.mean, 1},
		}[name]
		return r.each(len(scores), 4, func(u uint32) error {
			switch {
			case name == "Log":
				scores[u] = math.Log(scores[u] + offset)
			case by[1] == 0:
				scores[u] = 0
			default:
				scores[u] = (scores[u] - by[0]) / by[1]
			}
			return nil
		})
	}
}

func degree(_ *fn.Context, o *options, _ mode) func(*view) (*outcome, error) {
	settings := algorithm.DegreeOptions{Orientation: algorithm.Orientation(o.choice("orientation", orientations...))}
	return func(v *view) (*outcome, error) {
		result, err := algorithm.Degree(v, v.graph, settings)
		return scored(v, result.Scores), err
	}
}

func betweenness(c *fn.Context, o *options, _ mode) func(*view) (*outcome, error) {
	settings := algorithm.BetweennessOptions{SamplingSize: int(o.integer("samplingSize", maxCount, 0, math.MaxInt)), SamplingSeed: o.seed("samplingSeed", c)}
	return func(v *view) (*outcome, error) {
		result, err := algorithm.Betweenness(v, v.graph, settings)
		return scored(v, result.Scores), err
	}
}

func closeness(_ *fn.Context, o *options, _ mode) func(*view) (*outcome, error) {
	settings := algorithm.ClosenessOptions{UseWassermanFaust: o.flag("useWassermanFaust")}
	return func(v *view) (*outcome, error) {
		result, err := algorithm.Closeness(v, v.graph, settings)
		return scored(v, result.Scores), err
	}
}
