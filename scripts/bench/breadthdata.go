package main

import (
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/parquet-go/parquet-go"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// fixture returns a tenant with data of a size.
type fixture func(r *rig, size int) *cluster.Tenant

// freshWith returns a fixture that is a new tenant each time.
func freshWith(statements ...string) fixture {
	return func(r *rig, size int) *cluster.Tenant { return r.newTenant(size, statements...) }
}

// shared returns a fixture that is created once for each size. Tasks must leave its size as they found it.
func shared(create fixture) fixture {
	return func(r *rig, size int) *cluster.Tenant {
		return memoized(r, &create, size, func() *cluster.Tenant { return create(r, size) })
	}
}

const uniqueID = "CREATE CONSTRAINT FOR (p:P) REQUIRE p.id IS UNIQUE"

var (
	noPeople     = freshWith(uniqueID)
	sharedPeople = shared(freshPeople)

	readCommittedPeople = shared(func(r *rig, size int) *cluster.Tenant {
		t := freshPeople(r, size)
		r.admin(http.MethodPatch, "tenants/"+t.ID, object{"isolation": "read-committed"}, nil)
		return t
	})
	projectedPeople = shared(func(r *rig, size int) *cluster.Tenant {
		t := sharedPeople(r, size)
		r.run(t, size, "CALL gds.graph.project('g', 'P', {K: {properties: 'w'}})")
		return t
	})
	capturedPeople = shared(freshWith("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'", createInBatches))
	overdueNodes   = freshWith("CREATE CONSTRAINT FOR (s:S) REQUIRE s.seen IS :: ZONED DATETIME",
		"UNWIND range(1, $n) AS i CREATE (:S {id: i, seen: datetime() - duration({days: 1, seconds: i})})")
)

func freshPeople(r *rig, size int) *cluster.Tenant {
	t := r.newTenant(size)
	r.fillPeople(t, size)
	return t
}

func (r *rig) fillPeople(t *cluster.Tenant, size int) {
	const batch = 50_000
	r.run(t, size, uniqueID, "UNWIND range(0, $n - 1) AS i CREATE (:P {id: i, name: 'person ' + i, age: i % 80, city: 'city ' + i % 100})")
	for links := range slices.Chunk(acquaintances(size), batch) {
		var rows [][3]int64
		for _, k := range links {
			rows = append(rows, [3]int64{k.A, k.B, k.W})
		}
		r.post(t, "/cypher", plainJSON, cluster.Query{Parameters: object{"rows": rows},
			Text: "UNWIND $rows AS r MATCH (a:P {id: r[0]}), (b:P {id: r[1]}) CREATE (a)-[:K {w: r[2]}]->(b)"})
	}
}

type personRow struct {
	ID   int64  `parquet:"id"`
	Name string `parquet:"name"`
	Age  int64  `parquet:"age"`
	City string `parquet:"city"`
}

// acquaintance is a relationship from A to B with the weight W.
type acquaintance struct {
	A int64 `parquet:"a"`
	B int64 `parquet:"b"`
	W int64 `parquet:"w"`
}

// acquaintances returns five relationships for each person, of which four stay within a group of 100.
func acquaintances(people int) (all []acquaintance) {
	random, n := rand.New(rand.NewPCG(uint64(people), 1)), int64(people)
	for a := range n {
		all = append(all, acquaintance{a, random.Int64N(n), 1 + random.Int64N(9)})
		group := a / 100 * 100
		for range 4 {
			all = append(all, acquaintance{a, group + random.Int64N(min(100, n-group)), 1 + random.Int64N(9)})
		}
	}
	return all
}

// peopleFiles writes the graph of fillPeople as "csv" or "parquet", and returns the files' names in the cluster's directory.
func (r *rig) peopleFiles(size int, format string) (nodes, relationships string) {
	nodes, relationships = fmt.Sprintf("p%d.%s", size, format), fmt.Sprintf("k%d.%s", size, format)
	var people []personRow
	for i := range int64(size) {
		people = append(people, personRow{i, fmt.Sprint("person ", i), i % 80, fmt.Sprint("city ", i%100)})
	}
	writeTable(r, nodes, people, "id,name,age,city", func(p personRow) string { return fmt.Sprintf("%d,%s,%d,%s", p.ID, p.Name, p.Age, p.City) })
	writeTable(r, relationships, acquaintances(size), "a,b,w", func(k acquaintance) string { return fmt.Sprintf("%d,%d,%d", k.A, k.B, k.W) })
	return nodes, relationships
}

// writeTable writes Parquet or CSV, as the name says. Only CSV needs header and line.
func writeTable[Row any](r *rig, name string, rows []Row, header string, line func(Row) string) {
	r.try(func() error {
		path := filepath.Join(r.cluster.Dir, name)
		if filepath.Ext(name) == ".parquet" {
			return parquet.WriteFile(path, rows)
		}
		text := fmt.Appendln(nil, header)
		for _, row := range rows {
			text = fmt.Appendln(text, line(row))
		}
		return os.WriteFile(path, text, 0o600)
	})
}

// vocabulary is how many words sentences are made of.
const vocabulary = 3000

// word returns another word of three syllables for each number below 216 000.
func word(number int) (text string) {
	const consonants, vowels, syllables = "bdfgklmnprst", "aeiou", 60
	for rest := number * 7919; len(text) < 6; rest /= syllables { // the prime keeps neighbours from looking alike
		text += string([]byte{consonants[rest%syllables/5], vowels[rest%5]})
	}
	return text
}

// sentence returns words whose frequencies follow Zipf's law.
func sentence(random *rand.Rand, length int) string {
	words := make([]string, length)
	for i := range words {
		words[i] = word(int(math.Pow(vocabulary, random.Float64())) - 1)
	}
	return strings.Join(words, " ")
}

func personName(number int) string {
	capital := func(w string) string { return strings.ToUpper(w[:1]) + w[1:] }
	return capital(word(number%97)) + " " + capital(word(100+number))
}

// factsEach is what an agent's memory has about each person: four observations and one relation.
const factsEach = 5

// knownFacts is an agent's memory whose size is the number of facts.
var knownFacts = shared(func(r *rig, size int) *cluster.Tenant {
	const batch = 200
	t, people, random := r.newTenant(size), max(1, size/factsEach), rand.New(rand.NewPCG(1, 1))
	for first := 0; first < people; first += batch {
		var entities, relations []object
		end := min(first+batch, people)
		for i := first; i < end; i++ {
			observations := []string{sentence(random, 8), sentence(random, 8), sentence(random, 8), sentence(random, 8)}
			entities = append(entities, object{"name": personName(i), "entityType": "person", "observations": observations})
			relations = append(relations, object{"from": personName(i), "relationType": "knows", "to": personName(random.IntN(end))})
		}
		r.tool(t, "remember", object{"entities": entities, "relations": relations})
	}
	return t
})
