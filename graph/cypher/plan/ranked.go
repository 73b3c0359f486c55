package plan

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// rankedCall splits the condition after a search: `score > 0.5` fails for all later rows once it fails for one, since
// their scores are no higher.
func (p *planner) rankedCall(c *bind.Call) *Call {
	o := &Call{Clause: c}
	for _, e := range conjuncts(conjunction(p.normalConjuncts(c.Where))) {
		if isFloor(e, c) {
			o.Floors = append(o.Floors, e)
		} else {
			o.Conditions = append(o.Conditions, e)
		}
	}
	o.Prefilter = p.prefilter(o)
	return o
}

// searchFirst finds the candidates of a SEARCH before the rest of its pattern.
func (p *planner) searchFirst(s *bind.Search) Pipeline {
	ops := Pipeline{p.rankedCall(s.Call)}
	if s.Same != nil {
		ops = append(ops, &Filter{Expr: s.Same})
	}
	return ops
}

// The columns of a ranked procedure.
const entityField, scoreField = 0, 1

// isFloor reports whether an expression compares the score with a number that does not depend on the row.
func isFloor(e ast.Expr, c *bind.Call) bool {
	b, ok := e.(*ast.Binary)
	if !ok {
		return false
	}
	score, limit := b.Left, b.Right
	switch b.Operator {
	case ast.OpGreater, ast.OpGreaterEqual:
	case ast.OpLess, ast.OpLessEqual:
		score, limit = b.Right, b.Left
	default:
		return false
	}
	v, ok := score.(*ast.Variable)
	if !ok || !isColumn(v, c, scoreField) {
		return false
	}
	switch limit.(type) {
	case *ast.FloatLiteral, *ast.IntegerLiteral, *ast.Parameter:
		return true
	}
	return false
}

func isColumn(v *ast.Variable, c *bind.Call, field int) bool {
	for i, f := range c.Fields {
		if f == field && c.Out[i].Name == v.Name {
			return true
		}
	}
	return false
}
