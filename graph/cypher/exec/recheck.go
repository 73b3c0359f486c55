package exec

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// Work that the planner has moved ahead of its guards raises no error. A moved condition lets the row pass, and a plan.Recheck
// decides. A seek whose value fails scans instead, and leaves the error to its condition.

// charges is the memory of a run before an expression, which releases nothing if it fails.
type charges struct{ memory, built int64 }

func (r *run) charges() charges { return charges{r.memory, r.built} }

// recovers reports whether the run can go on after the error of an expression, and if so restores its charges.
func (r *run) recovers(err error, before charges) bool {
	limit, limited := errors.AsType[*LimitError](err)
	if _, own := errors.AsType[*ast.Error](err); limited && limit.Limit == "time" || !limited && !own {
		return false
	}
	r.memory = before.memory
	r.built = before.built
	return true
}

// filter compiles a Filter or a PropertyFilter.
func (c *compiler) filter(op plan.Op, moved bool) condition {
	holds := c.strictFilter(op)
	if !moved {
		return holds
	}
	if c.moved == nil {
		c.moved = map[plan.Op]condition{}
	}
	c.moved[op] = holds
	return func(r *run) (bool, error) {
		before := r.charges()
		ok, err := holds(r)
		if err != nil && r.recovers(err, before) {
			r.suppressed = err
			return true, nil
		}
		return ok, err
	}
}

// strictFilter returns a filter that raises its errors.
func (c *compiler) strictFilter(op plan.Op) condition {
	if holds, compiled := c.moved[op]; compiled {
		return holds
	}
	if o, ok := op.(*plan.PropertyFilter); ok {
		return c.propertyFilter(o)
	}
	return c.condition(op.(*plan.Filter).Expr)
}

func (c *compiler) strictFilters(ops plan.Pipeline) (list []condition) {
	for _, op := range ops {
		list = append(list, c.strictFilter(op))
	}
	return list
}

type recheck struct {
	through
	conditions []condition
}

func (c *compiler) recheck(o *plan.Recheck) stage {
	conditions := c.strictFilters(o.Conditions)
	return func(next operator, _ *pipe) operator { return &recheck{through{next}, conditions} }
}

func (o *recheck) push(r *run) error {
	if r.suppressed != nil {
		if ok, err := decide(r, o.conditions); !ok {
			return err
		}
	}
	return o.next.push(r)
}

// decide is allHold, but raises the first error only if no other condition drops the row.
func decide(r *run, conditions []condition) (bool, error) {
	var first error
	for _, holds := range conditions {
		before := r.charges()
		switch ok, err := holds(r); {
		case err != nil && r.recovers(err, before):
			first = cmp.Or(first, err)
		case !ok:
			return false, err
		}
	}
	return first == nil, first
}

func (b *branch) hasMoved() bool {
	return len(b.recheck) > 0 || slices.ContainsFunc(b.children, (*branch).hasMoved)
}

// recheck raises the errors of the moved conditions in some branches, for the relationships that are part of a whole match.
func (o *countBranches) recheck(r *run, branches []*branch) error {
	for _, b := range branches {
		if !b.hasMoved() {
			continue
		}
		err := o.eachMatch(r, b, func(id graph.RelationshipID, to graph.NodeID, _ matches) error { return o.recheckBeyond(r, b, id, to) })
		if err != nil {
			return err
		}
	}
	return nil
}

func (o *countBranches) recheckBeyond(r *run, b *branch, id graph.RelationshipID, to graph.NodeID) error {
	if b.pair != nil {
		if partners, err := o.partnersOf(r, b, id, to); err != nil || partners.rows == 0 {
			return err
		}
	}
	r.row[b.rel], r.row[b.to] = value.Relationship(id), value.Node(to)
	switch ok, err := decide(r, b.recheck); {
	case err != nil:
		return err
	case !ok: // it was counted because it had reached a limit
		return r.suppressed
	}
	return o.recheck(r, b.children)
}
