package fsm

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/graph"
)

func TestColumns_CountButDisplaceNobody(t *testing.T) {
	fs := vfs.NewMem()
	r, ids, each := filled(t, fs, 1, 1000)
	for _, c := range []struct {
		budget uint64
		kept   bool
	}{{2 * each, true}, {each + 1000, false}} {
		m := reopened(t, r, fs, c.budget)
		p := pin(t, m, ids[0], 0)
		g := p.Graph
		label, _ := g.Label("Person")
		key, _ := g.PropertyKey("age")
		column, segments := g.Columns().Column(label, key, graph.AsNumbers), g.Segments(label)
		for segments.Next() {
			if cells, err := column.Cells(&segments, func() error { return nil }); cells == nil {
				t.Fatal("no cells:", err)
			}
		}
		p.Release()
		if m.Residency().ResidentBytes() != each+g.Columns().ColumnBytes() || c.kept != (g.Columns().ColumnBytes() > 0) {
			t.Errorf("budget %d: %d bytes count for a graph of %d with columns of %d", c.budget, m.Residency().ResidentBytes(), each, g.Columns().ColumnBytes())
		}
		if evictAll(m); m.Residency().ResidentBytes() != 0 {
			t.Errorf("%d bytes count after eviction", m.Residency().ResidentBytes())
		}
	}
}
