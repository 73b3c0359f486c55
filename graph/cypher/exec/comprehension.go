package exec

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// each puts each element of a list in a slot and calls visit, until visit returns false. It returns false if the list
// is null.
func each(r *run, list eval, slot int, visit func(r *run) (more bool, err error)) (bool, error) {
	v, err := list(r)
	if err != nil || v.IsNull() {
		return false, err
	}
	if v, err = r.fn.List(v); err != nil { // a property may hold one value or several
		return false, err
	}
	for _, item := range v.List() {
		if err := r.step(); err != nil {
			return false, err
		}
		r.row[slot] = item
		more, err := visit(r)
		if err != nil {
			return false, err
		}
		if !more {
			break
		}
	}
	return true, nil
}

// gather accounts for an item of a list that an expression is building.
func (r *run) gather(v value.Value) error {
	bytes := weight(v)
	r.built += bytes
	r.made += bytes
	return r.checkMemory(0)
}

func (c *compiler) comprehension(x *ast.ListComprehension) eval {
	list := c.expr(x.List)
	slot := c.slot(x.Variable)
	where := c.optionalExpr(x.Where)
	projection := c.optionalExpr(x.Projection)
	return func(r *run) (value.Value, error) {
		var out []value.Value
		before := r.built
		known, err := each(r, list, slot, func(r *run) (bool, error) {
			if where != nil {
				if t, err := truth(r, where, x.Where); err != nil || t != value.True {
					return true, err
				}
			}
			v := r.row[slot]
			if projection != nil {
				var err error
				if v, err = projection(r); err != nil {
					return false, err
				}
			}
			out = value.Append(out, v)
			return true, r.gather(v)
		})
		if err != nil || !known {
			return value.Null, err
		}
		list := value.List(out)
		r.retain(before, list)
		return list, nil
	}
}

func (c *compiler) quantifier(x *ast.Quantifier) eval {
	list := c.expr(x.List)
	slot := c.slot(x.Variable)
	where := c.optionalExpr(x.Where)
	return func(r *run) (value.Value, error) {
		var yes, no, unknown int
		before := r.built
		defer func() { r.built = before }()
		known, err := each(r, list, slot, func(r *run) (bool, error) {
			began := r.built
			defer func() { r.built = began }()
			t := value.Unknown
			var err error
			if where != nil {
				t, err = truth(r, where, x.Where)
			} else {
				t, err = truth(r, slotEval(slot), x.List)
			}
			switch t {
			case value.True:
				yes++
			case value.False:
				no++
			default:
				unknown++
			}
			return !decided(x.Kind, yes, no), err
		})
		if err != nil || !known {
			return value.Null, err
		}
		return quantified(x.Kind, yes, no, unknown).Value(), nil
	}
}

// decided reports whether no further element can change the result of a quantifier.
func decided(kind ast.QuantifierKind, yes, no int) bool {
	switch kind {
	case ast.QuantifierAny, ast.QuantifierNone:
		return yes > 0
	case ast.QuantifierAll:
		return no > 0
	}
	return yes > 1
}

// quantified returns the result of a quantifier from the number of elements that are true, false and unknown.
func quantified(kind ast.QuantifierKind, yes, no, unknown int) value.Ternary {
	maybe := func(certain value.Ternary) value.Ternary {
		if unknown > 0 {
			return value.Unknown
		}
		return certain
	}
	switch kind {
	case ast.QuantifierAny:
		if yes > 0 {
			return value.True
		}
		return maybe(value.False)
	case ast.QuantifierNone:
		if yes > 0 {
			return value.False
		}
		return maybe(value.True)
	case ast.QuantifierAll:
		if no > 0 {
			return value.False
		}
		return maybe(value.True)
	}
	if yes > 1 {
		return value.False
	}
	return maybe(value.TernaryOf(yes == 1))
}

// allReduce is false as soon as the predicate is false after a step, else null if it was null after one.
func (c *compiler) allReduce(x *ast.Reduce) eval {
	initial := c.expr(x.Initial)
	list := c.expr(x.List)
	step := c.expr(x.Step)
	predicate := c.expr(x.Predicate)
	accumulator := c.slot(x.Accumulator)
	slot := c.slot(x.Variable)
	return func(r *run) (value.Value, error) {
		defer func(before int64) { r.built = before }(r.built)
		v, err := initial(r)
		if err != nil {
			return value.Null, err
		}
		r.row[accumulator] = v
		result := value.True
		before := int64(-1)
		known, err := each(r, list, slot, func(r *run) (bool, error) {
			if before < 0 {
				before = r.built // with the list
			}
			v, err := step(r)
			if err != nil {
				return false, err
			}
			r.row[accumulator] = v
			t, err := truth(r, predicate, x.Predicate)
			r.retain(before, v)
			if t != value.True {
				result = t
			}
			return t != value.False, err
		})
		if err != nil || !known {
			return value.Null, err
		}
		return result.Value(), nil
	}
}

func (c *compiler) reduce(x *ast.Reduce) eval {
	if x.Predicate != nil {
		return c.allReduce(x)
	}
	initial := c.expr(x.Initial)
	list := c.expr(x.List)
	step := c.expr(x.Step)
	accumulator := c.slot(x.Accumulator)
	slot := c.slot(x.Variable)
	return func(r *run) (value.Value, error) {
		v, err := initial(r)
		if err != nil {
			return value.Null, err
		}
		r.row[accumulator] = v
		before := r.built
		known, err := each(r, list, slot, func(r *run) (bool, error) {
			v, err := step(r)
			r.retain(before, v)
			r.row[accumulator] = v
			return true, err
		})
		if err != nil || !known {
			return value.Null, err
		}
		return r.row[accumulator], nil
	}
}

// patternExpr compiles a pattern as a condition, or a shortest path as a value.
func (c *compiler) patternExpr(x *ast.PatternExpr) eval {
	use := c.query.Patterns[x]
	match := c.pipeline(c.plan.Patterns[x])
	if x.Pattern.Shortest == ast.ShortestAll {
		return collectRows(match, slotEval(use.Path.Slot))
	}
	rows := c.tally(match, c.plan.Patterns[x], true)
	if x.Pattern.Shortest == ast.ShortestNone {
		return func(r *run) (value.Value, error) {
			n, err := rows(r)
			return value.Bool(n > 0), err
		}
	}
	slot := use.Path.Slot
	return func(r *run) (value.Value, error) {
		n, err := rows(r)
		if err != nil || n == 0 {
			return value.Null, err
		}
		return r.row[slot], nil
	}
}

// collectRows returns the list of an expression's values over all rows of a pipeline.
func collectRows(l pipeline, e eval) eval {
	return func(r *run) (value.Value, error) {
		var out []value.Value
		err := l.run(r, tailFunc(func(r *run) error {
			v, err := e(r)
			if err != nil {
				return err
			}
			out = value.Append(out, v)
			return r.gather(v)
		}))
		if err != nil {
			return value.Null, err
		}
		return value.List(out), nil
	}
}

func (c *compiler) patternComprehension(x *ast.PatternComprehension) eval {
	return collectRows(c.pipeline(c.plan.Patterns[x]), c.expr(x.Projection))
}

func (c *compiler) subquery(x *ast.Subquery) eval {
	planned := c.plan.Subqueries[x]
	u := c.union(planned)
	if len(u.parts) == 1 && u.when == nil && x.Kind != ast.SubqueryCollect {
		return c.countRows(x.Kind, u.parts[0], planned.Parts[0])
	}
	switch x.Kind {
	case ast.SubqueryExists:
		return func(r *run) (value.Value, error) {
			defer r.resetMemory(r.memory)
			p, found := &pipe{}, false
			err := u.run(r, tailFunc(func(*run) error {
				found = true
				return p
			}))
			return value.Bool(found), p.absorb(err)
		}
	case ast.SubqueryCount:
		return func(r *run) (value.Value, error) {
			n := int64(0)
			err := u.run(r, tailFunc(func(*run) error {
				n++
				return nil
			}))
			return value.Int(n), err
		}
	}
	slot := u.to[0]
	return func(r *run) (value.Value, error) {
		var out []value.Value
		err := u.run(r, tailFunc(func(r *run) error {
			out = value.Append(out, r.row[slot])
			return r.gather(r.row[slot])
		}))
		return value.List(out), err
	}
}

// countRows compiles EXISTS { } or COUNT { } with a single query.
func (c *compiler) countRows(kind ast.SubqueryKind, l pipeline, from plan.Pipeline) eval {
	rows := c.tally(l, from, kind == ast.SubqueryExists)
	return func(r *run) (value.Value, error) {
		n, err := rows(r)
		if kind == ast.SubqueryExists {
			return value.Bool(n > 0), err
		}
		return value.Int(n), err
	}
}
