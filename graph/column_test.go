package graph

import (
	"fmt"
	"sync"
	"testing"

	"github.com/hivellm/nexus/graph/value"
)

// numbered returns a graph of two segments whose nodes have label 0, and their id modulo 100 under each of some keys.
func numbered(t *testing.T, keys int) *Graph {
	d := NewDraft(Empty(), VersionID{Term: 1, Sequence: 1}, DraftLimits{})
	for id := range int64(2 * SegmentSize) {
		var b value.MapBuilder
		for key := range keys {
			b.Set(fmt.Sprint("k", key), value.Int(id%100))
		}
		if _, err := d.CreateNode([]string{"A"}, b.Map()); err != nil {
			t.Fatal(err)
		}
	}
	return d.Graph()
}

// withFirst returns a version in which the first key of the first node is n.
func withFirst(t *testing.T, g *Graph, n int64) *Graph {
	d := NewDraft(g, VersionID{Term: 1, Sequence: g.Stamp().Sequence + 1}, DraftLimits{})
	if _, err := d.SetNodeProperty(0, "k0", value.Int(n)); err != nil {
		t.Error(err)
	}
	return d.Graph()
}

func allCells(g *Graph, key PropertyKey, form ColumnForm) (list []*Cells) {
	column, segments := g.Columns().Column(0, key, form), g.Segments(0)
	for segments.Next() {
		cells, _ := column.Cells(&segments, func() error { return nil })
		list = append(list, cells)
	}
	return list
}

func TestColumn_AWriteCostsOneSegment(t *testing.T) {
	g := numbered(t, 1)
	before, bytes := allCells(g, 0, AsNumbers), g.Columns().ColumnBytes()
	after := allCells(withFirst(t, g, 7), 0, AsNumbers)
	if before[0].Integers[0] != 0 || after[0].Integers[0] != 7 || after[1] != before[1] || g.Columns().ColumnBytes() != bytes {
		t.Error("a write must replace the cells of its segment, and only those")
	}
}

func TestColumn_IsBoundedAndIdleOnesMakeRoom(t *testing.T) {
	const keys = 16
	g := numbered(t, keys)
	for key := range PropertyKey(keys) {
		allCells(g, key, AsNumbers)
	}
	if most := g.MemoryBytes()/columnShare + 2*columnSlackBytes; g.Columns().ColumnBytes() > most || allCells(g, keys-1, AsNumbers)[0] != nil {
		t.Fatalf("columns take %d bytes, want at most %d and no room for the last", g.Columns().ColumnBytes(), most)
	}
	for range idleAfter {
		allCells(g, keys-1, AsNumbers)
	}
	if allCells(g, keys-1, AsNumbers)[1] == nil {
		t.Error("the only column in use has no room")
	}
	if g.Columns().DropColumns(); g.Columns().ColumnBytes() != 0 {
		t.Errorf("%d bytes are left", g.Columns().ColumnBytes())
	}
}

func TestColumn_ForgetsValuesThatAreGone(t *testing.T) {
	g := numbered(t, 1)
	for n := range int64(200) {
		g = withFirst(t, g, 1000+n)
		allCells(g, 0, AsCodes)
	}
	if allCells(g, 0, AsCodes)[0].Codes == nil {
		t.Error("101 values have no codes")
	}
}

func TestColumn_ConcurrentVersionsSeeTheirOwn(t *testing.T) {
	base := numbered(t, 1)
	var group sync.WaitGroup
	for n := range int64(4) {
		group.Go(func() {
			for range 10 {
				g := withFirst(t, base, n)
				if c := allCells(g, 0, AsNumbers)[0]; c != nil && c.Integers[0] != n {
					t.Errorf("got %d, want %d", c.Integers[0], n)
				}
				if c := allCells(g, 0, AsCodes)[0]; c != nil && c.Codes[0] != c.Codes[100+n] {
					t.Errorf("%d has two codes", n)
				}
			}
			base.Columns().DropColumns()
		})
	}
	group.Wait()
}
