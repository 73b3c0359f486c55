package scenario

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/procedures/gds"
)

const (
	commonDefaults = "sudo: false, username: null, logProgress: true, jobId: null, concurrency: 4.0, nodeLabels: ['*'], relationshipTypes: ['*'], relationshipWeightProperty: null"
	rankDefaults   = "maxIterations: 20, tolerance: 1e-7, sourceNodes: [], scaler: 'NONE'"
	groupDefaults  = "seedProperty: null, consecutiveIds: false, minCommunitySize: 0"
	levelDefaults  = groupDefaults + ", maxLevels: 10, tolerance: 0.0001, includeIntermediateCommunities: false"
)

// documented has, for each algorithm, the options that it needs, and those of GDS 2.13 at their defaults.
var documented = map[string]struct{ required, defaults string }{
	"pageRank":                   {"", rankDefaults + ", dampingFactor: 0.85"},
	"articleRank":                {"", rankDefaults + ", dampingFactor: 0.85"},
	"eigenvector":                {"", rankDefaults},
	"degree":                     {"", "orientation: 'NATURAL'"},
	"betweenness":                {"", "samplingSize: 4, samplingSeed: null"},
	"closeness":                  {"", "useWassermanFaust: false"},
	"wcc":                        {"", "seedProperty: null, threshold: 0.0, consecutiveIds: false, minComponentSize: 0"},
	"scc":                        {"", "consecutiveIds: false"},
	"labelPropagation":           {"", groupDefaults + ", maxIterations: 10, nodeWeightProperty: null"},
	"louvain":                    {"", levelDefaults + ", maxIterations: 10"},
	"leiden":                     {"randomSeed: 1", levelDefaults + ", gamma: 1.0, theta: 0.01"},
	"triangleCount":              {"", "maxDegree: 9223372036854775807"},
	"localClusteringCoefficient": {"", "triangleCountProperty: null"},
	"kcore":                      {},
	"allShortestPaths":           {},
	"allShortestPaths.dijkstra":  {"sourceNode: 0", ""},
	"shortestPath.dijkstra":      {"sourceNode: 0, targetNode: 3", "targetNodes: []"},
	"shortestPath.astar":         {"sourceNode: 0, targetNode: 3, latitudeProperty: 'size', longitudeProperty: 'size'", ""},
	"shortestPath.yens":          {"sourceNode: 0, targetNode: 3", "k: 1"},
	"bfs":                        {"sourceNode: 0", "targetNodes: [], maxDepth: -1"},
	"nodeSimilarity": {"", "similarityCutoff: 1e-42, degreeCutoff: 1, upperDegreeCutoff: 2147483647, topK: 10, bottomK: 10, topN: 0, bottomN: 0, " +
		"similarityMetric: 'JACCARD', useComponents: false"},
	"knn": {"nodeProperties: 'size'", "topK: 10, sampleRate: 0.5, deltaThreshold: 0.001, maxIterations: 100, randomJoins: 10, initialSampler: 'uniform', " +
		"similarityCutoff: 0, perturbationRate: 0"},
	"fastRP": {"embeddingDimension: 2, randomSeed: 1", "propertyRatio: 0.0, featureProperties: [], iterationWeights: [0.0, 1.0, 1.0], nodeSelfInfluence: 0.0, normalizationStrength: 0.0"},
}

func TestOptions_AtTheirDefaultsChangeNothing(t *testing.T) {
	d := newDatabase(t, towns, "CALL gds.graph.project('g', {all: {label: '*', properties: {size: {defaultValue: 0}}}}, {all: {type: '*', orientation: 'UNDIRECTED'}}, "+
		"{sudo: false, readConcurrency: 4, nodeProperties: {}, relationshipProperties: {}, validateRelationships: false, nodeCount: -1, relationshipCount: -1})")
	for _, p := range gds.Procedures() {
		name, streams := strings.CutSuffix(strings.TrimPrefix(p.Name, "gds."), ".stream")
		name, summarizes := strings.CutSuffix(name, ".stats")
		if !streams && !summarizes || strings.HasPrefix(name, "graph.") || p.DeprecatedBy != "" {
			continue
		}
		options, listed := documented[name]
		want := d.must(fmt.Sprintf("CALL %s('g', {%s})", p.Name, options.required))
		got := d.must(fmt.Sprintf("CALL %s('g', {%s})", p.Name, strings.Trim(options.required+", "+commonDefaults+", "+options.defaults, ", ")))
		if !listed || streams && got.String() != want.String() {
			t.Errorf("%s (listed: %t) returns %s with its defaults, and %s without", p.Name, listed, got, want)
		}
	}
}
