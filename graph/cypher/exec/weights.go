package exec

import (
	"cmp"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// passWeighted passes on a row that stands for so many times as many rows as before.
func (p *pipe) passWeighted(r *run, next operator, factor matches) error {
	before := p.weight
	p.weight = p.rowWeight().times(factor)
	err := r.pass(next)
	p.weight = before
	return err
}

// rowWeight returns what the current row stands for.
func (p *pipe) rowWeight() matches { return cmp.Or(p.weight, oneMatch) }

// addWeighted is add for a row that stands for several.
func (o *aggregate) addWeighted(r *run, c *call, state fn.Accumulator, weight plan.Weight) error {
	n := o.pipe.rowWeight().rows
	switch weight {
	case plan.WeightOnce:
		return o.add(r, c, state)
	case plan.WeightRepeat:
		return o.addRepeatedly(r, c, state, n)
	case plan.WeightCounted:
		n = o.pipe.rowWeight().counted
	case plan.WeightCount:
		before := r.built
		v, err := c.args[0](r)
		r.built = before
		if err != nil || v.IsNull() {
			return err
		}
	}
	if sofar, _ := state.Result(); n >= tooMany-uint64(sofar.Int()) {
		return convertError(c.at, value.ErrIntegerOverflow)
	}
	fn.CountRows(state, int64(n))
	return nil
}

// addsPerStep is how many equal floats are added to a sum between two steps.
const addsPerStep = 1024

func (o *aggregate) addRepeatedly(r *run, c *call, state fn.Accumulator, n uint64) error {
	for exact := n < tooMany; n > 0; n-- {
		if err := o.add(r, c, state); err != nil {
			return err
		}
		if exact && len(c.args) == 1 {
			n -= fn.AddAgain(state, o.args[0], n-1, addsPerStep)
		}
		if err := r.step(); err != nil {
			return err
		}
	}
	return nil
}
