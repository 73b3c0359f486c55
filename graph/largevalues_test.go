package graph_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/graph/value"
)

// valueWrites counts the large values that are written.
type valueWrites int

func (n *valueWrites) Set(kind store.Kind, _, _ []byte) {
	if kind == store.NodeValue {
		*n++
	}
}

func (*valueWrites) Delete(store.Kind, []byte) {}

// withoutValues is a store that has lost its large values.
type withoutValues struct{ graph.Reader }

func (r withoutValues) Scan(kind store.Kind, from []byte, fn func(_, _ []byte) error) error {
	if kind == store.NodeValue {
		return nil
	}
	return r.Reader.Scan(kind, from, fn)
}

func TestLargeValues_AreWrittenOnlyWhenTheyChange(t *testing.T) {
	r, large := newReplicas(openDisk(t)), strings.Repeat("x", 5000)
	d := r.draft(t)
	id := mustNode(t, d, nil, "b", large, "d", large)
	r.apply(t, d)
	for i, step := range []struct {
		key             string
		to              value.Value
		written, stored int
	}{
		{"e", value.Int(1), 2, 2}, // the record was whole
		{"e", value.Int(1000), 0, 2}, {"c", value.Int(1), 0, 2}, {"a", value.Int(1), 0, 2},
		{"b", value.String(large + "y"), 1, 2}, {"e", value.String(large), 1, 3},
		{"b", value.Int(1), 0, 2}, {"e", value.Null, 0, 1}, {"d", value.Null, 0, 0},
	} {
		d := r.draft(t)
		if _, done, err := d.TrySetProperties(graph.NodeEntity, uint64(id), []graph.PropertyWrite{{Key: step.key, Value: step.to}}); !done {
			t.Fatal(err)
		}
		var written valueWrites
		out, err := graph.Apply(graph.Input{Meta: r.version.Meta(), Graph: r.version, Changes: d.Changes()})
		if err != nil || out.WriteSplitTo(&written, r.resident.space()) != nil {
			t.Fatal(err)
		}
		r.apply(t, d)
		r.fromRecords(t)
		dump := r.resident.dump()
		if stored := strings.Count(dump, "\nv "); int(written) != step.written || stored != step.stored {
			t.Errorf("step %d: %d values written and %d stored", i, written, stored)
		}
		if golden := "\nn 0000000000000000 0294000501010192908300010201\nv 000000000000000000000000 da138878"; i == 0 && !strings.Contains(dump, golden) {
			t.Errorf("the format has changed: %.200s", dump)
		}
		if _, err := graph.Load(withoutValues{r.resident.space()}); errors.Is(err, graph.ErrMalformed) != (step.stored > 0) {
			t.Errorf("step %d without its values: %v", i, err)
		}
	}
}
