package writequeue

import (
	"reflect"
	"testing"

	"github.com/hivellm/nexus/graph/cypher"
)

func TestLastSummary_IsNeverTakenForAnother(t *testing.T) {
	summaries := []cypher.Summary{
		{}, {Stats: cypher.Stats{NodesCreated: 1}}, {Rows: 1}, {Profile: "a plan"}, {Notifications: []cypher.Notification{{Code: "A"}}},
	}
	var last lastSummary
	for _, before := range summaries {
		for _, want := range summaries {
			last.encode(before)
			if got, err := decodeSummary(last.encode(want)); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("after %+v: got %+v and error %v, want %+v", before, got, err, want)
			}
		}
	}
	if fields := reflect.TypeFor[cypher.Summary]().NumField(); fields != len(summaries) { // the plan is not stored
		t.Errorf("a summary has %d fields: lastSummary and this test must look at each", fields)
	}
}
