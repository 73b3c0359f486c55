package exec

import (
	"math"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// unwind returns a row for each item of a list.
type unwind struct {
	through
	list   eval
	bounds []eval // the arguments of range(), to iterate without building the list
	slot   int
}

func (c *compiler) unwind(o *plan.Unwind) stage {
	list := c.expr(o.Clause.List)
	slot := o.Clause.Out.Slot
	var bounds []eval
	if call, ok := o.Clause.List.(*ast.FunctionCall); ok && strings.EqualFold(call.FullName(), "range") {
		bounds = c.rangeBounds(call.Args)
	}
	return func(next operator, _ *pipe) operator { return &unwind{through{next}, list, bounds, slot} }
}

// rangeBounds compiles the arguments of range(). A float loses its fraction, as JavaScript sends all
// numbers so, unless it is a literal, which openCypher refuses.
func (c *compiler) rangeBounds(args []ast.Expr) []eval {
	bounds := c.exprs(args)
	for i, bound := range bounds {
		switch args[i].(type) {
		case *ast.FloatLiteral, *ast.IntegerLiteral:
			continue
		}
		bounds[i] = func(r *run) (value.Value, error) {
			v, err := bound(r)
			if v.Kind() == value.KindFloat && math.Abs(v.Float()) < 1<<63 {
				v = value.Int(int64(v.Float()))
			}
			return v, err
		}
	}
	return bounds
}

func (o *unwind) push(r *run) error {
	if o.bounds != nil {
		if done, err := o.count(r); done || err != nil {
			return err
		}
	}
	v, err := o.list(r)
	if err != nil || v.IsNull() {
		return err
	}
	if v, err = r.fn.List(v); err != nil {
		return err
	}
	for _, item := range v.List() {
		if err := o.item(r, item); err != nil {
			return err
		}
	}
	return nil
}

func (o *unwind) item(r *run, v value.Value) error {
	if err := r.step(); err != nil {
		return err
	}
	r.row[o.slot] = v
	return r.pass(o.next)
}

// count iterates over range() without building the list. It returns false if the arguments do not give a list of
// integers.
func (o *unwind) count(r *run) (done bool, err error) {
	var buf [3]value.Value
	args := buf[:0]
	for _, bound := range o.bounds {
		v, err := bound(r)
		if err != nil {
			return false, err
		}
		args = append(args, v)
	}
	at, step, n, ok := fn.Range(args)
	if !ok {
		return false, nil
	}
	for ; n > 0; n-- {
		if err := o.item(r, value.Int(at)); err != nil {
			return true, err
		}
		at += step
	}
	return true, nil
}
