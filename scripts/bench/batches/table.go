package batches

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

// Shape is a kind of statement.
type Shape struct {
	Name, What string
	Writes     bool
	// Calls is how many make a round.
	Calls int
	// In the texts, # stands for the number of the call. forPeers is "" unless other engines need another query.
	text, forPeers string
	parameters     func(call int) row
	// before are the statements that prepare a call, with the parameters that given returns.
	before []string
	given  func(call int) row
}

// String returns the name.
func (s Shape) String() string { return s.Name }

// Call returns the statement of a call, counted from 0, and those that must run before it and are not measured.
func (s Shape) Call(d Dialect, call int) (before []load.Statement, measured load.Statement) {
	spell := func(text string, of func(int) row) load.Statement {
		var parameters row
		if of != nil {
			parameters = of(call)
		}
		return d.statement(strings.ReplaceAll(text, "#", strconv.Itoa(call)), parameters)
	}
	for _, text := range s.before {
		before = append(before, spell(text, s.given))
	}
	if d != Nexus && s.forPeers != "" {
		return before, spell(s.forPeers, s.parameters)
	}
	return before, spell(s.text, s.parameters)
}

const (
	addDrafts = "UNWIND $rows AS row MERGE (n:Draft {key: row.key}) SET n.text = row.text, n.vector = row.vector RETURN count(n)"
	nearest   = "CALL db.index.vector.queryNodes('Passage', 5, $vector) YIELD node AS n "
	byCosine  = " RETURN n.key ORDER BY vector.similarity.cosine(n.vector, $vector) DESC LIMIT 5"
	// keysApart separates the keys of shapes that write the same label.
	keysApart = 1_000_000
)

func upsert(nodes, fields, calls int) Shape {
	return Shape{
		Name: fmt.Sprint("upsert-", fields), What: fmt.Sprintf("`MERGE` and `SET +=` of %d properties on %d nodes", fields, nodes), Writes: true, Calls: calls,
		text: "UNWIND $rows AS row MERGE (n:Article {key: row.key}) SET n += row RETURN count(n)", parameters: batch(fields*keysApart, nodes, wide(fields)),
	}
}

func firstBatch(name, what, labels string, before ...string) Shape {
	return Shape{
		Name: "first-" + name, What: "the first 2 000 `MERGE` into a label " + what, Writes: true, Calls: 3, before: before,
		text: "UNWIND range(1, 2000) AS i MERGE (n:" + labels + " {source: 'feed', key: -2000 * # - i}) RETURN count(n)",
	}
}

// filtered is a search with a condition. The peers would apply that to the five nearest of all, so they compare the matches instead.
func filtered(name, what, condition, pattern string) Shape {
	return Shape{
		Name: "nearest-" + name, What: "the 5 nearest " + what, Calls: 30, parameters: sought,
		text: nearest + "WHERE " + condition + " RETURN n.key", forPeers: "MATCH " + pattern + byCosine,
	}
}

// Shapes are all shapes.
var Shapes = []Shape{
	{Name: "nearest-all", What: "the 5 nearest embeddings", Calls: 50, text: nearest + "RETURN count(n)", parameters: sought},
	filtered("indexed", "of 50, by an indexed property", "n.author = 1", "(n:Passage {author: 1})"),
	filtered("unindexed", "of 50, by a property without an index", "n.shelf = 1", "(n:Passage {shelf: 1})"),
	filtered("related", "of 50, by a relationship", "(n)<-[:WROTE]-(:Author {key: 1})", "(:Author {key: 1})-[:WROTE]->(n:Passage)"),
	filtered("range", "of 1 000, by a range", "n.author < 20", "(n:Passage) WHERE n.author < 20"),
	{Name: "scan-cosine", What: "the cosine of every embedding", Calls: 5, text: "MATCH (n:Passage)" + byCosine, parameters: sought},
	{Name: "scan-missing", What: "`IS NULL` of every embedding", Calls: 30, text: "MATCH (n:Passage) WHERE n.vector IS NULL RETURN count(n)"},
	{Name: "scan-beside", What: "a text beside every embedding", Calls: 30, text: "MATCH (n:Passage) WHERE n.text CONTAINS '77 of' RETURN count(n)"},
	upsert(100, 15, 20), upsert(100, 150, 5), upsert(100, 1500, 1),
	{
		Name: "inventory", What: "300 nodes, half of them new, with 25 items of `SET` and a relationship", Writes: true, Calls: 5,
		text: "UNWIND $rows AS row MERGE (n:Device {key: row.key}) ON CREATE SET n.since = $run SET n.run = $run, " + assignments(25) +
			fmt.Sprintf(" WITH n, row MATCH (r:Rack {key: row.key %% %d}) MERGE (n)-[e:MOUNTED]->(r) SET e.run = $run RETURN count(e)", racks),
		parameters: func(call int) row { return row{"run": call, "rows": rows(150*call, 300, wide(25))} },
	},
	firstBatch("indexed", "with two indexes", "Feed#", "CREATE INDEX FOR (n:Feed#) ON (n.source)", "CREATE INDEX FOR (n:Feed#) ON (n.key)"),
	firstBatch("second", "beside one with a constraint", "Article:Section#"),
	firstBatch("unindexed", "without an index", "Plain#"),
	{
		Name: "embeddings-counter", What: "a counter beside each of 400 embeddings", Writes: true, Calls: 10,
		text: "UNWIND range(0, 399) AS key MATCH (n:Passage {key: key}) SET n.views = n.views + 1 RETURN sum(n.views)",
	},
	{Name: "embeddings-add", What: "add 50 indexed embeddings", Writes: true, Calls: 3, text: addDrafts, parameters: batch(0, 50, passage)},
	{
		Name: "embeddings-delete", What: "delete 100 indexed embeddings", Writes: true, Calls: 5, before: []string{addDrafts}, given: batch(keysApart, 100, passage),
		text: "UNWIND $rows AS row MATCH (n:Draft {key: row.key}) DETACH DELETE n RETURN count(*)", parameters: batch(keysApart, 100, wide(0)),
	},
}
