package plan

import (
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// Node is an operator of a plan as a tree. The root is the last operator. The first child of an operator supplies its
// rows; the others are plans that run inside it.
type Node struct {
	Operator string
	// Details is the rest of the operator's line in the plan's text.
	Details string
	// Identifiers are the names in its rows, sorted. Once a plan has listed maxIdentifiers, they are only the names
	// that the operator itself binds.
	Identifiers []string
	// EstimatedRows is about how many rows it passes on, by the statistics of the graph.
	EstimatedRows float64
	// Measured is true if Rows and Hits were counted, as PROFILE does.
	Measured bool
	// Rows is how many rows it passed on, Hits how often it accessed the graph.
	Rows, Hits uint64
	// Time is how long it ran or waited, without the operators that it called.
	Time     time.Duration
	Children []*Node
}

// maxIdentifiers limits the size of the plan of a query with very many names, as each operator repeats the names of
// those before it.
const maxIdentifiers = 100_000

// Measure returns the counts of an operator in a run.
type Measure func(op Op) (rows, hits uint64, spent time.Duration)

// Tree returns the plan as a tree, with estimates from the statistics of a graph. measure is nil for a plan that was
// not run.
func (p *Plan) Tree(g *graph.Graph, measure Measure, spend Spend) (*Node, error) {
	t := &treeBuilder{budget: budget{spend: spend}, plan: p, graph: g.Untracked(), measure: measure, scannedAll: map[*bind.Symbol]bool{}, arrivals: map[*bind.Node]side{}}
	t.cardinality = cardinality{query: p.Query, stats: &statistics{graph: t.graph, exact: true}}
	root := &Node{Operator: "ProduceResults", Details: strings.Join(p.Query.Columns, ", "), Identifiers: outNames(p.Root.Bound.Out)}
	child := t.union(p.Root, 1, nil)
	root.EstimatedRows = child.EstimatedRows
	if measure != nil {
		root.Measured = true
		root.Rows = child.Rows
	}
	if p.Query.Mode == ast.ModeExplain || len(p.Query.Columns) == 0 { // the query's columns are not those of the plan's rows
		root.Details = strings.Join(root.Identifiers, ", ")
	}
	root.Children = []*Node{child}
	return root, t.err
}

// nodeBytes estimates the size of a Node without its texts, and nameBytes that of each identifier.
const nodeBytes, nameBytes = 200, 16

// spendFor accounts for a node, whose identifiers are shared here, but each written out for a client.
func (t *treeBuilder) spendFor(n *Node) {
	bytes := nodeBytes + len(n.Details)
	for _, name := range n.Identifiers {
		bytes += nameBytes + len(name)
	}
	t.add(bytes)
}

type treeBuilder struct {
	cardinality
	budget
	// scannedAll has the nodes that are any node of the graph, and arrivals the sides at which others were reached.
	scannedAll map[*bind.Symbol]bool
	arrivals   map[*bind.Node]side

	plan    *Plan
	graph   *graph.Graph
	measure Measure
	listed  int // number of identifiers so far
}

// union returns the tree of a union that starts with the given number of rows and names.
func (t *treeBuilder) union(u *Union, rows float64, names []string) *Node {
	if len(u.Parts) == 1 {
		return t.pipeline(u.Parts[0], rows, names)
	}
	n := &Node{Operator: map[bool]string{true: "UnionAll", false: "Union"}[u.Bound.All], Identifiers: outNames(u.Bound.Out)}
	if u.Bound.When != nil {
		n.Operator = "When"
	}
	for _, part := range u.Parts {
		child := t.pipeline(part, rows, names)
		n.EstimatedRows += child.EstimatedRows
		n.Measured = child.Measured
		n.Rows += child.Rows
		n.Children = append(n.Children, child)
	}
	return n
}

func (t *treeBuilder) pipeline(p Pipeline, rows float64, names []string) *Node {
	before := &Node{Operator: "Argument", Identifiers: names, EstimatedRows: rows}
	t.spendFor(before)
	var last Op
	for i, op := range p {
		if isRecheck(op) || t.err != nil {
			continue
		}
		node := t.operator(op, last, before)
		last = op
		if i > 0 || len(names) > 0 {
			node.Children = append([]*Node{before}, node.Children...)
		}
		before = node
	}
	return before
}

func (t *treeBuilder) operator(op, last Op, before *Node) *Node {
	names := before.Identifiers
	if t.listed > maxIdentifiers {
		names = nil
	}
	n := &Node{Identifiers: identifiers(op, last, names)}
	t.listed += len(n.Identifiers)
	n.Operator, n.Details, _ = strings.Cut(op.line(), " ")
	t.spendFor(n)
	inner := 1.0
	for _, part := range innerPlans(op) {
		child := t.union(part, 1, before.Identifiers)
		inner = child.EstimatedRows
		n.Children = append(n.Children, child)
	}
	for _, e := range expressions(op) {
		n.Children = append(n.Children, t.nested(e, before.Identifiers)...)
	}
	n.EstimatedRows = before.EstimatedRows
	if !t.rechecks(op, last) {
		n.EstimatedRows = rounded(t.estimate(op, before.EstimatedRows, inner))
	}
	if t.measure != nil {
		n.Measured = true
		n.Rows, n.Hits, n.Time = t.measure(op)
	}
	return n
}

// nested returns the plans of the patterns and subqueries in an expression.
func (t *treeBuilder) nested(e ast.Node, names []string) []*Node {
	var list []*Node
	t.plan.eachNested(e, func(p Pipeline, u *Union) {
		if u == nil {
			list = append(list, t.pipeline(p, 1, names))
		} else {
			list = append(list, t.union(u, 1, names))
		}
	})
	return list
}

// eachNested visits the plans of the outermost patterns and subqueries in an expression.
func (p *Plan) eachNested(e ast.Node, visit func(Pipeline, *Union)) {
	ast.Walk(e, func(n ast.Node) bool {
		if x, ok := n.(*ast.Subquery); ok {
			if u := p.Subqueries[x]; u != nil {
				visit(nil, u)
			}
			return false
		}
		if x, ok := n.(ast.Expr); ok {
			if ops, ok := p.Patterns[x]; ok {
				visit(ops, nil)
				return false
			}
		}
		return true
	})
}

// innerPlans returns the plans that an operator runs for each of its rows.
func innerPlans(op Op) []*Union {
	one := func(p Pipeline) []*Union { return []*Union{{Parts: []Pipeline{p}}} }
	switch o := op.(type) {
	case *Optional:
		return one(o.Inner)
	case *Repeat:
		if o.Pruned {
			return nonEmpty(o.Body.Ops, o.Backward.Ops)
		}
		return one(o.Body.Ops)
	case *VarExpand:
		return o.Search.inner()
	case *PrunedExpand:
		return o.Search.inner()
	case *ShortestPath:
		return o.Search.inner()
	case *CheckRepetitions:
		return one(o.Check)
	case *SelectPaths:
		return o.inner()
	case *Call:
		var starts []*Union
		for i := 0; o.Prefilter != nil && i < len(o.Prefilter.Starts); i++ {
			starts = append(starts, one(Pipeline{o.Prefilter.Starts[i].Op})...)
		}
		return starts
	case *Merge:
		return one(o.Match)
	case *Foreach:
		return one(o.Body)
	case *DistinctNodes:
		if len(o.Parts) == 1 {
			return one(o.Parts[0])
		}
		return []*Union{{Bound: &bind.Union{Out: []*bind.Symbol{o.Symbol()}}, Parts: o.Parts}}
	case *Choose:
		return append(one(Pipeline{o.Scan}), one(Pipeline{o.Seek})...)
	case *CallSubquery:
		return []*Union{o.Inner}
	}
	return nil
}

// expressions returns the expressions of an operator that may contain patterns and subqueries.
func expressions(op Op) []ast.Node {
	var list []ast.Node
	switch o := op.(type) {
	case *NameLabels:
		for _, label := range o.Labels {
			list = append(list, label.Value)
		}
	case *VarExpand, *PrunedExpand, *Repeat:
		search, _ := searchOf(op)
		for _, test := range search.Elements {
			list = append(list, test.Expr)
		}
	case *ShortestPath:
		for _, e := range o.Judge.exprs() {
			list = append(list, e)
		}
	case *Filter:
		list = append(list, o.Expr)
	case *PropertyFilter:
		list = append(list, o.Test.Value)
	case *Unwind:
		list = append(list, o.Clause.List)
	case *LoadCSV:
		list = append(list, o.Clause.URL)
	case *Foreach:
		list = append(list, o.Clause.List)
	case *Project:
		for _, item := range o.Items {
			list = append(list, item.Expr)
		}
	case *Aggregate:
		for _, item := range o.Keys {
			list = append(list, item.Expr)
		}
		for _, a := range o.Aggregates {
			list = append(list, a.Call)
		}
	case *Sort:
		for _, key := range o.Keys {
			list = append(list, key.Expr)
		}
	}
	return list
}

// identifiers returns the names in the rows after an operator.
func identifiers(op, last Op, before []string) []string {
	var out []string
	switch o := op.(type) {
	case *Project:
		out = itemNames(o.Items)
		if o.partial {
			out = append(out, before...)
		} else if a, ok := last.(*Aggregate); ok { // it only adds what is computed from the aggregates to the keys
			out = append(out, itemNames(a.Keys)...)
		}
	case *Aggregate:
		out = itemNames(o.Keys)
		for _, a := range o.Aggregates {
			out = append(out, ast.String(a.Call))
		}
	default:
		out = append(slices.Clone(before), boundNames(op)...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// startSymbol returns the symbol that a scan or a look-up binds, or nil for any other operator.
func startSymbol(op Op) *bind.Symbol {
	switch o := op.(type) {
	case *AllNodes:
		return o.Node.Symbol
	case *LabelScan:
		return o.Node.Symbol
	case *DynamicScan:
		return o.Node.Symbol
	case *HashJoin:
		return o.Node.Symbol
	case *NodeByID:
		return o.Node.Symbol
	case *Choose:
		return o.Node.Symbol
	case *DistinctNodes:
		return o.Symbol()
	case *TypedIndexScan:
		return o.Scan.symbol()
	case *IndexScan:
		return o.symbol()
	case *RelationshipByID:
		return o.Relationship.Symbol
	case *TypeScan:
		return o.Relationship.Symbol
	}
	return nil
}

// boundNames returns the names that an operator binds.
func boundNames(op Op) []string {
	one := func(s *bind.Symbol) []string { return []string{name(s)} }
	if symbol := startSymbol(op); symbol != nil {
		return one(symbol)
	}
	switch o := op.(type) {
	case *ScanGroups:
		var names []string
		for _, symbol := range o.Symbols() {
			names = append(names, name(symbol))
		}
		return names
	case *PrunedExpand:
		return one(o.To.Symbol)
	case *TakeRelationship:
		return []string{name(o.Relationship.Left.Symbol), name(o.Relationship.Symbol), name(o.Relationship.Right.Symbol)}
	case *Expand:
		return []string{name(o.Relationship.Symbol), name(o.To.Symbol)}
	case *VarExpand:
		return []string{name(o.Relationship.Symbol), name(o.To.Symbol)}
	case *Repeat:
		return one(o.To.Symbol)
	case *ListGroups:
		return outNames(o.lists())
	case *SelectPaths:
		return patternNames(o.Pattern)
	case *TakeList:
		return one(o.To.Symbol)
	case *ShortestPath:
		if !o.Into {
			return []string{name(o.Relationship.Symbol), name(o.To.Symbol)}
		}
		return one(o.Relationship.Symbol)
	case *BuildPath:
		return one(o.Path.Symbol)
	case *Optional:
		return outNames(o.Nulls)
	case *Unwind:
		return one(o.Clause.Out)
	case *LoadCSV:
		return one(o.Clause.Out)
	case *Call:
		return outNames(o.Clause.Out)
	case *Given:
		return outNames(o.Clause.Out)
	case *CallSubquery:
		return outNames(o.Clause.Query.Out)
	case *Show:
		return outNames(o.Clause.Out)
	case *Merge:
		return patternNames(o.Clause.Pattern)
	case *Create:
		return createdNames(o.Clause)
	case *CountStore:
		return []string{"count"}
	}
	return nil
}

func itemNames(items []bind.Item) []string {
	names := make([]string, len(items))
	for i, item := range items {
		names[i] = name(item.Out)
	}
	return names
}

func outNames(symbols []*bind.Symbol) []string {
	names := make([]string, len(symbols))
	for i, s := range symbols {
		names[i] = name(s)
	}
	return names
}

func patternNames(p *bind.Pattern) []string {
	var names []string
	for _, node := range p.Nodes {
		names = append(names, name(node.Symbol))
	}
	for _, r := range p.Relationships {
		names = append(names, name(r.Symbol))
	}
	return names
}

func createdNames(c *bind.Create) []string {
	var names []string
	for _, node := range c.Nodes {
		if node.Out != nil && node.Out.Name != "" {
			names = append(names, node.Out.Name)
		}
	}
	for _, r := range c.Relationships {
		if r.Out != nil && r.Out.Name != "" {
			names = append(names, r.Out.Name)
		}
	}
	return names
}
