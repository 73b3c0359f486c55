package graph_test

import (
	"errors"
	"reflect"
	"testing"

	"github.com/hivellm/nexus/graph"
)

// createTyped creates a text, a point and a lookup index and a type constraint, and returns the error of each.
func createTyped(d *graph.Draft) (errs []error) {
	for _, x := range []graph.IndexDefinition{
		{Name: "texts", Kind: graph.TextIndex, LabelsOrTypes: []string{"P"}, Properties: []string{"x"}},
		{Name: "points", Kind: graph.PointIndex, LabelsOrTypes: []string{"P"}, Properties: []string{"x"}},
		{Kind: graph.LookupIndex},
	} {
		_, err := d.CreateIndex(x)
		errs = append(errs, err)
	}
	_, err := d.CreateConstraint(graph.ConstraintDefinition{
		Kind: graph.Typed, LabelOrType: "P", Properties: []string{"x"}, PropertyType: graph.ParsePropertyType("STRING | INTEGER | LIST<POINT NOT NULL>"),
	})
	return append(errs, err)
}

func TestTypedSchema_IsAppliedAndLoaded(t *testing.T) {
	d := newDraft(t)
	mustNode(t, d, []string{"P"}, "x", "before")
	if err := errors.Join(createTyped(d)...); err != nil {
		t.Fatal(err)
	}
	mustNode(t, d, []string{"P"}, "x", "after")
	mustNode(t, d, []string{"P"}, "x", 1)
	stored := openDisk(t).database()
	everyWay(t, stored, graph.Empty(), d)
	loaded, err := graph.Load(stored.space())
	if err != nil {
		t.Fatal(err)
	}
	if loaded.Meta() != d.Graph().Meta() || !reflect.DeepEqual(loaded.Schema().Constraints(), d.Graph().Schema().Constraints()) {
		t.Errorf("loaded %+v with %+v, want %+v", loaded.Meta(), loaded.Schema().Constraints(), d.Graph().Meta())
	}
	for name, want := range map[string]uint64{"texts": 2, "points": 0} {
		if x, ok := loaded.Schema().Index(name); !ok || x.Len() != want {
			t.Errorf("the index %s does not have %d entries", name, want)
		}
	}
}
