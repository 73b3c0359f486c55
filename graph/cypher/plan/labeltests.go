package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// labelTest is what a condition requires of the labels or the type of a variable. The zero labelTest requires nothing.
type labelTest struct {
	of     *bind.Symbol
	labels ast.LabelExpr
	// onlyNode and onlyRelationship are true if the condition fails for the other kind of entity.
	onlyNode, onlyRelationship bool
	// partial is true if the condition requires more.
	partial bool
}

// absorbLabels moves the conditions on labels and types into a pattern, and returns the others. It changes both arguments.
func (p *planner) absorbLabels(pattern *bind.Pattern, where []ast.Expr) []ast.Expr {
	return slices.DeleteFunc(where, func(e ast.Expr) bool {
		t := p.labelTestOf(e)
		return t.labels != nil && !p.readsSlots(e) && t.addTo(pattern) && !t.partial
	})
}

// absorbLaterLabels does the same for the conditions of later parts of a query graph.
func (p *planner) absorbLaterLabels(q *queryGraph) {
	tests := func(e ast.Expr) bool { return p.labelTestOf(e).labels != nil }
	for i := 1; i < len(q.parts) && p.normalizes(); i++ {
		for j := 0; j < i && slices.ContainsFunc(q.parts[i].where, tests); j++ {
			if earlier := &q.parts[j]; earlier.pattern != nil {
				earlier.pattern = clonePattern(earlier.pattern)
				q.parts[i].where = p.absorbLabels(earlier.pattern, q.parts[i].where)
			}
		}
	}
}

// addTo returns false if the pattern cannot take the test. Inside a selected or shortest path it would choose other paths.
func (t labelTest) addTo(pattern *bind.Pattern) bool {
	nodes := pattern.Nodes
	if pattern.Selector != nil && len(pattern.Relationships) > 0 {
		left, right := ends(pattern)
		nodes = []*bind.Node{left, right}
	}
	for _, n := range nodes {
		if n.Symbol.Slot == t.of.Slot && !t.onlyRelationship {
			n.Labels = append(slices.Clip(n.Labels), t.labels)
			return true
		}
	}
	for _, r := range pattern.Relationships {
		if r.Symbol.Slot == t.of.Slot && !t.onlyNode && !r.Bound && !r.Variable && r.Body == nil && r.Shortest == ast.ShortestNone {
			types := typeNames(&bind.Relationship{Types: t.labels})
			if written := typeNames(r); r.Types != nil {
				slices.Sort(written)
				types = slices.DeleteFunc(types, func(name string) bool {
					_, found := slices.BinarySearch(written, name)
					return !found
				})
			}
			if len(types) > 0 {
				r.Types = anyLabel(types)
			}
			return len(types) > 0
		}
	}
	return false
}

// anyLabel returns `A|B`, or nil for no names.
func anyLabel(names []string) (e ast.LabelExpr) {
	for i, name := range names {
		if label := (&ast.LabelName{Name: ast.Name{Text: name}}); e == nil {
			e = label
		} else if !slices.Contains(names[:i], name) {
			e = eitherLabel(e, label)
		}
	}
	return e
}

func eitherLabel(alternatives ...ast.LabelExpr) ast.LabelExpr {
	either := &ast.LabelOr{}
	for _, e := range alternatives {
		if or, ok := e.(*ast.LabelOr); ok {
			either.Terms = append(either.Terms, or.Terms...)
		} else {
			either.Terms = append(either.Terms, e)
		}
	}
	return either
}

func (p *planner) labelTestOf(e ast.Expr) labelTest {
	switch x := e.(type) {
	case *ast.LabelTest:
		switch dynamic, _ := x.Labels.(*ast.LabelDynamic); {
		case p.symbolOf(x.Target) == nil:
		case dynamic != nil: // it stays, since it checks the names
			return labelTest{of: p.symbolOf(x.Target), labels: anyLabel(p.namesOf(dynamic.Value, true)), partial: true}
		case len(ast.DynamicLabels(x.Labels)) == 0:
			return labelTest{of: p.symbolOf(x.Target), labels: x.Labels}
		}
	case *ast.Quantifier:
		return p.quantifiedLabels(x)
	case *ast.Binary:
		switch x.Operator {
		case ast.OpOr:
			a := p.labelTestOf(x.Left)
			b := p.labelTestOf(x.Right)
			if a.labels != nil && b.labels != nil && a.of == b.of {
				return labelTest{a.of, eitherLabel(a.labels, b.labels), a.onlyNode || b.onlyNode, a.onlyRelationship || b.onlyRelationship, a.partial || b.partial}
			}
		case ast.OpIn:
			if of := p.subjectOf(x.Right, "labels"); of != nil {
				return labelTest{of: of, labels: anyLabel(p.namesOf(x.Left, false)), onlyNode: true}
			}
			return p.comparedName(x.Left, x.Right, true)
		case ast.OpEqual:
			if isConstant(x.Left) {
				return p.comparedName(x.Right, x.Left, false)
			}
			return p.comparedName(x.Left, x.Right, false)
		}
	}
	return labelTest{}
}

// comparedName recognizes type(r), or one of labels(n), that must equal a name or be in a list of them.
func (p *planner) comparedName(e, names ast.Expr, list bool) labelTest {
	if of := p.subjectOf(e, "type"); of != nil {
		return labelTest{of: of, labels: anyLabel(p.namesOf(names, list)), onlyRelationship: true}
	}
	if index, ok := e.(*ast.Index); ok {
		e = index.Target
	} else if args := argumentsOf(e, "head", "last"); len(args) == 1 {
		e = args[0]
	} else {
		list = true // labels(n) = ['A']
	}
	if of := p.subjectOf(e, "labels"); of != nil {
		return labelTest{of: of, labels: anyLabel(p.namesOf(names, list)), onlyNode: true, partial: true}
	}
	return labelTest{}
}

// quantifiedLabels recognizes `any(l IN labels(n) WHERE l IN names)` and `any(l IN names WHERE l IN labels(n))`.
func (p *planner) quantifiedLabels(q *ast.Quantifier) labelTest {
	b, ok := q.Where.(*ast.Binary)
	if !ok || q.Kind != ast.QuantifierAny || b.Operator != ast.OpIn && b.Operator != ast.OpEqual || p.symbolOf(b.Left) != p.ref(q.Variable) {
		return labelTest{}
	}
	for _, sides := range [2][2]ast.Expr{{q.List, b.Right}, {b.Right, q.List}} {
		if of := p.subjectOf(sides[0], "labels"); of != nil {
			return labelTest{of: of, labels: anyLabel(p.namesOf(sides[1], true)), onlyNode: true, partial: true}
		}
	}
	return labelTest{}
}

// symbolOf returns the symbol of a variable, or nil for any other expression.
func (p *planner) symbolOf(e ast.Expr) *bind.Symbol {
	v, _ := e.(*ast.Variable)
	return p.ref(v)
}

// subjectOf returns the symbol of x in function(x), or nil.
func (p *planner) subjectOf(e ast.Expr, function string) *bind.Symbol {
	if args := argumentsOf(e, function); len(args) == 1 {
		return p.symbolOf(args[0])
	}
	return nil
}
