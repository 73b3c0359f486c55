package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// The counts of branches may only be multiplied if any match of one goes with any match of the other. That fails if they can take the
// same relationship, or if a condition compares their far nodes. Two such branches form a pair, whose count is the product less the
// combinations that are ruled out. Take
//
//	MATCH (a)-[:KNOWS]-(b)-[:KNOWS]-(c) WHERE a <> c RETURN count(*)
//
// and a node b with two relationships to Ann and one to Bob. The product is 3 × 3. Both branches end at Ann in 2 × 2 of these, and at
// Bob in 1 × 1, which leaves 4.
//
// Invariants: a branch is in at most one pair; both begin at known nodes, or at the far node of one parent; only their first
// relationships and those relationships' far nodes depend on each other.

// Pairing says which matches of two branches go together. Their first relationships differ in any case.
type Pairing struct {
	// With is the other branch, which follows this one in the same list.
	With *Branch
	// NodesDiffer rules out the same far node. Both branches then begin at one node, and have neither Unique nor Avoids.
	NodesDiffer bool
	// Unlinked, if set besides NodesDiffer, rules out far nodes between which there is such a relationship, as seen from this branch's.
	Unlinked *Hop
}

// separation is a condition that only keeps two nodes of the pattern apart: a <> c or, with a link, NOT (a)--(c).
type separation struct {
	left, right *bind.Node
	link        *bind.Relationship
}

// limbPair is a Pairing while it is planned. Both limbs point to it.
type limbPair struct {
	first, second int
	nodesDiffer   bool
	unlinked      *separation
}

// separationOf returns a condition as a separation, or nil.
func (m *costModel) separationOf(c *condition) *separation {
	if !m.refinements.has(RuleCountPairs) || c.expr == nil || m.readsSlots(c.expr) || m.query.Deletes {
		return nil
	}
	var s separation
	switch x := c.expr.(type) {
	case *ast.Binary:
		if x.Operator == ast.OpNotEqual {
			s = m.compared(x)
		}
	case *ast.Unary:
		equality, compares := x.Operand.(*ast.Binary)
		if x.Operator == ast.OpNot && compares && equality.Operator == ast.OpEqual {
			s = m.compared(equality)
		} else if x.Operator == ast.OpNot {
			s = m.linked(x.Operand)
		}
	}
	if s.left == nil || s.right == nil || s.left == s.right {
		return nil
	}
	return &s
}

// compared returns the nodes of the pattern whose identities a comparison reads.
func (m *costModel) compared(x *ast.Binary) separation {
	left, right := x.Left, x.Right
	for _, function := range []string{"id", "elementid"} {
		if a, b := argumentsOf(x.Left, function), argumentsOf(x.Right, function); len(a) == 1 && len(b) == 1 {
			left, right = a[0], b[0]
		}
	}
	if !isVariable(left) || !isVariable(right) {
		return separation{}
	}
	return separation{left: m.patternNode(m.ref(left.(*ast.Variable))), right: m.patternNode(m.ref(right.(*ast.Variable)))}
}

// linked returns the nodes of the pattern between which a condition asks for one relationship, by nothing but its type.
func (m *costModel) linked(e ast.Expr) separation {
	if args := argumentsOf(e, "exists"); len(args) == 1 {
		e = args[0]
	}
	inner := m.existence(&condition{expr: e})
	if inner == nil || len(inner.Pattern.Nodes) != 2 || len(inner.Pattern.Relationships) != 1 || len(conditionsOf(inner.Pattern, inner.Where)) > 0 {
		return separation{}
	}
	r := inner.Pattern.Relationships[0]
	if r.Variable || !plainTypes(r) || len(r.Left.Labels)+len(r.Right.Labels) > 0 {
		return separation{}
	}
	return separation{m.patternNode(m.original(r.Left.Symbol)), m.patternNode(m.original(r.Right.Symbol)), r}
}

func (m *costModel) patternNode(symbol *bind.Symbol) *bind.Node {
	if m.bits[symbol] == 0 {
		return nil
	}
	for _, node := range m.pattern.Nodes {
		if node.Symbol == symbol {
			return node
		}
	}
	return nil
}

// separate makes limbs keep the nodes of a condition apart, and reports whether they can.
func (k *counting) separate(list []limb, condition int) bool {
	s := k.separations[condition]
	if s == nil {
		return false
	}
	endingAt := func(node *bind.Node) int {
		return slices.IndexFunc(list, func(l limb) bool { return l.ends[1-l.from] == k.bits[node.Symbol] })
	}
	left := endingAt(s.left)
	right := endingAt(s.right)
	at := max(left, right)
	if at < 0 {
		return false
	}
	l := &list[at]
	l.separated = append(l.separated, condition)
	if min(left, right) < 0 { // the other node is known
		known := s.left
		if at == left {
			known = s.right
		}
		l.avoids = append(l.avoids, known)
		return l.parent < 0 && s.link == nil
	}
	pair := pairUp(list, left, right)
	switch {
	case pair == nil, s.link != nil && pair.unlinked != nil:
		return false
	case s.link != nil:
		pair.unlinked = s
	default:
		pair.nodesDiffer = true
	}
	return true
}

// pairUp returns the pair of two limbs, which it makes if necessary; nil if they cannot be one.
func pairUp(list []limb, i, j int) *limbPair {
	a, b := &list[i], &list[j]
	if a.parent != b.parent || a.pair != b.pair {
		return nil
	}
	if a.pair == nil {
		a.pair = &limbPair{first: min(i, j), second: max(i, j)}
		b.pair = a.pair
	}
	return a.pair
}

// pairsFit reports whether all pairs are as Pairing requires.
func pairsFit(list []limb) bool {
	return !slices.ContainsFunc(list, func(l limb) bool {
		return l.pair != nil && (l.pair.nodesDiffer && !l.pair.dependsOnOneNode(list) || !l.pair.nodesDiffer && l.pair.unlinked != nil)
	})
}

// dependsOnOneNode reports whether a pair's count is the same for all rows with the node at which it begins.
func (p *limbPair) dependsOnOneNode(list []limb) bool {
	a, b := &list[p.first], &list[p.second]
	return a.ends[a.from] == b.ends[b.from] && len(a.unique)+len(a.avoids)+len(b.unique)+len(b.avoids) == 0
}

// searchCost estimates the work of finding a limb's relationships to a given node.
func (l *limb) searchCost() float64 {
	return expandCost + min(l.degree[0], l.degree[1], maxIntoDegree)*compareCost
}

// cost prices what a pair subtracts, for some rows with so many different nodes at its beginning.
func (p *limbPair) cost(list []limb, rows, nodes float64) float64 {
	a, b := &list[p.first], &list[p.second]
	degree := a.degree[a.from]
	if p.dependsOnOneNode(list) {
		rows = nodes
	}
	switch {
	case p.unlinked != nil:
		return rows * degree * (expandCost + a.cautious[1-a.from]*compareCost)
	case a.ends[a.from] != b.ends[b.from]:
		return rows * a.searchCost()
	case p.nodesDiffer:
		return rows * (degree + b.degree[b.from]) * compareCost
	case a.Direction != ast.DirectionBoth && a.direction() == b.direction().Opposite(): // they share only loops
		return rows * compareCost
	}
	return rows * (expandCost + degree*edgeCost)
}

// pairing returns the Pairing of the first branch of a pair.
func (p *limbPair) pairing(first, second *Branch) *Pairing {
	made := &Pairing{With: second, NodesDiffer: p.nodesDiffer}
	if s := p.unlinked; s != nil {
		made.Unlinked = &Hop{Direction: direction(s.link.Direction, s.left != first.To), Types: s.link.Types}
	}
	return made
}

// exclusions describes what a branch rules out besides known relationships.
func (b *Branch) exclusions() (text string) {
	differ := func(x, y *bind.Symbol) { text += " {" + name(x) + " <> " + name(y) + "}" }
	for _, node := range b.Avoids {
		differ(b.To.Symbol, node.Symbol)
	}
	switch {
	case b.Pair == nil:
	case !b.Pair.NodesDiffer:
		differ(b.Relationship.Symbol, b.Pair.With.Relationship.Symbol)
	default:
		differ(b.To.Symbol, b.Pair.With.To.Symbol)
		if b.Pair.Unlinked != nil {
			text += " {not linked}"
		}
	}
	return text
}

func loopsOverList(e ast.Expr) (found bool) {
	ast.Walk(e, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.ListComprehension, *ast.Quantifier, *ast.Reduce:
			found = true
		}
		return !found
	})
	return found
}
