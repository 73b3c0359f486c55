package exec

import (
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// tally is the end of a pipeline in an expression: it counts rows, or stops at the first one. If the stages keep no
// state between rows, it is opened once per run and reused for every evaluation, as these never overlap.
type tally struct {
	pipe  pipe
	first bool // one row is enough
	n     int64
	op    operator
}

func (t *tally) push(*run) error {
	t.n = int64(min(uint64(t.n)+t.pipe.rowWeight().rows, tooMany))
	if t.first {
		return &t.pipe
	}
	return nil
}

func (*tally) finish(*run) error { return nil }

// tally compiles the counting of a pipeline's rows. With first, it stops at the first row.
func (c *compiler) tally(l pipeline, from plan.Pipeline, first bool) func(r *run) (int64, error) {
	place, kept := c.program.tallies, keepsNothing(from)
	c.program.tallies++
	return func(r *run) (int64, error) {
		defer r.resetMemory(r.memory)
		t := r.tally(place)
		if t == nil || !kept {
			t = &tally{first: first}
			t.op = l.open(t, &t.pipe)
			r.tallies[place] = t
		}
		t.n = 0
		err := t.pipe.drive(r, t.op)
		if err == nil && t.n == tooMany {
			err = convertError(nil, value.ErrIntegerOverflow)
		}
		return t.n, err
	}
}

// tally returns what was opened for a pipeline in this run, or nil.
func (r *run) tally(place int) *tally {
	if r.tallies == nil {
		r.tallies = make([]*tally, r.program.tallies)
	}
	return r.tallies[place]
}

// keepsNothing reports whether no operator of a pipeline keeps state from one row to the next, even if the pipeline
// ends early.
func keepsNothing(p plan.Pipeline) bool {
	for _, op := range p {
		switch o := op.(type) {
		case *plan.AllNodes, *plan.TypeScan, *plan.NodeByID, *plan.RelationshipByID, *plan.LabelScan, *plan.NameLabels, *plan.DynamicScan, *plan.IndexScan, *plan.CheckNode,
			*plan.NodeFilter, *plan.PropertyFilter, *plan.TakeRelationship, *plan.Expand, *plan.VarExpand, *plan.TakeList,
			*plan.TypedIndexScan, *plan.Repeat, *plan.ListGroups, *plan.CheckRepetitions, *plan.SelectPaths, *plan.BuildPath, *plan.Filter, *plan.Unwind, *plan.Project,
			*plan.Recheck, *plan.HashJoin, *plan.DistinctNodes, *plan.PrunedExpand, *plan.CountBranches, *plan.Choose:
		case *plan.Optional:
			if !keepsNothing(o.Inner) {
				return false
			}
		default:
			return false
		}
	}
	return true
}
