package main

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// breadthGroups returns the table of the suite breadth. In its statements, $n is the size.
func breadthGroups() []breadthGroup {
	return []breadthGroup{
		{1, 1, transactionRows("one node", leader)},
		{3, 10, slices.Concat(transactionRows("leader", leader), transactionRows("follower", follower))},
		{1, 1, slices.Concat(resultRows("nodes", allPeople), resultRows("paths", "MATCH p = (:P)-[:K {w: 1}]->() RETURN p"))},
		{1, 1, algorithmRows()},
		{1, 1, bulkRows()},
		{1, 1, updateRows()},
		{1, 1, exportRows()},
		{1, 1, importRows()},
		{1, 1, removalRows()},
		{1, 4, memoryRows()},
		{1, 1, changeRows()},
		{1, 40, []breadthRow{{"one more tenant with a key", &task{run: addTenants, isSingle: true},
			requests{on: noPeople, at: leader, text: createOne, clients: 1, each: 200}.task().named("a lone create")}}},
	}
}

const (
	allPeople       = "MATCH (p:P) RETURN p"
	createOne       = "CREATE (:C {id: $i})"
	createPerson    = "CREATE (:P {id: i, name: 'person ' + i, age: i % 80})"
	forEachPerson   = "UNWIND range(1, $n) AS i "
	createInBatches = forEachPerson + "CALL (i) { " + createPerson + " } IN TRANSACTIONS"
)

func transactionRows(where string, at role) (rows []breadthRow) {
	for _, kind := range []struct {
		name, text string
		each       int
		// isVaried adds rows with ten statements in a transaction, and with read committed.
		writes, isVaried bool
	}{
		{"read", "MATCH (p:P {id: $i}) RETURN p.name", 100, false, true},
		{"create", createOne, 100, true, false},
		{"update", "MATCH (p:P {id: $i}) SET p.age = p.age + 1", 100, true, true},
		{"update of one node", "MATCH (p:P {id: 0}) SET p.age = p.age + 1", 25, true, false},
	} {
		q := requests{on: sharedPeople, at: at, text: kind.text, writes: kind.writes, clients: 16, each: kind.each}
		autoCommit := q.task().named("auto-commit")
		add := func(variant string, on fixture, together int) {
			q.on, q.together = on, together
			rows = append(rows, breadthRow{fmt.Sprintf("transaction, %s: %s%s", where, kind.name, variant), q.task(), autoCommit})
		}
		add("", sharedPeople, 1)
		if kind.isVaried {
			add(", one of ten", sharedPeople, 10)
			add(", read committed", readCommittedPeople, 1)
			add(", one of ten, read committed", readCommittedPeople, 10)
		}
	}
	return rows
}

func resultRows(kind, text string) []breadthRow {
	const queryAPI = "/db/neo4j/query/v2"
	name, whole := "result of "+kind+": ", inOnePull(text).named("Bolt, one `PULL`")
	return []breadthRow{
		{name + "Bolt", query(sharedPeople, text), whole},
		{name + "HTTP", overHTTP("/cypher", plainJSON, object{"query": text}), whole},
		{name + "Query API", overHTTP(queryAPI, plainJSON, object{"statement": text}), whole},
		{name + "Query API, typed", overHTTP(queryAPI, "application/vnd.neo4j.query", object{"statement": text}), whole},
		{name + "MCP, the first rows",
			firstRows(text, func(r *rig, t *cluster.Tenant, text string) { r.tool(t, "read_cypher", object{"query": text}) }),
			firstRows(text, func(r *rig, t *cluster.Tenant, text string) { r.expect(t, text, driverPage) }).named("Bolt")},
	}
}

func algorithmRows() []breadthRow {
	const drop, from = "CALL gds.graph.drop('x')", "MATCH (a:P {id: 0}) "
	scan := query(sharedPeople, "MATCH (:P)-[k:K]->(:P) RETURN sum(k.w)").named("a scan of relationships")
	return []breadthRow{
		{"gds: projection", statement(sharedPeople, "", "CALL gds.graph.project('x', 'P', {K: {properties: 'w'}})", drop), scan},
		{"gds: projection by Cypher", statement(sharedPeople, "", "MATCH (a:P)-[k:K]->(b:P) RETURN gds.graph.project('x', a, b, {relationshipProperties: k {.w}})", drop), scan},
		{"gds: PageRank", query(projectedPeople, "CALL gds.pageRank.stream('g') YIELD score RETURN max(score)"), scan},
		{"gds: WCC", query(projectedPeople, "CALL gds.wcc.stream('g') YIELD componentId RETURN count(componentId)"), scan},
		{"gds: Louvain", query(projectedPeople, "CALL gds.louvain.stream('g') YIELD communityId RETURN count(communityId)"), scan},
		{"gds: BFS", query(projectedPeople, from+"CALL gds.bfs.stream('g', {sourceNode: a}) YIELD nodeIds RETURN size(nodeIds)"), scan},
		{"gds: Dijkstra", query(projectedPeople, from+"CALL gds.allShortestPaths.dijkstra.stream('g', {sourceNode: a, relationshipWeightProperty: 'w'}) "+
			"YIELD totalCost RETURN max(totalCost)"), scan},
		{"gds: node similarity", query(projectedPeople, "CALL gds.nodeSimilarity.stream('g') YIELD similarity RETURN max(similarity)"), scan},
	}
}

func oneCreate() *task { return query(noPeople, forEachPerson+createPerson).named("one `CREATE`") }

func bulkRows() []breadthRow {
	const (
		pairs, unlink = "MATCH (a:P) MATCH (b:P {id: (a.id * 7 + 1) % $n}) ", "MATCH ()-[r:M]->() DELETE r"
		mergeRow      = "MERGE (p:P {id: toInteger(r.id)}) SET p.name = r.name, p.age = toInteger(r.age)"
	)
	create := oneCreate()
	merge := query(noPeople, forEachPerson+"MERGE (p:P {id: i}) SET p.name = 'person ' + i, p.age = i % 80").named("`MERGE`")
	return []breadthRow{
		{"`CALL IN TRANSACTIONS`", query(noPeople, createInBatches), create},
		{"`apoc.periodic.iterate`", query(noPeople, `CALL apoc.periodic.iterate("`+forEachPerson+`RETURN i", "`+createPerson+`", {batchSize: 1000}) `+
			"YIELD committedOperations RETURN committedOperations"), create},
		{"`apoc.merge.node`", query(noPeople, forEachPerson+"CALL apoc.merge.node(['P'], {id: i}, {name: 'person ' + i, age: i % 80}) YIELD node RETURN count(*)"), merge},
		{"`apoc.merge.relationship`", statement(sharedPeople, "", pairs+"CALL apoc.merge.relationship(a, 'M', {}, {}, b) YIELD rel RETURN count(*)", unlink),
			statement(sharedPeople, "", pairs+"MERGE (a)-[:M]->(b)", unlink).named("`MERGE`")},
		{"`LOAD CSV`", loadCSV(mergeRow), merge},
		{"`LOAD CSV` in batches", loadCSV("CALL (r) { " + mergeRow + " } IN TRANSACTIONS"), merge},
	}
}

func updateRows() []breadthRow {
	const starts, sorted = "MATCH (a:P) WHERE a.id < $n / 20 ", " AS x ORDER BY x RETURN count(x), last(collect(x))"
	onTwins := func(text string) *task {
		return statement(sharedPeople, "UNWIND range(1, $n / 10) AS i CREATE (:A {id: i})-[:TWIN]->(:A {id: i, x: 1})-[:L]->(:A)", text, "MATCH (a:A|B) DETACH DELETE a")
	}
	index := func(kind, on string) *task {
		return statement(sharedPeople, "", "CREATE "+kind+" INDEX i FOR "+on, "DROP INDEX i")
	}
	sortNames := query(sharedPeople, "MATCH (p:P) WITH p.name"+sorted).named("sorting the values")
	return []breadthRow{
		{"`apoc.path.expand`", query(sharedPeople, starts+"CALL apoc.path.expand(a, 'K>', null, 1, 3) YIELD path RETURN sum(length(path))"),
			query(sharedPeople, starts+"MATCH p = (a)-[:K*1..3]->() RETURN sum(length(p))").named("a pattern")},
		{"`apoc.path.subgraphNodes`", query(sharedPeople, "MATCH (a:P {id: 0}) CALL apoc.path.subgraphNodes(a, {relationshipFilter: 'K>'}) YIELD node RETURN count(node)"),
			query(sharedPeople, "MATCH (:P {id: 0})-[:K*0..]->(b) RETURN count(DISTINCT b)").named("a pattern")},
		{"`apoc.refactor.mergeNodes`", onTwins("MATCH (a:A)-[:TWIN]->(b) CALL apoc.refactor.mergeNodes([a, b]) YIELD node RETURN count(*)"),
			onTwins("MATCH (a:A)-[:TWIN]->(b)-[:L]->(x) SET a += properties(b) CREATE (a)-[:L]->(x), (a)-[:TWIN]->(a) DETACH DELETE b").named("Cypher")},
		{"`apoc.refactor.rename.label`", onTwins("CALL apoc.refactor.rename.label('A', 'B')"), onTwins("MATCH (a:A) SET a:B REMOVE a:A").named("`SET` and `REMOVE`")},
		{"`SET` of one property", query(sharedPeople, "MATCH (p:P) SET p.age = p.age + 1"), oneCreate()},
		{"index: range", index("RANGE", "(p:P) ON (p.name)"), sortNames},
		{"index: text", index("TEXT", "(p:P) ON (p.name)"), sortNames},
		{"index: full-text", index("FULLTEXT", "(p:P) ON EACH [p.name]"), sortNames},
		{"index: relationships", index("RANGE", "()-[k:K]-() ON (k.w)"), query(sharedPeople, "MATCH ()-[k:K]->() WITH k.w"+sorted).named("sorting the values")},
	}
}

func exportRows() []breadthRow {
	whole, fill := inOnePull(allPeople, "MATCH ()-[k:K]->() RETURN k").named("the graph over Bolt"), fillByUnwind().named("`UNWIND`")
	return []breadthRow{
		{"export: JSONL", exporting("jsonl"), whole},
		{"export: CSV", exporting("csv"), whole},
		{"export: Cypher", exporting("cypher"), whole},
		{"export: GraphML", exporting("graphml"), whole},
		{"backup of a tenant", exporting("nxb"), whole},
		{"restore of a tenant", &task{run: restoreTenant, isSingle: true}, fill},
		{"copy of a database", statement(sharedPeople, "", "CREATE DATABASE twin AS COPY OF neo4j", "DROP DATABASE twin").single(), fill},
	}
}

func importRows() []breadthRow {
	csv, fill := importTables("csv").named("import of CSV"), fillByUnwind().named("`UNWIND`")
	return []breadthRow{
		{"import: CSV", csv, fill},
		{"import: Parquet", importTables("parquet"), fill},
		{"import: JSONL", importExported("jsonl"), fill},
		{"import: GraphML", importExported("graphml"), fill},
		{"import: Cypher", importExported("cypher"), fill},
		{"import: `UNWIND`", fill, csv},
	}
}

func removalRows() []breadthRow {
	fill := fillByUnwind().named("creating them by `UNWIND`")
	return []breadthRow{
		{"`DETACH DELETE`", query(freshPeople, "MATCH (p:P) DETACH DELETE p").single(), fill},
		{"`DETACH DELETE` in batches", query(freshPeople, "MATCH (p:P) CALL (p) { DETACH DELETE p } IN TRANSACTIONS").single(), fill},
	}
}

func memoryRows() []breadthRow {
	cypher := func(tool, text string) *task {
		return memoryTool(tool, func(string, string, *rand.Rand) object { return object{"query": text} })
	}
	remember := func(name string, random *rand.Rand) object {
		return object{"entities": []object{{"name": name, "entityType": "person", "observations": []string{sentence(random, 8)}}}}
	}
	write := cypher("write_cypher", "CREATE (:Note {text: 'x'})").named("`write_cypher` of one node")
	return []breadthRow{
		{"memory: `recall`", memoryTool("recall", func(known, _ string, random *rand.Rand) object {
			return object{"query": "what does " + known + " say of " + sentence(random, 3) + "?"}
		}), cypher("read_cypher", "MATCH (n) RETURN n LIMIT 10").named("`read_cypher` of ten nodes")},
		{"memory: `remember`, known name", memoryTool("remember", func(known, _ string, random *rand.Rand) object { return remember(known, random) }), write},
		{"memory: `remember`, new name", memoryTool("remember", func(_, unknown string, random *rand.Rand) object { return remember(unknown, random) }), write},
	}
}

func changeRows() []breadthRow {
	nodes := inOnePull(allPeople).named("the nodes over Bolt")
	return []breadthRow{
		{"changes: `nexus changes`", &task{run: printChanges}, nodes},
		{"changes: `db.cdc.query`", query(capturedPeople, "CALL db.cdc.earliest() YIELD id AS first CALL db.cdc.query(first) YIELD id, event, metadata "+
			"RETURN id, event, metadata"), nodes},
		{"expiry", &task{run: expire, isSingle: true},
			statement(overdueNodes, "CREATE INDEX e FOR (s:S) ON (s.seen)", "MATCH (s:S) DELETE s", "").single().named("one `DELETE`")},
	}
}
