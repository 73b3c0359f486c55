package batches

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

// Dialect is the Cypher of an engine.
type Dialect uint8

// The dialects.
const (
	Nexus Dialect = iota
	FalkorDB
	Neo4j
)

// The sizes of the graph. Passages is the usual number of embeddings, of which each author has perAuthor.
const (
	Passages              = 5000
	dimensions, perAuthor = 1536, 50
	racks                 = 40
)

type row = bench.Row

// falkorSpellings are applied in their order. Its users store embeddings as vectors of 32 bits, and it gets indexes for constraints.
var falkorSpellings = []struct {
	nexus  *regexp.Regexp
	falkor string
}{
	{regexp.MustCompile(`row\.vector|\$vector`), "vecf32($0)"},
	{regexp.MustCompile(`vector\.similarity\.cosine`), "-vec.cosineDistance"}, // only their order is used
	{regexp.MustCompile(`CONSTRAINT (.*) REQUIRE (.*) IS UNIQUE`), "INDEX $1 ON ($2)"},
	{regexp.MustCompile(`VECTOR INDEX \w+ (.*)`), fmt.Sprintf("VECTOR INDEX $1 OPTIONS {dimension: %d, similarityFunction: 'cosine'}", dimensions)},
	{regexp.MustCompile(`db\.index\.vector\.queryNodes\(('\w+')`), "db.idx.vector.queryNodes($1, 'vector'"},
}

func (d Dialect) statement(text string, parameters row) load.Statement {
	for i := 0; d == FalkorDB && i < len(falkorSpellings); i++ {
		text = falkorSpellings[i].nexus.ReplaceAllString(text, falkorSpellings[i].falkor)
	}
	return load.Statement{Text: text, Parameters: parameters}
}

// Graph returns the statements that make the graph of all shapes, with a multiple of 50 passages.
func Graph(d Dialect, passages int) (list []load.Statement) {
	for _, label := range []string{"Article", "Device", "Rack", "Passage", "Draft"} {
		list = append(list, d.statement("CREATE CONSTRAINT FOR (n:"+label+") REQUIRE n.key IS UNIQUE", nil))
	}
	for _, text := range []string{
		"CREATE INDEX FOR (n:Passage) ON (n.author)",
		"CREATE VECTOR INDEX Passage FOR (n:Passage) ON (n.vector)", "CREATE VECTOR INDEX Draft FOR (n:Draft) ON (n.vector)",
		fmt.Sprintf("UNWIND range(0, %d) AS i CREATE (:Rack {key: i})", racks-1),
	} {
		list = append(list, d.statement(text, nil))
	}
	for author := range passages / perAuthor {
		list = append(list, d.statement(`CREATE (a:Author {key: $author}) WITH a UNWIND $rows AS row
			CREATE (a)-[:WROTE]->(:Passage {key: row.key, author: $author, shelf: $author, text: row.text, vector: row.vector, views: 0})`,
			row{"author": author, "rows": rows(author*perAuthor, perAuthor, passage)}))
	}
	return list
}

func rows(first, count int, of func(key int) row) []row {
	list := make([]row, count)
	for i := range list {
		list[i] = of(first + i)
	}
	return list
}

// batch gives each call rows with keys of its own, from first on.
func batch(first, count int, of func(key int) row) func(call int) row {
	return func(call int) row { return row{"rows": rows(first+call*count, count, of)} }
}

// wide makes rows with a key and so many texts.
func wide(fields int) func(key int) row {
	return func(key int) row {
		r := row{"key": key}
		for i := range fields {
			r[fmt.Sprint("f", i)] = fmt.Sprintf("entry %d in column %d", key, i)
		}
		return r
	}
}

// assignments returns the items of a SET that copies the fields of a wide row.
func assignments(fields int) string {
	items := make([]string, fields)
	for i := range items {
		items[i] = fmt.Sprintf("n.f%d = row.f%[1]d", i)
	}
	return strings.Join(items, ", ")
}

func passage(key int) row {
	return row{"key": key, "text": strings.Repeat(fmt.Sprintf("line %d of a book. ", key), 12), "vector": embedding(key)}
}

// embedding returns a vector near one of 37 topics.
func embedding(key int) []float32 {
	topic, own := rand.New(rand.NewPCG(1, uint64(key%37))), rand.New(rand.NewPCG(2, uint64(key)))
	v := make([]float32, dimensions)
	for i := range v {
		v[i] = float32(topic.NormFloat64()+own.NormFloat64()/2) / 40
	}
	return v
}

func sought(call int) row { return row{"vector": embedding(call)} }
