package gds

import "strings"

// refused holds parts of the names that are left out, with what to do instead. The first row that matches counts.
var refused = []struct{ parts, instead string }{
	{".pipeline. .model. .ml. .graphSage.", "there are no pipelines and models: stream embeddings with gds.fastRP, and train in your program"},
	{".arrow.", "there is no Arrow server: send and stream the data over Bolt"},
	{".node2vec. .hashgnn.", "use gds.fastRP"},
	{".delta. .bellmanFord.", "use gds.allShortestPaths.dijkstra, if no weight is negative"},
	{".filtered.", "use the algorithm itself with nodeLabels, or filter its rows"},
	{".modularityOptimization. .sllpa.", "use gds.louvain, gds.leiden or gds.labelPropagation"},
	{".linkprediction.", "count common neighbours in Cypher: COUNT { (a)--()--(b) }"},
	{".alpha.similarity.", "use gds.similarity.…"},
	{".graph.create .alpha.graph.project", "use gds.graph.project"},
	{".toUndirected", "project the relationships with orientation: 'UNDIRECTED'"},
	{".graph.sample. .relationships.drop .deleteRelationships", "use gds.graph.filter"},
	{".nodeProperties.drop .removeNodeProperties", "use another mutateProperty, or project the graph again"},
	{".graph.relationship .writeRelationship .streamRelationship", "use gds.graph.relationshipProperty.stream, and CREATE to write its rows"},
	{".", "CALL gds.list() lists those that are"},
}

// Instead returns what to do instead of a procedure or function of GDS that is not supported.
func Instead(name string) (string, bool) {
	lower := strings.ToLower(name)
	for _, r := range refused {
		for part := range strings.FieldsSeq(strings.ToLower(r.parts)) {
			if strings.HasPrefix(lower, "gds.") && strings.Contains(lower, part) {
				return r.instead, true
			}
		}
	}
	return "", false
}
