package apoc

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// branch is the end of a path that a walk has found. It shares its beginning with others.
type branch struct {
	node   graph.NodeID
	via    graph.RelationshipID // from the node before; not set at the start
	before *branch
	depth  int
	// live is how many longer branches need this one.
	live int
}

// branchBytes is the size of a branch, with its place in the queue.
const branchBytes = 64

// path returns the whole path.
func (b *branch) path() value.Value {
	p := &value.Path{}
	for at := b; at != nil; at = at.before {
		p.Nodes = append(p.Nodes, at.node)
		if at.before != nil {
			p.Relationships = append(p.Relationships, at.via)
		}
	}
	slices.Reverse(p.Nodes)
	slices.Reverse(p.Relationships)
	return value.PathOf(p)
}

// uniqueness says what a walk must not visit twice.
type uniqueness string

const (
	nodeGlobal         uniqueness = "NODE_GLOBAL"
	relationshipGlobal uniqueness = "RELATIONSHIP_GLOBAL"
	nodePath           uniqueness = "NODE_PATH"
	relationshipPath   uniqueness = "RELATIONSHIP_PATH"
	nodeLevel          uniqueness = "NODE_LEVEL"
	relationshipLevel  uniqueness = "RELATIONSHIP_LEVEL"
	unlimited          uniqueness = "NONE"
)

// walk visits the paths from some nodes, shorter ones first, or each path before the next one with deep.
type walk struct {
	context  *fn.Context
	min, max int // max is -1 for no limit
	unique   uniqueness
	deep     bool
	// steps are the relationships to follow at each depth, and begin again after the last ones.
	steps [][]follow
	// leadIn is how many of the first steps are not repeated.
	leadIn int
	// judge decides whether a path is passed on, and whether it is followed further.
	judge func(b *branch) (include, further bool)
	visit func(b *branch) error

	queue []*branch
	seen  map[uint64]bool
}

func (w *walk) run(starts []graph.NodeID) error {
	w.seen = map[uint64]bool{}
	for _, id := range starts {
		if w.unique == nodeGlobal && w.seen[uint64(id)] {
			continue
		}
		w.seen[uint64(id)] = w.unique == nodeGlobal
		if err := w.push(&branch{node: id}); err != nil {
			return err
		}
	}
	for len(w.queue) > 0 {
		b := w.next()
		include, further := w.judge(b)
		if include && b.depth >= w.min {
			if err := w.visit(b); err != nil {
				return err
			}
		}
		if further && (w.max < 0 || b.depth < w.max) {
			if err := w.expand(b); err != nil {
				return err
			}
		}
		if err := w.release(b); err != nil {
			return err
		}
	}
	return nil
}

func (w *walk) next() *branch {
	if w.deep {
		b := w.queue[len(w.queue)-1]
		w.queue = w.queue[:len(w.queue)-1]
		return b
	}
	b := w.queue[0]
	w.queue[0], w.queue = nil, w.queue[1:]
	return b
}

func (w *walk) push(b *branch) error {
	w.queue = value.Append(w.queue, b)
	if b.before != nil {
		b.before.live++
	}
	return w.context.Charge(branchBytes)
}

// release gives back the memory of a branch and of those before it that nothing needs any more.
func (w *walk) release(b *branch) error {
	for ; b != nil && b.live == 0; b = b.before {
		if err := w.context.Charge(-branchBytes); err != nil {
			return err
		}
		if b.before != nil {
			b.before.live--
		}
	}
	return nil
}

func (w *walk) expand(b *branch) error {
	began := len(w.queue)
	step := b.depth
	if step >= len(w.steps) {
		step = w.leadIn + (step-w.leadIn)%(len(w.steps)-w.leadIn)
	}
	err := eachRelationship(w.context, b.node, w.steps[step], func(e *graph.Expansion) error {
		longer := &branch{node: e.Other(), via: e.Relationship(), before: b, depth: b.depth + 1}
		if w.repeats(longer) {
			return nil
		}
		if w.unique == nodeLevel || w.unique == relationshipLevel { // its set grows with each level
			if longer.depth >= 1<<(64-idBits) {
				return invalid("a walk with the uniqueness %s needs a maxLevel", string(w.unique))
			}
			if err := w.context.Charge(seenBytes); err != nil {
				return err
			}
		}
		return w.push(longer)
	})
	if w.deep {
		slices.Reverse(w.queue[began:])
	}
	return err
}

// idBits is enough for any id.
const idBits = 48

// seenBytes is the size of an entry in the set of what was visited.
const seenBytes = 24

// repeats reports whether a branch visits something again that it must not.
func (w *walk) repeats(b *branch) bool {
	switch w.unique {
	case unlimited: // Neo4j never turns back along the last relationship
		return b.before.before != nil && b.before.via == b.via
	case nodeGlobal, relationshipGlobal, nodeLevel, relationshipLevel:
		id := uint64(b.node)
		if w.unique == relationshipGlobal || w.unique == relationshipLevel {
			id = uint64(b.via)
		}
		if w.unique == nodeLevel || w.unique == relationshipLevel {
			if w.unique == nodeLevel && b.before.before != nil && b.before.via == b.via {
				return true
			}
			id |= uint64(b.depth) << idBits
		}
		known := w.seen[id]
		w.seen[id] = true
		return known
	case nodePath, relationshipPath:
		for at := b.before; at != nil; at = at.before {
			if w.unique == nodePath && at.node == b.node || w.unique == relationshipPath && at.before != nil && at.via == b.via {
				return true
			}
		}
	}
	return false
}
