package plan

import (
	"math"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// rounded rounds an estimate to two decimals, for display.
func rounded(rows float64) float64 { return math.Round(100*min(rows, maxEstimate)) / 100 }

// estimate returns about how many rows an operator passes on, given the number of incoming rows and, for an operator
// with an inner pipeline, the number of rows that this returns for each. The planner prices steps with the same
// estimates (cost.go).
func (t *treeBuilder) estimate(op Op, rows, inner float64) float64 {
	switch o := op.(type) {
	case *AllNodes:
		t.scannedAll[o.Node.Symbol] = true
		return rows * t.stats.nodes()
	case *LabelScan:
		return rows * t.stats.label(o.Label)
	case *HashJoin:
		if o.Key != nil {
			return t.estimate(o.Scan, rows, inner) * equalShare
		}
		return t.estimate(o.Scan, rows, inner) * t.equalShareOf(o.Node, o.Property)
	case *Choose:
		return rows * inner
	case *DistinctNodes:
		if o.Node == nil {
			return rows * inner
		}
		return rows * min(inner, t.population(side{node: o.Node}))
	case *DynamicScan:
		return rows * t.stats.nodes() * dynamicShare
	case *NodeByID:
		return rows * sought(o.Value, o.List)
	case *RelationshipByID:
		return rows * sought(o.Value, o.List)
	case *TypedIndexScan:
		return rows * o.rows
	case *IndexScan:
		return rows * t.indexed(o)
	case *TypeScan:
		return rows * t.types(o.Types)
	case *TakeRelationship:
		t.arrivals[o.Relationship.Left], t.arrivals[o.Relationship.Right] = sideOf(o.Relationship, false), sideOf(o.Relationship, true)
		if o.Relationship.Direction == ast.DirectionBoth && !o.LeftKnown && !o.RightKnown {
			return 2 * rows
		}
		return rows
	case *NodeFilter:
		return rows * t.labelled(o.Node)
	case *PropertyFilter:
		return rows * t.equalShareOf(t.nodeOf(o.Symbol), o.Test.Key)
	case *Filter:
		return rows * t.share(o.Expr, t.nodeOfVariable)
	case *Expand:
		return rows * t.followed(o)
	case *Repeat:
		return rows * t.followed(&o.Expand)
	case *VarExpand:
		return rows * t.followed(&o.Expand)
	case *PrunedExpand:
		if o.Into {
			return rows * min(t.followed(&o.Expand), 1)
		}
		return rows * min(t.followed(&o.Expand), t.population(sideOf(o.Relationship, !o.Reversed)))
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

// rechecks reports whether a filter only repeats a condition that the preceding look-up has answered.
func (t *treeBuilder) rechecks(op, last Op) bool {
	var symbol *bind.Symbol
	var keys []string
	switch scan := last.(type) {
	case *IndexScan:
		symbol = scan.symbol()
		keys = scan.used()
	case *HashJoin:
		symbol = scan.Node.Symbol
		keys = []string{scan.Property}
	case *NodeByID, *DistinctNodes:
		_, labels := op.(*NodeFilter)
		_, filter := op.(*Filter)
		return labels || filter
	}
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

func sought(id ast.Expr, list bool) float64 {
	if list {
		return lengthOf(id)
	}
	return 1
}

func (t *treeBuilder) nodeOfVariable(v *ast.Variable) *bind.Node {
	if symbol := t.query.Refs[v]; symbol != nil {
		return t.nodeOf(symbol)
	}
	return nil
}

func (t *treeBuilder) types(names []string) float64 {
	n := 0.0
	for _, name := range names {
		n += t.stats.typ(name)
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
		return lengthOf(o.In) * entries * share(o.fixed())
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
		x, found = t.graph.Schema().RelationshipIndex(typ, keys)
		if !known {
			found = false
		}
	} else {
		all = t.stats.label(o.Over)
		label, known := t.graph.Label(o.Over)
		x, found = t.graph.Schema().NodeIndex(label, keys)
		if !known {
			found = false
		}
	}
	if !found || len(keys) != len(o.Keys) {
		return all, all, max(1, all*equalShare)
	}
	return all, float64(x.Len()), max(1, float64(x.DistinctEstimate()))
}

// labelled estimates the share of a node's candidates that have its labels.
func (t *treeBuilder) labelled(node *bind.Node) float64 {
	if s, arrived := t.arrivals[node]; arrived {
		return t.arriving(s)
	}
	if node.Bound {
		return 1
	}
	part := 1.0
	for _, name := range labels(node) {
		part *= min(1, t.stats.label(name)/max(1, t.stats.nodes()))
	}
	return part
}

// followed estimates how many matches a relationship pattern has from one node.
func (t *treeBuilder) followed(o *Expand) float64 {
	from := sideOf(o.Relationship, o.Reversed)
	to := sideOf(o.Relationship, !o.Reversed)
	degree := t.degree(from)
	if t.scannedAll[o.From.Symbol] && t.labelOf(o.From) == "" {
		degree = t.relationships(from, "") / max(1, t.stats.nodes())
	}
	if o.Into {
		return paths(o.Relationship, degree) * t.arriving(to) / t.population(to)
	}
	t.arrivals[o.To] = to
	return paths(o.Relationship, degree)
}
