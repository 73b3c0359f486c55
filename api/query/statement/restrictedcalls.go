package statement

import (
	"slices"
	"strings"
)

// restrictedProcedures are the procedures that a caller with a data role may call, sorted. Each reads only the query's graph, or
// what restrictedServer tells. TestRights_EveryWayToData in package api checks that for every one, and needs arguments for a new one.
var restrictedProcedures = []string{
	"apoc.algo.aStar", "apoc.algo.aStarConfig", "apoc.algo.allSimplePaths", "apoc.algo.cover", "apoc.algo.dijkstra", "apoc.case", "apoc.coll.elements",
	"apoc.coll.pairWithOffset", "apoc.coll.partition", "apoc.coll.split", "apoc.coll.zipToRows", "apoc.convert.toTree", "apoc.create.uuids",
	"apoc.cypher.run", "apoc.cypher.runManyReadOnly", "apoc.export.csv.all", "apoc.export.csv.data", "apoc.export.csv.graph", "apoc.export.csv.query",
	"apoc.export.cypher.all", "apoc.export.cypher.data", "apoc.export.cypher.graph", "apoc.export.cypher.query", "apoc.export.cypher.schema",
	"apoc.export.json.all", "apoc.export.json.data", "apoc.export.json.graph", "apoc.export.json.query", "apoc.graph.from", "apoc.graph.fromCypher",
	"apoc.graph.fromDB", "apoc.graph.fromData", "apoc.graph.fromPath", "apoc.graph.fromPaths", "apoc.help", "apoc.math.regr", "apoc.meta.data",
	"apoc.meta.data.of", "apoc.meta.graph", "apoc.meta.graphSample", "apoc.meta.nodeTypeProperties", "apoc.meta.relTypeProperties", "apoc.meta.schema",
	"apoc.meta.stats", "apoc.meta.subGraph", "apoc.neighbors.athop", "apoc.neighbors.athop.count", "apoc.neighbors.byhop", "apoc.neighbors.byhop.count",
	"apoc.neighbors.tohop", "apoc.neighbors.tohop.count", "apoc.nodes.cycles", "apoc.nodes.get", "apoc.nodes.rels", "apoc.path.expand",
	"apoc.path.expandConfig", "apoc.path.spanningTree", "apoc.path.subgraphAll", "apoc.path.subgraphNodes", "apoc.paths.toJsonTree", "apoc.schema.nodes",
	"apoc.schema.properties.distinct", "apoc.schema.properties.distinctCount", "apoc.schema.relationships", "apoc.search.multiSearchReduced",
	"apoc.search.node", "apoc.search.nodeAll", "apoc.search.nodeAllReduced", "apoc.search.nodeReduced", "apoc.spatial.sortByDistance",
	"apoc.stats.degrees", "apoc.text.phoneticDelta", "apoc.util.sleep", "apoc.util.validate", "apoc.when", "db.awaitIndex", "db.awaitIndexes",
	"db.expiry.status", "db.index.fulltext.awaitEventuallyConsistentIndexRefresh", "db.index.fulltext.listAvailableAnalyzers",
	"db.index.fulltext.queryNodes", "db.index.fulltext.queryRelationships", "db.index.vector.queryNodes", "db.index.vector.queryRelationships", "db.info",
	"db.labels", "db.ping", "db.propertyKeys", "db.relationshipTypes", "db.resampleIndex", "db.resampleOutdatedIndexes", "db.schema.nodeTypeProperties",
	"db.schema.relTypeProperties", "db.schema.visualization", "dbms.clientConfig", "dbms.cluster.overview", "dbms.cluster.routing.getRoutingTable",
	"dbms.components", "dbms.functions", "dbms.info", "dbms.listConfig", "dbms.procedures", "dbms.routing.getRoutingTable", "dbms.showCurrentUser",
	"nexus.search.nodes", "tx.getMetaData", "tx.setMetaData",
}

// restrictedListings are the last words of the SHOW commands that such a caller may run.
var restrictedListings = []string{
	" INDEXES", " CONSTRAINTS", " FUNCTIONS", " PROCEDURES", " DATABASES", " TRANSACTIONS", " SETTINGS", " SERVERS", " CURRENT USER", " USER PRIVILEGES",
}

// allowsRestricted reports whether a caller with a data role may call what has a name in the sense of fn.CallGuard.
func allowsRestricted(name string) bool {
	if strings.HasPrefix(name, "SHOW ") {
		return slices.ContainsFunc(restrictedListings, func(words string) bool { return strings.HasSuffix(name, words) })
	}
	_, listed := slices.BinarySearch(restrictedProcedures, name)
	return listed
}
