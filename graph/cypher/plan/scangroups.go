package plan

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// ScanGroups scans for a node, or a relationship with its nodes, when the query reads no more of them than labels, the type and one
// property of the relationship. Matches that agree in these are a group, which it finds by ids and not by names. It passes on the
// first match of each group, with their number as its weight. So the operators up to the aggregation run once for each group.
type ScanGroups struct {
	// Expand has only From if the pattern has no relationship. The labels of its nodes are checked by the operators that follow.
	Expand
	// Label, unless it is "", is that by which From is scanned for. Otherwise all nodes are scanned, or the relationships.
	Label string
	// ByFrom and ByTo say whose labels tell groups apart. Property is "" for none.
	ByFrom, ByTo bool
	Property     string
	// Exists is true if the numbers are not needed.
	Exists bool
}

func (o *ScanGroups) line() string {
	text := "ScanGroups " + name(o.From.Symbol)
	by := []string{}
	if o.ByFrom {
		by = append(by, "labels("+name(o.From.Symbol)+")")
	}
	if o.Relationship != nil {
		text = o.text("ScanGroups")
		by = append(by, "type("+name(o.Relationship.Symbol)+")")
	}
	if o.Property != "" {
		by = append(by, name(o.Relationship.Symbol)+"."+o.Property)
	}
	if o.ByTo {
		by = append(by, "labels("+name(o.To.Symbol)+")")
	}
	if o.Label != "" {
		text += " from :" + o.Label
	}
	return text + " by " + strings.Join(by, ", ")
}

// Symbols returns those that the operator binds.
func (o *ScanGroups) Symbols() []*bind.Symbol {
	if o.Relationship == nil {
		return []*bind.Symbol{o.From.Symbol}
	}
	return []*bind.Symbol{o.From.Symbol, o.Relationship.Symbol, o.To.Symbol}
}

// scanGroups returns the operators that replace a query graph's plan if it begins with a whole scan; nil if none can.
func (q *queryGraph) scanGroups(p *planner, planned Pipeline, later []bind.Clause) Pipeline {
	if !p.refinements.has(RuleScanGroups) || !p.mayOmitWork(RulePushAggregates) || p.query.Writes || q.preceded || q.wanted != nil || len(q.parts) > 1 || !isBareHop(q.pattern) {
		return nil
	}
	scan := groupedScanFor(q.pattern, planned[0])
	where := q.parts[0].where
	// Of several conditions, each may keep a row from the error of another.
	if scan == nil || len(where) > 1 && slices.ContainsFunc(where, not(p.isTotalCondition)) || slices.ContainsFunc(where, bind.HasGuard) {
		return nil
	}
	reads := groupReads{planner: p, scan: scan}
	reads.add(where...)
	consumer := reads.upToConsumer(later)
	if consumer == nil || reads.other || !reads.grouped || p.isSmall() {
		return nil
	}
	scan.Exists = ignoresDuplicates(consumer)
	if scan.mayUseIndex(p.stats, consumer) {
		return nil
	}
	delete(p.weights, consumer)
	ops := Pipeline{scan}
	for _, node := range q.pattern.Nodes {
		implied := node == scan.From && plainLabels(node) && slices.Equal(labels(node), []string{scan.Label})
		if len(node.Labels) > 0 && !implied {
			reads.noteNames(node.Symbol)
			ops = append(ops, &NodeFilter{node})
		}
	}
	for _, e := range where {
		ops = filtered(ops, e)
	}
	return ops
}

// isBareHop reports whether a pattern is one new node, or one relationship between two, with no more than labels and types.
func isBareHop(pattern *bind.Pattern) bool {
	if !reorderable(pattern) || len(pattern.Paths) != 1 || pattern.Paths[0].Symbol != nil || len(conditionsOf(pattern, nil)) > 0 ||
		len(pattern.Nodes) > 2 || len(pattern.Relationships) != len(pattern.Nodes)-1 {
		return false
	}
	return !slices.ContainsFunc(pattern.Nodes, func(n *bind.Node) bool { return n.Bound }) &&
		!slices.ContainsFunc(pattern.Relationships, func(r *bind.Relationship) bool { return r.Variable || !plainTypes(r) })
}

// groupedScanFor returns the ScanGroups that reads no more than a plan with a given start, or nil.
func groupedScanFor(pattern *bind.Pattern, start Op) *ScanGroups {
	scan := &ScanGroups{Expand: Expand{From: pattern.Nodes[0]}}
	switch o := start.(type) {
	case *LabelScan:
		scan.From = o.Node
		scan.Label = o.Label
	case *AllNodes, *TypeScan:
	default:
		return nil
	}
	for _, r := range pattern.Relationships {
		scan.Expand = Expand{Relationship: r, From: scan.From, To: r.Right, Direction: directionFrom(r, scan.From), Reversed: scan.From != r.Left}
		if scan.Reversed {
			scan.To = r.Left
		}
	}
	return scan
}

// mayUseIndex reports whether an index has the property, and may give its order or its extremes without a whole scan.
func (o *ScanGroups) mayUseIndex(stats *statistics, consumer *bind.Project) bool {
	if o.Property == "" || !o.Exists || consumer.Limit == nil && (len(consumer.Aggregates) == 0 || consumer.Aggregates[0].Distinct) {
		return false
	}
	return slices.ContainsFunc(typeNames(o.Relationship), func(name string) bool {
		return slices.ContainsFunc(stats.indexes(graph.RelationshipEntity, name), func(d graph.IndexDefinition) bool { return slices.Contains(d.Properties, o.Property) })
	})
}

// groupReads notes in a ScanGroups what expressions read of its matches.
type groupReads struct {
	*planner
	scan *ScanGroups
	// grouped is set once they read labels, the type or the property, and other once they read anything else.
	grouped, other bool
}

// upToConsumer adds the expressions of clauses up to a projection that counts rows or ignores their number, and returns that; or nil.
func (g *groupReads) upToConsumer(later []bind.Clause) *bind.Project {
	for _, clause := range later[:min(len(later), maxPulled)] {
		if unwind, ok := clause.(*bind.Unwind); ok {
			g.add(unwind.List)
			continue
		}
		c, projects := clause.(*bind.Project)
		switch {
		case !projects:
			return nil
		case c.Aggregating || c.Distinct:
			g.addConsumer(c)
			return c
		case c.Returns || len(c.OrderBy) > 0 || c.Skip != nil || c.Limit != nil:
			return nil
		}
		for _, item := range c.Items {
			if g.passedOn(item) == nil {
				g.add(item.Expr)
			}
		}
		g.add(c.Where)
	}
	return nil
}

func (g *groupReads) addConsumer(c *bind.Project) {
	g.add(itemExprs(c.Items)...)
	g.add(c.Where)
	for _, key := range c.OrderBy {
		g.add(key.Expr)
	}
	for _, a := range c.Aggregates {
		switch weight := weightOf(a); {
		case weight == WeightRepeat: // its result may depend on the order of the rows
			g.other = true
		case weight != WeightCount || !isVariable(a.Args[0]):
			g.add(a.Args...)
		}
	}
	g.other = g.other || slices.ContainsFunc(slices.Concat(c.Out, c.Kept), g.isScanned)
}

func (g *groupReads) add(list ...ast.Expr) {
	for _, e := range list {
		if e != nil {
			g.other = g.other || searches(e)
			ast.Walk(e, g.see)
		}
	}
}

// see notes what one part of an expression reads, and reports whether its own parts must be looked at.
func (g *groupReads) see(n ast.Node) bool {
	if e, ok := n.(ast.Expr); ok {
		if _, computed := g.query.Slots[e]; computed && !isVariable(e) {
			return false
		}
	}
	switch x := n.(type) {
	case *ast.FunctionCall:
		if args := argumentsOf(x, "labels", "type"); len(args) == 1 && g.isScanned(g.symbolOf(args[0])) {
			g.noteNames(g.symbolOf(args[0]))
			return false
		}
	case *ast.LabelTest:
		if g.isScanned(g.symbolOf(x.Target)) && len(ast.DynamicLabels(x.Labels)) == 0 {
			g.noteNames(g.symbolOf(x.Target))
			return false
		}
	case *ast.Property:
		of := g.symbolOf(x.Target)
		r := g.scan.Relationship
		if of != nil && r != nil && of.Slot == r.Symbol.Slot && x.Key.Text != "" && (g.scan.Property == "" || g.scan.Property == x.Key.Text) {
			g.scan.Property = x.Key.Text
			g.grouped = true
			return false
		}
	case *ast.Variable:
		g.other = g.other || g.isScanned(g.query.Refs[x])
	case *ast.MapProjection:
		g.other = true
	}
	return true
}

func (g *groupReads) isScanned(symbol *bind.Symbol) bool {
	return symbol != nil && slices.ContainsFunc(g.scan.Symbols(), func(own *bind.Symbol) bool { return own.Slot == symbol.Slot })
}

// noteNames notes that the labels or the type of a scanned symbol are read.
func (g *groupReads) noteNames(symbol *bind.Symbol) {
	g.grouped = true
	g.scan.ByFrom = g.scan.ByFrom || symbol.Slot == g.scan.From.Symbol.Slot
	g.scan.ByTo = g.scan.ByTo || g.scan.To != nil && symbol.Slot == g.scan.To.Symbol.Slot
}
