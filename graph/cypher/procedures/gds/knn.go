package gds

import (
	"math"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/algorithm"
	"github.com/hivellm/nexus/graph/value"
)

// comparedProperty is an element of the option nodeProperties. Its metric is negative if the type of the property decides.
type comparedProperty struct {
	name   string
	metric int
}

func knn(c *fn.Context, o *options, _ mode) func(*view) (*outcome, error) {
	settings := algorithm.KNNOptions{
		TopK: o.count("topK", 10, 1), SimilarityCutoff: o.number("similarityCutoff", 0, 0, 1), MaxIterations: o.count("maxIterations", 100, 1),
		RandomJoins: o.count("randomJoins", 10, 0), SampleRate: o.number("sampleRate", 0.5, math.SmallestNonzeroFloat64, 1),
		DeltaThreshold: o.number("deltaThreshold", 0.001, 0, 1), PerturbationRate: o.number("perturbationRate", 0, 0, 1),
		RandomWalk: o.choice("initialSampler", "UNIFORM", "RANDOMWALK") == 1, RandomSeed: o.seed("randomSeed", c),
	}
	var compared []comparedProperty
	o.keep(eachEntry(c, "nodeProperties", "metric", o.get("nodeProperties", fn.Text|fn.List|fn.Map, value.Null), func(name string, o *options) error {
		compared = append(compared, comparedProperty{name, o.choice("metric", "DEFAULT", "JACCARD", "OVERLAP", "COSINE", "EUCLIDEAN", "PEARSON") - 1})
		return o.check()
	}))
	if len(compared) == 0 {
		o.fail("%s needs the option nodeProperties", o.of)
	}
	return func(v *view) (*outcome, error) {
		for _, one := range compared {
			f, err := v.feature(one)
			if err != nil {
				return nil, err
			}
			settings.Features = append(settings.Features, f)
		}
		v.expectPairs(settings.TopK)
		result, err := algorithm.KNN(v, v.graph, settings)
		out := similar(v, result.Pairs, len(v.ids))
		out.figures["ranIterations"], out.figures["didConverge"] = constant(integer(result.RanIterations)), constant(value.Bool(result.DidConverge))
		out.figures["nodePairsConsidered"] = constant(value.Int(result.PairsConsidered))
		return out, err
	}
}

// metricFor returns the metric for a type of column.
func (p comparedProperty) metricFor(typeName string) (algorithm.Metric, error) {
	switch metric := algorithm.Metric(p.metric); {
	case p.metric < 0 && typeName == typeIntegers:
		return algorithm.Jaccard, nil
	case p.metric < 0 && typeName == typeFloats:
		return algorithm.Cosine, nil
	case p.metric < 0 || metric == algorithm.Euclidean:
		return algorithm.Euclidean, nil
	case typeName == typeIntegers || typeName == typeFloats && metric >= algorithm.Cosine:
		return metric, nil
	}
	return 0, invalid("the node property %q is of the type %s: JACCARD and OVERLAP need lists of integers, COSINE and PEARSON lists of numbers", p.name, typeName)
}

// feature copies a property into arrays. A missing number is NaN, and a missing list an error.
func (v *view) feature(p comparedProperty) (f algorithm.Feature, err error) {
	c, err := v.of.property(p.name)
	if err == nil {
		f.Metric, err = p.metricFor(c.typeName)
	}
	if err == nil {
		f.Offsets, err = allocate[int](v.runner, len(v.ids)+1)
	}
	if err != nil {
		return f, err
	}
	scalar := c.typeName == typeInteger || c.typeName == typeFloat
	sets := f.Metric < algorithm.Cosine
	err = v.each(len(v.ids), c.units(), func(u uint32) error {
		x, size := c.at(v.outer(u)), 1
		if x.Kind() == value.KindList {
			size = x.Len()
		}
		f.Offsets[u+1] = f.Offsets[u] + size
		if !scalar && x.IsNull() || !sets && size != f.Offsets[1] {
			return invalid("node %d lacks the property %q, or has another number of values than others: use nodeLabels, or a defaultValue", v.ids[u], p.name)
		}
		return nil
	})
	switch {
	case err != nil:
	case scalar:
		f.Vectors, err = v.floats(p.name)
	case sets:
		f.Items, err = flattened(v, c, f.Offsets, value.Value.Whole)
	default:
		f.Vectors, err = flattened(v, c, f.Offsets, value.Value.Number)
	}
	return f, err
}

// flattened returns the lists of a column one after another.
func flattened[T any](v *view, c column, offsets []int, convert func(value.Value) (T, bool)) ([]T, error) {
	all, err := allocate[T](v.runner, offsets[len(v.ids)])
	if err != nil {
		return nil, err
	}
	return all, v.each(len(v.ids), c.units(), func(u uint32) error {
		list := c.at(v.outer(u))
		for i := range list.Len() {
			all[offsets[u]+i], _ = convert(list.Item(i))
		}
		return v.Step(offsets[u+1] - offsets[u])
	})
}
