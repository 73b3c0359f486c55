package bench

import (
	"fmt"
	"math/rand/v2"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

// rowsOfUnwind is how many nodes one request creates.
const rowsOfUnwind = 1_000

// writes returns a workload of statements that each create so many items.
func writes(each int, statements []load.Statement) *Workload {
	return &Workload{Each: each, statements: statements, count: load.Statement{Name: "count", Text: "MATCH (i:Item) RETURN count(i)"}}
}

func create(Size) *Workload {
	return writes(1, numbered("CREATE (:Item {id: $id, name: 'a single one'})"))
}

func unwindRows(Size) *Workload {
	return writes(rowsOfUnwind, batches("unwind", "CREATE (:Item {id: row.id, name: row.name})", rowsOfUnwind, rowsOfUnwind, func(i int) Row {
		return Row{"id": i, "name": fmt.Sprint("row ", i)}
	}))
}

func unwindRange(Size) *Workload {
	return writes(rowsOfUnwind, numbered("UNWIND range(1, 1000) AS i CREATE (:Item {id: $id + i})"))
}

// update makes another person a year older each time, so the sum of the ages counts the writes.
func update(size Size) *Workload {
	data := newPeople(size.People).data()
	data.Name = "people who age" // reads cannot share the database, as they expect the generated ages
	return &Workload{Data: data, variety: uint64(size.People), statements: numbered("MATCH (p:Person {id: $id}) SET p.age = p.age + 1"),
		count: load.Statement{Name: "ages", Text: "MATCH (p:Person) RETURN sum(p.age)"}}
}

// link gives another person a relationship each time, to a new item.
func link(size Size) *Workload {
	w := writes(1, numbered("MATCH (p:Person {id: $id}) CREATE (p)-[:SAW]->(:Item)"))
	w.Data = newPeople(size.People).data()
	w.variety = uint64(size.People)
	return w
}

// linkOfStar gives all of them to the first person, who has a hundred for each of the people before: a million, by default.
func linkOfStar(size Size) *Workload {
	w := link(size)
	w.Data.Name = "people and a star"
	w.variety = 1
	for range 100 {
		w.Data.Fill = append(w.Data.Fill, load.Statement{Name: "fill-star", Parameters: map[string]any{"id": load.FirstNumber},
			Text: "MATCH (star:Person {id: $id}) MATCH (p:Person) CREATE (star)-[:SAW]->(p)"})
	}
	return w
}

// turned is the embedding $v, turned by another place for each request.
const turned = "$v[$id % 768..] + $v[..$id % 768]"

// embedded returns creates with an embedding of 768 numbers in a vector index.
func embedded(expression string) *Workload {
	random := rand.New(rand.NewPCG(7, 68))
	embedding := make([]float32, 768)
	for i := range embedding {
		embedding[i] = float32(random.NormFloat64())
	}
	w := writes(1, numbered("CREATE (:Item {id: $id, v: "+expression+"})"))
	w.statements[0].Parameters["v"] = embedding
	w.Data = Data{Name: "embeddings", Fill: []load.Statement{{Name: "index-items", Text: "CREATE VECTOR INDEX items FOR (i:Item) ON i.v"}}}
	return w
}
