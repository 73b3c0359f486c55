package parse

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
)

// This file turns the values in a query's text into parameters, so that texts which differ only in them share their plans.
//
// It takes only numbers and strings that are compared with a property or stored in one. The binder and the planner treat a
// parameter there as they treat a literal. Elsewhere they may read the value, as after LIMIT, in a list or in a regular expression,
// or the text, as in the name of a column and in an ORDER BY that repeats one.
//
// Invariant: a template holds none of the values that were taken.

const (
	// prefix begins the names of the parameters. A query that has such a name itself is left alone.
	prefix = " literal "
	// maxTaken bounds the values of a query. A text with more is a part of a dump, whose shape seldom comes again.
	maxTaken = 256
)

// TakenLiterals is the values that were taken from a text. It is immutable.
type TakenLiterals struct {
	values *value.Map
	places []place
}

// place is where a value stands in the text, and where its parameter ends in the template.
type place struct {
	ast.Span
	name           string
	templateEnd    int
	templateLength int
}

// TakeLiterals returns the template of a query and its values, or nil if there are none to take.
func TakeLiterals(tree *ast.Query) (template string, taken *TakenLiterals) {
	if _, regular := tree.Statement.(*ast.RegularQuery); !regular || tree.Mode != ast.ModeRun {
		return "", nil
	}
	var f finder
	ast.Walk(tree, f.visit)
	if len(f.places) == 0 || len(f.places) > maxTaken || hasOwnName(tree) {
		return "", nil
	}
	slices.SortFunc(f.places, func(a, b place) int { return a.Start - b.Start })
	var text strings.Builder
	end := 0
	for i := range f.places {
		p := &f.places[i]
		if p.Start < end { // the parser has repeated a part of the text
			return "", nil
		}
		parameter := " $`" + p.name + "`" // a name before it could go on with $
		text.WriteString(tree.Text[end:p.Start])
		text.WriteString(parameter)
		end = p.End
		p.templateEnd = text.Len()
		p.templateLength = len(parameter)
	}
	text.WriteString(tree.Text[end:])
	return text.String(), &TakenLiterals{f.values.Map(), f.places}
}

// IsLiteralName reports whether a parameter of a template stands for a value that was taken.
func IsLiteralName(name string) bool { return strings.HasPrefix(name, prefix) }

func hasOwnName(tree *ast.Query) (has bool) {
	ast.Walk(tree, func(n ast.Node) bool {
		if p, ok := n.(*ast.Parameter); ok && IsLiteralName(p.Name) {
			has = true
		}
		return !has
	})
	return has
}

// Beside returns the parameters for a run of the template: the values, and those of the given ones that have one of the names.
func (t *TakenLiterals) Beside(given *value.Map, names []string) *value.Map {
	if len(names) == 0 {
		return t.values
	}
	var all value.MapBuilder
	for i := range t.values.Len() {
		all.Set(t.values.At(i))
	}
	for _, name := range names {
		if v, ok := given.Lookup(name); ok {
			all.Set(name, v)
		}
	}
	return all.Map()
}

// Offset returns the offset in the text that corresponds to one in the template.
func (t *TakenLiterals) Offset(inTemplate int) int {
	for _, p := range slices.Backward(t.places) {
		switch {
		case inTemplate >= p.templateEnd:
			return p.End + inTemplate - p.templateEnd
		case inTemplate >= p.templateEnd-p.templateLength:
			return p.Start
		}
	}
	return inTemplate
}

// finder collects the values of a tree.
type finder struct {
	values value.MapBuilder
	places []place
	// compared has the names of the values in comparisons. Equal ones share a name, because the planner looks for them, as in
	// `n.x < 5 OR n.x = 5 AND n.y < 2`.
	compared map[string]string
}

func (f *finder) visit(n ast.Node) bool {
	switch x := n.(type) {
	case *ast.With, *ast.Return, *ast.Show:
		return false
	case *ast.NodePattern:
		f.entries(x.Properties)
	case *ast.RelationshipPattern:
		f.entries(x.Properties)
	case *ast.SetMap:
		f.entries(x.Value)
	case *ast.SetProperty:
		f.take(x.Value, false)
	case *ast.Binary:
		if comparesProperty(x) {
			f.take(x.Right, true)
		}
	}
	return len(f.places) <= maxTaken
}

func comparesProperty(b *ast.Binary) bool {
	property, ok := b.Left.(*ast.Property)
	if !ok {
		return false
	}
	_, ofVariable := property.Target.(*ast.Variable)
	return ofVariable && (b.Operator.Compares() || b.Operator == ast.OpStartsWith || b.Operator == ast.OpEndsWith || b.Operator == ast.OpContains)
}

func (f *finder) entries(e ast.Expr) {
	if m, ok := e.(*ast.MapLiteral); ok {
		for i := range m.Entries[:min(len(m.Entries), maxTaken+1)] {
			f.take(m.Entries[i].Value, false)
		}
	}
}

func (f *finder) take(e ast.Expr, compared bool) {
	var v value.Value
	switch x := e.(type) {
	case *ast.IntegerLiteral:
		v = value.Int(x.Value)
	case *ast.FloatLiteral:
		v = value.Float(x.Value)
	case *ast.StringLiteral:
		v = value.String(x.Value)
	default:
		return
	}
	name := prefix + strconv.Itoa(len(f.places))
	if compared {
		name = f.sharedName(ast.String(e), name)
	}
	f.values.Set(name, v)
	f.places = append(f.places, place{Span: e.Pos(), name: name})
}

// sharedName returns the name of the first comparison with a value, which is fresh if this is the first.
func (f *finder) sharedName(text, fresh string) string {
	if f.compared == nil {
		f.compared = map[string]string{}
	}
	if f.compared[text] == "" {
		f.compared[text] = fresh
	}
	return f.compared[text]
}
