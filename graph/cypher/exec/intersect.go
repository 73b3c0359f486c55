package exec

import (
	"math/bits"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// A cycle is found by intersecting the neighbours of two nodes: those of the node that stays the same from row to row are marked in
// a filter, and those of the other are tested against it. That takes as many steps as merging two sorted lists, and keeps the order
// of the rows.

// neighbours is a Bloom filter over the neighbours of one node.
type neighbours struct {
	version *graph.Graph
	node    graph.NodeID
	// met counts the pairs with the node, until there is a filter. The degree is asked for again at nextLook.
	met, nextLook uint64
	width         int // of a position in bits; 0 without a filter
	bits          []uint64
}

const (
	// pairsBeforeFiltering is the least number of pairs with the same node that are searched without a filter. More are for a high
	// degree: a search costs as much as adding edgesPerSearch relationships.
	pairsBeforeFiltering, edgesPerSearch = 3, 8
	// A filter has bitsPerNeighbour, and at least a quarter of that where maxFilterWidth bounds it to 128 KiB.
	bitsPerNeighbour, maxFilterWidth = 64, 20
	// maxSkipped is how many relationships are passed over between two steps.
	maxSkipped = 256
)

// prepare reports whether there is a filter for a node, which is about to be asked about so many others.
func (n *neighbours) prepare(r *run, place int, node graph.NodeID, pairs uint64, d graph.Direction, types []graph.Type) (bool, error) {
	g := r.graph()
	if n.node != node || n.version != g {
		n.version = g
		n.node = node
		n.met = 0
		n.nextLook = pairsBeforeFiltering
		n.width = 0
	}
	n.met += pairs
	if n.width > 0 || n.met < n.nextLook {
		return n.width > 0, nil
	}
	n.nextLook = 2*n.met + 1
	degree := g.Degree(node, d, types)
	if degree > (n.met+1)*edgesPerSearch || degree > 1<<maxFilterWidth/(bitsPerNeighbour/4) {
		return false, nil
	}
	err := n.fill(r, place, degree, d, types)
	return n.width > 0, err
}

// lacks reports whether a node is surely not a neighbour. There must be a filter.
func (n *neighbours) lacks(other graph.NodeID) bool {
	at := scatter(other, n.width)
	return n.bits[at>>6]>>(at&63)&1 == 0
}

func (n *neighbours) fill(r *run, place int, degree uint64, d graph.Direction, types []graph.Type) error {
	width := min(max(bits.Len64(degree*bitsPerNeighbour), 6), maxFilterWidth)
	words := 1 << (width - 6)
	if c := r.caching().cacheAt(place); words > cap(n.bits) {
		if more := int64(8*words) - c.bytes; more > 0 && !r.caching().enlarge(c, more) {
			return nil
		}
		n.bits = make([]uint64, words)
	}
	n.bits = n.bits[:words]
	clear(n.bits)
	e := n.version.Expand(n.node, d, types)
	for e.Next() {
		at := scatter(e.Other(), width)
		n.bits[at>>6] |= 1 << (at & 63)
	}
	n.width = width
	return r.steps(int(degree) / edgesPerSearch)
}

// closing is a later step of a pattern, from a node that an expansion knows to the node that it finds.
type closing struct {
	known     int // the slot of the node
	direction graph.Direction
	choice    typeChoice
	place     int
}

// closingOf finds such a step among the operators after an expansion, or returns nil. A row that the step would drop can be dropped
// early if those between them have no effect.
func (c *compiler) closingOf(e *plan.Expand, after plan.Pipeline) *closing {
	found := []*bind.Symbol{e.To.Symbol}
	for _, op := range after {
		switch later := op.(type) {
		case *plan.NodeFilter, *plan.Recheck:
		case *plan.Expand:
			known := later.From.Symbol
			other := later.To.Symbol
			d := later.Direction
			if !later.Into {
				found = append(found, other)
				continue
			}
			if known == e.To.Symbol {
				known, other, d = other, known, d.Opposite()
			}
			if other == e.To.Symbol && !slices.Contains(found, known) {
				return &closing{known.Slot, d, c.typeChoice(later.Relationship.Types), c.cachePlace()}
			}
		default:
			return nil
		}
	}
	return nil
}

// intersect is an expand that leaves out most of the nodes at which a later step would not close its cycle.
type intersect struct {
	expand
	closing      *closing
	filter       neighbours
	closingTypes []graph.Type
}

func (o *intersect) push(r *run) error {
	from, known := r.row[o.from], r.row[o.closing.known]
	var any, closes bool
	o.ids, any = o.choice.types(r, o.ids[:0])
	o.closingTypes, closes = o.closing.choice.types(r, o.closingTypes[:0])
	g := r.graph()
	if !any || !closes || from.Kind() != value.KindNode || known.Kind() != value.KindNode || g.Tracked() {
		return o.expand.push(r)
	}
	var pairs uint64
	if o.filter.width == 0 || o.filter.node != known.NodeID() || o.filter.version != g {
		pairs = g.Degree(from.NodeID(), o.direction, o.ids)
	}
	if ready, err := o.filter.prepare(r, o.closing.place, known.NodeID(), pairs, o.closing.direction, o.closingTypes); err != nil {
		return err
	} else if !ready {
		return o.expand.push(r)
	}
	e := g.Expand(from.NodeID(), o.direction, o.ids)
	skipped := 0
	for e.Next() {
		lacks := o.filter.lacks(e.Other())
		skipped++
		if lacks && skipped < maxSkipped {
			continue
		}
		err := r.steps(skipped / edgesPerSearch)
		skipped = 0
		if err == nil && !lacks {
			err = o.follow(r, &e)
		}
		if err != nil {
			return err
		}
	}
	return r.steps(skipped / edgesPerSearch)
}
