package apoc

import "strings"

// refused holds what is left out on purpose, with what to do instead.
var refused = []struct{ prefix, instead string }{
	{"apoc.load.", "send the data as a parameter: UNWIND $rows AS row …"},
	{"apoc.import.", "send the data as a parameter: UNWIND $rows AS row …"},
	{"apoc.export.", "use apoc.export.json.…, apoc.export.csv.… or apoc.export.cypher.… with {stream: true}"},
	{"apoc.cypher.runfile", "read the file in your program, and send its queries"},
	{"apoc.cypher.runschema", "send schema commands as queries of their own"},
	{"apoc.trigger.", "make the change in the query itself"},
	{"apoc.periodic.submit", "send the query from your program"},
	{"apoc.periodic.repeat", "send the query from your program"},
	{"apoc.periodic.schedule", "send the query from your program"},
	{"apoc.periodic.countdown", "send the query from your program"},
	{"apoc.spatial.geocode", "look up coordinates in your program"},
	{"apoc.spatial.reversegeocode", "look up places in your program"},
	{"apoc.log.", "read the log of the server"},
	{"apoc.lock.", "leave it out: the writes to a database run one after another"},
	{"apoc.create.v", "return maps: there are no virtual nodes and relationships"},
	{"apoc.create.clonepath", "return maps: there are no virtual nodes and relationships"},
	{"apoc.graph.", "return maps: there are no virtual nodes and relationships"},
	{"apoc.algo.", "use SHORTEST or apoc.path.expandConfig, and add up weights with reduce()"},
	{"apoc.atomic.insert", "use SET with coll.insert(): the writes to a database run one after another"},
	{"apoc.atomic.remove", "use SET with coll.remove()"},
	{"apoc.atomic.update", "use SET"},
	{"apoc.coll.elements", "read the items by their index"},
	{"apoc.cypher.runmany", "send the queries one by one"},
	{"apoc.cypher.runtimeboxed", "give the query a timeout"},
	{"apoc.example.", "create the data with a query"},
	{"apoc.hashing.", "use apoc.util.sha256() on apoc.convert.toSortedJsonMap()"},
	{"apoc.map.updatetree", "use map projections"},
	{"apoc.math.regr", "compute it from avg() and sum()"},
	{"apoc.merge.nodewithstats", "use apoc.merge.node, and read the counts in the summary"},
	{"apoc.merge.relationshipwithstats", "use apoc.merge.relationship, and read the counts in the summary"},
	{"apoc.meta.data.of", "use apoc.meta.data"},
	{"apoc.meta.graph.of", "use apoc.meta.subGraph"},
	{"apoc.meta.graphsample", "use apoc.meta.graph"},
	{"apoc.meta.nodes.count", "use COUNT { (:Label) }"},
	{"apoc.nodes.collapse", "return maps: there are no virtual nodes and relationships"},
	{"apoc.nodes.group", "return maps: there are no virtual nodes and relationships"},
	{"apoc.nodes.cycles", "use MATCH p = (n)-->+(n)"},
	{"apoc.paths.tojsontree", "use apoc.convert.toTree"},
	{"apoc.periodic.cancel", "there are no background jobs"},
	{"apoc.periodic.list", "there are no background jobs"},
	{"apoc.periodic.truncate", "use MATCH (n) DETACH DELETE n"},
	{"apoc.refactor.categorize", "use MERGE and REMOVE"},
	{"apoc.refactor.clonesubgraph", "use apoc.refactor.cloneNodes and CREATE"},
	{"apoc.refactor.deleteandreconnect", "use CREATE and DETACH DELETE"},
	{"apoc.search.", "use MATCH with WHERE, or a full-text index"},
	{"apoc.spatial.sortbydistance", "use ORDER BY with point.distance()"},
	{"apoc.stats.degrees", "aggregate COUNT { (n)--() }"},
	{"apoc.text.doublemetaphone", "use apoc.text.phonetic()"},
	{"apoc.text.phoneticdelta", "compare the results of apoc.text.phonetic()"},
	{"apoc.text.regexgroupsbyname", "use apoc.text.regexGroups()"},
	{"apoc.text.tocypher", "use apoc.convert.toJson(), or apoc.export.cypher.data"},
	{"apoc.util.compress", "compress in your program"},
	{"apoc.util.decompress", "decompress in your program"},
	{"apoc.xml.", "parse it in your program, and send maps as parameters"},
}

// Instead reports whether a function or procedure is refused by name, and what to do instead.
func Instead(name string) (hint string, ok bool) {
	lower := strings.ToLower(name)
	for _, r := range refused {
		if strings.HasPrefix(lower, r.prefix) {
			return r.instead, true
		}
	}
	return "", false
}
