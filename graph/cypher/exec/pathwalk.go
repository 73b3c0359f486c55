package exec

import (
	"errors"
	"slices"
	"unsafe"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// relationshipStack holds the relationships of a path.
type relationshipStack struct {
	ids []graph.RelationshipID
	// later is the set of those after the first scannedIDs.
	later map[graph.RelationshipID]bool
}

const scannedIDs = 32

func (p *relationshipStack) has(id graph.RelationshipID) bool {
	if len(p.ids) > scannedIDs {
		return slices.Contains(p.ids[:scannedIDs], id) || p.later[id]
	}
	return slices.Contains(p.ids, id)
}

func (p *relationshipStack) push(id graph.RelationshipID) {
	p.ids = append(p.ids, id)
	if len(p.ids) > scannedIDs {
		if p.later == nil {
			p.later = map[graph.RelationshipID]bool{}
		}
		p.later[id] = true
	}
}

// cut keeps the first relationships.
func (p *relationshipStack) cut(length int) {
	for i := max(length, scannedIDs); i < len(p.ids); i++ {
		delete(p.later, p.ids[i])
	}
	p.ids = p.ids[:length]
}

// walkFrame is a node of the current path that has more relationships. The expansion is at the next one.
type walkFrame struct {
	edges graph.Expansion
	node  graph.NodeID
	depth int
}

// The memory of a frame, and of a relationship in a long path.
const frameBytes, pathIDBytes = int64(unsafe.Sizeof(walkFrame{})), 32

// walkPiece is the least memory that a walk charges at a time.
const walkPiece = 2048

// pathVisitor is called with the last node of the search's path, and says whether to extend the path.
type pathVisitor func(at graph.NodeID, length int64) (extend bool, err error)

// walk visits the paths from a node depth first, beginning with the empty one.
func (s *pathSearch) walk(r *run, from graph.NodeID, visit pathVisitor) error {
	s.path.cut(0)
	extend, err := visit(from, 0)
	if !extend || !s.any || err != nil {
		return err
	}
	held := int64(0)
	last := 0
	top := s.frame(0)
	more, err := s.enter(r, top, from)
	for err == nil && (more || last > 0) {
		if !more {
			last--
			top = s.frames[last]
		}
		s.path.cut(top.depth)
		id := top.edges.Relationship()
		to := top.edges.Other()
		taken := false
		if err = r.visit(); err == nil && !s.path.has(id) {
			taken = s.takesAll
			if !taken {
				taken, err = s.takes(r, &top.edges, top.node, false)
			}
		}
		more = top.edges.Next()
		if !taken {
			continue
		}
		s.path.push(id)
		if extend, err = visit(to, int64(top.depth)+1); !extend || err != nil {
			continue
		}
		if more {
			last++
			top = s.frame(last)
		}
		if bytes := int64(last)*frameBytes + int64(len(s.path.ids))*pathIDBytes - held; bytes > walkPiece {
			held += bytes
			err = r.hold(bytes)
		}
		if err == nil {
			more, err = s.enter(r, top, to)
		}
	}
	r.release(held)
	if held > 0 {
		s.frames = nil
	}
	return err
}

// frame returns the frame at a place of the stack. Later rows use it again.
func (s *pathSearch) frame(place int) *walkFrame {
	if place == len(s.frames) {
		s.frames = append(s.frames, &walkFrame{})
	}
	return s.frames[place]
}

// enter sets a frame to the first relationship of the path's last node, and reports whether there is one to try.
func (s *pathSearch) enter(r *run, f *walkFrame, at graph.NodeID) (ok bool, err error) {
	f.node = at
	f.depth = len(s.path.ids)
	if s.conditional {
		ok, err = s.leaves(r, at)
		if ok && f.depth > 0 {
			ok, err = s.holdAll(r, s.elements.interior, value.Node(at))
		}
		if !ok {
			return false, err
		}
	}
	r.hit()
	f.edges = r.graph().Expand(at, s.direction, s.types)
	return f.edges.Next(), nil
}

// every passes on all matches of the current row. If bounded, it uses a goalBound.
func (s *pathSearch) every(r *run, unlisted, bounded bool, next operator) error {
	var goal goalBound
	if s.into {
		goal = goalBound{node: r.row[s.to].NodeID(), credit: -stepsBeforeBound, off: !bounded}
	}
	return s.walk(r, r.row[s.from].NodeID(), func(at graph.NodeID, length int64) (bool, error) {
		if length >= s.min && (!s.into || at == goal.node) {
			r.row[s.to] = value.Node(at)
			if !unlisted {
				s.list(r, nil)
			}
			if err := r.pass(next); err != nil {
				return false, err
			}
		}
		goal.credit++
		if !s.into || !s.within(length+1) {
			return s.within(length + 1), nil
		}
		return goal.admits(r, s, at, length)
	})
}

// goalBound keeps a walk from the nodes that are too far from its known end. Its tree grows from that end, by one relationship
// for every stepsPerBoundStep of the walk, so that it adds little to a walk that it cannot shorten.
type goalBound struct {
	node   graph.NodeID
	anchor *anchor
	credit int64
	off    bool
}

const stepsBeforeBound, stepsPerBoundStep = 8, 2

func (b *goalBound) admits(r *run, s *pathSearch, at graph.NodeID, length int64) (bool, error) {
	if b.off || b.credit < 0 {
		return true, nil
	}
	s.speculative = true
	err := b.grow(r, s)
	s.speculative = false
	b.off = err != nil
	if b.off {
		b.anchor.abandon(r)
		if errors.Is(err, errUndecided) {
			return true, nil
		}
		return false, err
	}
	distance, reachable := b.anchor.leastDistance(at)
	return reachable && s.within(length+distance), nil
}

func (b *goalBound) grow(r *run, s *pathSearch) error {
	if b.anchor == nil {
		b.anchor = s.anchorAt(r, b.node, true)
	}
	t := &b.anchor.pathTree
	if err := t.plant(r, b.node); err != nil {
		return err
	}
	for !t.exhausted() && s.within(t.radius()+2) {
		cost := stepsPerBoundStep * (1 + int64(r.graph().Degree(t.nodes[t.next], s.direction.Opposite(), s.types)))
		if cost > b.credit {
			break
		}
		b.credit -= cost
		if err := t.extend(r, s, nil); err != nil {
			return err
		}
	}
	return nil
}
