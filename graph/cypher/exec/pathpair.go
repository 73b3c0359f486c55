package exec

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph"
)

// anchor is a tree that outlasts a row, so that one search serves all pairs that have its root as an end.
type anchor struct {
	pathTree
	root graph.NodeID
	// pairs counts the rows with this end, and credit the nodes that their other trees have extended since this one grew.
	pairs, credit int
}

// maxAnchors is how many of the most recent ends a search remembers.
const maxAnchors = 32

// anchorAt returns the anchor for an end. A new one has no root yet.
func (s *pathSearch) anchorAt(r *run, root graph.NodeID, backward bool) *anchor {
	c := r.caching().cacheFor(s.place)
	var a *anchor
	at := slices.IndexFunc(c.anchors, func(a *anchor) bool { return a.root == root && a.backward == backward })
	switch {
	case at >= 0 && s.sharesTrees:
		a = c.anchors[at]
		c.anchors = slices.Delete(c.anchors, at, at+1)
	case len(c.anchors) == maxAnchors || len(c.anchors) > 0 && !s.sharesTrees:
		r.caching().shrink(c, c.anchors[0].held)
		c.anchors = slices.Delete(c.anchors, 0, 1)
		fallthrough
	default:
		a = &anchor{root: root, pathTree: pathTree{nodeMarks: nodeMarks{cache: c}, backward: backward}}
	}
	a.pairs++
	c.anchors = append(c.anchors, a)
	return a
}

// abandon drops all anchors of the search after this one could not grow. If others took its memory, later rows try again.
func (a *anchor) abandon(r *run) {
	c := a.cache
	version := c.version
	crowded := c.off && c.bytes > 2*a.held
	r.caching().empty(c)
	c.version = version
	c.off = !crowded
}

// pathsVisitor is called with the relationships that follow the search's path. They are valid only during the call.
type pathsVisitor func(rest []graph.RelationshipID) error

// connect visits one, or all, of the shortest ways to continue the search's path from a node to another.
func (s *pathSearch) connect(r *run, from, to graph.NodeID, all bool, visit pathsVisitor) error {
	switch {
	case from == to:
		return visit(nil)
	case !s.any:
		return nil
	case s.sharesTrees && len(s.path.ids) == 0 && !r.caching().cacheFor(s.place).off:
		a := s.anchorAt(r, from, false)
		if other := s.anchorAt(r, to, true); other.pairs > a.pairs {
			a = other
		}
		if a.pairs > 1 {
			speculative := s.speculative
			s.speculative = true
			err := s.connectTrees(r, from, to, a, all, visit)
			s.speculative = speculative
			if !errors.Is(err, errUndecided) {
				return err
			}
		}
	}
	return s.connectTrees(r, from, to, nil, all, visit)
}

// connectTrees is connect with new trees, but for that of an anchor, which may be nil.
func (s *pathSearch) connectTrees(r *run, from, to graph.NodeID, a *anchor, all bool, visit pathsVisitor) error {
	left := &pathTree{}
	right := &pathTree{backward: true}
	defer left.release(r)
	defer right.release(r)
	if a != nil && a.backward {
		right = &a.pathTree
	} else if a != nil {
		left = &a.pathTree
	}
	left.keepsTies = all
	right.keepsTies = all
	var met []graph.NodeID
	err := cmp.Or(left.plant(r, from), right.plant(r, to))
	if err == nil {
		met, err = s.meet(r, left, right, a)
	}
	if err != nil && a != nil {
		a.abandon(r)
	}
	if !all {
		met = met[:min(1, len(met))]
	}
	var whole []graph.RelationshipID
	for i := 0; i < len(met) && err == nil; i++ {
		err = left.eachToRoot(r, nil, int32(left.number(met[i])), func(half []graph.RelationshipID) error {
			whole = append(whole[:0], half...)
			slices.Reverse(whole)
			return right.eachToRoot(r, whole, int32(right.number(met[i])), visit)
		})
	}
	return err
}

// meet grows the narrower tree, a layer at a time, until both have common nodes. Every shortest path contains exactly one of
// those: with an earlier common node, the trees would have met earlier. An anchor also grows once the other trees have together
// done as much work as its next layer takes.
func (s *pathSearch) meet(r *run, left, right *pathTree, a *anchor) (met []graph.NodeID, err error) {
	near, far := left, right
	if a != nil && !a.backward {
		near, far = right, left
	}
	for {
		for _, node := range near.nodes[near.next:] {
			if far.number(node) >= 0 {
				met = append(met, node)
			}
		}
		if len(met) > 0 || left.exhausted() || right.exhausted() || !s.within(int64(len(s.path.ids))+left.radius()+right.radius()+1) {
			return met, nil
		}
		near, far = left, right
		if right.width() < left.width() {
			near, far = right, left
		}
		if a != nil && far == &a.pathTree {
			a.credit += near.width()
			if a.credit >= far.width() {
				near, far, a.credit = far, near, 0
			}
		}
		if err := near.grow(r, s); err != nil {
			return nil, err
		}
	}
}

// cycles is connect from a node back to itself, over at least one relationship. It tries each first one.
func (s *pathSearch) cycles(r *run, node graph.NodeID, all bool, visit pathsVisitor) error {
	begun := len(s.path.ids)
	most := s.max
	found := false
	defer func() { s.max = most }()
	each := func(all bool, visit pathsVisitor) (err error) {
		e := r.graph().Expand(node, s.direction, s.types)
		for err == nil && s.any && s.within(int64(begun)+1) && e.Next() {
			taken := false
			if err = r.visit(); err == nil && !s.path.has(e.Relationship()) {
				taken, err = s.takes(r, &e, node, false)
			}
			if taken {
				s.path.push(e.Relationship())
				err = s.connect(r, e.Other(), node, all, visit)
				s.path.cut(begun)
			}
		}
		return err
	}
	var shortest []graph.RelationshipID
	err := each(false, func(rest []graph.RelationshipID) error {
		found = true
		shortest = slices.Concat(s.path.ids[begun:], rest)
		s.max = int64(begun + len(rest)) // only a shorter one matters now
		return nil
	})
	if err != nil || !found {
		return err
	}
	s.max++
	if all {
		return each(true, visit)
	}
	return visit(shortest)
}
