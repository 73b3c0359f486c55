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
	{"apoc.lock.read.", "use apoc.lock.nodes, or leave it out if the tenant's transactions are serializable"},
	{"apoc.create.v", "return maps: there are no virtual nodes and relationships"},
	{"apoc.create.clonepath", "return maps: there are no virtual nodes and relationships"},
	{"apoc.graph.fromdocument", "use UNWIND and MERGE: there are no virtual nodes and relationships"},
	{"apoc.graph.validatedocument", "check the document in your program"},
	{"apoc.warmup.", "leave it out: a database that is in use is in memory"},
	{"apoc.cypher.runtimeboxed", "give the query a timeout"},
	{"apoc.example.", "create the data with a query"},
	{"apoc.meta.graph.of", "use apoc.meta.subGraph"},
	{"apoc.nodes.collapse", "return maps: there are no virtual nodes and relationships"},
	{"apoc.nodes.group", "return maps: there are no virtual nodes and relationships"},
	{"apoc.periodic.cancel", "there are no background jobs"},
	{"apoc.periodic.list", "there are no background jobs"},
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
