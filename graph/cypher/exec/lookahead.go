package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// lookAhead is what an operator that finds nodes knows of those that follow it. It only saves time: they still check each row.
type lookAhead struct {
	// equal, if not nil, is the constant that the first condition compares the property key with.
	equal eval
	key   int
}

// lookAheadFor examines the operators after the one that is being compiled, which puts nodes into a slot.
func lookAheadFor(c *compiler, slot int) (l lookAhead) {
	if !looksAhead(c) {
		return l
	}
	for _, op := range c.following {
		switch o := op.(type) {
		case *plan.NodeFilter:
			continue
		case *plan.PropertyFilter:
			if o.Symbol.Slot == slot {
				l.noteEquality(c, o.Test.Key, o.Test.Value)
			}
		case *plan.Filter:
			if x, ok := o.Expr.(*ast.Binary); ok && x.Operator == ast.OpEqual {
				l.noteEquality(c, propertyIn(c, slot, x.Left), x.Right)
			}
		}
		break
	}
	return l
}

// propertyIn returns the key if an expression is a property of what a slot holds, and otherwise "".
func propertyIn(c *compiler, slot int, n ast.Node) string {
	if x, ok := n.(*ast.Property); ok {
		if own, plain := c.plainSlot(x.Target); plain && own == slot {
			return x.Key.Text
		}
	}
	return ""
}

func (l *lookAhead) noteEquality(c *compiler, key string, with ast.Expr) {
	if key != "" && isConstant(with) {
		l.equal = c.expr(with)
		l.key = c.key(key)
	}
}

// looksAhead is false under PROFILE, which counts the rows of each operator.
func looksAhead(c *compiler) bool {
	return c.plan.Rules&plan.RuleHashLookups != 0 && !c.query.Writes && c.program.profile == nil
}

func isConstant(e ast.Expr) bool {
	switch e.(type) {
	case *ast.Parameter, *ast.IntegerLiteral, *ast.StringLiteral:
		return true
	}
	return false
}

// repeatsScan reports whether the next operator only checks a bound of an index scan again, or its list.
func repeatsScan(c *compiler, o *plan.IndexScan) bool {
	if !looksAhead(c) || len(c.following) == 0 || o.Node == nil || len(o.Keys) > 1 || o.Nulls {
		return false
	}
	filter, ok := c.following[0].(*plan.Filter)
	if !ok {
		return false
	}
	x, ok := filter.Expr.(*ast.Binary)
	if !ok || !isConstant(x.Right) || o.Keys[0] == "" || propertyIn(c, o.Node.Symbol.Slot, x.Left) != o.Keys[0] {
		return false
	}
	is := func(b *plan.Bound, inclusive bool) bool {
		return b != nil && b.Also == nil && b.Value == x.Right && b.Inclusive == inclusive
	}
	switch x.Operator {
	case ast.OpGreater, ast.OpGreaterEqual:
		return is(o.From, x.Operator == ast.OpGreaterEqual)
	case ast.OpLess, ast.OpLessEqual:
		return is(o.To, x.Operator == ast.OpLessEqual)
	}
	return x.Operator == ast.OpIn && o.In == x.Right
}

// ofSmallIntegers reports whether the bounds and the list have only integers that a float holds exactly. But for NaN, an index then
// finds exactly what the comparison accepts.
func (p *part) ofSmallIntegers() bool {
	other := func(v value.Value) bool { return v.Kind() != value.KindInt || v.Int() > 1<<52 || v.Int() < -1<<52 }
	return (p.from == nil || !other(p.from.Value)) && (p.to == nil || !other(p.to.Value)) && !slices.ContainsFunc(p.list, other)
}

// screen leaves out nodes that an equality with a string or an integer would drop. The zero value leaves out none.
type screen struct {
	wanted value.Value
	key    graph.PropertyKey
	on     bool
	seen   uint
}

func (l *lookAhead) screen(r *run) screen {
	if l.equal == nil || r.draft != nil || r.graph().Tracked() {
		return screen{}
	}
	key, used := r.key(l.key)
	wanted, err := l.equal(r) // the condition raises it
	return screen{wanted: wanted, key: key, on: used && err == nil && (wanted.Kind() == value.KindString || wanted.Kind() == value.KindInt)}
}

// screenedPerStep is how many nodes are screened before one is let through, so that its operator takes a step.
const screenedPerStep = 32

func (s *screen) drops(r *run, node graph.NodeID) bool {
	s.seen++
	if s.seen%screenedPerStep == 0 {
		return false
	}
	switch v := r.nodes.Property(node, s.key); {
	case v.Kind() != s.wanted.Kind():
		return v.IsNull()
	case v.Kind() == value.KindInt:
		return v.Int() != s.wanted.Int()
	default:
		return v.Str() != s.wanted.Str()
	}
}

// screenedScan is the scan of a label before an equality.
type screenedScan struct {
	through
	ahead       *lookAhead
	label, slot int
}

func (o *screenedScan) push(r *run) error {
	screen := o.ahead.screen(r)
	cursor := labelled(r, o.label)
	for id, ok := cursor.Next(); ok; id, ok = cursor.Next() {
		if screen.on && screen.drops(r, id) {
			continue
		}
		if err := r.step(); err != nil {
			return err
		}
		r.row[o.slot] = value.Node(id)
		if err := r.pass(o.next); err != nil {
			return err
		}
	}
	return nil
}
