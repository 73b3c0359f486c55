package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// ReadColumns is the shortcut that aggregates the nodes of a label scan from columns of their properties.
type ReadColumns struct {
	Scan *LabelScan
	// Filters are the operators between the scan and the Aggregate.
	Filters []ColumnFilter
	// Groups is what the grouping keys read of the node.
	Groups Dependence
	// Arguments has an entry for each aggregate.
	Arguments []ColumnArgument
}

// ColumnFilter is what a filter reads of the node. Operand is not nil if the filter is `property Operator Operand`, a
// comparison with a literal or a parameter.
type ColumnFilter struct {
	Dependence
	Operator ast.Operator
	Operand  ast.Expr
}

// ColumnArgument says that an aggregate is the number of Rows, or of the property Key, or neither.
type ColumnArgument struct {
	Rows bool
	Key  string
}

// readColumns adds the shortcut to a pipeline that only scans a label and filters.
func (p *planner) readColumns(ops Pipeline, c *bind.Project) Pipeline {
	if len(ops) == 0 || !p.mayShortcut(RuleColumns) {
		return ops
	}
	scan, ok := ops[0].(*LabelScan)
	if !ok {
		return ops
	}
	node := scan.Node.Symbol
	read := &ReadColumns{Scan: scan, Groups: p.dependence(node, itemExprs(c.Items)...)}
	for _, op := range ops[1:] {
		filter, ok := p.columnFilter(op, node)
		if !ok {
			return ops
		}
		read.Filters = append(read.Filters, filter)
	}
	for _, a := range c.Aggregates {
		argument := ColumnArgument{Rows: p.countsRows(a, node)}
		if len(a.Args) == 1 && !a.Distinct {
			if symbol, key := p.propertyOf(a.Args[0]); symbol == node {
				argument.Key = key
			}
		}
		read.Arguments = append(read.Arguments, argument)
	}
	return slices.Insert(ops, 0, Op(read))
}

// columnFilter returns false if the operator is not a filter.
func (p *planner) columnFilter(op Op, node *bind.Symbol) (f ColumnFilter, ok bool) {
	switch o := op.(type) {
	case *NodeFilter:
		f.Other = true
	case *PropertyFilter:
		f.Keys, f.Other = []string{o.Test.Key}, o.Symbol != node || !p.dependence(node, o.Test.Value).none()
		if !f.Other && mayBeNumber(o.Test.Value) {
			f.Operator = ast.OpEqual
			f.Operand = o.Test.Value
		}
	case *Filter:
		f.Dependence = p.dependence(node, o.Expr)
		if b, ok := o.Expr.(*ast.Binary); ok && b.Operator.Compares() && mayBeNumber(b.Right) {
			if symbol, _ := p.propertyOf(b.Left); symbol == node {
				f.Operator = b.Operator
				f.Operand = b.Right
			}
		}
	default:
		return f, false
	}
	return f, true
}

// mayBeNumber reports whether an expression is a literal number or a parameter.
func mayBeNumber(e ast.Expr) bool {
	switch e.(type) {
	case *ast.IntegerLiteral, *ast.FloatLiteral, *ast.Parameter:
		return true
	}
	return false
}
