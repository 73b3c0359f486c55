package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// A moved condition may drop a row but never raises an error: the row may be one that the pattern or another condition
// excludes. It lets the row pass, and the end of its clause decides.

// Recheck evaluates moved conditions again once their clause has matched, and raises their errors. It does nothing until a
// moved condition of the run has failed, and EXPLAIN does not show it.
type Recheck struct{ Conditions Pipeline }

func (*Recheck) line() string { return "Recheck" }

func isRecheck(op Op) bool { _, ok := op.(*Recheck); return ok }

// place returns the operator of a condition that may be checked before its clause has matched.
func (o *ordering) place(c *condition) Op {
	c.placed = true
	if o.mayRaise(c) && !o.draws(c.reads()) {
		c.undecided = !o.parts[c.part].copied
		if !c.undecided {
			c.markMoved()
		}
	}
	return c.op()
}

// placeGuards places the checks of permissions that need nothing of the pattern, and the conditions before them that need nothing
// either. Such a check fails the query even if the pattern matches nothing.
func (o *ordering) placeGuards() {
	for i, c := range o.filters {
		if c.part > 0 || len(c.needs) > 0 || c.drawn || c.placed || !bind.HasGuard(c.expr) || o.parts[0].copied {
			continue
		}
		for _, before := range o.filters[:i] {
			if !before.placed && len(before.needs) == 0 && !before.drawn {
				o.ops = append(o.ops, o.place(before))
			}
		}
		c.placed, o.ops = true, append(o.ops, c.op())
	}
}

func (c *condition) markMoved() {
	switch op := c.op().(type) {
	case *Filter:
		op.Moved = true
	case *PropertyFilter:
		op.Moved = true
	}
}

// recheck decides the conditions of the parts up to one, whose patterns have matched by now.
func (o *ordering) recheck(lastPart int) {
	var due []*condition
	for _, c := range o.filters {
		if c.undecided && c.part <= lastPart {
			c.undecided = false
			due = append(due, c)
		}
	}
	if len(due) == 0 || len(due) == 1 && o.ops[len(o.ops)-1] == due[0].op() { // nothing else can drop the row
		return
	}
	op := &Recheck{}
	for _, c := range due {
		c.markMoved()
		op.Conditions = append(op.Conditions, c.op())
	}
	o.ops = append(o.ops, op)
}

func (p *planner) mayRaise(c *condition) bool {
	if c.test != nil {
		return !p.isTotal(c.test.Test.Value)
	}
	return c.expr != nil && !p.isTotalCondition(c.expr)
}

// isTotalCondition reports whether an expression gives a boolean or null, and no error, for any data.
func (p *planner) isTotalCondition(e ast.Expr) bool {
	switch x := e.(type) {
	case *ast.BooleanLiteral, *ast.NullLiteral:
		return true
	case *ast.Unary:
		return x.Operator == ast.OpNot && p.isTotalCondition(x.Operand)
	case *ast.IsNull:
		return p.isTotal(x.Operand)
	case *ast.Chain:
		return !slices.ContainsFunc(x.Operands, not(p.isTotal))
	case *ast.LabelTest:
		return p.isReadable(x.Target, fn.Entity) && len(ast.DynamicLabels(x.Labels)) == 0
	case *ast.Binary:
		switch x.Operator {
		case ast.OpAnd, ast.OpOr, ast.OpXor:
			return p.isTotalCondition(x.Left) && p.isTotalCondition(x.Right)
		case ast.OpIn, ast.OpStartsWith, ast.OpEndsWith, ast.OpContains:
			return p.isTotal(x.Left) && p.isTotal(x.Right)
		}
		return x.Operator.Compares() && p.isTotal(x.Left) && p.isTotal(x.Right)
	}
	return false
}

// isTotal reports whether an expression gives no error for any data.
func (p *planner) isTotal(e ast.Expr) bool {
	switch x := e.(type) {
	case *ast.Parameter, *ast.Variable:
		return true
	case *ast.Property:
		return p.isReadable(x.Target, fn.Entity|fn.Map)
	case *ast.ListLiteral:
		return !slices.ContainsFunc(x.Items, not(isLiteral))
	}
	if args := argumentsOf(e, "id", "elementid"); len(args) == 1 {
		return p.isReadable(args[0], fn.Entity)
	}
	return isLiteral(e) || p.isTotalCondition(e)
}

func isLiteral(e ast.Expr) bool {
	switch e.(type) {
	case *ast.IntegerLiteral, *ast.FloatLiteral, *ast.StringLiteral, *ast.BooleanLiteral, *ast.NullLiteral:
		return true
	}
	return false
}

// isReadable reports whether an expression is a variable of one of some types, and no deleted entity.
func (p *planner) isReadable(e ast.Expr, types fn.Types) bool {
	v, ok := e.(*ast.Variable)
	return ok && !p.query.Deletes && p.query.Refs[v] != nil && p.query.Refs[v].Type.Kinds&^types == 0
}

// mayLackNode reports whether a pattern takes a variable for a node that may hold something else. That error cannot wait, since
// the row cannot go on, so the pattern stays behind the clauses before it. They have checked the nodes of matched.
func (p *planner) mayLackNode(pattern, matched *bind.Pattern) bool {
	return slices.ContainsFunc(pattern.Nodes, func(n *bind.Node) bool {
		same := func(other *bind.Node) bool { return other.Symbol.Slot == n.Symbol.Slot }
		return n.Bound && n.Symbol.Type.Kinds&^fn.Node != 0 && !slices.ContainsFunc(matched.Nodes, same)
	})
}

// mayFailToExpand reports whether the properties of a variable-length relationship may raise an error, which cannot wait either.
func (p *planner) mayFailToExpand(r *bind.Relationship) bool {
	return r.Variable && slices.ContainsFunc(r.Properties, func(t bind.PropertyTest) bool { return !p.isTotal(t.Value) })
}
