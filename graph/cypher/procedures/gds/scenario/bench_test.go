package scenario

import (
	"math/rand/v2"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn/fntest"
)

// BenchmarkProject projects a random graph of 100 000 nodes and 2.5 million relationships.
func BenchmarkProject(b *testing.B) {
	const nodes, degree = 100_000, 25
	draft, random := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{MaxOperations: 1 << 22, MaxBytes: 1 << 30}), rand.New(rand.NewPCG(1, 2))
	for i := range nodes * (1 + degree) {
		var err error
		if i < nodes {
			_, err = draft.CreateNode([]string{"N"}, nil)
		} else {
			_, err = draft.CreateRelationship("R", graph.NodeID(random.IntN(nodes)), graph.NodeID(random.IntN(nodes)), nil)
		}
		if err != nil {
			b.Fatal(err)
		}
	}
	g := draft.Graph()
	for _, orientation := range []string{"NATURAL", "UNDIRECTED"} {
		b.Run(orientation, func(b *testing.B) {
			q, err := cypher.Prepare("CALL gds.graph.project('g', 'N', {R: {orientation: '" + orientation + "'}})")
			for b.Loop() {
				if err == nil {
					_, err = cypher.Read(b.Context(), q, g, cypher.Options{Projections: fntest.Projections{}, Limits: cypher.Limits{MaxMemoryBytes: 256 << 20}}, &table{})
				}
			}
			if err != nil {
				b.Fatal(err)
			}
		})
	}
}
