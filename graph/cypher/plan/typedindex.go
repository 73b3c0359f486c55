package plan

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
)

// TypedIndexScan finds nodes or relationships by a text or point index.
type TypedIndexScan struct {
	// Scan says what the index is on. If the graph lacks the index, all of that is scanned.
	Scan  *IndexScan
	Index string
	Kind  graph.IndexKind
	Test  TypedTest
	Args  []ast.Expr
	rows  float64
}

// TypedTest is what a TypedIndexScan asks of its index. Earlier ones pass fewer entries.
type TypedTest uint8

// The tests, with their arguments.
const (
	TypedSeek     TypedTest = iota // a value
	TypedIn                        // a list of values
	TypedBox                       // two corners
	TypedDistance                  // a centre and a distance
	TypedPrefix                    // a text
	TypedSuffix                    // a text
	TypedContains                  // a text
)

var typedTestWords = [...]string{"Seek", "In", "Box", "Distance", "Prefix", "Suffix", "Contains"}

func (o *TypedIndexScan) line() string {
	word := map[graph.IndexKind]string{graph.TextIndex: "TextIndex", graph.PointIndex: "PointIndex"}[o.Kind] + typedTestWords[o.Test]
	if o.Scan.Relationship != nil {
		word = "Relationship" + word
	}
	return word + " " + name(o.Scan.symbol()) + ":" + o.Scan.Over + "(" + o.Scan.Keys[0] + ") " + texts(o.Args)
}

// typedIndexUse returns the use of a text or point index, or nil.
func (o *ordering) typedIndexUse(x indexed, d graph.IndexDefinition) (Op, float64) {
	rule, find := RuleIndexText, o.textTest
	if d.Kind == graph.PointIndex {
		rule, find = RuleIndexPoint, o.pointTest
	}
	of := property{x.symbol, d.Properties[0]}
	op := &TypedIndexScan{Scan: &IndexScan{Node: x.node, Relationship: x.relationship, Over: d.LabelsOrTypes[0], Keys: d.Properties}, Index: d.Name, Kind: d.Kind}
	entries, distinct := o.stats.indexSize(d)
	each := entries / distinct
	if value := o.equal(of.symbol, of.key); value != nil {
		op.Test = TypedSeek
		op.Args = []ast.Expr{value}
		op.rows = each
	} else if list := o.in(of.symbol, of.key); list != nil {
		op.Test = TypedIn
		op.Args = []ast.Expr{list}
		op.rows = inFactor * each
	} else {
		op.Test, op.Args = find(of)
		op.rows = entries * prefixShare
	}
	if op.Args == nil || !o.rules.has(rule) || slices.ContainsFunc(op.Args, o.draws) {
		return nil, 0
	}
	return op, op.rows
}

// outdone reports whether a range index answers the same as a text or point index, and for values of any type.
func outdone(op Op, all []graph.IndexDefinition) bool {
	s, ok := op.(*TypedIndexScan)
	return ok && s.Test <= TypedIn && slices.ContainsFunc(all, func(d graph.IndexDefinition) bool {
		return d.Kind == graph.RangeIndex && slices.Equal(d.Properties, s.Scan.Keys)
	})
}

func (o *ordering) textTest(of property) (TypedTest, []ast.Expr) {
	for i, operator := range [...]ast.Operator{ast.OpStartsWith, ast.OpEndsWith, ast.OpContains} {
		if text := o.operand(of.symbol, of.key, operator); text != nil {
			return TypedPrefix + TypedTest(i), []ast.Expr{text}
		}
	}
	for _, c := range o.filters {
		if t, ok := c.expr.(*ast.TypeTest); ok && !t.Negated && o.isProperty(t.Operand, of.symbol, of.key) && ast.TypesText(t.Types) == "STRING NOT NULL" {
			return TypedPrefix, []ast.Expr{&ast.StringLiteral{}}
		}
	}
	return 0, nil
}

func (o *ordering) pointTest(of property) (TypedTest, []ast.Expr) {
	fits := func(point, a, b ast.Expr) bool {
		return o.isProperty(point, of.symbol, of.key) && o.computable(a) && o.computable(b)
	}
	for _, c := range o.filters {
		if args := argumentsOf(c.expr, "point.withinbbox"); args != nil && fits(args[0], args[1], args[2]) {
			return TypedBox, args[1:]
		}
		distance, most := lesserAndGreater(c.expr)
		args := argumentsOf(distance, "point.distance", "distance")
		for i, point := range args {
			if centre := args[1-i]; fits(point, centre, most) {
				return TypedDistance, []ast.Expr{centre, most}
			}
		}
	}
	return 0, nil
}

// lesserAndGreater returns the sides of an inequality, or nil.
func lesserAndGreater(e ast.Expr) (lesser, greater ast.Expr) {
	if b, ok := e.(*ast.Binary); ok {
		switch b.Operator {
		case ast.OpLess, ast.OpLessEqual:
			return b.Left, b.Right
		case ast.OpGreater, ast.OpGreaterEqual:
			return b.Right, b.Left
		}
	}
	return nil, nil
}

// argumentsOf returns the arguments of a call of a function with one of the names, in lower case, or nil.
func argumentsOf(e ast.Expr, names ...string) []ast.Expr {
	if call, ok := e.(*ast.FunctionCall); ok && slices.Contains(names, strings.ToLower(call.FullName())) {
		return call.Args
	}
	return nil
}
