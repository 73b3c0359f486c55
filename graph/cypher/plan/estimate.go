package plan

import (
	"math"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// Assumptions where no statistics exist.
const (
	equalShare   = 0.1 // share of rows that pass an equality
	dynamicShare = 0.1 // share of nodes with a label that is not known yet
	rangeShare   = 0.3 // share of rows that pass any other condition
	listLength   = 10  // items in a list
	assumedSteps = 5   // relationships beyond the minimum in a variable-length path
)

// maxEstimate is the largest estimate.
const maxEstimate = 1e15

// rounded rounds an estimate to two decimals, for display.
func rounded(rows float64) float64 { return math.Round(100*min(rows, maxEstimate)) / 100 }

// estimate returns about how many rows an operator passes on, given the number of incoming rows and, for an operator
// with an inner pipeline, the number of rows that this returns for each. It is only for display: the planner does not
// use it.
func (t *treeBuilder) estimate(op Op, rows, inner float64) float64 {
	switch o := op.(type) {
	case *AllNodes:
		return rows * t.nodes()
	case *LabelScan:
		return rows * t.label(o.Label)
	case *DynamicScan:
		return rows * t.nodes() * dynamicShare
	case *NodeByID, *RelationshipByID:
		return rows
	case *IndexSieve:
		return rows * o.rows
	case *IndexScan:
		return rows * t.indexed(o)
	case *TypeScan:
		return rows * t.types(o.Types)
	case *TakeRelationship:
		if o.Relationship.Direction == ast.DirectionBoth && !o.LeftKnown && !o.RightKnown {
			return 2 * rows
		}
		return rows
	case *NodeFilter:
		return rows * t.labelled(o.Node)
	case *PropertyFilter:
		return rows * equalShare
	case *Filter:
		return rows * share(o.Expr)
	case *Expand:
		return rows * t.degree(o)
	case *Repeat:
		return rows * t.walks(&o.Expand)
	case *VarExpand:
		return rows * t.walks(&o.Expand)
	default:
		return estimateClause(op, rows, inner)
	}
}

// fileRows is the assumed number of rows in a file.
const fileRows = 1000

func estimateClause(op Op, rows, inner float64) float64 {
	switch o := op.(type) {
	case *Optional:
		return rows * max(1, inner)
	case *Unwind:
		if list, ok := o.Clause.List.(*ast.ListLiteral); ok {
			return rows * float64(len(list.Items))
		}
		return rows * listLength
	case *LoadCSV:
		return rows * fileRows
	case *Aggregate:
		if len(o.Keys) == 0 {
			return 1
		}
		return math.Sqrt(rows)
	case *CountStore:
		return 1
	case *Sort:
		return literal(o.Limit, rows, math.Min)
	case *Limit:
		return literal(o.Count, rows, math.Min)
	case *Skip:
		return literal(o.Count, rows, func(rows, n float64) float64 { return max(rows-n, 0) })
	case *Merge:
		return rows * max(1, inner)
	case *CallSubquery:
		if o.Clause.Returns {
			return rows * inner
		}
	case *Call, *Show:
		return rows * listLength
	}
	return rows
}

// rechecks reports whether a filter only repeats a condition that the preceding index scan has answered.
func (t *treeBuilder) rechecks(op, last Op) bool {
	scan, ok := last.(*IndexScan)
	if !ok {
		return false
	}
	symbol, keys := scan.symbol(), scan.used()
	switch o := op.(type) {
	case *PropertyFilter:
		return o.Symbol == symbol && slices.Contains(keys, o.Test.Key)
	case *Filter:
		b, ok := o.Expr.(*ast.Binary)
		return ok && (t.isKeyOf(b.Left, symbol, keys) || t.isKeyOf(b.Right, symbol, keys))
	}
	return false
}

func (t *treeBuilder) isKeyOf(e ast.Expr, symbol *bind.Symbol, keys []string) bool {
	p, ok := e.(*ast.Property)
	if !ok || !slices.Contains(keys, p.Key.Text) {
		return false
	}
	v, ok := p.Target.(*ast.Variable)
	return ok && t.plan.Query.Refs[v] == symbol
}

// literal combines rows with the value of an integer literal, and ignores other expressions.
func literal(e ast.Expr, rows float64, join func(rows, n float64) float64) float64 {
	if n, ok := e.(*ast.IntegerLiteral); ok {
		return join(rows, float64(n.Value))
	}
	return rows
}

// share estimates the share of rows that pass a condition.
func share(e ast.Expr) float64 {
	b, ok := e.(*ast.Binary)
	if !ok {
		return rangeShare
	}
	switch b.Operator {
	case ast.OpEqual:
		return equalShare
	case ast.OpAnd:
		return share(b.Left) * share(b.Right)
	case ast.OpOr:
		return min(1, share(b.Left)+share(b.Right))
	}
	return rangeShare
}

func (t *treeBuilder) nodes() float64 { return float64(t.graph.Meta().Nodes) }

func (t *treeBuilder) label(name string) float64 {
	return float64(readFact(t.graph, factLabel, name).number)
}

func (t *treeBuilder) types(names []string) float64 {
	n := 0.0
	for _, name := range names {
		n += float64(readFact(t.graph, factType, name).number)
	}
	return n
}

// indexed estimates how many entries one index scan returns.
func (t *treeBuilder) indexed(o *IndexScan) float64 {
	all, entries, distinct := t.covered(o)
	share := func(equal int) float64 { return math.Pow(distinct, -float64(equal)/float64(len(o.Keys))) }
	rows := entries * share(len(o.Equal))
	switch {
	case o.In != nil:
		length := float64(listLength)
		if list, ok := o.In.(*ast.ListLiteral); ok {
			length = float64(len(list.Items))
		}
		return length * entries * share(len(o.Equal)+1)
	case o.StartsWith != nil, o.From != nil, o.To != nil:
		return rows * rangeShare
	case o.Nulls:
		return all
	}
	return rows
}

// covered returns the number of nodes or relationships with the index's label or type, of its entries and of their
// distinct values.
func (t *treeBuilder) covered(o *IndexScan) (all, entries, distinct float64) {
	keys := make([]graph.PropertyKey, 0, len(o.Keys))
	for _, name := range o.Keys {
		if key, ok := t.graph.PropertyKey(name); ok {
			keys = append(keys, key)
		}
	}
	var x *graph.Index
	found := false
	if o.Relationship != nil {
		all = t.types([]string{o.Over})
		typ, known := t.graph.Type(o.Over)
		if x, found = t.graph.RelationshipIndex(typ, keys); !known {
			found = false
		}
	} else {
		all = t.label(o.Over)
		label, known := t.graph.Label(o.Over)
		if x, found = t.graph.NodeIndex(label, keys); !known {
			found = false
		}
	}
	if !found || len(keys) != len(o.Keys) {
		return all, all, max(1, all*equalShare)
	}
	return all, float64(x.Len()), max(1, float64(x.DistinctEstimate()))
}

// labelled estimates the share of all nodes with the labels in a pattern.
func (t *treeBuilder) labelled(node *bind.Node) float64 {
	part := 1.0
	for _, name := range labels(node) {
		part *= min(1, t.label(name)/max(1, t.nodes()))
	}
	return part
}

// degree estimates how many relationships an expansion follows from one node.
func (t *treeBuilder) degree(o *Expand) float64 {
	n := float64(t.graph.Meta().Relationships)
	if names, ok := ast.Disjunction(o.Relationship.Types); ok && len(names) > 0 {
		texts := make([]string, len(names))
		for i, name := range names {
			texts[i] = name.Text
		}
		n = t.types(texts)
	}
	n /= max(1, t.nodes())
	if o.Direction == graph.Both {
		n *= 2
	}
	if o.Into {
		n /= max(1, t.nodes())
	}
	return n
}

// walks estimates how many paths a variable-length pattern has from one node.
func (t *treeBuilder) walks(o *Expand) float64 {
	single := *o
	single.Into = false
	degree, sum := t.degree(&single), 0.0
	least := o.Relationship.Min
	most := min(o.Relationship.Max, least+assumedSteps)
	if o.Relationship.Max < 0 {
		most = least + assumedSteps
	}
	for steps := least; steps <= most && steps >= least; steps++ { // the largest bound wraps around
		sum += math.Pow(degree, float64(steps))
	}
	if o.Into {
		sum /= max(1, t.nodes())
	}
	return sum
}
