package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// Cutoff stands where the first key of the next TopK becomes known. It drops a row once enough rows with a better key have
// reached the TopK, so that only these and their ties are sorted.
type Cutoff struct {
	Symbol     *bind.Symbol
	Key        string
	Descending bool
	// Grouped is true if an Aggregate lies between: then its groups count instead of rows.
	Grouped bool
	// Ends is true if the operator before it scans indexes in the order of the key. The first dropped row then ends a scan.
	Ends bool
}

func (o *Cutoff) line() string {
	line := "Cutoff " + name(o.Symbol) + "." + o.Key
	if o.Descending {
		line += " DESC"
	}
	if o.Ends {
		line += " ends the scan"
	}
	return line
}

// mayOmitWork reports whether a rule may spare rows some work, or do it later.
func (p *planner) mayOmitWork(rule Rules) bool {
	return p.rules.has(rule) && p.refinements.has(RuleOmitWork) && !p.query.Volatile && !p.query.Projections && !p.query.InTransactions && !p.query.LoadsFiles
}

// streams reports whether an operator passes on all that it makes of a row before it takes the next, and has no effects. It so
// keeps the order of its rows.
func streams(op Op) bool {
	switch o := op.(type) {
	case *TypedIndexScan, *Repeat, *ListGroups, *CheckRepetitions, *SelectPaths, *CountBranches, *CountDegree, *CountEnds:
		return true
	case *CallSubquery:
		return !o.Clause.Writes && o.Clause.Transactions == nil
	}
	return !reorders(op)
}

// cutoff adds a Cutoff to a pipeline whose rows go to a TopK, where that saves work.
func (p *planner) cutoff(ops Pipeline, keys []bind.SortKey) Pipeline {
	of := p.origin(keys[0].Expr, ops)
	if of.symbol == nil || !p.mayOmitWork(RuleTopK) {
		return ops
	}
	at := slices.IndexFunc(ops, func(op Op) bool { return finds(op, of.symbol) })
	if at < 0 || slices.ContainsFunc(ops[at:], func(op Op) bool { return !streams(op) && !is[*Aggregate](op) }) || at > 0 && is[*ReadColumns](ops[at-1]) {
		return ops
	}
	cut := &Cutoff{Symbol: of.symbol, Key: of.key, Descending: keys[0].Descending}
	ordered := p.inOrderOf(ops[at], of.key, order(cut.Descending))
	if first := slices.IndexFunc(ops[at:], is[*Aggregate]); first >= 0 {
		scan, _ := ordered.(*IndexScan)
		once := at == p.firstScan(ops) && !is[*Expand](ops[at]) && !is[*TakeRelationship](ops[at])
		cut.Grouped = true
		if !p.mayCutGroups(ops[at+first:], keys, of.symbol, once, once && scan != nil && scan.ordersAll()) {
			return ops
		}
	}
	if ordered != nil {
		ops[at] = ordered
		cut.Ends = true
		return slices.Insert(ops, at+1, Op(cut))
	}
	for at++; at < len(ops) && onlyChecks(ops[at]); at++ {
	}
	if !slices.ContainsFunc(ops[at:], func(op Op) bool { return !onlyChecks(op) && !is[*Project](op) && !is[*Aggregate](op) }) {
		return ops
	}
	return slices.Insert(ops, at, Op(cut))
}

func is[T Op](op Op) bool { _, ok := op.(T); return ok }

// finds reports whether an operator gives a symbol a node or a relationship.
func finds(op Op, symbol *bind.Symbol) bool {
	switch o := op.(type) {
	case *Expand:
		return o.Relationship.Symbol == symbol || !o.Into && o.To.Symbol == symbol
	case *TakeRelationship:
		return !o.LeftKnown && o.Relationship.Left.Symbol == symbol || !o.RightKnown && o.Relationship.Right.Symbol == symbol
	}
	return startSymbol(op) == symbol
}

// onlyChecks reports whether an operator is a cheap test of a row.
func onlyChecks(op Op) bool {
	switch o := op.(type) {
	case *NodeFilter, *PropertyFilter, *Recheck:
		return true
	case *Filter:
		return !searches(o.Expr)
	case *Expand:
		return o.Into
	}
	return false
}

// mayCutGroups reports whether a Cutoff may precede the operators from an Aggregate to a TopK. entity has the first sort key. once
// says that the Cutoff sees each entity only once, and inOrder that it sees all rows in the order of that key.
//
// An Aggregate passes nothing on until its input ends, so the Cutoff cannot count the rows at the TopK. It counts groups instead, and
// drops a row once enough groups have a better key. That leaves the result unchanged under two conditions:
//
//   - Every counted group gives the TopK a row. A filter after the Aggregate could remove the better groups, and the dropped rows
//     would then be missing.
//   - No expression fails because a group is incomplete. A group may get its first rows before the better groups appear, and lose
//     the others. It is never returned, but what follows the Aggregate is still evaluated for it.
//
// Take this query, with rows that arrive for the teams b, a, a and b:
//
//	MATCH (p:Person)-->(t:Team) RETURN t.name, 1 / (count(*) - 1) ORDER BY t.name LIMIT 1
//
// The second row of b would be dropped, since a is better. The count of b stays 1, and the division fails although b has two members.
// So expressions that can fail are allowed only if no group can be incomplete: each entity is seen once and is a grouping key, or the
// rows come in order, so that all rows of one key pass or none does.
func (p *planner) mayCutGroups(ops Pipeline, keys []bind.SortKey, entity *bind.Symbol, once, inOrder bool) bool {
	mayFail := func(e ast.Expr) bool { _, computed := p.query.Slots[e]; return !computed && !p.isTotal(e) }
	total := !slices.ContainsFunc(keys, func(key bind.SortKey) bool { return mayFail(key.Expr) })
	byEntity, aggregates := true, 0
	for _, op := range ops {
		switch o := op.(type) {
		case *Aggregate:
			byEntity = byEntity && p.hasVariable(o.Keys, entity)
			aggregates++
		case *Project:
			total = total && !slices.ContainsFunc(itemExprs(o.Items), mayFail)
		default:
			total = false
			if !is[*Optional](op) && !givesOneRow(op) {
				return false
			}
		}
	}
	return once && byEntity || aggregates == 1 && (inOrder || total)
}

// hasVariable reports whether one of the items is the variable of a symbol, under any name.
func (p *planner) hasVariable(items []bind.Item, symbol *bind.Symbol) bool {
	return slices.ContainsFunc(items, func(item bind.Item) bool { of := p.symbolOf(item.Expr); return of != nil && of.Slot == symbol.Slot })
}

// inOrderOf returns a start that finds the same as another, but scans indexes in the order of a key; or nil. It may scan several
// parts one after another.
func (p *planner) inOrderOf(start Op, key string, wanted Order) Op {
	var scan *IndexScan
	switch o := start.(type) {
	case *IndexScan:
		if o.sortedBy() == key && (o.Order == Unordered || o.Order == wanted) {
			scan = new(*o)
		}
	case *LabelScan:
		if !o.Hinted {
			scan = p.wholeIndexFrom(ofNode(o.Node), o.Label, key)
		}
	case *TypeScan:
		if !o.Hinted && len(o.Types) == 1 && p.rules.has(RuleRelationshipIndex) {
			scan = p.wholeIndexFrom(ofRelationship(o.Relationship), o.Types[0], key)
		}
	case *DistinctNodes:
		union := &DistinctNodes{Node: o.Node, Relationship: o.Relationship}
		for _, part := range o.Parts {
			ordered := p.inOrderOf(part[0], key, wanted)
			if len(part) > 1 || ordered == nil {
				return nil
			}
			union.Parts = append(union.Parts, Pipeline{ordered})
		}
		return union
	}
	if scan == nil || !p.rules.has(RuleIndexOrder) {
		return nil
	}
	scan.Order = wanted
	return scan
}

// sortedBy returns the property by which a scan can be ordered, with In for each value alone; or "".
func (o *IndexScan) sortedBy() string {
	fixed := o.fixed()
	if fixed == len(o.Keys) {
		return ""
	}
	return o.Keys[fixed]
}

// ordersAll reports whether a scan with an Order gives all its rows in that order. Otherwise only a Cutoff can use it.
func (o *IndexScan) ordersAll() bool { return o.In == nil && !o.IfComplete }

// wholeIndexFrom is wholeIndex for any index whose first property is a key.
func (p *planner) wholeIndexFrom(x indexed, over, key string) *IndexScan {
	for _, d := range p.stats.indexes(x.entity(), over) {
		if d.Kind == graph.RangeIndex && d.Properties[0] == key {
			if scan := p.wholeIndex(x, over, d.Properties, true); scan != nil {
				return scan
			}
		}
	}
	return nil
}
