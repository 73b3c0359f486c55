package exec

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// prefilter is a compiled plan.Prefilter.
type prefilter struct {
	*plan.Prefilter
	starts []pipeline
	checks []condition
}

// candidateBytes is the memory of a candidate: its value in a growing list, and its id.
const candidateBytes = 64

func (c *compiler) prefilter(o *plan.Prefilter, conditions []condition) *prefilter {
	if o == nil {
		return nil
	}
	f := &prefilter{Prefilter: o}
	for _, start := range o.Starts {
		f.starts = append(f.starts, c.pipeline(plan.Pipeline{start.Op}))
	}
	for _, i := range o.Checks {
		f.checks = append(f.checks, conditions[i])
	}
	return f
}

// Prefilter returns, sorted, the entities with some labels or types that may pass the conditions of the current CALL, and perhaps
// others. It returns false if that would cost more than a budget, in units of about 10 ns, or take too much memory.
func (r *run) Prefilter(over []string, budget float64) (ids []uint64, ok bool, err error) {
	f := r.prefilter
	if f == nil {
		return nil, false, nil
	}
	before := r.charges()
	defer r.resetMemory(before.memory)
	candidates, ok, err := f.candidates(r, over, budget)
	if err != nil && !r.recovers(err, before) {
		return nil, false, err
	}
	if !ok {
		return nil, false, nil
	}
	for _, v := range candidates {
		switch passes, err := f.mayPass(r, v); {
		case err != nil:
			return nil, false, err
		case !passes:
		case v.Kind() == value.KindNode:
			ids = append(ids, uint64(v.NodeID()))
		default:
			ids = append(ids, uint64(v.RelationshipID()))
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids), true, r.Charge(8 * int64(cap(ids)))
}

// candidates runs the starts. It checks nothing yet, so an attempt that exceeds the budget has used only a part of it.
func (f *prefilter) candidates(r *run, over []string, budget float64) (list []value.Value, ok bool, err error) {
	tooMany := &pipe{}
	collect := tailFunc(func(r *run) error {
		budget -= f.EachCost
		if budget < 0 || r.checkMemory(4*candidateBytes*int64(len(list))) != nil {
			return tooMany
		}
		list = append(list, r.row[f.Symbol.Slot])
		return r.hold(candidateBytes)
	})
	for _, name := range over {
		at := slices.IndexFunc(f.Starts, func(s plan.PrefilterStart) bool { return s.Over == name })
		if at < 0 || f.Starts[at].Cost > budget {
			return nil, false, nil
		}
		if err := f.starts[at].run(r, collect); errors.Is(err, tooMany) {
			return nil, false, nil
		} else if err != nil {
			return nil, false, err
		}
	}
	return list, true, nil
}

// mayPass is also true if a condition fails. The search raises that error if it gets as far as this entity.
func (f *prefilter) mayPass(r *run, v value.Value) (bool, error) {
	if err := r.step(); err != nil {
		return false, err
	}
	before := r.charges()
	r.row[f.Symbol.Slot] = v
	passes, err := allHold(r, f.checks)
	r.built = before.built
	if err != nil && r.recovers(err, before) {
		return true, nil
	}
	return passes, err
}
