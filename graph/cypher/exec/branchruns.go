package exec

import (
	"unsafe"

	"github.com/hivellm/nexus/graph"
)

// One relationship at a time, a count waits for each far node's entry in turn, and takes a step for it. A branch that has met many
// relationships takes them in runs instead, whose look-ups overlap.

// runsAfter is the number of relationships after which a branch gets a buffer for runs.
const runsAfter = 64

// edgeRun is some relationships of a node, with the matches that begin with each.
type edgeRun struct {
	others, relationships [graph.MaxRun]uint64
	matches               [graph.MaxRun]matches
}

// branchTables is the part of a cache that a branch keeps across versions and executions.
type branchTables struct {
	run  edgeRun
	ends endTable
	// flat is the branch's hop in the version flatIn, with a bit for each node id.
	flat   graph.Reach
	flatIn *graph.Graph
}

// tables notes that a branch has met more relationships, and returns its tables; nil while they would not pay, or have no memory.
func (b *branch) tables(r *run, edges int) *branchTables {
	c := r.caching().cacheAt(b.tablesPlace)
	c.uses += edges
	if c.branch == nil && c.uses >= runsAfter && r.caching().enlarge(c, int64(unsafe.Sizeof(branchTables{}))) {
		c.branch = new(branchTables)
	}
	return c.branch
}

// reach returns the hop of a branch that has one, with a dense table of its labels once that pays.
func (b *branch) reach(r *run, s *branchState) *graph.Reach {
	c := r.caching().cacheAt(b.tablesPlace)
	t := c.branch
	switch {
	case t == nil || r.draft != nil:
	case t.flatIn == s.version:
		return &t.flat
	case t.flatIn == nil && s.flatBytes > 0 && s.flatBytes <= int64(c.uses)*idsPerQuestion/8 && r.caching().hasRoomFor(c, s.flatBytes) && r.caching().enlarge(c, s.flatBytes):
		t.flat = s.reach.Flattened()
		t.flatIn = s.version
	}
	return s.reach
}

// weigh fills a buffer with the run that begins at an expansion's current relationship, and returns its length.
func (o *countBranches) weigh(r *run, b *branch, e *graph.Expansion, run *edgeRun) (n int, err error) {
	if b.edge != nil {
		n = e.Run(&run.others, &run.relationships)
	} else {
		n = e.Run(&run.others, nil)
	}
	o.edges += n
	r.caching().cacheAt(b.tablesPlace).uses += n
	if err := r.visitRun(n); err != nil || !b.choice.allows(r, e.Type()) {
		return 0, err
	}
	if s := o.state(r, b); s.reach != nil {
		reach := b.reach(r, s)
		for i, other := range run.others[:n] {
			one := reach.Ends(graph.NodeID(other))
			run.matches[i] = matches{one, one}
		}
		return n, nil
	}
	c := b.nodeCache(r)
	for i, other := range run.others[:n] {
		if c != nil && b.edge == nil {
			if m := c.counts.paged(graph.NodeID(other)); m.rows > 0 {
				run.matches[i] = matches{m.rows - 1, m.counted}
				continue
			}
		}
		if err := r.step(); err != nil {
			return 0, err
		}
		if run.matches[i], err = o.beyond(r, b, c, graph.RelationshipID(run.relationships[i]), graph.NodeID(other)); err != nil {
			return 0, err
		}
	}
	return n, nil
}

// countInRuns adds up the matches beyond the relationships of an expansion.
func (o *countBranches) countInRuns(r *run, b *branch, e *graph.Expansion, run *edgeRun) (sum matches, err error) {
	for e.Next() {
		n, err := o.weigh(r, b, e, run)
		if err != nil {
			return sum, err
		}
		for _, m := range run.matches[:n] {
			sum = sum.plus(m)
		}
	}
	return sum, nil
}

// visitRun is visit for n relationships that are only counted or compared.
func (r *run) visitRun(n int) error {
	if r.counts != nil {
		r.counts[r.current].hits += uint64(n)
	}
	return r.steps(n / edgesPerSearch)
}
