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
	patternShare = 0.5 // share of rows for which a pattern exists
	listLength   = 10  // items in a list
	assumedSteps = 5   // relationships beyond the minimum in a variable-length path
)

// maxEstimate is the largest estimate.
const maxEstimate = 1e15

// cardinality estimates numbers of rows, for the planner and for EXPLAIN. It takes conditions, and the two ends of a
// relationship, to be independent.
type cardinality struct {
	query *bind.Query
	stats *statistics
	// declared has, by slot, the node that a symbol was first matched as; passed, the slot that a subquery returns in it.
	// Both are nil until they are needed.
	declared map[int]*bind.Node
	passed   map[int]int
}

// nodeOf returns the node of a pattern that gives a symbol its value, or nil.
func (m *cardinality) nodeOf(symbol *bind.Symbol) *bind.Node {
	if m.declared == nil {
		m.declared = map[int]*bind.Node{}
		m.passed = map[int]int{}
		m.declare(m.query.Root)
		for _, u := range m.query.Subqueries {
			m.declare(u)
		}
		for _, use := range m.query.Patterns {
			m.declareNodes(use.Pattern)
		}
	}
	slot := symbol.Slot
	for from, ok := m.passed[slot]; ok; from, ok = m.passed[slot] {
		slot = from
	}
	return m.declared[slot]
}

func (m *cardinality) declare(u *bind.Union) {
	for _, part := range u.Parts {
		for _, clause := range part.Clauses {
			switch c := clause.(type) {
			case *bind.Match:
				m.declareNodes(c.Pattern)
			case *bind.Merge:
				m.declareNodes(c.Pattern)
			case *bind.CallSubquery:
				m.declare(c.Query)
			case *bind.Project:
				for _, item := range c.Items {
					if v, ok := item.Expr.(*ast.Variable); ok && m.query.Refs[v] != nil && m.query.Refs[v].Slot < item.Out.Slot {
						m.passed[item.Out.Slot] = m.query.Refs[v].Slot
					}
				}
			}
		}
	}
}

func (m *cardinality) declareNodes(pattern *bind.Pattern) {
	for _, node := range pattern.Nodes {
		if !node.Bound {
			m.declared[node.Symbol.Slot] = node
		}
	}
}

// labelOf returns the rarest label that a node is known to have, or "".
func (m *cardinality) labelOf(node *bind.Node) (rarest string) {
	if node == nil {
		return ""
	}
	names := labels(node)
	if len(names) == 0 && node.Bound {
		return m.labelOf(m.nodeOf(node.Symbol))
	}
	for _, name := range names {
		if rarest == "" || m.stats.label(name) < m.stats.label(rarest) {
			rarest = name
		}
	}
	return rarest
}

// side is a relationship pattern as seen from one of its nodes.
type side struct {
	node      *bind.Node
	types     []string // nil for any
	direction graph.Direction
}

func sideOf(r *bind.Relationship, right bool) side {
	if right {
		return side{r.Right, typeNames(r), direction(r.Direction, true)}
	}
	return side{r.Left, typeNames(r), direction(r.Direction, false)}
}

// each visits the types and directions of a side.
func (s side) each(visit func(typ string, d graph.Direction)) {
	for _, typ := range s.types {
		for _, d := range [...]graph.Direction{graph.Outgoing, graph.Incoming} {
			if s.direction == d || s.direction == graph.Both {
				visit(typ, d)
			}
		}
	}
}

// relationships returns how many relationships the side has over all nodes with a label, or over all nodes for "".
func (m *cardinality) relationships(s side, label string) (n float64) {
	if s.types == nil {
		n = m.stats.relationships()
		if s.direction == graph.Both {
			n *= 2
		}
		if label != "" {
			n *= m.stats.label(label) / max(1, m.stats.nodes())
		}
		return n
	}
	s.each(func(typ string, d graph.Direction) {
		if label == "" {
			n += m.stats.typ(typ)
		} else {
			n += m.stats.typ(typ) * m.stats.labelledEnds(typ, d, label)
		}
	})
	return n
}

// population returns how many nodes could be the side's node.
func (m *cardinality) population(s side) (n float64) {
	if label := m.labelOf(s.node); label != "" {
		return max(1, m.stats.label(label))
	}
	if s.types == nil {
		return max(1, m.stats.nodes())
	}
	s.each(func(typ string, d graph.Direction) { n = max(n, m.stats.endNodes(typ, d)) })
	return max(1, n)
}

// degree returns how many relationships the side's node has on average.
func (m *cardinality) degree(s side) float64 {
	return m.relationships(s, m.labelOf(s.node)) / m.population(s)
}

// hubDegree returns the degree of the node that a random relationship of the side belongs to.
func (m *cardinality) hubDegree(s side) (n float64) {
	s.each(func(typ string, d graph.Direction) { n += m.stats.endDegree(typ, d) })
	return n
}

// arriving returns the share of the side's relationships that belong to a node with the label of its node.
func (m *cardinality) arriving(s side) float64 {
	return m.relationships(s, m.labelOf(s.node)) / max(1, m.relationships(s, ""))
}

// paths returns how many matches a relationship pattern has from a node with a degree.
func paths(r *bind.Relationship, degree float64) (sum float64) {
	if !r.Variable {
		return degree
	}
	most := min(r.Max, r.Min+assumedSteps)
	if r.Max < 0 {
		most = r.Min + assumedSteps
	}
	for steps := r.Min; steps <= most && steps >= r.Min; steps++ { // the largest bound wraps around
		sum += math.Pow(degree, float64(steps))
	}
	return min(sum, maxEstimate)
}

// equalShareOf returns the share of rows in which a property of a node has a given value. node may be nil.
func (m *cardinality) equalShareOf(node *bind.Node, key string) float64 {
	label := m.labelOf(node)
	if label == "" {
		return equalShare
	}
	for _, d := range m.stats.indexes(graph.NodeEntity, label) {
		if d.Kind == graph.RangeIndex && slices.Equal(d.Properties, []string{key}) {
			return min(1, max(1, m.stats.entries(d.Name))/max(1, m.stats.distinct(d.Name))/max(1, m.stats.label(label)))
		}
	}
	return m.stats.equalShare(label, key)
}

// share estimates the share of rows that pass a condition. nodeOf returns the node that a variable stands for, or nil.
func (m *cardinality) share(e ast.Expr, nodeOf func(*ast.Variable) *bind.Node) float64 {
	switch x := e.(type) {
	case *ast.Subquery, *ast.PatternExpr:
		return patternShare
	case *ast.IsNull:
		if x.Negated {
			return 1 - equalShare
		}
	case *ast.Unary:
		if x.Operator == ast.OpNot {
			return max(1-m.share(x.Operand, nodeOf), patternShare)
		}
	case *ast.Binary:
		switch x.Operator {
		case ast.OpEqual:
			return min(m.valueShare(x.Left, nodeOf), m.valueShare(x.Right, nodeOf), 1-equalShare)
		case ast.OpNotEqual:
			return 1 - equalShare
		case ast.OpIn:
			return min(lengthOf(x.Right)*m.valueShare(x.Left, nodeOf), patternShare)
		case ast.OpAnd:
			return m.share(x.Left, nodeOf) * m.share(x.Right, nodeOf)
		case ast.OpOr:
			return min(1, m.share(x.Left, nodeOf)+m.share(x.Right, nodeOf))
		}
	}
	return rangeShare
}

// valueShare returns the share of rows in which an expression has a given value; 1 for a constant.
func (m *cardinality) valueShare(e ast.Expr, nodeOf func(*ast.Variable) *bind.Node) float64 {
	switch x := e.(type) {
	case *ast.IntegerLiteral, *ast.FloatLiteral, *ast.StringLiteral, *ast.BooleanLiteral, *ast.Parameter:
		return 1
	case *ast.Property:
		if v, ok := x.Target.(*ast.Variable); ok && nodeOf(v) != nil {
			return m.equalShareOf(nodeOf(v), x.Key.Text)
		}
		return patternShare // as for a parameter, the other side of the equality decides
	case *ast.Variable:
		if node := nodeOf(x); node != nil {
			return 1 / m.population(side{node: node})
		}
		return patternShare
	}
	if args := argumentsOf(e, "id", "elementid"); len(args) == 1 {
		return m.valueShare(args[0], nodeOf)
	}
	return equalShare
}

// lengthOf estimates the length of a list.
func lengthOf(e ast.Expr) float64 {
	if list, ok := e.(*ast.ListLiteral); ok {
		return float64(len(list.Items))
	}
	return listLength
}
