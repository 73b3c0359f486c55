package graph_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/size"
)

// sparseProgram writes runs of entities whose ids are apart, also between earlier ones, and deletes most of others.
type sparseProgram struct {
	*rand.Rand
	*model
	used [2]map[uint64]bool
}

// ids returns a function that hands out unused ids.
func (p *sparseProgram) ids(kind graph.EntityKind, next uint64) func() uint64 {
	step := []uint64{1, 2, 9, 60, 700, 20_000, 1 << 20}[p.IntN(7)]
	if p.IntN(3) == 0 {
		next = p.Uint64N(next + 1)
	}
	return func() uint64 {
		for next += p.Uint64N(step); p.used[kind][next]; {
			next++
		}
		p.used[kind][next] = true
		return next
	}
}

func (p *sparseProgram) values() map[string]value.Value {
	values := map[string]value.Value{"n": value.Int(p.Int64N(1000))}
	if p.IntN(40) == 0 {
		values["bytes"] = value.Bytes(make([]byte, 1000+p.IntN(50)))
	}
	return values
}

// someOf returns a random share of a random range.
func someOf[T any](p *sparseProgram, all []T) []T {
	from, share := p.IntN(len(all)/2+1), p.Float64()*1.2
	return slices.DeleteFunc(all[from:from+p.IntN(len(all)-from+1)], func(T) bool { return p.Float64() > share })
}

func (p *sparseProgram) step(d *graph.Draft, meta graph.Meta) {
	switch nodes, kind := someOf(p, sortedKeys(p.nodes)), p.IntN(7); {
	case kind < 2:
		next := p.ids(graph.NodeEntity, meta.NextNode)
		for range p.IntN(400) {
			d.UseIDs(next(), 0)
			values := p.values()
			p.nodes[sure(d.CreateNode([]string{"A"}, asMap(values)))] = modelNode{map[string]bool{"A": true}, values}
		}
	case kind == 2 && len(nodes) > 0:
		next, ends := p.ids(graph.RelationshipEntity, meta.NextRelationship), 1+p.IntN(2)*(len(nodes)-1)
		for range p.IntN(400) {
			r := modelRelationship{"R", nodes[p.IntN(len(nodes))], nodes[p.IntN(ends)], nil}
			if d.UseIDs(0, next()); p.IntN(20) == 0 {
				r.properties = p.values()
			}
			p.relationships[sure(d.CreateRelationship(r.kind, r.start, r.end, asMap(r.properties)))] = r
		}
	case kind == 3:
		for _, id := range nodes {
			p.nodes[id].properties["n"] = value.Int(p.Int64N(1000))
			sure(d.SetNodeProperty(id, "n", p.nodes[id].properties["n"]))
		}
	case kind == 4:
		for _, id := range nodes {
			if p.nodes[id].labels["A"] = true; sure(d.AddLabels(id, []string{"A"})) == 0 {
				delete(p.nodes[id].labels, "A")
				sure(d.RemoveLabels(id, []string{"A"}))
			}
		}
	default:
		for _, id := range sortedKeys(p.relationships) {
			if r := p.relationships[id]; slices.Contains(nodes, r.start) || slices.Contains(nodes, r.end) {
				sure(0, d.DeleteRelationship(id))
				delete(p.relationships, id)
			}
		}
		for _, id := range nodes {
			sure(0, d.DeleteNode(id))
			delete(p.nodes, id)
		}
	}
}

// checkBulkReads compares columns, a reader and the counts of paths with the model.
func checkBulkReads(t *testing.T, g *graph.Graph, m *model) {
	t.Helper()
	key, _ := g.PropertyKey("n")
	sum, reader := int64(0), graph.NewNodeReader(g)
	for _, id := range sortedKeys(m.nodes) {
		n := m.nodes[id].properties["n"].Int()
		if _, exists := m.nodes[id+1]; reader.Property(id, key).Int() != n || g.HasNode(id+1) != exists {
			t.Fatalf("node %d or the next id is misread", id)
		}
		if m.nodes[id].labels["A"] {
			sum += n
		}
	}
	if got := sumOfColumn(g, "A"); got != sum {
		t.Fatalf("the column adds up to %d, want %d", got, sum)
	}
	var paths func(from graph.NodeID, hops int, taken ...graph.RelationshipID) uint64
	paths = func(from graph.NodeID, hops int, taken ...graph.RelationshipID) (n uint64) {
		if !m.nodes[from].labels["A"] {
			return 0
		} else if hops == 0 {
			return 1
		}
		for e := g.Expand(from, graph.Outgoing, nil); e.Next(); {
			if !slices.Contains(taken, e.Relationship()) {
				n += paths(e.Other(), hops-1, append(taken, e.Relationship())...)
			}
		}
		return n
	}
	label, known := g.Label("A")
	for chain, want := (graph.Chain{Labels: []graph.Label{label}}), uint64(0); known && len(chain.Hops) < graph.MaxCountedHops && want < 5000; {
		chain.Hops, want = append(chain.Hops, graph.Hop{Labels: chain.Labels}), 0
		for id := range m.nodes {
			want += paths(id, len(chain.Hops))
		}
		if got := sure(g.Paths().CountPaths(chain, func() error { return nil })); got != want {
			t.Fatalf("%d paths of %d hops, want %d", got, len(chain.Hops), want)
		}
	}
}

func listNodes(c graph.NodeCursor, halfway func()) (ids []graph.NodeID) {
	for id, ok := c.Next(); ok; id, ok = c.Next() {
		if ids = append(ids, id); len(ids) == 100 && halfway != nil {
			halfway()
		}
	}
	return ids
}

// TestSparseIDs_MatchTheirModel makes pages split, merge and move between levels, which small programs do not.
func TestSparseIDs_MatchTheirModel(t *testing.T) {
	disk := openDisk(t)
	for seed := range uint64(size.Long(2, 100)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p, r := &sparseProgram{rand.New(rand.NewPCG(seed, 0)), newModel(), [2]map[uint64]bool{{}, {}}}, newReplicas(disk)
			for range 16 {
				r.rearrange(t, p.IntN)
				d := r.draft(t)
				base, baseText, baseModel := r.version, graphText(r.version), p.clone()
				for range 1 + p.IntN(2) {
					p.step(d, base.Meta())
				}
				scan := (*graph.Graph).Nodes
				if label, known := base.Label("A"); known && p.IntN(2) == 0 {
					scan = func(g *graph.Graph) graph.NodeCursor { return g.NodesWithLabel(label) }
				}
				found := listNodes(scan(d.Peek()), func() { d.Graph() })
				if !slices.Equal(found, listNodes(scan(d.Graph()), nil)) {
					t.Fatal("freezing a draft disturbs a scan")
				}
				tracked := graph.NewDraft(base, base.Stamp(), wide)
				reads := tracked.Track()
				if same := slices.Equal(found, listNodes(scan(tracked.Graph()), nil)); same != (differenceBy(reads.Difference, base, d.Graph()) == "") {
					t.Fatalf("a read set disagrees with a scan, which is the same: %v", same)
				}
				r.apply(t, d)
				if kept, counted := r.version.RecountMemory(); kept != counted {
					t.Fatalf("%d bytes of memory are kept, %d counted", kept, counted)
				}
				if graphText(base) != baseText {
					t.Fatal("an earlier version has changed")
				}
				checkBulkReads(t, base, baseModel)
				checkBulkReads(t, r.version, p.model)
			}
			r.check(t, p.model)
			if loaded := r.fromRecords(t).MemoryBytes(); loaded > r.version.MemoryBytes()*5/4 {
				t.Errorf("a load takes %d bytes, the version %d", loaded, r.version.MemoryBytes())
			}
		})
	}
}

// TestColumns_SeeAWriteBelowABranchThatIsGone: the page moves down, is written there, and moves up again.
func TestColumns_SeeAWriteBelowABranchThatIsGone(t *testing.T) {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{}, wide)
	create := func(label string, first, count uint64) {
		d.UseIDs(first, 0)
		for range count {
			sure(d.CreateNode([]string{label}, properties("n", 1)))
		}
	}
	create("A", 0, 32)
	create("B", 1000, 1)
	sumOfColumn(d.Graph(), "A")
	create("B", 100, 1)
	sure(d.SetNodeProperty(0, "n", value.Int(2)))
	sure(0, d.DeleteNode(100))
	if got := sumOfColumn(d.Graph(), "A"); got != 33 {
		t.Errorf("the column adds up to %d, want 33", got)
	}
}
