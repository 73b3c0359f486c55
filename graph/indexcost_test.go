package graph_test

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// manyIndexes returns a graph with an index of the property p for each of its labels.
func manyIndexes(t *testing.T, count int) (g *graph.Graph, labels []string) {
	d := nextDraft(graph.Empty(), graph.DraftLimits{})
	for i := range count {
		labels = append(labels, fmt.Sprint("L", i))
		checked[graph.IndexDefinition](t)(d.CreateIndex(graph.IndexDefinition{LabelsOrTypes: labels[i:], Properties: []string{"p"}}))
	}
	return checked[*graph.Graph](t)(graph.BuildAll(d.Graph())), labels
}

func textOfSize(bytes int) *value.Map {
	return value.NewMap([]string{"p"}, []value.Value{value.String(strings.Repeat("x", bytes))})
}

func isIndexLimit(err error) bool {
	var limit *graph.LimitError
	return errors.As(err, &limit) && limit.Limit == graph.LimitIndexBytes
}

type refusingReserver struct{ asked int64 }

func (r *refusingReserver) Reserve(bytes int64) error {
	r.asked = bytes
	return errors.ErrUnsupported
}

func TestDraft_RefusesIndexEntriesBeforeItBuildsThem(t *testing.T) {
	g, labels := manyIndexes(t, 200)
	d := nextDraft(g, graph.DraftLimits{})
	if _, err := d.CreateNode(labels, textOfSize(1_000_000)); !isIndexLimit(err) {
		t.Errorf("a new node: got %v, want the limit", err)
	}
	plain := checked[graph.NodeID](t)(d.CreateNode(nil, textOfSize(1_000_000)))
	if _, err := d.AddLabels(plain, labels); !isIndexLimit(err) {
		t.Errorf("new labels: got %v, want the limit", err)
	}
	reserver := &refusingReserver{}
	d.SetReserver(reserver)
	if _, err := d.AddLabels(plain, labels[:10]); !errors.Is(err, errors.ErrUnsupported) || reserver.asked < 10_000_000 {
		t.Errorf("got %v after a reservation of %d bytes", err, reserver.asked)
	}
	if grown := d.Graph().MemoryBytes() - g.MemoryBytes(); grown > 2<<20 || d.Operations() != 1 {
		t.Errorf("the refused writes have left %d bytes and %d operations", grown, d.Operations()-1)
	}
}

func TestDraft_BoundsTheIndexEntriesOfManySmallWrites(t *testing.T) {
	g, labels := manyIndexes(t, 100)
	for name, limits := range map[string]graph.DraftLimits{"memory": {MaxIndexBytes: 2 << 20}, "work": {MaxBytes: 256 << 10, BoundIndexWork: true}} {
		d := nextDraft(g, limits)
		var err error
		for i := 0; i < 100 && err == nil; i++ {
			_, err = d.CreateNode(labels, textOfSize(1000))
		}
		if bytes := d.IndexBytes(); !isIndexLimit(err) || bytes < 1<<20 || bytes > 3<<20 {
			t.Errorf("%s: got %v with %d bytes of entries", name, err, bytes)
		}
	}
}

func TestDraft_EndsAPartByItsIndexEntries(t *testing.T) {
	g, labels := manyIndexes(t, 100)
	d, limits := nextDraft(g, graph.DraftLimits{MaxOperations: math.MaxInt}), graph.PartLimits{MaxOperations: 1000, MaxBytes: 128 << 10}
	parts := 0
	d.HandOut(limits, func() graph.VersionID { return graph.VersionID{Term: 2, Sequence: uint64(parts)} }, func(p graph.Part) (graph.PartLimits, error) {
		if parts++; p.Built.Meta().Bytes-p.On.Meta().Bytes > 2<<20 {
			t.Errorf("a part adds %d bytes", p.Built.Meta().Bytes-p.On.Meta().Bytes)
		}
		return limits, nil
	})
	for range 50 {
		checked[graph.NodeID](t)(d.CreateNode(labels, textOfSize(1000)))
	}
	if parts < 3 {
		t.Errorf("5 MB of entries went in %d parts", parts+1)
	}
}

func TestDraft_CountsTheIndexesOfAllConstraintsButTheLargest(t *testing.T) {
	labels := []string{"A", "B", "C"}
	d := nextDraft(graph.Empty(), graph.DraftLimits{})
	checked[graph.NodeID](t)(d.CreateNode(labels, textOfSize(1_000_000)))
	d = nextDraft(d.Graph(), graph.DraftLimits{})
	for i, label := range labels {
		checked[graph.ConstraintDefinition](t)(d.CreateConstraint(graph.ConstraintDefinition{Kind: graph.Unique, LabelOrType: label, Properties: []string{"p"}}))
		if got := d.IndexBytes() / 1_000_000; got != uint64(i) {
			t.Errorf("%d constraints count %d MB", i+1, got)
		}
	}
}

func TestDraft_EndsAPartByTheRecordsThatItRewrites(t *testing.T) {
	d := nextDraft(graph.Empty(), graph.DraftLimits{})
	id := checked[graph.NodeID](t)(d.CreateNode(nil, textOfSize(500_000)))
	d = nextDraft(d.Graph(), graph.DraftLimits{MaxOperations: math.MaxInt})
	limits, parts := graph.PartLimits{MaxOperations: 1000, MaxBytes: 128 << 10}, 0
	d.HandOut(limits, func() graph.VersionID { return graph.VersionID{Term: 2, Sequence: uint64(parts)} }, func(graph.Part) (graph.PartLimits, error) {
		parts++
		return limits, nil
	})
	for i := range 50 {
		checked[bool](t)(d.SetNodeProperty(id, "counter", value.Int(int64(i))))
	}
	if parts < 5 {
		t.Errorf("25 MB were rewritten in %d parts", parts+1)
	}
}

// With a scan of the record for each indexed name, each of these operations would take minutes.
func TestDraft_WritesAWideEntityUnderManyIndexedNames(t *testing.T) {
	const width, perIndex, indexes = 30_000, 256, 400
	keys, labels, values := make([]string, width), make([]string, width), make([]value.Value, width)
	for i := range keys {
		keys[i], labels[i], values[i] = fmt.Sprintf("p%05d", i), fmt.Sprintf("L%05d", i), value.Int(int64(i))
	}
	d := nextDraft(graph.Empty(), graph.DraftLimits{})
	for i := range indexes {
		last := width - i
		checked[graph.IndexDefinition](t)(d.CreateIndex(graph.IndexDefinition{
			Kind: graph.FulltextIndex, LabelsOrTypes: labels[last-perIndex : last], Properties: keys[last-perIndex : last],
		}))
	}
	checked[graph.ConstraintDefinition](t)(d.CreateConstraint(graph.ConstraintDefinition{Kind: graph.Unique, LabelOrType: labels[width-1], Properties: keys[width-perIndex:]}))
	wide := value.NewMap(keys, values)
	d = nextDraft(d.Graph(), graph.DraftLimits{})
	id := checked[graph.NodeID](t)(d.CreateNode(labels, wide))
	if _, err := nextDraft(d.Graph(), graph.DraftLimits{}).CreateNode(labels, wide); !errors.As(err, new(*graph.UniqueViolation)) {
		t.Errorf("a second node with the same values: got %v, want a violation", err)
	}
	d = nextDraft(d.Graph(), graph.DraftLimits{})
	checked[bool](t)(d.SetNodeProperty(id, keys[width-1], value.String("changed")))
	d = nextDraft(d.Graph(), graph.DraftLimits{})
	other := checked[graph.NodeID](t)(d.CreateNode(labels, wide))
	for _, node := range []graph.NodeID{id, other} {
		d = nextDraft(d.Graph(), graph.DraftLimits{})
		if err := d.DeleteNode(node); err != nil {
			t.Error(err)
		}
	}
}
