package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// sortByIndex makes the pipeline return rows in the order that the projection needs, by scanning an index in order, so
// that no Sort is needed and LIMIT can end the scan early. It returns false if that is not possible.
func (p *planner) sortByIndex(ops Pipeline, c *bind.Project, limited bool) bool {
	if !p.rules.has(RuleIndexOrder) || c.Aggregating || len(c.OrderBy) == 0 {
		return false
	}
	descending := c.OrderBy[0].Descending
	keys := make([]property, 0, len(c.OrderBy))
	for _, key := range c.OrderBy {
		of := p.origin(key.Expr, ops)
		if of.symbol == nil || key.Descending != descending {
			return false
		}
		keys = append(keys, of)
	}
	return p.scanInOrder(ops, keys, orderedScan{order: order(descending), nulls: true, partly: limited})
}

func order(descending bool) Order {
	if descending {
		return Descending
	}
	return Ascending
}

// minOrMax handles a projection that only computes min or max of a property: it makes the row with the smallest or
// largest value come first, and adds a limit of one row.
func (p *planner) minOrMax(ops Pipeline, c *bind.Project) Pipeline {
	if !p.rules.has(RuleIndexEdge) || !c.Aggregating || len(c.Items) > 0 || len(c.Aggregates) != 1 {
		return ops
	}
	of, order := p.extremeOf(c.Aggregates[0], ops)
	if of.symbol == nil || !p.scanInOrder(ops, []property{of}, orderedScan{order: order, partly: true}) {
		return ops
	}
	return append(ops, &Limit{Count: &ast.IntegerLiteral{Value: 1}})
}

// extremeOf returns the property of which an aggregate is the min or max, if any, and the order in which that comes first.
func (p *planner) extremeOf(a bind.Aggregate, ops Pipeline) (property, Order) {
	if len(a.Args) != 1 || a.Function.Name != "min" && a.Function.Name != "max" {
		return property{}, Unordered
	}
	return p.origin(a.Args[0], ops), order(a.Function.Name == "max")
}

// extremes is minOrMax for several such aggregates over one scan. It replaces the scan with a subquery that finds the row of each.
func (p *planner) extremes(ops Pipeline, c *bind.Project) Pipeline {
	if !p.mayOmitWork(RuleIndexEdge) || len(c.Items) > 0 || len(c.Aggregates) < 2 || len(c.Aggregates) > maxAlternatives || len(ops) != 1 || !is[*LabelScan](ops[0]) {
		return ops
	}
	out := []*bind.Symbol{startSymbol(ops[0])}
	u := &Union{Bound: &bind.Union{All: true, Out: out}}
	for i := range c.Aggregates {
		part := p.minOrMax(slices.Clone(ops), &bind.Project{Aggregating: true, Aggregates: c.Aggregates[i : i+1]})
		if len(part) == len(ops) {
			return ops
		}
		u.Parts = append(u.Parts, part)
		u.Bound.Parts = append(u.Bound.Parts, &bind.Part{Out: out})
	}
	return Pipeline{&CallSubquery{Clause: &bind.CallSubquery{Query: u.Bound, Returns: true}, Inner: u}}
}

// origin returns the property of a pattern's symbol that an expression after the pipeline refers to, or a property
// without a symbol.
func (p *planner) origin(e ast.Expr, ops Pipeline) property {
	at := p.read(e, ops)
	for i := len(ops) - 1; i >= 0 && at.symbol != nil; i-- {
		at = p.before(at, itemsOf(ops[i]))
	}
	if at.key == "" {
		return property{}
	}
	return at
}

// itemsOf returns the items of a Project or the keys of an Aggregate.
func itemsOf(op Op) []bind.Item {
	switch o := op.(type) {
	case *Project:
		return o.Items
	case *Aggregate:
		return o.Keys
	}
	return nil
}

// read returns what an expression after the pipeline reads: a property, or the symbol itself, without a key.
func (p *planner) read(e ast.Expr, ops Pipeline) property {
	if slot, shared := p.query.Slots[e]; shared { // already computed by a projection
		for i := len(ops) - 1; i >= 0; i-- {
			for _, item := range itemsOf(ops[i]) {
				if item.Out.Slot == slot {
					return property{symbol: item.Out}
				}
			}
		}
		return property{}
	}
	if v, ok := e.(*ast.Variable); ok {
		return property{symbol: p.ref(v)}
	}
	symbol, key := p.propertyOf(e)
	return property{symbol, key}
}

// before returns what a property or symbol was before a projection.
func (p *planner) before(at property, items []bind.Item) property {
	for _, item := range items {
		if item.Out != at.symbol {
			continue
		}
		was := p.read(item.Expr, nil)
		switch {
		case at.key == "":
			return was
		case was.key == "":
			return property{was.symbol, at.key}
		}
		return property{}
	}
	return at
}

// orderedScan says how an index is scanned in order.
type orderedScan struct {
	order  Order
	nulls  bool // include rows without the property
	partly bool // only the first rows are needed
}

// scanInOrder makes the pipeline start with an index scan in the order of the given properties, all of the same symbol.
// It returns false if that is not possible, or if the rows would not keep this order.
func (p *planner) scanInOrder(ops Pipeline, keys []property, how orderedScan) bool {
	at := p.firstScan(ops)
	if at < 0 || slices.ContainsFunc(ops[at+1:], func(op Op) bool { return reorders(op) && !(p.mayOmitWork(RuleIndexOrder) && streams(op)) }) {
		return false
	}
	var names []string
	for _, key := range keys {
		if key.symbol != keys[0].symbol {
			return false
		}
		names = append(names, key.key)
	}
	var whole *IndexScan
	switch first := ops[at].(type) {
	case *IndexScan:
		if first.symbol() != keys[0].symbol || !first.ordersAll() || !slices.Equal(first.Keys[len(first.Equal):], without(names, first.Keys[:len(first.Equal)])) {
			return false
		}
		// an earlier ORDER BY may have asked for them
		first.Order = how.order
		first.Nulls = first.Nulls && how.nulls
		return true
	case *LabelScan:
		if first.Hinted {
			return false
		}
		whole = p.wholeIndex(ofNode(first.Node), first.Label, names, how.nulls)
	case *TypeScan:
		if first.Hinted {
			return false
		}
		whole = p.wholeTypeIndex(first.Relationship, first.Types, names, how.nulls)
	case *AllNodes:
		if e := followed(ops[at:], first); e != nil && how.partly {
			if whole = p.wholeTypeIndex(e.Relationship, typeNames(e.Relationship), names, how.nulls); whole != nil && whole.symbol() == keys[0].symbol {
				ops[at+1] = &TakeRelationship{Relationship: e.Relationship}
			}
		}
	}
	if whole == nil || whole.symbol() != keys[0].symbol || !how.partly && filters(ops) {
		return false
	}
	whole.Order = how.order
	ops[at] = whole
	return true
}

// firstScan returns the place of the first operator that may make several rows of one, or -1.
func (p *planner) firstScan(ops Pipeline) int {
	return slices.IndexFunc(ops, func(op Op) bool { return !is[*Filter](op) && !is[*Project](op) })
}

// followed returns the relationship pattern that the pipeline starts with if it scans all nodes first, or nil.
func followed(ops Pipeline, from *AllNodes) *Expand {
	if len(ops) < 2 {
		return nil
	}
	e, ok := ops[1].(*Expand)
	if !ok || e.Into || e.From != from.Node || len(e.Unique) > 0 {
		return nil
	}
	return e
}

func typeNames(r *bind.Relationship) (list []string) {
	names, _ := ast.Disjunction(r.Types)
	for _, name := range names {
		list = append(list, name.Text)
	}
	return list
}

func (p *planner) wholeTypeIndex(r *bind.Relationship, types, names []string, nulls bool) *IndexScan {
	if len(types) != 1 || !p.rules.has(RuleRelationshipIndex) {
		return nil
	}
	return p.wholeIndex(ofRelationship(r), types[0], names, nulls)
}

// without returns the names that are not in fixed.
func without(names, fixed []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(fixed, name) })
}

// wholeIndex returns the scan of a whole index on exactly these properties. An index does not contain what lacks one of
// them; such rows can only be added if the index has a single property.
func (p *planner) wholeIndex(x indexed, over string, names []string, nulls bool) *IndexScan {
	for _, d := range p.stats.indexes(x.entity(), over) {
		if d.Kind != graph.RangeIndex || !slices.Equal(d.Properties, names) {
			continue
		}
		op := &IndexScan{Node: x.node, Relationship: x.relationship, Over: over, Keys: d.Properties}
		for _, name := range names {
			if !p.present[property{x.symbol, name}] && !p.requiredByConstraint(x, over, name) {
				op.Nulls = nulls
			}
		}
		if !op.Nulls || len(names) == 1 {
			return op
		}
	}
	return nil
}

// reorders reports whether an operator may change the order of rows.
func reorders(op Op) bool {
	switch op.(type) {
	case *AllNodes, *LabelScan, *NodeByID, *RelationshipByID, *TypeScan, *IndexScan, *CheckNode, *NodeFilter, *PropertyFilter, *Filter,
		*TakeRelationship, *Expand, *VarExpand, *TakeList, *ShortestPath, *BuildPath, *Optional, *Unwind, *Project, *Distinct,
		*Recheck, *HashJoin, *DistinctNodes, *PrunedExpand, *Choose, *Cutoff:
		return false
	}
	return true
}

// filters reports whether the pipeline has conditions. They may leave so few rows that sorting them is cheaper than
// scanning in order.
func filters(ops Pipeline) bool {
	return slices.ContainsFunc(ops, func(op Op) bool {
		switch op.(type) {
		case *Filter, *PropertyFilter:
			return true
		}
		return false
	})
}
