package graph

import (
	"math"
	"math/bits"
	"slices"
)

// MaxCountedHops is the length of the longest chain whose paths CountPaths counts.
const MaxCountedHops = 3

// Chain is a pattern of one to MaxCountedHops hops from any node with some labels.
type Chain struct {
	Labels []Label
	Hops   []Hop
}

// pathCounter counts the paths of a chain from its middle: the ways to the left times the ways to the right, less those that
// take a relationship twice.
type pathCounter struct {
	graph *Graph
	pause func() error
	total uint64
	flat  []nodeSet // made so far
}

// Paths counts and follows paths without listing them.
type Paths struct{ *Graph }

// Paths returns the part that counts and follows paths without listing them.
func (g *Graph) Paths() Paths { return Paths{g} }

// CountPaths returns the number of paths that match a chain and take no relationship twice, or math.MaxUint64 if they are
// more. It does not enumerate them: its time is at most proportional to nodes and relationships. It calls pause regularly
// and returns its error. The version must not be tracked.
func (g Paths) CountPaths(c Chain, pause func() error) (n uint64, err error) {
	p := pathCounter{graph: g.Graph, pause: pause}
	first := c.Hops[0]
	back := Hop{first.Direction.Opposite(), first.Types, c.Labels}
	switch len(c.Hops) {
	case 1:
		err = p.oneHop(c.Labels, first)
	case 2:
		err = p.twoHops(back, first.Labels, c.Hops[1])
	default:
		err = p.threeHops(back, first.Labels, c.Hops[1], c.Hops[2])
	}
	return p.total, err
}

// CountPathsCost returns about how many nodes CountPaths visits, and how much memory it takes at most.
func (g Paths) CountPathsCost(c Chain) (nodes, bytes uint64) {
	_, words := g.flatWords()
	// every page is looked at, and up to four sets are flat, with one as scratch
	nodes = uint64(g.edges.pages)
	bytes = 5 * 8 * words
	switch len(c.Hops) {
	case 1:
		return nodes + g.MostWith(c.Labels), bytes
	case 2:
		return nodes + g.MostWith(c.Hops[0].Labels), bytes
	}
	return nodes + g.MostWith(c.Hops[0].Labels) + g.MostWith(c.Hops[1].Labels), bytes + g.waysBytes()
}

// MostWith returns an upper bound for the number of nodes that have all of some labels.
func (g Paths) MostWith(labels []Label) uint64 {
	most := g.Meta().Nodes
	for _, l := range labels {
		most = min(most, g.LabelCount(l))
	}
	return most
}

func (p *pathCounter) oneHop(labels []Label, h Hop) error {
	reach := p.reach(h)
	return p.eachNode(labels, func(a adjacency, id NodeID) error {
		n, err := reach.count(a, id, p.pause)
		p.total += n
		return err
	})
}

func (p *pathCounter) twoHops(back Hop, labels []Label, on Hop) error {
	left := p.reach(back)
	right := p.reach(on)
	both := p.graph.Paths().Reach(common(back, on))
	onlyLoops := back.Direction != Both && on.Direction == back.Direction.Opposite()
	if !onlyLoops {
		both.ends = p.flattened(both.ends)
	}
	visit := func(a adjacency, id NodeID) error {
		lefts, err := left.count(a, id, p.pause)
		if err != nil || lefts == 0 {
			return err
		}
		rights, err := right.count(a, id, p.pause)
		twice := uint64(0)
		if err == nil && !onlyLoops {
			twice, err = both.count(a, id, p.pause)
		} else {
			twice = both.loops(a, id)
		}
		p.add(lefts, rights, twice)
		return err
	}
	return p.eachPage(labels, func(page *edgePage, slots uint32) error {
		if onlyLoops && left.takesAll() && right.takesAll() {
			slots = p.throughSmall(page, slots)
		}
		return page.each(slots, visit)
	})
}

// throughSmall counts the ways in and out again of a page's nodes with few relationships and no loop, and returns the slots of
// the others. The loop calls nothing, so that its misses of the cache overlap.
func (p *pathCounter) throughSmall(page *edgePage, slots uint32) (others uint32) {
	paths := 0
	others = slots & page.inHubs
	for ; slots != 0; slots &= slots - 1 {
		if list := page.list(uint(bits.TrailingZeros32(slots))); list.mayLoop() {
			others |= slots & -slots
		} else {
			out, all := list.toward(Incoming)
			paths += out * (all - out)
		}
	}
	p.add(uint64(paths), 1, 0)
	return others
}

// threeHops counts for each relationship that the middle hop takes, from a node b to a node c.
func (p *pathCounter) threeHops(back Hop, labels []Label, over, on Hop) error {
	left := p.reach(back)
	middle := p.reach(over)
	right := p.reach(on)
	ways := p.graph.Paths().newWays()
	err := p.eachNode(over.Labels, func(a adjacency, c NodeID) (err error) {
		ways.of(c).right, err = right.count(a, c, p.pause)
		return err
	})
	if err != nil {
		return err
	}
	var marked []*waysOn
	return p.eachNode(labels, func(a adjacency, b NodeID) error {
		for _, from := range marked {
			from.twice = 0
		}
		marked = marked[:0]
		mark := func(x Relationship, c NodeID) {
			if right.takes(c, x) {
				from := ways.of(c)
				from.twice++
				if from.twice == 1 {
					marked = append(marked, from)
				}
			}
		}
		lefts := uint64(0)
		err := left.each(a, b, p.pause, func(x Relationship, other NodeID) {
			lefts++
			mark(x, b)
			if other != b {
				mark(x, other)
			}
		})
		if err != nil || lefts == 0 {
			return err
		}
		return middle.each(a, b, p.pause, func(x Relationship, c NodeID) {
			inLeft := oneIf(left.takes(b, x))
			inRight := oneIf(right.takes(c, x))
			from := ways.of(c)
			p.add(lefts-inLeft, from.right-inRight, from.twice-inLeft*inRight)
		})
	})
}

// waysOn counts the ways to the right from a node c, and how many of them are also ways to the left from the current b.
type waysOn struct{ right, twice uint64 }

// waysByNode is an array by id or, where that would be larger, a hash table that is at most half full.
type waysByNode struct {
	keys   []NodeID // 1 + the id; nil for an array
	values []waysOn
}

func (g Paths) waysBytes() uint64 { return min(16*g.meta.NextNode, 2*24*g.meta.Nodes) }

func (g Paths) newWays() waysByNode {
	if g.waysBytes() == 16*g.meta.NextNode {
		return waysByNode{values: make([]waysOn, g.meta.NextNode)}
	}
	return waysByNode{make([]NodeID, 2*g.meta.Nodes), make([]waysOn, 2*g.meta.Nodes)}
}

func (w *waysByNode) of(id NodeID) *waysOn {
	if w.keys != nil {
		id = w.place(id)
	}
	return &w.values[id]
}

func (w *waysByNode) place(id NodeID) NodeID {
	high, low := bits.Mul64(uint64(id), 0x9e3779b97f4a7c15)
	at, _ := bits.Mul64((high^low)*0x9e3779b97f4a7c15, uint64(len(w.keys)))
	for w.keys[at] != 0 && w.keys[at] != id+1 {
		at++
		if at == uint64(len(w.keys)) {
			at = 0
		}
	}
	w.keys[at] = id + 1
	return NodeID(at)
}

// common returns the hop that takes what two hops from one node both take. If their directions are opposite, only its loops do.
func common(a, b Hop) Hop {
	both := Hop{a.Direction, a.Types, slices.Concat(a.Labels, b.Labels)}
	if a.Direction == Both {
		both.Direction = b.Direction
	}
	if a.Types == nil {
		both.Types = b.Types
	} else if b.Types != nil {
		both.Types = slices.DeleteFunc(slices.Clone(a.Types), func(t Type) bool { return !slices.Contains(b.Types, t) })
	}
	return both
}

func (p *pathCounter) reach(h Hop) Reach {
	r := p.graph.Paths().Reach(h)
	r.ends = p.flattened(r.ends)
	return r
}

func (p *pathCounter) flattened(s nodeSet) nodeSet {
	if i := slices.IndexFunc(p.flat, func(made nodeSet) bool { return slices.Equal(made.sets, s.sets) }); i >= 0 {
		return p.flat[i]
	}
	s.flatten(p.graph.flatWords())
	p.flat = append(p.flat, s)
	return s
}

// add adds lefts × rights − twice.
func (p *pathCounter) add(lefts, rights, twice uint64) {
	high, low := bits.Mul64(lefts, rights)
	total, carry := bits.Add64(p.total, low-twice, 0)
	p.total = total
	if high|carry != 0 {
		p.total = math.MaxUint64
	}
}

// eachNode visits the nodes that have the labels and relationships. It pauses for each page.
func (p *pathCounter) eachNode(labels []Label, visit func(adjacency, NodeID) error) error {
	return p.eachPage(labels, func(page *edgePage, slots uint32) error { return page.each(slots, visit) })
}

// eachPage visits the pages of edges, each with a bit for every slot whose node has the labels. It pauses for each.
func (p *pathCounter) eachPage(labels []Label, visit func(page *edgePage, slots uint32) error) error {
	set := p.flattened(p.graph.nodesWith(labels))
	nodes := &p.graph.edges
	for page, after := pageFrom(nodes, 0); page != nil; page, after = pageFrom(nodes, after) {
		if err := p.pause(); err != nil {
			return err
		}
		if err := visit(page, set.slots(&page.layout)); err != nil {
			return err
		}
	}
	return nil
}

// each visits those of some slots whose nodes have relationships.
func (p *edgePage) each(slots uint32, visit func(adjacency, NodeID) error) error {
	for ; slots != 0; slots &= slots - 1 {
		slot := bits.TrailingZeros32(slots)
		if a := p.at(uint(slot)); !a.empty() {
			if err := visit(a, NodeID(p.id(uint64(slot)))); err != nil {
				return err
			}
		}
	}
	return nil
}

func oneIf(holds bool) uint64 {
	if holds {
		return 1
	}
	return 0
}
