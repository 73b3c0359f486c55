package batches

import (
	"fmt"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

// ReaderCount is the usual number of readers. Each follows five others.
const ReaderCount = 20_000

// askedReaders is how many of the readers the requests name.
const askedReaders = 1000

// Readers returns the statements that make the graph of Requests, with a multiple of 1 000 readers.
func Readers(count int) []load.Statement {
	list := []load.Statement{{Text: "CREATE CONSTRAINT FOR (n:Reader) REQUIRE n.key IS UNIQUE"}}
	for _, clauses := range []string{
		"CREATE (:Reader {key: key, name: 'reader ' + key, town: key % 50, visits: 0})",
		fmt.Sprintf("MATCH (a:Reader {key: key}) UNWIND range(1, 5) AS i MATCH (b:Reader {key: (key * 7919 + i * i * 104729) %% %d}) CREATE (a)-[:FOLLOWS {since: 2000 + (key + i) %% 25}]->(b)", count),
	} {
		for first := 0; first < count; first += askedReaders {
			list = append(list, load.Statement{Text: "UNWIND range($first, $last) AS key " + clauses, Parameters: row{"first": first, "last": first + askedReaders - 1}})
		}
	}
	return list
}

func oneReader(call int) row { return row{"key": call * 31 % askedReaders} }

// Requests are the first looks at a graph, the small statements of an application, and two that visit a whole label.
var Requests = []Shape{
	{Name: "overview-labels", What: "count all nodes by `labels(n)`", Calls: 50, text: "MATCH (n) WITH labels(n) AS labels, count(*) AS n RETURN labels[0] AS label, n ORDER BY label"},
	{Name: "overview-types", What: "count all relationships by `type(r)`", Calls: 50, text: "MATCH ()-[r]->() RETURN type(r) AS type, count(*) ORDER BY type"},
	{
		Name: "overview-schema", What: "the same by type and the labels of both ends", Calls: 20,
		text: "MATCH (a)-[r]->(b) WITH labels(a) AS start, type(r) AS type, labels(b) AS end, count(*) AS n RETURN start[0], type, end[0], n ORDER BY type",
	},
	{Name: "overview-values", What: "the distinct values of a relationship's property", Calls: 20, text: "MATCH ()-[r:FOLLOWS]->() RETURN DISTINCT r.since AS since ORDER BY since"},
	{Name: "request-point", What: "a node by its key", Calls: 2000, text: "MATCH (n:Reader {key: $key}) RETURN n.name", parameters: oneReader},
	{Name: "request-literal", What: "the same with a new value in each text", Calls: 1000, text: "MATCH (n:Reader {key: 7}) WHERE n.name <> 'nobody #' RETURN n.name"},
	{
		Name: "request-hops", What: "two hops from a node", Calls: 2000, parameters: oneReader,
		text: "MATCH (:Reader {key: $key})-[:FOLLOWS]->()-[:FOLLOWS]->(n) RETURN count(DISTINCT n)",
	},
	{Name: "request-create", What: "create a node", Writes: true, Calls: 500, text: "CREATE (n:Visit {reader: $key}) RETURN n.reader", parameters: oneReader},
	{
		Name: "request-update", What: "raise a counter", Writes: true, Calls: 500, parameters: oneReader,
		text: "MATCH (n:Reader {key: $key}) SET n.visits = n.visits + 1 RETURN n.visits",
	},
	{Name: "label-group", What: "count 20 000 nodes by a property", Calls: 20, text: "MATCH (n:Reader) RETURN n.town AS town, count(*) ORDER BY town"},
	{
		Name: "label-set", What: "`SET` one property of 20 000 nodes", Writes: true, Calls: 3, parameters: func(call int) row { return row{"version": call} },
		text: "MATCH (n:Reader) SET n.version = $version RETURN count(n)",
	},
}
