package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// No statistics tell the size of a range, or of a frequent value. So a scan that turns out long counts what its plan.IndexScan.Narrowers
// find. If one finds far less, the scan skips all other entities. Its rows and their order do not depend on that.

const (
	// firstNarrowing is the number of entries after which a scan first counts. It counts again whenever that number has doubled.
	firstNarrowing = 32
	// narrowingGain is how many times as many entries the scan must have read as a narrower finds, since those are sorted.
	narrowingGain = 4
)

// indexCursor iterates over a part of an index of nodes, or of relationships.
type indexCursor struct {
	nodes         graph.NodeCursor
	relationships graph.RelationshipCursor
}

func (x *indexing) cursor(index *graph.Index, p part) indexCursor {
	if x.relationship {
		return indexCursor{relationships: p.relationships(index, x.order == plan.Descending)}
	}
	return indexCursor{nodes: p.nodes(index, x.order == plan.Descending)}
}

func (x *indexing) next(c *indexCursor) (id uint64, entity value.Value, ok bool) {
	if x.relationship {
		id, ok := c.relationships.Next()
		return uint64(id), value.Relationship(id), ok
	}
	node, ok := c.nodes.Next()
	return uint64(node), value.Node(node), ok
}

// walkNarrowing is walk for a scan with narrowers.
func (o *indexScan) walkNarrowing(r *run, index *graph.Index, p part) error {
	x := o.shared
	cursor := x.cursor(index, p)
	for read, due := 1, firstNarrowing; ; read++ {
		id, entity, ok := x.next(&cursor)
		if !ok {
			return nil
		}
		if read == due {
			subset, held, err := x.narrowed(r, index, id, read/narrowingGain)
			if err != nil {
				return err
			}
			due *= 2
			if subset != nil {
				defer r.release(held)
				return o.walkFrom(r, x.cursor(subset, p), id)
			}
		}
		if err := o.pass(r, entity); err != nil {
			return err
		}
	}
}

// walkFrom passes on what a cursor finds, from an entity on.
func (o *indexScan) walkFrom(r *run, cursor indexCursor, first uint64) error {
	for reached := false; ; {
		id, entity, ok := o.shared.next(&cursor)
		if !ok {
			return nil
		}
		reached = reached || id == first
		if reached {
			if err := o.pass(r, entity); err != nil {
				return err
			}
		}
	}
}

// narrowed returns the entries of an index for the current entity and for those of a narrower, and the memory that it holds for them.
// The index is nil if each narrower finds more than most, or if memory is short.
func (x *indexing) narrowed(r *run, index *graph.Index, current uint64, most int) (subset *graph.Index, held int64, err error) {
	for _, narrower := range x.narrowers {
		cursor, few, err := narrower.ifFew(r, most)
		if err != nil {
			return nil, 0, err
		}
		if !few {
			continue
		}
		return subsetOf(r, index, current, func() (uint64, bool) {
			id, _, ok := x.next(&cursor)
			return id, ok
		})
	}
	ids, few, err := x.reachedIfFew(r, most)
	if !few || err != nil {
		return nil, 0, err
	}
	return subsetOf(r, index, current, func() (id uint64, ok bool) {
		ok = len(ids) > 0
		if ok {
			id, ids = ids[0], ids[1:]
		}
		return id, ok
	})
}

func subsetOf(r *run, index *graph.Index, first uint64, next func() (uint64, bool)) (subset *graph.Index, held int64, err error) {
	subset, add := r.graph().Schema().IndexSubset(index)
	for id, ok := first, true; ok; id, ok = next() {
		size := add(id)
		if err := r.visit(); err != nil || r.checkMemory(3*held) != nil || !r.tryHold(size) {
			r.release(held)
			return nil, 0, err
		}
		held += size
	}
	return subset, held, nil
}

// reachedIfFew returns the nodes with the scan's label that plan.IndexScan.Reaching finds, if none of its operators gives more than most rows.
func (x *indexing) reachedIfFew(r *run, most int) (ids []uint64, few bool, _ error) {
	if x.reaching == nil {
		return nil, false, nil
	}
	label, known := r.label(x.over)
	if !known || r.checkMemory(3*8*int64(most)) != nil {
		return nil, false, nil
	}
	tooMany := &pipe{}
	var bounded pipeline
	for _, s := range x.reaching {
		rows := 0
		bounded = append(bounded, s, check(func(*run) (bool, error) {
			rows++
			if rows > most {
				return false, tooMany
			}
			return true, nil
		}))
	}
	err := bounded.run(r, tailFunc(func(r *run) error {
		if id := r.row[x.slot].NodeID(); r.graph().HasLabel(id, label) {
			ids = append(ids, uint64(id))
		}
		return nil
	}))
	slices.Sort(ids)
	return slices.Compact(ids), err == nil, tooMany.absorb(err)
}

// ifFew returns the cursor of a scan, and whether it finds at most so many entities.
func (x *indexing) ifFew(r *run, most int) (_ indexCursor, few bool, _ error) {
	index, ok := x.find(r)
	p, err := x.part(r, nil)
	if err != nil || !ok || p.all || p.empty {
		return indexCursor{}, p.empty, err
	}
	cursor := x.cursor(index, p)
	for range most + 1 {
		if _, _, ok := x.next(&cursor); !ok {
			return x.cursor(index, p), true, nil
		}
		if err := r.step(); err != nil {
			return indexCursor{}, false, err
		}
	}
	return indexCursor{}, false, nil
}
