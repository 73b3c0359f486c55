package api_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apitest"
)

// procedureArguments has the arguments of the procedures that serve a key with a data role, with the names that take them. The query has
// the people a and b, the relationship r between them, and the path p.
var procedureArguments = map[string]string{
	"": `apoc.meta.data apoc.meta.graph apoc.meta.graphSample apoc.meta.nodeTypeProperties apoc.meta.relTypeProperties apoc.meta.schema apoc.meta.stats
		apoc.schema.nodes apoc.schema.relationships apoc.schema.properties.distinctCount apoc.stats.degrees db.awaitIndexes db.expiry.status db.info db.labels db.ping
		db.propertyKeys db.relationshipTypes db.resampleOutdatedIndexes db.index.fulltext.awaitEventuallyConsistentIndexRefresh
		db.index.fulltext.listAvailableAnalyzers db.schema.nodeTypeProperties db.schema.relTypeProperties db.schema.visualization dbms.clientConfig dbms.components
		dbms.functions dbms.info dbms.listConfig dbms.procedures dbms.showCurrentUser dbms.cluster.overview tx.getMetaData`,
	"{}":                                   "apoc.meta.subGraph dbms.cluster.routing.getRoutingTable dbms.routing.getRoutingTable tx.setMetaData",
	"0":                                    "apoc.create.uuids apoc.util.sleep",
	"'owners'":                             "apoc.help db.awaitIndex db.resampleIndex",
	"'Doc', 'owner'":                       "apoc.schema.properties.distinct apoc.text.phoneticDelta",
	"'Person', 'hushPay', 'lat'":           "apoc.math.regr",
	"false, 'no', []":                      "apoc.util.validate",
	"[a, b]":                               "apoc.coll.elements apoc.nodes.cycles",
	"[a, b], 1":                            "apoc.coll.pairWithOffset apoc.coll.partition apoc.coll.split",
	"[a], [b]":                             "apoc.coll.zipToRows",
	"[0, 1, 2]":                            "apoc.algo.cover apoc.nodes.get",
	"[0, 1]":                               "apoc.nodes.rels",
	"[p]":                                  "apoc.convert.toTree apoc.paths.toJsonTree apoc.spatial.sortByDistance",
	"a, b, 'KNOWS', 5":                     "apoc.algo.allSimplePaths",
	"a, b, 'KNOWS', 'w'":                   "apoc.algo.dijkstra",
	"a, b, 'KNOWS', 'w', 'lat', 'lon'":     "apoc.algo.aStar",
	"a, b, 'KNOWS', {weight: 'w'}":         "apoc.algo.aStarConfig",
	"a, '', '', 1, 3":                      "apoc.path.expand",
	"a, {maxLevel: 3}":                     "apoc.path.expandConfig apoc.path.spanningTree apoc.path.subgraphAll apoc.path.subgraphNodes",
	"a, 'KNOWS|WROTE', 2":                  "apoc.neighbors.athop apoc.neighbors.athop.count apoc.neighbors.byhop apoc.neighbors.byhop.count apoc.neighbors.tohop apoc.neighbors.tohop.count",
	"{Doc: 'text'}, 'contains', 'budget'":  "apoc.search.multiSearchReduced apoc.search.node apoc.search.nodeAll apoc.search.nodeAllReduced apoc.search.nodeReduced",
	"'MATCH (n) RETURN n'":                 "apoc.meta.data.of",
	"'MATCH (n) RETURN n', {}":             "apoc.cypher.run apoc.cypher.runManyReadOnly",
	"true, 'MATCH (n) RETURN n', '', {}":   "apoc.when",
	"[true, 'MATCH (n) RETURN n'], '', {}": "apoc.case",
	"'g', {}":                              "apoc.graph.fromDB",
	"p, 'g', {}":                           "apoc.graph.from apoc.graph.fromPath",
	"[p], 'g', {}":                         "apoc.graph.fromPaths",
	"[a, b], [r], 'g', {}":                 "apoc.graph.fromData",
	"'MATCH (n) RETURN n', {}, 'g', {}":    "apoc.graph.fromCypher",
	"null, {stream: true}":                 "apoc.export.csv.all apoc.export.cypher.all apoc.export.cypher.schema apoc.export.json.all",
	"[a, b], [r], null, {stream: true}":    "apoc.export.csv.data apoc.export.cypher.data apoc.export.json.data",
	"'MATCH (n) RETURN n', null, {stream: true}":                "apoc.export.csv.query apoc.export.cypher.query apoc.export.json.query",
	"{nodes: [a, b], relationships: [r]}, null, {stream: true}": "apoc.export.csv.graph apoc.export.cypher.graph apoc.export.json.graph",
	"'words', 'budget'":                           "db.index.fulltext.queryNodes",
	"'notes', 'budget'":                           "db.index.fulltext.queryRelationships",
	"'meaning', 1, [1.0, 0.0]":                    "db.index.vector.queryNodes",
	"'senses', 1, [1.0, 0.0]":                     "db.index.vector.queryRelationships",
	"'meaning', [1.0, 0.0], 'words', 'budget', 1": "nexus.search.nodes",
}

var usesMatch = regexp.MustCompile(`\b[ap]\b`)

// varyingColumns differ between two tenants or calls, whatever the data.
var varyingColumns = []string{"time", "db.info id", "dbms.info id", "dbms.showCurrentUser username"}

func everyProcedure(w twins) {
	arguments := map[string]string{}
	for list, names := range procedureArguments {
		for name := range strings.FieldsSeq(names) {
			arguments[name] = list
		}
	}
	const listing = "SHOW PROCEDURES YIELD * RETURN {name: name, arguments: size(argumentDescription), columns: [c IN returnDescription | c.name]}"
	for _, row := range must(w.T, w.a.node, w.a.owner, listing).rows {
		procedure := fromJSON[[]struct {
			Name      string
			Arguments int
			Columns   []string
		}](row)[0]
		list, served := arguments[procedure.Name]
		delete(arguments, procedure.Name)
		if !served {
			call := fmt.Sprintf("CALL %s(%s)", procedure.Name, strings.Join(slices.Repeat([]string{"null"}, procedure.Arguments), ", "))
			w.wantRefused(procedure.Name, "^403 ", func(n *apitest.Node, key string) string { return overHTTP(n, key, call) })
			continue
		}
		var yielded []string
		for i, column := range procedure.Columns {
			if !slices.Contains(varyingColumns, column) && !slices.Contains(varyingColumns, procedure.Name+" "+column) {
				yielded = append(yielded, fmt.Sprintf("`%s` AS c%d", column, i))
			}
		}
		call := fmt.Sprintf("CALL %s(%s)", procedure.Name, list)
		if usesMatch.MatchString(list) {
			call = "MATCH p = (a {name: 'Ann'})-[r:KNOWS]->(b {name: 'Bob'}) " + call
		}
		if len(yielded) > 0 {
			call += " YIELD " + strings.Join(yielded, ", ") + " RETURN *"
		}
		w.wantSame(procedure.Name, func(n *apitest.Node, key string) string { return overHTTP(n, key, call) })
	}
	for name := range arguments {
		w.Errorf("there is no procedure %s", name)
	}
}
