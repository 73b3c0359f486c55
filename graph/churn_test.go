package graph_test

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/size"
)

// itemShape says what an item of an ageing database is: a node, with relationships to the first nodes, which stay.
type itemShape struct {
	name                     string
	textBytes, relationships int
	indexed                  bool
}

var itemShapes = []itemShape{{"small nodes", 0, 0, false}, {"indexed texts", 200, 0, true}, {"indexed numbers", 0, 0, true}, {"relationships", 0, 2, false}}

const anchorNodes = 4

// ageing writes items in many small versions.
type ageing struct {
	itemShape
	draft  *graph.Draft
	random *rand.Rand
	items  []graph.NodeID
}

func sure[T any](result T, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}

func newAgeing(shape itemShape, items int) *ageing {
	a := &ageing{itemShape: shape, draft: graph.NewDraft(graph.Empty(), graph.VersionID{}, wide), random: rand.New(rand.NewPCG(1, 2))}
	if shape.indexed {
		sure(a.draft.CreateIndex(graph.IndexDefinition{Name: "n", LabelsOrTypes: []string{"Item"}, Properties: []string{"n"}}))
	}
	for range anchorNodes {
		sure(a.draft.CreateNode(nil, nil))
	}
	for range items {
		a.items = append(a.items, a.create())
	}
	return a
}

func (a *ageing) number() value.Value { return value.Int(1000 + a.random.Int64N(30_000)) }

func (a *ageing) create() graph.NodeID {
	text := value.Null
	if a.textBytes > 0 {
		text = value.String(strings.Repeat("x", a.textBytes))
	}
	id := sure(a.draft.CreateNode([]string{"Item"}, properties("n", a.number(), "text", text)))
	for range a.relationships {
		sure(a.draft.CreateRelationship("IN", id, graph.NodeID(a.random.IntN(anchorNodes)), nil))
	}
	return id
}

func (a *ageing) remove(id graph.NodeID) {
	for range a.relationships {
		e := a.draft.Peek().Expand(id, graph.Outgoing, nil)
		e.Next()
		sure(0, a.draft.DeleteRelationship(e.Relationship()))
	}
	sure(0, a.draft.DeleteNode(id))
}

// repeat takes steps, and begins a new version after some of them.
func (a *ageing) repeat(steps int, step func(i int)) *graph.Graph {
	for i := range steps {
		if step(i); a.random.IntN(20) == 0 {
			a.draft = graph.NewDraft(a.draft.Graph(), graph.VersionID{}, wide)
		}
	}
	return a.draft.Graph()
}

// churn is a history that leaves so many items.
type churn struct {
	name string
	run  func(shape itemShape, items int) *graph.Graph
}

var noChurn = churn{"fresh", func(shape itemShape, items int) *graph.Graph { return newAgeing(shape, items).draft.Graph() }}

func replacing(name string, victim func(a *ageing, step int) int) churn {
	return churn{name, func(shape itemShape, items int) *graph.Graph {
		a := newAgeing(shape, items)
		return a.repeat(100*items, func(step int) {
			i := victim(a, step)
			a.remove(a.items[i])
			a.items[i] = a.create()
		})
	}}
}

// thinning deletes all but one of every few items, once all exist.
func thinning(every int) churn {
	return churn{fmt.Sprint("one in ", every), func(shape itemShape, items int) *graph.Graph {
		a := newAgeing(shape, every*items)
		return a.repeat(every*items, func(i int) {
			if i%every != 0 {
				a.remove(a.items[i])
			}
		})
	}}
}

var churns = []churn{
	replacing("queue", func(a *ageing, step int) int { return step % len(a.items) }),
	replacing("random", func(a *ageing, _ int) int { return a.random.IntN(len(a.items)) }),
	{"overwriting", func(shape itemShape, items int) *graph.Graph {
		a := newAgeing(shape, items)
		return a.repeat(100*items, func(int) { sure(a.draft.SetNodeProperty(a.items[a.random.IntN(items)], "n", a.number())) })
	}},
	{"queue that keeps one in 100", func(shape itemShape, items int) *graph.Graph {
		a := newAgeing(shape, 50)
		return a.repeat(100*(items-50), func(step int) {
			if step%100 != 0 {
				a.remove(a.items[step%50])
			}
			a.items[step%50] = a.create()
		})
	}},
	thinning(2), thinning(15), thinning(30), thinning(32), thinning(100), // 15 and 30 leave pages just over half full
}

// runtimeNoiseBytes is what the runtime itself may free between two measurements of the heap.
const runtimeNoiseBytes = 64 << 10

func TestChurn_LeavesLittleMoreThanAFreshCopy(t *testing.T) {
	items := size.Long(500, 2000)
	for _, shape := range size.Long(itemShapes[:1], itemShapes) {
		costs := func(c churn) [2]float64 {
			g := c.run(shape, items)
			if g.Meta().Nodes != uint64(items+anchorNodes) {
				t.Fatalf("%s leaves %d nodes", c.name, g.Meta().Nodes)
			}
			counted, image, with := g.MemoryBytes(), len(imageOf(t, g)), heap()
			runtime.KeepAlive(g)
			if taken := int64(with - heap()); taken > int64(counted)*4/3+runtimeNoiseBytes {
				t.Errorf("%s, %s: the version takes %d bytes, and counts %d", shape.name, c.name, taken, counted)
			}
			return [...]float64{float64(counted), float64(image)}
		}
		fresh := costs(noChurn)
		for _, c := range churns {
			aged := costs(c)
			ratios := []float64{aged[0] / fresh[0], aged[1] / fresh[1]}
			if t.Logf("%s, %s: memory and image are %.2f of a fresh copy's", shape.name, c.name, ratios); slices.Max(ratios) > 2 {
				t.Fail()
			}
		}
	}
}

// sumOfColumn adds up the property n of a label's nodes as an aggregation does.
func sumOfColumn(g *graph.Graph, label string) (sum int64) {
	l, hasLabel := g.Label(label)
	key, hasKey := g.PropertyKey("n")
	if !hasLabel || !hasKey {
		return 0
	}
	column := g.Columns().Column(l, key, graph.AsNumbers)
	for s := g.Segments(l); s.Next(); {
		cells := sure(column.Cells(&s, func() error { return nil }))
		for row := range uint16(s.Rows()) {
			if cells != nil {
				sum += cells.Integers[row]
			} else {
				sum += g.NodeProperty(s.Node(row), key).Int()
			}
		}
	}
	return sum
}

func TestColumns_FollowAQueue(t *testing.T) {
	const items = 5000
	a := newAgeing(itemShapes[1], items)
	sumOfColumn(a.draft.Graph(), "Item")
	fresh := a.draft.Graph().Columns().ColumnBytes()
	for range 5 {
		g := a.repeat(items, func(i int) {
			a.remove(a.items[i])
			a.items[i] = a.create()
		})
		sumOfColumn(g, "Item")
		if sumOfColumn(g, "Item"); g.Columns().ColumnBytes() > fresh*5/4 {
			t.Fatalf("columns take %d bytes, and took %d", g.Columns().ColumnBytes(), fresh)
		}
	}
	if g := a.repeat(items, func(i int) { a.remove(a.items[i]) }); g.Columns().ColumnBytes() > 0 {
		t.Errorf("the columns of no nodes take %d bytes", g.Columns().ColumnBytes())
	}
}

// TestLoadedIndex_FreesItsKeys: a load puts the keys of a leaf into one piece of memory.
func TestLoadedIndex_FreesItsKeys(t *testing.T) {
	const nodes = 32 * 500
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Sequence: 1}, wide)
	sure(d.CreateIndex(graph.IndexDefinition{Name: "n", LabelsOrTypes: []string{"Item"}, Properties: []string{"n"}}))
	for i := range nodes {
		sure(d.CreateNode([]string{"Item"}, properties("n", fmt.Sprintf("%0100d", i))))
	}
	_, records := storedVersion(t, d)
	d = graph.NewDraft(sure(graph.Load(records)), graph.VersionID{Sequence: 2}, wide)
	for id := range graph.NodeID(nodes) {
		if id%32 != 0 {
			sure(0, d.DeleteNode(id))
		}
	}
	g := d.Graph()
	with := heap()
	if counted, taken := g.MemoryBytes(), int64(with-heap()); taken > 2*int64(counted) {
		t.Errorf("the version takes %d bytes, and counts %d", taken, counted)
	}
}
