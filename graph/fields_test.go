package graph_test

import (
	"fmt"
	"runtime"
	"slices"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// definers create an index or constraint of each kind on a label. All look at the property "list", and none gets an entry.
var definers = map[string]func(d *graph.Draft, label string) error{
	"type":      constraintOf(graph.Typed, graph.ParsePropertyType("LIST<INTEGER NOT NULL>"), "list"),
	"existence": constraintOf(graph.Exists, 0, "list"),
	"unique":    constraintOf(graph.Unique, 0, "list", "missing"),
	"composite": indexOf(graph.RangeIndex, "list", "missing"),
	"text":      indexOf(graph.TextIndex, "list"),
	"point":     indexOf(graph.PointIndex, "list"),
}

func constraintOf(kind graph.ConstraintKind, allowed graph.PropertyType, keys ...string) func(*graph.Draft, string) error {
	return func(d *graph.Draft, label string) error {
		_, err := d.CreateConstraint(graph.ConstraintDefinition{Kind: kind, PropertyType: allowed, LabelOrType: label, Properties: keys})
		return err
	}
}

func indexOf(kind graph.IndexKind, keys ...string) func(*graph.Draft, string) error {
	return func(d *graph.Draft, label string) error {
		_, err := d.CreateIndex(graph.IndexDefinition{Kind: kind, LabelsOrTypes: []string{label}, Properties: keys})
		return err
	}
}

// allocatedUnder returns the bytes that it takes to create, change and delete a node with a long list under some definitions.
func allocatedUnder(t *testing.T, count int, define func(*graph.Draft, string) error) uint64 {
	d, labels := nextDraft(graph.Empty(), graph.DraftLimits{}), make([]string, count)
	for i := range labels {
		labels[i] = fmt.Sprint("L", i)
		if err := define(d, labels[i]); err != nil {
			t.Fatal(err)
		}
	}
	d = nextDraft(d.Graph(), graph.DraftLimits{})
	list := value.List(slices.Repeat([]value.Value{value.Int(1)}, 10_000))
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	id := checked[graph.NodeID](t)(d.CreateNode(labels, value.NewMap([]string{"list"}, []value.Value{list})))
	checked[int](t)(d.AddLabels(id, []string{"Other"}))
	d.Graph()
	if err := d.DeleteNode(id); err != nil {
		t.Fatal(err)
	}
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

// One operation cannot be interrupted, so it must not decode a long value again for each definition.
func TestDraft_DecodesALongValueOnceForAllDefinitions(t *testing.T) {
	for name, define := range definers {
		if few, many := allocatedUnder(t, 40, define), allocatedUnder(t, 400, define); many > 2*few+1<<20 {
			t.Errorf("%s: 40 definitions allocate %d KiB, and 400 allocate %d KiB", name, few>>10, many>>10)
		}
	}
}
