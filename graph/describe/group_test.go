package describe

import (
	"fmt"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// TestNodes_GroupsByAllLabels: a label is sampled however many nodes other labels have, and a node counts once.
func TestNodes_GroupsByAllLabels(t *testing.T) {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	create := func(count int, labels []string, props *value.Map) {
		for range count {
			if _, err := d.CreateNode(labels, props); err != nil {
				t.Fatal(err)
			}
		}
	}
	one := value.NewMap([]string{"x"}, []value.Value{value.Int(1)})
	create(2*SampleSize, []string{"Often"}, one)
	create(3, []string{"Rare", "Often"}, one)
	create(1, []string{"Rare", "Often"}, nil)
	create(1, nil, one)
	got, err := Nodes(d.Graph(), kindName, func(int) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	want := "[{[Often] 1000 false [{x [INTEGER] 1000}]} {[Often Rare] 4 true [{x [INTEGER] 3}]}]"
	if fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
