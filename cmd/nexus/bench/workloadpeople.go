package bench

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

const (
	friendsEach = 5
	cities      = 100
	peopleBatch = 1_000
)

type person struct {
	name, city string
	age        int
	knows      []int
}

type people []person

// newPeople makes a graph without loops and without two people who know each other. So no path of up to three hops can use
// a relationship twice, and Cypher's patterns mean the same as joins.
func newPeople(count int) people {
	random := rand.New(rand.NewPCG(22, 1))
	all := make(people, count)
	for i := range all {
		p := &all[i]
		p.name = fmt.Sprint("person ", i)
		p.city = fmt.Sprint("city ", random.IntN(cities))
		p.age = 18 + random.IntN(72)
		for len(p.knows) < friendsEach {
			if other := random.IntN(count); other != i && !slices.Contains(p.knows, other) && !slices.Contains(all[other].knows, i) {
				p.knows = append(p.knows, other)
			}
		}
	}
	return all
}

func (all people) data() Data {
	return Data{Name: "people", Fill: slices.Concat(
		[]load.Statement{{Name: "index-people", Text: "CREATE INDEX FOR (p:Person) ON (p.id)"}},
		batches("fill-people", "CREATE (:Person {id: row.id, name: row.name, age: row.age, city: row.city})", len(all), peopleBatch, func(i int) Row {
			return Row{"id": load.FirstNumber + i, "name": all[i].name, "age": all[i].age, "city": all[i].city}
		}),
		batches("fill-knows", "MATCH (p:Person {id: row.source}) MATCH (q:Person {id: row.target}) CREATE (p)-[:KNOWS]->(q)",
			len(all)*friendsEach, peopleBatch, func(i int) Row {
				return Row{"source": load.FirstNumber + i/friendsEach, "target": load.FirstNumber + all[i/friendsEach].knows[i%friendsEach]}
			}),
	)}
}

// ofOne returns a read that begins at another person p each time.
func (all people) ofOne(rest string, want func(p person) [][]string) *Workload {
	return &Workload{Data: all.data(), statements: numbered("MATCH (p:Person {id: $id})" + rest), variety: uint64(len(all)),
		score: func(number uint64, rows [][]string) float64 { return same(rows, want(all[number])) }}
}

// ofAll returns a read of the whole graph.
func (all people) ofAll(text string, want [][]string) *Workload {
	return &Workload{Data: all.data(), statements: []load.Statement{{Text: text}}, variety: 1,
		score: func(_ uint64, rows [][]string) float64 { return same(rows, want) }}
}

func point(size Size) *Workload {
	return newPeople(size.People).ofOne(" RETURN p.name", func(p person) [][]string { return [][]string{{p.name}} })
}

func oneHop(size Size) *Workload {
	all := newPeople(size.People)
	return all.ofOne("-[:KNOWS]->(q) RETURN q.name", func(p person) (rows [][]string) {
		for _, other := range p.knows {
			rows = append(rows, []string{all[other].name})
		}
		return rows
	})
}

func hops(size Size, count int) *Workload {
	all := newPeople(size.People)
	return all.ofOne(strings.Repeat("-[:KNOWS]->()", count-1)+"-[:KNOWS]->(q) RETURN count(DISTINCT q)", func(p person) [][]string {
		reached := p.knows
		for range count - 1 {
			var next []int
			for _, other := range reached {
				next = append(next, all[other].knows...)
			}
			slices.Sort(next)
			reached = slices.Compact(next)
		}
		return [][]string{{strconv.Itoa(len(reached))}}
	})
}

func group(size Size) *Workload {
	all := newPeople(size.People)
	years := map[string]float64{}
	heads := map[string]float64{}
	for _, p := range all {
		years[p.city] += float64(p.age)
		heads[p.city]++
	}
	var want [][]string
	for city := range heads {
		want = append(want, []string{city, fmt.Sprint(years[city] / heads[city])})
	}
	return all.ofAll("MATCH (p:Person) RETURN p.city, avg(p.age)", want)
}

func paths(size Size) *Workload {
	return newPeople(size.People).ofAll("MATCH (:Person)-[:KNOWS]->()-[:KNOWS]->() RETURN count(*)",
		[][]string{{strconv.Itoa(size.People * friendsEach * friendsEach)}})
}
