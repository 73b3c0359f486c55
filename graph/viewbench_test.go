package graph_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

var withoutAges = roleOf(grantAll(graph.NodeEntity), grantAll(graph.RelationshipEntity), graph.Privilege{Action: graph.DenyRead, Property: "age"})

// BenchmarkView_Build builds the view of a role that sees all entities.
func BenchmarkView_Build(b *testing.B) {
	const nodes, degree = 100_000, 3
	source := social(b, nodes, degree)
	for b.Loop() {
		must(graph.NewView(source, withoutAges, unpaced))
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/(nodes*(1+degree)), "ns/entity")
}

// BenchmarkView_CatchUp follows a write of one node and one relationship.
func BenchmarkView_CatchUp(b *testing.B) {
	source := social(b, 100_000, 3)
	view := must(graph.NewView(source, withoutAges, unpaced))
	d := graph.NewDraft(source, graph.VersionID{Sequence: 2}, wide)
	must(d.SetNodeProperty(500, "name", value.String("another name")))
	must(d.CreateRelationship("KNOWS", 7, 70_000, nil))
	for b.Loop() {
		must(view.CatchUp(d.Graph(), unpaced))
	}
}

// library returns documents of 100 words, with vectors of some dimensions unless that is 0. The owners take turns.
func library(users, each, dimensions int) *graph.Graph {
	d, random := graph.NewDraft(graph.Empty(), graph.VersionID{Sequence: 1}, wide), rand.New(rand.NewPCG(1, 1))
	words := rand.NewZipf(random, 1.1, 2, 30_000)
	for kind, property := range map[graph.IndexKind]string{graph.RangeIndex: "owner", graph.FulltextIndex: "text", graph.VectorIndex: "embedding"} {
		must(d.CreateIndex(graph.IndexDefinition{Name: property, Kind: kind, LabelsOrTypes: []string{"Doc"}, Properties: []string{property}}))
	}
	for i := range users * each {
		var text strings.Builder
		for range 100 {
			fmt.Fprintf(&text, "w%d ", words.Uint64())
		}
		embedding := make([]value.Value, dimensions)
		for j := range embedding {
			embedding[j] = value.Float(random.NormFloat64())
		}
		must(d.CreateNode([]string{"Doc"}, properties("owner", i%users, "text", text.String(), "embedding", value.List(embedding))))
	}
	return d.Graph()
}

// BenchmarkView_OfAUser adds the 100 documents of one user to the view of a role.
func BenchmarkView_OfAUser(b *testing.B) {
	const users = 100
	role := roleOf(graph.Privilege{Action: graph.GrantMatch, Name: "Doc", Conditions: []graph.Condition{{Property: "owner", Attribute: "user"}}})
	for _, dimensions := range []int{0, 768} {
		b.Run(fmt.Sprint(dimensions, "_dimensions"), func(b *testing.B) {
			source := library(users, 100, dimensions)
			shared := must(graph.NewView(source, role, unpaced))
			var own *graph.View
			for user := 0; b.Loop(); user++ {
				own = must(shared.WithAttributes(properties("user", user%users), unpaced))
			}
			b.ReportMetric(float64(users*own.Graph().MemoryBytes())/float64(source.MemoryBytes()), "views/database")
		})
	}
}
