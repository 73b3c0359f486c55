package exec

import (
	"cmp"
	"errors"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// The matches of a plan.Pairing are found by multiplying and subtracting. A count that has stopped at tooMany cannot be subtracted
// from, since what is left may be small. Such a pair, and one without memory for its table, is counted by countPairSlowly.

// pairing is a compiled plan.Pairing, as one of its branches sees it.
type pairing struct {
	with        *branch
	second      bool
	nodesDiffer bool
	unlinked    *hop
	// place locates the cache of the pair's matches by node; -1 for none.
	place int
}

func (c *compiler) pair(p *plan.Pairing, first, second *branch) {
	first.pair = &pairing{with: second, nodesDiffer: p.NodesDiffer, place: -1}
	second.pair = &pairing{with: first, second: true, nodesDiffer: p.NodesDiffer, place: -1}
	if p.Unlinked != nil {
		first.pair.unlinked = new(c.hop(*p.Unlinked))
		second.pair.unlinked = &hop{direction: p.Unlinked.Direction.Opposite(), choice: first.pair.unlinked.choice}
	}
}

// countPair returns the matches of a branch together with its partner.
func (o *countBranches) countPair(r *run, b *branch) (matches, error) {
	other := b.pair.with
	if !o.state(r, b).any || !o.state(r, other).any {
		return matches{}, nil
	}
	if !o.exists {
		return o.countCombinations(r, b)
	}
	m, settled, err := o.tryFirst(r, b)
	if !settled && err == nil {
		m, err = o.countCombinations(r, b)
	}
	if m.rows > 0 { // a parent subtracts it from an earlier result, which may have had more memory
		m = oneMatch
	}
	return m, err
}

func (o *countBranches) countCombinations(r *run, b *branch) (matches, error) {
	other := b.pair.with
	if b.pair.nodesDiffer {
		return o.countWithDifferentEnds(r, b)
	}
	own, err := o.allowed(r, b)
	if err != nil || own.rows == 0 {
		return matches{}, err
	}
	theirs, err := o.allowed(r, other)
	if err != nil || theirs.rows == 0 {
		return matches{}, err
	}
	all := own.times(theirs)
	if all.rows == tooMany {
		return o.countPairSlowly(r, b)
	}
	shared, err := o.countShared(r, b)
	return all.minus(shared), err
}

// tryFirst looks for a partner of a branch's first match, which mostly settles whether the pair has any.
func (o *countBranches) tryFirst(r *run, b *branch) (m matches, settled bool, err error) {
	err = o.eachMatch(r, b, func(own graph.RelationshipID, ownEnd graph.NodeID, _ matches) error {
		err := o.eachMatch(r, b.pair.with, func(id graph.RelationshipID, to graph.NodeID, _ matches) error {
			fit, err := o.endsFit(r, b, ownEnd, to)
			if err != nil || !fit || id == own {
				return err
			}
			m = oneMatch
			return errFound
		})
		return cmp.Or(err, errFound)
	})
	if errors.Is(err, errFound) {
		return m, m.rows > 0, nil
	}
	return m, true, err
}

// countShared returns the combinations in which both branches of a pair begin with the same relationship.
func (o *countBranches) countShared(r *run, b *branch) (sum matches, err error) {
	other, types := b.pair.with, o.state(r, b).types
	from := r.row[b.from].NodeID()
	otherFrom := r.row[other.from].NodeID()
	add := func(id graph.RelationshipID, x graph.Relationship) error {
		own, err := o.over(r, b, id, x)
		if err != nil || own.rows == 0 {
			return err
		}
		theirs, err := o.over(r, other, id, x)
		sum = sum.plus(own.times(theirs))
		return err
	}
	if from != otherFrom || b.direction != graph.Both && b.direction == other.direction.Opposite() {
		err = r.eachBetween(from, otherFrom, b.direction, types, add)
		return sum, err
	}
	e := r.graph().Expand(from, b.direction, types)
	for err == nil && e.Next() {
		if err = r.visit(); err == nil {
			err = add(e.Relationship(), relationshipOf(&e, from))
		}
	}
	return sum, err
}

// countWithDifferentEnds adds up, for each relationship of the first branch, the matches of the second that do not end at its far
// node, or at a node that is linked to that.
func (o *countBranches) countWithDifferentEnds(r *run, b *branch) (sum matches, err error) {
	g := r.graph()
	from := r.row[b.from].NodeID()
	other := b.pair.with
	types, otherTypes := o.state(r, b).types, o.state(r, other).types
	degree := g.Degree(from, other.direction, otherTypes)
	if degree == 0 || g.Degree(from, b.direction, types) == 0 {
		return sum, r.step()
	}
	t := b.tables(r, runsAfter)
	if t == nil || other.tables(r, runsAfter) == nil || !t.ends.reset(r, r.caching().cacheAt(b.tablesPlace), degree) {
		return o.countPairSlowly(r, b)
	}
	var all matches
	e := g.Expand(from, other.direction, otherTypes)
	for e.Next() {
		n, err := o.weigh(r, other, &e, &t.run)
		if err != nil {
			return sum, err
		}
		for i, m := range t.run.matches[:n] {
			t.ends.add(graph.NodeID(t.run.others[i]), m)
			all = all.plus(m)
		}
	}
	if all.rows == tooMany {
		return o.countPairSlowly(r, b)
	}
	e = g.Expand(from, b.direction, types)
	for all.rows > 0 && e.Next() {
		n, err := o.weigh(r, b, &e, &t.run)
		for i := 0; i < n && err == nil; i++ {
			node := graph.NodeID(t.run.others[i])
			m := t.run.matches[i]
			ruledOut := t.ends.at(node).matches
			if b.pair.unlinked != nil && m.rows > 0 {
				ruledOut, err = o.atOrLinkedTo(r, b, &t.ends, node)
			}
			sum = sum.plus(m.times(all.minus(ruledOut)))
		}
		if err != nil {
			return sum, err
		}
	}
	return sum, nil
}

// atOrLinkedTo returns the matches in a table that end at a node, or at one to which it has a link that the pair rules out.
func (o *countBranches) atOrLinkedTo(r *run, b *branch, ends *endTable, node graph.NodeID) (sum matches, err error) {
	g := r.graph()
	direction := b.pair.unlinked.direction
	types := o.state(r, b).linkTypes
	degree := g.Degree(node, direction, types)
	if degree > uint64(max(len(ends.places), graph.MaxRun))*edgesPerSearch || g.Tracked() { // the ends have fewer links to look at
		for i := 0; i < len(ends.places) && err == nil; i++ {
			if end := &ends.places[i]; end.rows > 0 {
				var fit bool
				fit, err = o.endsFit(r, b, node, end.node)
				if !fit {
					sum = sum.plus(end.matches)
				}
			}
		}
		return sum, err
	}
	ends.round++
	sum = ends.take(node)
	e := g.Expand(node, direction, types)
	for e.Next() {
		if other := e.Other(); ends.mayHave(other) {
			sum = sum.plus(ends.take(other))
		}
	}
	return sum, r.visitRun(int(degree))
}

// endsFit reports whether a branch and its partner may end at two nodes.
func (o *countBranches) endsFit(r *run, b *branch, own, theirs graph.NodeID) (fit bool, err error) {
	fit = !b.pair.nodesDiffer || own != theirs
	if fit && b.pair.unlinked != nil {
		err = r.eachBetween(own, theirs, b.pair.unlinked.direction, o.state(r, b).linkTypes, func(graph.RelationshipID, graph.Relationship) error {
			fit = false
			return nil
		})
	}
	return fit, err
}

// countPairSlowly visits every combination of the first relationships of a pair, beginning with the branch that has fewer.
func (o *countBranches) countPairSlowly(r *run, b *branch) (sum matches, err error) {
	var found [2]int
	for i, side := range []*branch{b, b.pair.with} {
		err = o.eachMatch(r, side, func(graph.RelationshipID, graph.NodeID, matches) error {
			found[i]++
			return nil
		})
		if err != nil {
			return sum, err
		}
	}
	if found[1] < found[0] {
		b = b.pair.with
	}
	err = o.eachMatch(r, b, func(id graph.RelationshipID, to graph.NodeID, own matches) error {
		theirs, err := o.partnersOf(r, b, id, to)
		sum = sum.plus(own.times(theirs))
		if err == nil && o.exists && sum.rows > 0 {
			return errFound
		}
		return err
	})
	return sum, unlessFound(err)
}

// partnersOf returns the matches of a branch's partner that go with one relationship of the branch.
func (o *countBranches) partnersOf(r *run, b *branch, own graph.RelationshipID, ownEnd graph.NodeID) (sum matches, err error) {
	err = o.eachMatch(r, b.pair.with, func(id graph.RelationshipID, to graph.NodeID, m matches) error {
		fit, err := o.endsFit(r, b, ownEnd, to)
		if fit && id != own {
			sum = sum.plus(m)
		}
		return err
	})
	return sum, err
}
