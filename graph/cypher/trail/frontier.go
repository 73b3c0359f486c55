package trail

import (
	"slices"

	"github.com/hivellm/nexus/graph"
)

// mark is a state that a search has reached, with all last moves of the shortest walks to it.
type mark struct {
	state
	distance int
	links    []link
}

// link leads one move back to where a search began.
type link struct {
	over []graph.RelationshipID
	to   *mark
}

// frontier is the search from one end: Dijkstra's algorithm, with a layer for each distance.
type frontier struct {
	account
	route    *Route
	backward bool
	avoid    taken
	admits   filter
	marks    map[state]*mark
	// layers holds the marks that were not expanded yet; radius is their least distance, endless if there are none.
	layers map[int][]*mark
	radius int
	// other is the search from the other end, if any. met are the states that this one reached second.
	other *frontier
	met   []state
	// shortest is the length of the shortest walk through one of met.
	shortest int
	// moves counts those that were tried.
	moves int
}

func (r *Route) frontier(backward bool, avoid taken) *frontier {
	return &frontier{
		account: account{graph: r.graph}, route: r, backward: backward, avoid: avoid, admits: r.admits,
		marks: map[state]*mark{}, layers: map[int][]*mark{}, shortest: endless,
	}
}

// facing returns a search from each end.
func (r *Route) facing(avoid taken) (near, far *frontier) {
	near = r.frontier(false, avoid)
	far = r.frontier(true, avoid)
	near.other = far
	far.other = near
	return near, far
}

// begin starts the search at a state, as leave does, and its other at a node.
func (f *frontier) begin(from state, except []Move, to graph.NodeID) error {
	err := f.route.entrances(len(f.route.legs), to, func(s state) error { return f.other.reach(&mark{}, Move{to: s}) })
	if err != nil {
		return err
	}
	return f.leave(from, except)
}

// smaller returns the search or its other, whichever has less to expand next.
func (f *frontier) smaller() *frontier {
	if len(f.layer()) <= len(f.other.layer()) {
		return f
	}
	return f.other
}

// leave makes the first moves from a state, except for some. The state gets no mark, since a walk may come back to it.
func (f *frontier) leave(from state, except []Move) error {
	defer f.advance()
	root := &mark{state: from}
	return f.route.successors(from, func(m Move) error {
		if slices.ContainsFunc(except, m.equal) {
			return nil
		}
		return f.reach(root, m)
	})
}

// reach notes a move from a mark.
func (f *frontier) reach(from *mark, m Move) error {
	f.moves++
	distance, bytes := from.distance+len(m.Over), m.bytes()
	to := f.marks[m.to]
	if to != nil && to.distance < distance || f.avoid.blocks(m) || f.admits != nil && !f.admits(m.to, distance) {
		return nil
	}
	if to == nil || distance < to.distance {
		f.meet(m.to, distance, to == nil)
		to = &mark{state: m.to, distance: distance}
		bytes += markBytes
		f.marks[m.to] = to
		f.layers[distance] = append(f.layers[distance], to)
	}
	to.links = append(to.links, link{slices.Clone(m.Over), from})
	return f.spend(bytes)
}

func (f *frontier) meet(s state, distance int, first bool) {
	if f.other == nil {
		return
	}
	if there := f.other.marks[s]; there != nil {
		f.shortest = min(f.shortest, distance+there.distance)
		if first {
			f.met = append(f.met, s)
		}
	}
}

// advance moves on to the nearest layer, and drops the marks in it that shorter walks have replaced.
func (f *frontier) advance() {
	f.radius = endless
	for distance := range f.layers {
		f.radius = min(f.radius, distance)
	}
	if len(f.route.legs) > 1 && f.radius < endless {
		f.layers[f.radius] = slices.DeleteFunc(f.layer(), func(m *mark) bool { return f.marks[m.state] != m })
	}
}

func (f *frontier) layer() []*mark { return f.layers[f.radius] }

// grow expands the nearest layer.
func (f *frontier) grow() error {
	moves := f.route.successors
	if f.backward {
		moves = f.route.predecessors
	}
	for _, from := range f.layer() {
		if err := moves(from.state, func(m Move) error { return f.reach(from, m) }); err != nil {
			return err
		}
	}
	delete(f.layers, f.radius)
	f.advance()
	return nil
}

// walks visits the shortest walks between a mark and where the search began that repeat nothing of used, which includes
// the walk during the call. Moves are in the order of the route.
func (f *frontier) walks(from *mark, used taken, visit func([]Move) error) error {
	type frame struct {
		*mark
		next int
	}
	var moves []Move
	for stack := []frame{{mark: from}}; ; {
		top := &stack[len(stack)-1]
		err := f.spend(0)
		if err == nil && top.distance == 0 {
			walk := slices.Clone(moves)
			if !f.backward {
				slices.Reverse(walk)
			}
			err = visit(walk)
		}
		switch {
		case err != nil:
			return err
		case top.distance > 0 && top.next < len(top.links):
			l := top.links[top.next]
			m := Move{l.over, top.state}
			if f.backward {
				m.to = l.to.state
			}
			top.next++
			if !used.blocks(m) {
				used.add(m)
				moves = append(moves, m)
				stack = append(stack, frame{mark: l.to})
			}
		case len(moves) == 0:
			return nil
		default:
			used.remove(moves[len(moves)-1])
			moves = moves[:len(moves)-1]
			stack = stack[:len(stack)-1]
		}
	}
}

// connect searches from both ends for the shortest walks of a branch, and visits their moves after its prefix. With a set in
// used, it leaves out those that repeat a relationship. It returns their whole length, endless if there are none.
func (r *Route) connect(b *branch, from, to graph.NodeID, used taken, visit func([]Move) error) (int, error) {
	start := state{node: from}
	avoid := r.newTaken(from)
	begun := lengthOf(b.prefix)
	for _, m := range b.prefix {
		avoid.add(m)
		start = m.to
	}
	near, far := r.facing(avoid)
	defer near.close()
	defer far.close()
	err := near.begin(start, b.except, to)
	for err == nil && near.radius+far.radius < min(near.shortest, far.shortest, r.longest-begun) {
		err = near.smaller().grow()
	}
	length := min(near.shortest, far.shortest)
	if err != nil || begun+length > r.longest {
		return endless, err
	}
	return begun + length, near.join(length, used, visit)
}

// join visits the walks of a length through the states where both searches met. Each walk is joined once: at its first
// state that this search has not expanded, or else at its end.
func (f *frontier) join(length int, used taken, visit func([]Move) error) error {
	for _, s := range slices.Concat(f.met, f.other.met) {
		here, there := f.marks[s], f.other.marks[s]
		if here.distance+there.distance != length || here.distance < f.radius && there.distance > 0 {
			continue
		}
		err := f.walks(here, used, func(begin []Move) error {
			return f.other.walks(there, used, func(end []Move) error { return visit(slices.Concat(begin, end)) })
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func lengthOf(path []Move) (length int) {
	for _, m := range path {
		length += len(m.Over)
	}
	return length
}
