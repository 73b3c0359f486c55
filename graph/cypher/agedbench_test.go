package cypher_test

import (
	"math/rand/v2"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// history creates entities for numbered places. One that is created for a place that is taken replaces the earlier one.
type history struct {
	name  string
	turns int // creations for each place
	place func(step, places int) int
}

// agedPeople returns the same graph for every history, apart from ids.
func agedPeople(b *testing.B, h history) *graph.Graph {
	const nodes, relationships = 10_000, 30_000
	d := graph.NewDraft(graph.Empty(), graph.VersionID{}, graph.DraftLimits{})
	fill := func(places int, create func(place int) (uint64, error), remove func(id uint64) error) map[int]uint64 {
		ids := map[int]uint64{}
		for step := range h.turns * places {
			var err error
			place := h.place(step, places)
			if old, taken := ids[place]; taken {
				err = remove(old)
			}
			if err == nil {
				ids[place], err = create(place)
			}
			if err != nil {
				b.Fatal(err)
			}
			if step%1000 == 0 {
				d = graph.NewDraft(d.Graph(), graph.VersionID{}, graph.DraftLimits{})
			}
		}
		return ids
	}
	people := fill(nodes, func(place int) (uint64, error) {
		id, err := d.CreateNode([]string{[]string{"Person", "Robot"}[place%10/9]}, named(map[string]value.Value{"age": value.Int(int64(place % 90))}))
		return uint64(id), err
	}, func(id uint64) error { return d.DeleteNode(graph.NodeID(id)) })
	fill(relationships, func(place int) (uint64, error) {
		ends := rand.New(rand.NewPCG(uint64(place), 0))
		id, err := d.CreateRelationship("KNOWS", graph.NodeID(people[ends.IntN(nodes)]), graph.NodeID(people[ends.IntN(nodes)]),
			named(map[string]value.Value{"since": value.Int(int64(place % 7))}))
		return uint64(id), err
	}, func(id uint64) error { return d.DeleteRelationship(graph.RelationshipID(id)) })
	return d.Graph()
}

// BenchmarkAged reports the processor time of scans after churn, as a multiple of that on a fresh copy. They take turns.
func BenchmarkAged(b *testing.B) {
	inTurn := func(step, places int) int { return step % places }
	random := rand.New(rand.NewPCG(1, 0))
	fresh := agedPeople(b, history{"fresh", 1, inTurn})
	for _, h := range []history{
		{"queue", 100, inTurn},
		{"random", 100, func(_, places int) int { return random.IntN(places) }},
		{"one_in_32", 32, func(step, _ int) int { return step / 32 }},
		{"one_in_100", 100, func(step, _ int) int { return step / 100 }},
	} {
		b.Run(h.name, func(b *testing.B) {
			aged := agedPeople(b, h)
			for _, c := range [][2]string{
				{"nodes", `MATCH (n) WHERE n.age = 5 RETURN n`},
				{"label", `MATCH (n:Person) WHERE n.age = 5 RETURN n`},
				{"column", `MATCH (n:Person) RETURN sum(n.age)`},
				{"relationships", `MATCH ()-[r:KNOWS]->() WHERE r.since = 9 RETURN r`},
				{"expand", `MATCH (a:Person)-[:KNOWS]->(f:Person) WHERE f.age = a.age RETURN f`},
				{"count_2_hops", `MATCH (:Person)-->(:Person)-->(:Person) RETURN count(*)`},
				{"count_3_hops", `MATCH ()-->()-->()-->() RETURN count(*)`},
			} {
				b.Run(c[0], func(b *testing.B) {
					q, spent := mustPrepare(b, c[1]), map[*graph.Graph]int64{}
					for b.Loop() {
						for _, g := range []*graph.Graph{fresh, aged} {
							spent[g] -= processorTime(b)
							if _, err := cypher.Read(b.Context(), q, g, cypher.Options{}, &discard{}); err != nil {
								b.Fatal(err)
							}
							spent[g] += processorTime(b)
						}
					}
					b.ReportMetric(float64(spent[aged])/float64(spent[fresh]), "aged/fresh")
				})
			}
		})
	}
}
