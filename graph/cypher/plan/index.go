package plan

import (
	"math"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// Order is the order in which an index is scanned, where it matters.
type Order uint8

// The orders.
const (
	Unordered Order = iota
	Ascending
	Descending
)

// IndexScan finds nodes or relationships by an index: those whose first properties equal given values, and whose next
// one is in a list, starts with a prefix or is in a range. If the graph lacks the index, it scans the whole label or
// type in the same order.
type IndexScan struct {
	// Either Node or Relationship is set.
	Node         *bind.Node
	Relationship *bind.Relationship
	// Over is the label or type, Keys are the properties of the index.
	Over string
	Keys []string
	// Equal holds the values of the first properties. At most one of In, StartsWith and the bounds is set.
	Equal []ast.Expr
	In    ast.Expr
	// InFrom and InTo are bounds on the property of In, or nil. Values outside of them are not sought.
	InFrom, InTo *Bound
	StartsWith   ast.Expr
	From, To     *Bound
	Order        Order
	// Nulls also returns those without the property, at their place in the order. The index then has a single property.
	Nulls bool
	// IfComplete is true if a match may lack one of the later properties. The run uses the index only if it has all nodes with the
	// label, and otherwise scans them, in no order. Equal is not empty.
	IfComplete bool
	// Rivals are seeks that may replace this one. The run takes the most selective for each row, since the statement fills the indexes.
	Rivals []*IndexScan
	// Narrowers are scans of other indexes, without In, that also find every match. If one finds far less, the run skips all else.
	Narrowers []*IndexScan
	// Reaching is a narrower too: the scan or seek of another node of the pattern, and the expansions from there to this one. It may be nil.
	Reaching Pipeline
}

// Bound is the lower or upper bound of a range.
type Bound struct {
	Value     ast.Expr
	Inclusive bool
	// Also is another bound on the same side, or nil. The run takes the tighter one.
	Also *Bound
}

// symbol returns the symbol that the scan binds.
func (o *IndexScan) symbol() *bind.Symbol {
	if o.Relationship != nil {
		return o.Relationship.Symbol
	}
	return o.Node.Symbol
}

// fixed returns how many properties have one value in each seek.
func (o *IndexScan) fixed() int {
	if o.In == nil {
		return len(o.Equal)
	}
	return len(o.Equal) + 1
}

// used returns the properties that restrict the scan.
func (o *IndexScan) used() []string {
	if o.StartsWith != nil || o.From != nil || o.To != nil {
		return o.Keys[:o.fixed()+1]
	}
	return o.Keys[:o.fixed()]
}

// indexed is a node or relationship of a pattern that an index may find.
type indexed struct {
	node         *bind.Node
	relationship *bind.Relationship
	symbol       *bind.Symbol
}

func ofNode(n *bind.Node) indexed { return indexed{node: n, symbol: n.Symbol} }

func ofRelationship(r *bind.Relationship) indexed { return indexed{relationship: r, symbol: r.Symbol} }

func (x indexed) entity() graph.EntityKind {
	if x.relationship != nil {
		return graph.RelationshipEntity
	}
	return graph.NodeEntity
}

// Assumptions about parts of an index without statistics.
const (
	inFactor    = 4 // values in a list
	prefixShare = 0.25
	spanShare   = 1.0 / 3
	// existsFactor is the cost of scanning an index relative to scanning the label.
	existsFactor = 1.25
)

// smallCost makes an index win over the scan of a label that is small or empty.
const smallCost = 0.5

// index returns the best use of an index on a label or type, and the estimated number of results; count is the number
// of nodes or relationships with the label or type.
func (o *ordering) index(x indexed, over string, count float64) (Op, float64) {
	var best Op
	cost, usable := 0.0, 0
	all := o.stats.indexes(x.entity(), over)
	for _, d := range all {
		op, rows := o.use(x, d)
		if op != nil {
			usable++
		}
		switch {
		case op == nil || outdone(op, all):
		case scansWhole(op) && existsFactor*rows >= count:
		case best == nil || rows < cost:
			best, cost = op, rows
		}
	}
	if best == nil {
		return nil, 0
	}
	if scan, ok := best.(*IndexScan); ok && usable > 1 {
		scan.Narrowers = o.narrowers(x, scan, all)
	}
	if x.relationship != nil { // a node's labels are considered together
		best = o.safestSeek(best, x, over)
	}
	return best, min(cost, max(count-smallCost, 0)-smallCost)
}

// narrowers returns the IndexScan.Narrowers of a scan. A query that writes has none, as its indexes may change during the scan.
func (o *ordering) narrowers(x indexed, scan *IndexScan, all []graph.IndexDefinition) (list []*IndexScan) {
	if o.query.Writes || !o.mayOmitWork(RuleIndexRange) {
		return nil
	}
	unused := func(key string) bool { return !slices.Contains(scan.used(), key) }
	for _, d := range all {
		if d.Kind != graph.RangeIndex || len(list) == maxRivals {
			continue
		}
		if other, _ := o.indexUse(x, d); other != nil && other.In == nil && !other.IfComplete && slices.ContainsFunc(other.used(), unused) {
			list = append(list, other)
		}
	}
	return list
}

// use returns how one index finds the candidates, and about how many; nil if it cannot.
func (o *ordering) use(x indexed, d graph.IndexDefinition) (Op, float64) {
	if d.Kind != graph.RangeIndex {
		return o.typedIndexUse(x, d)
	}
	if op, rows := o.indexUse(x, d); op != nil {
		return op, rows
	}
	return nil, 0
}

func scansWhole(op Op) bool {
	scan, ok := op.(*IndexScan)
	return ok && len(scan.used()) == 0
}

// indexUse returns the scan of one range index that answers the most conditions. It is nil if the index answers none, or if
// it may miss results: an index does not contain what lacks one of its properties.
func (o *ordering) indexUse(x indexed, d graph.IndexDefinition) (*IndexScan, float64) {
	op := &IndexScan{Node: x.node, Relationship: x.relationship, Over: d.LabelsOrTypes[0], Keys: d.Properties}
	for _, key := range d.Properties {
		value := o.equal(x.symbol, key)
		if value == nil || !o.rules.has(RuleIndexSeek) {
			break
		}
		op.Equal = append(op.Equal, value)
	}
	if len(op.Equal) < len(op.Keys) {
		o.narrow(op, op.Keys[len(op.Equal)])
		if len(op.Keys) > 1 && !o.rules.has(RuleIndexComposite) {
			return nil, 0
		}
	}
	used := len(op.used())
	if used == 0 && (!o.rules.has(RuleIndexExists) || !o.rejectsNull(x.symbol, op.Keys[0])) {
		return nil, 0
	}
	for _, key := range op.Keys[used:] {
		if !o.surelyHas(x, op.Over, key) {
			op.IfComplete = true
		}
	}
	oneValue := len(op.Equal) > 0 && !o.draws(op.Equal[0])
	if op.IfComplete && (x.node == nil || !oneValue || !o.stats.isComplete(d)) {
		return nil, 0
	}
	return op, o.found(op, d)
}

// narrow finds a condition on the property after those that equal values.
func (o *ordering) narrow(op *IndexScan, key string) {
	symbol := op.symbol()
	if list := o.in(symbol, key); list != nil && o.rules.has(RuleIndexIn) {
		op.In = list
		if o.rules.has(RuleIndexRange) {
			op.InFrom, op.InTo = o.bounds(symbol, key)
		}
		return
	}
	o.narrowRange(op, key)
}

func (o *ordering) narrowRange(op *IndexScan, key string) {
	symbol := op.symbol()
	if text := o.operand(symbol, key, ast.OpStartsWith); text != nil && o.rules.has(RuleIndexPrefix) {
		op.StartsWith = text
		return
	}
	if o.rules.has(RuleIndexRange) {
		op.From, op.To = o.bounds(symbol, key)
	}
}

// found estimates how many entries a scan returns.
func (o *ordering) found(op *IndexScan, d graph.IndexDefinition) float64 {
	entries, distinct := o.stats.indexSize(d)
	share := func(equal int) float64 { return math.Pow(distinct, -float64(equal)/float64(len(op.Keys))) }
	rows := entries * share(len(op.Equal))
	switch {
	case op.In != nil:
		return min(rows, inFactor*entries*share(op.fixed()))
	case op.StartsWith != nil:
		return rows * prefixShare
	case op.From != nil || op.To != nil:
		return rows * spanShare
	}
	return rows
}

// equal returns a known value that a property must equal, or nil.
func (o *ordering) equal(symbol *bind.Symbol, key string) ast.Expr {
	for _, c := range o.filters {
		if c.test != nil && c.test.Symbol == symbol && c.test.Test.Key == key && o.computable(c.test.Test.Value) {
			return c.test.Test.Value
		}
		if b, ok := c.expr.(*ast.Binary); ok && b.Operator == ast.OpEqual {
			if o.isProperty(b.Left, symbol, key) && o.computable(b.Right) {
				return b.Right
			}
			if o.isProperty(b.Right, symbol, key) && o.computable(b.Left) {
				return b.Left
			}
		}
	}
	return nil
}

func (o *ordering) in(symbol *bind.Symbol, key string) ast.Expr {
	return o.operand(symbol, key, ast.OpIn)
}

// operand returns the known right side of an operator whose left side is the property, or nil.
func (o *ordering) operand(symbol *bind.Symbol, key string, operator ast.Operator) ast.Expr {
	for _, c := range o.filters {
		if b, ok := c.expr.(*ast.Binary); ok && b.Operator == operator && o.isProperty(b.Left, symbol, key) && o.computable(b.Right) {
			return b.Right
		}
	}
	return nil
}

func (o *ordering) isProperty(e ast.Expr, symbol *bind.Symbol, key string) bool {
	of, found := o.propertyOf(e)
	return of == symbol && found == key
}

// propertyOf returns the symbol and the key of a property, or nil for any other expression.
func (p *planner) propertyOf(e ast.Expr) (*bind.Symbol, string) {
	if x, ok := e.(*ast.Property); ok {
		if v, ok := x.Target.(*ast.Variable); ok {
			return p.ref(v), x.Key.Text
		}
	}
	return nil, ""
}

// surelyHas reports whether every match has a property, because of a condition or a constraint.
func (o *ordering) surelyHas(x indexed, over, key string) bool {
	return o.rejectsNull(x.symbol, key) || o.requiredByConstraint(x, over, key)
}

// requiredByConstraint reports whether a constraint guarantees that everything the query reads has a property. A query
// that writes may see data that do not satisfy the constraint yet.
func (p *planner) requiredByConstraint(x indexed, over, key string) bool {
	return !p.query.Writes && slices.Contains(p.stats.required(x.entity(), over), key)
}

// rejectsNull reports whether a condition can only be true if the property exists.
func (o *ordering) rejectsNull(symbol *bind.Symbol, key string) bool {
	return slices.ContainsFunc(o.filters, func(c *condition) bool {
		return slices.Contains(o.requires(c), property{symbol, key})
	})
}

// property is a property of a symbol.
type property struct {
	symbol *bind.Symbol
	key    string
}

// requires returns the properties that must exist for a condition to be true.
func (o *ordering) requires(c *condition) (list []property) {
	if c.test != nil {
		return []property{{c.test.Symbol, c.test.Test.Key}}
	}
	add := func(e ast.Expr) {
		if symbol, key := o.propertyOf(e); symbol != nil {
			list = append(list, property{symbol, key})
		}
	}
	switch e := c.expr.(type) {
	case *ast.IsNull:
		if e.Negated {
			add(e.Operand)
		}
	case *ast.Binary:
		switch {
		case e.Operator.Compares():
			add(e.Left)
			add(e.Right)
		case e.Operator == ast.OpIn, e.Operator == ast.OpStartsWith, e.Operator == ast.OpEndsWith, e.Operator == ast.OpContains,
			e.Operator == ast.OpMatches:
			add(e.Left)
		}
	}
	return list
}
