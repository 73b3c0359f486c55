package exec

import (
	"context"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// switches compiles the switches of the plan. One that reads a node or a relationship in a parameter gives null, since that may
// change while the query runs.
func (c *compiler) switches() (list []eval) {
	for _, s := range c.plan.Switches {
		whole := c.expr(s.Expr)
		operands := []eval(nil)
		ast.WalkExpr(s.Expr, func(e ast.Expr) bool {
			switch e.(type) {
			case *ast.Parameter, *ast.Property:
				operands = append(operands, c.expr(e))
			}
			return true
		})
		list = append(list, func(r *run) (value.Value, error) {
			for _, operand := range operands {
				v, err := operand(r)
				if _, _, isEntity := kindAndID(v); isEntity || err != nil {
					return value.Null, err
				}
			}
			return whole(r)
		})
	}
	return list
}

// settings evaluates the switches of a program. One that fails has no setting, and is left to the plan; so are all without the
// query's parameters, as in EXPLAIN.
func (p *program) settings(ctx context.Context, g *graph.Graph, in *Inputs) (list []plan.Setting, _ error) {
	r, missing := newRun(ctx, p, g, nil, in)
	if missing != nil {
		return nil, nil
	}
	for i, e := range p.switches {
		v, err := e(r)
		r.built = 0
		if err != nil && !r.recovers(err, charges{}) {
			return nil, err
		}
		if setting, usable := p.plan.Switches[i].Set(v); usable && err == nil {
			list = append(list, setting)
		}
	}
	return list, nil
}

// choose is the same decision for each row.
func (c *compiler) choose(o *plan.Choose) stage {
	var guards []condition
	for _, e := range o.Guards {
		guards = append(guards, c.condition(e))
	}
	scanning := c.pipeline(plan.Pipeline{o.Scan})
	seeking := c.pipeline(plan.Pipeline{o.Seek})
	return func(next operator, p *pipe) operator {
		scan := scanning.open(next, p)
		seek := seeking.open(next, p)
		return &pushFunc{through{next}, func(r *run) error {
			for _, guard := range guards {
				before := r.charges()
				switch holds, err := guard(r); {
				case err != nil && !r.recovers(err, before):
					return err
				case err != nil || holds:
					return scan.push(r)
				}
			}
			return seek.push(r)
		}}
	}
}
