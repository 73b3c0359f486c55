package gds

import (
	"math"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/algorithm"
	"github.com/hivellm/nexus/graph/value"
)

var similarities = []*definition{{
	name: "nodeSimilarity", description: "pairs of nodes with similar neighbours", streamed: "node1 node2 similarity",
	written: timeColumns + "nodesCompared relationshipsWritten similarityDistribution configuration",
	product: weightedRelationships, weighted: true, configure: nodeSimilarity,
}, {
	name: "knn", description: "pairs of nodes with similar properties", streamed: "node1 node2 similarity", product: weightedRelationships, configure: knn,
	written: timeColumns + "nodesCompared ranIterations didConverge nodePairsConsidered relationshipsWritten similarityDistribution configuration",
}, {
	name: "fastRP", description: "an embedding of each node by fast random projection", streamed: "nodeId embedding",
	written: "nodeCount nodePropertiesWritten preProcessingMillis computeMillis writeMillis configuration", weighted: true, configure: fastRP,
}}

func readSimilarity(o *options) algorithm.NodeSimilarityOptions {
	s := algorithm.NodeSimilarityOptions{
		Metric: algorithm.Metric(o.choice("similarityMetric", "JACCARD", "OVERLAP", "COSINE")), SimilarityCutoff: o.number("similarityCutoff", 1e-42, 0, 1),
		DegreeCutoff: o.count("degreeCutoff", 1, 1), UpperDegreeCutoff: o.count("upperDegreeCutoff", maxCount, 1),
		BottomK: o.count("bottomK", 0, 0), TopN: o.count("topN", 0, 0), BottomN: o.count("bottomN", 0, 0),
	}
	const defaultK = 10 // of both options: where both are given, the one at its default does not count
	if s.BottomK == 0 || s.BottomK == defaultK && o.count("topK", 0, 0) > 0 {
		s.BottomK, s.TopK = 0, o.count("topK", defaultK, 1)
	} else if top := o.count("topK", 0, 0); top > 0 && top != defaultK {
		o.fail("topK and bottomK exclude each other")
	}
	if s.TopN > 0 && s.BottomN > 0 {
		o.fail("topN and bottomN exclude each other")
	}
	if o.flag("useComponents") && s.SimilarityCutoff == 0 { // above that, only nodes with a common neighbour are ever compared
		o.fail("useComponents is not supported with a similarityCutoff of 0")
	}
	return s
}

func nodeSimilarity(_ *fn.Context, o *options, _ mode) func(*view) (*outcome, error) {
	settings := readSimilarity(o)
	return func(v *view) (*outcome, error) {
		v.expectPairs(max(settings.TopK, settings.BottomK))
		result, err := algorithm.NodeSimilarity(v, v.graph, settings)
		return similar(v, result.Pairs, result.NodesCompared), err
	}
}

// similar returns the outcome of an algorithm that has compared some nodes.
func similar(v *view, found []algorithm.SimilarPair, compared int) *outcome {
	similarity := func(i uint32) float64 { return found[i].Similarity }
	p := &pairs{count: len(found), at: func(i uint32) pair {
		return pair{source: found[i].Node1, target: found[i].Node2, weight: similarity(i)}
	}}
	p.stream = func(yield func([]value.Value) error) error {
		var row [3]value.Value
		return v.each(len(found), 4, func(i uint32) error {
			row = [...]value.Value{v.id(found[i].Node1), v.id(found[i].Node2), value.Float(similarity(i))}
			return yield(row[:])
		})
	}
	return &outcome{pairs: p, figures: map[string]func() (value.Value, error){
		"nodesCompared": constant(integer(compared)), "similarityPairs": constant(integer(len(found))),
		"similarityDistribution": func() (value.Value, error) {
			figures, err := distribution(v.runner, len(found), similarity, similarityPercentiles, value.Float)
			if err != nil {
				return value.Null, err
			}
			m, err := momentsOf(v.runner, len(found), similarity)
			figures["stdDev"] = value.Float(m.deviation)
			return mapOf(figures), err
		},
	}}
}

// maxDimensions bounds an embedding, far above what a vector index takes.
const maxDimensions = 1 << 16

func fastRP(c *fn.Context, o *options, _ mode) func(*view) (*outcome, error) {
	o.get("embeddingDimension", fn.Integer, value.Null)
	o.require("embeddingDimension")
	settings := algorithm.FastRPOptions{
		EmbeddingDimension: int(o.integer("embeddingDimension", 1, 1, maxDimensions)), RandomSeed: o.seed("randomSeed", c),
		NodeSelfInfluence: o.number("nodeSelfInfluence", 0, math.Inf(-1), math.Inf(1)), PropertyRatio: o.number("propertyRatio", 0, 0, 1),
		NormalizationStrength: o.number("normalizationStrength", 0, math.Inf(-1), math.Inf(1)),
	}
	weights := o.get("iterationWeights", fn.List, listOf([]float64{0, 1, 1}, value.Float)).List()
	for _, item := range weights[:min(len(weights), maxNames)] {
		weight, ok := item.Number()
		settings.IterationWeights = append(settings.IterationWeights, weight)
		if !ok || math.IsNaN(weight-weight) || len(weights) > maxNames {
			o.fail("iterationWeights must have at most %d finite numbers", maxNames)
		}
	}
	if len(weights) == 0 && settings.NodeSelfInfluence == 0 {
		o.fail("without iterationWeights, nodeSelfInfluence cannot be 0")
	}
	features := o.names("featureProperties")
	if settings.PropertyRatio > 0 && len(features) == 0 {
		o.fail("propertyRatio needs featureProperties")
	}
	return func(v *view) (_ *outcome, err error) {
		settings.NodeIDs = v.ids
		if settings.Features, settings.FeatureDimension, err = v.features(features); err != nil {
			return nil, err
		}
		result, err := algorithm.FastRP(v, v.graph, settings)
		return &outcome{nodes: &nodeValues{stored: column{
			typeName: typeFloats, bytes: bytesOf(result.Embeddings), rowBytes: int64(result.Dimension) * valueBytes,
			at: func(u uint32) value.Value {
				return listOf(result.Embedding(u), func(x float32) value.Value { return value.Float(float64(x)) })
			},
		}}}, err
	}
}

// features returns the numbers of some properties for each node in turn, and how many each node has.
func (v *view) features(names []string) (all []float32, dimension int, err error) {
	columns := make([]column, len(names))
	widths := make([]int, len(names))
	for k, name := range names {
		if columns[k], err = v.of.property(name); err != nil {
			return nil, 0, err
		}
		if len(v.ids) > 0 {
			widths[k] = len(itemsOf(columns[k].at(v.outer(0))))
		}
		dimension += widths[k]
	}
	if all, err = allocate[float32](v.runner, len(v.ids)*dimension); err != nil {
		return nil, 0, err
	}
	filled := 0
	return all, dimension, v.each(len(v.ids), 4*dimension, func(u uint32) error {
		for k, c := range columns {
			items := itemsOf(c.at(v.outer(u)))
			if len(items) != widths[k] || len(items) == 0 {
				return invalid("node %d lacks the feature %q, or has another number of values than others", v.ids[u], names[k])
			}
			for _, item := range items {
				x, _ := item.Number()
				all[filled] = float32(x)
				filled++
			}
		}
		return nil
	})
}
