package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
)

// pathTree is a breadth-first search: the nodes in the order of their distance from the root, and how it came to each.
type pathTree struct {
	nodeMarks
	arrivals []arrival
	// next is the number of the first node whose relationships were not followed yet.
	next int
	// backward is true if paths lead to the root.
	backward bool
	// ties has the other last relationships of shortest paths, if keepsTies.
	keepsTies bool
	ties      []tie
}

// arrival is the last relationship of a shortest path from the root.
type arrival struct {
	over graph.RelationshipID
	// from is the number of the node before, and first that of the node after the root.
	from, first, depth int32
	// lastTie is 1 + the index of the node's last tie, or 0.
	lastTie int32
}

// tie is an element of a circular list.
type tie struct {
	over       graph.RelationshipID
	from, next int32
}

const arrivalBytes, tieBytes = 24, 16

// plant gives the tree its root, unless it has one.
func (t *pathTree) plant(r *run, root graph.NodeID) error {
	if len(t.arrivals) > 0 {
		return nil
	}
	_, _, err := t.add(r, root, arrivalBytes)
	if err == nil {
		t.arrivals = make([]arrival, 1, cap(t.nodes))
	}
	return err
}

func (t *pathTree) exhausted() bool { return t.next == len(t.arrivals) }

// radius returns the distance up to which a tree that is not exhausted has all nodes.
func (t *pathTree) radius() int64 { return int64(t.arrivals[t.next].depth) }

// width returns the number of nodes that wait to be extended.
func (t *pathTree) width() int { return len(t.arrivals) - t.next }

// leastDistance returns a lower bound for the distance of a node.
func (t *pathTree) leastDistance(node graph.NodeID) (distance int64, reachable bool) {
	if at := t.number(node); at >= 0 {
		return int64(t.arrivals[at].depth), true
	}
	if t.exhausted() {
		return 0, false
	}
	return t.radius() + 1, true
}

// extend follows the relationships of the next node, and tells reached, if not nil, of each. A tree avoids the search's path,
// unless it is in a cache.
func (t *pathTree) extend(r *run, s *pathSearch, reached func(from, to int, over graph.RelationshipID, fresh bool) error) error {
	at := t.next
	here := t.arrivals[t.next]
	node := t.nodes[t.next]
	direction := s.direction
	t.next++
	if t.backward {
		direction = direction.Opposite()
	} else if ok, err := s.leaves(r, node); !ok {
		return err
	}
	avoids := t.cache == nil && len(s.path.ids) > 0
	e := r.graph().Expand(node, direction, s.types)
	for e.Next() {
		if err := r.visit(); err != nil {
			return err
		}
		id := e.Relationship()
		if at > 0 && id == here.over || avoids && s.path.has(id) {
			continue
		}
		if !s.takesAll {
			if ok, err := s.takes(r, &e, node, t.backward); err != nil {
				return err
			} else if !ok {
				continue
			}
		}
		to, fresh, err := t.add(r, e.Other(), arrivalBytes)
		switch {
		case fresh:
			next := arrival{over: id, from: int32(at), first: here.first, depth: here.depth + 1}
			if at == 0 {
				next.first = int32(to)
			}
			t.arrivals = append(slices.Grow(t.arrivals, cap(t.nodes)-len(t.arrivals)), next)
		case t.keepsTies && err == nil && t.arrivals[to].depth > here.depth:
			err = t.addTie(r, &t.arrivals[to], tie{over: id, from: int32(at)})
		}
		if err == nil && reached != nil {
			err = reached(at, to, id, fresh)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// grow extends all nodes that wait.
func (t *pathTree) grow(r *run, s *pathSearch) error {
	for end := len(t.arrivals); t.next < end; {
		if err := t.extend(r, s, nil); err != nil {
			return err
		}
	}
	return nil
}

func (t *pathTree) addTie(r *run, to *arrival, added tie) error {
	if err := t.charge(r, tieBytes); err != nil {
		return err
	}
	added.next = int32(len(t.ties))
	if to.lastTie > 0 {
		last := &t.ties[to.lastTie-1]
		added.next, last.next = last.next, added.next
	}
	t.ties = append(t.ties, added)
	to.lastTie = int32(len(t.ties))
	return nil
}

// toRoot appends the relationships from the node with a number to the root.
func (t *pathTree) toRoot(path []graph.RelationshipID, at int) []graph.RelationshipID {
	for ; at > 0; at = int(t.arrivals[at].from) {
		path = append(path, t.arrivals[at].over)
	}
	return path
}

// eachToRoot is toRoot for every shortest path that the tree has. A path is valid only during the call.
func (t *pathTree) eachToRoot(r *run, path []graph.RelationshipID, at int32, visit func([]graph.RelationshipID) error) error {
	for ; at > 0 && t.arrivals[at].lastTie == 0; at = t.arrivals[at].from {
		if err := r.visit(); err != nil {
			return err
		}
		path = append(path, t.arrivals[at].over)
	}
	if at == 0 {
		return visit(path)
	}
	first := t.arrivals[at]
	last := &t.ties[first.lastTie-1]
	for way := (&tie{first.over, first.from, last.next}); ; way = &t.ties[way.next] {
		if err := r.visit(); err != nil {
			return err
		}
		if err := t.eachToRoot(r, append(path, way.over), way.from, visit); err != nil || way == last {
			return err
		}
	}
}
