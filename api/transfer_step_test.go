package api_test

import (
	"fmt"
	"testing"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

func example() []byte {
	var b step.Builder
	b.Add(&record.Record{ID: record.IDOf(5), Names: []string{"A"}, Keys: []string{"k"}, Values: []value.Value{value.Int(7)}})
	b.Add(&record.Record{Kind: record.Relationship, Names: []string{"T"}})
	b.Add(&record.Record{Kind: record.Relationship, Names: []string{"T"}})
	return b.Data([]step.End{step.Local(0), step.Stored(5), step.Local(0), step.Stored(6)})
}

func TestBuilder_GoldenBytes(t *testing.T) {
	if got := fmt.Sprintf("%x", example()); got != "0111"+"0001a14101a16b0607"+"0101a1540000"+"0500"+"010a010c" {
		t.Fatal(got)
	}
}

func FuzzApply(f *testing.F) {
	f.Add(example())
	f.Fuzz(func(t *testing.T, data []byte) {
		draft := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
		receipt, err := step.Apply(step.Step{Data: data, Skip: true}, step.WriteQueue{
			Draft: draft, Pace: func() error { return nil }, PartsSent: func() int { return 0 },
			Run: func(string, *value.Map) (cypher.Stats, error) { return cypher.Stats{}, nil },
		})
		if err != nil {
			return
		}
		_, err = graph.Apply(graph.Input{Graph: graph.Empty(), Changes: draft.Changes()})
		if meta := draft.Graph().Meta(); err != nil || meta.Nodes != receipt.Nodes || meta.Relationships != receipt.Relationships {
			t.Fatalf("%v: the receipt is %+v, the graph %+v", err, receipt, meta)
		}
	})
}
