package plan

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
)

// Switch is an expression of parameters whose value allows a better plan, such as `$id IS NULL`. A run evaluates the switches of
// the general plan, and takes the plan that is made for their settings.
type Switch struct {
	Expr ast.Expr
	text string
}

// Setting is the value of a Switch: a boolean, or the names of labels or types.
type Setting struct {
	text  string
	value value.Value
}

// The bounds on the switches of a query, and on the names in a setting.
const maxSwitches, maxSetNames, maxSetNameBytes = 32, 16, 128

// Set returns the setting for a value, or false if no plan can use it. The setting shares no memory with the value.
func (s Switch) Set(v value.Value) (Setting, bool) {
	if v.Kind() == value.KindBool {
		return Setting{s.text, v}, true
	}
	if v.Kind() != value.KindList {
		name, ok := cloneName(v)
		return Setting{s.text, name}, ok
	}
	var names []value.Value
	for i := range v.Len() {
		name, ok := cloneName(v.Item(i))
		if !ok || i == maxSetNames {
			return Setting{}, false
		}
		names = append(names, name)
	}
	return Setting{s.text, value.List(names)}, names != nil
}

func cloneName(v value.Value) (value.Value, bool) {
	if v.Kind() != value.KindString || v.Str() == "" || len(v.Str()) > maxSetNameBytes {
		return value.Null, false
	}
	return value.String(strings.Clone(v.Str())), true
}

func sameSetting(a, b Setting) bool { return a.text == b.text && value.Equivalent(a.value, b.value) }

// setting returns the value of a constant expression, or null if the plan must do without. Which ones are asked for must not depend
// on statistics, so that all nodes get the same settings.
func (p *planner) setting(e ast.Expr) value.Value {
	text := ast.String(e)
	if len(p.plan.Switches) < maxSwitches && !slices.ContainsFunc(p.plan.Switches, func(s Switch) bool { return s.text == text }) {
		p.plan.Switches = append(p.plan.Switches, Switch{e, text})
	}
	for _, s := range p.settings {
		if s.text == text {
			return s.value
		}
	}
	return value.Null
}

// truthOf returns the value of a constant condition, if that is known.
func (p *planner) truthOf(e ast.Expr) (holds, known bool) {
	if b, ok := e.(*ast.BooleanLiteral); ok {
		return b.Value, true
	}
	v := p.setting(e)
	return v.Kind() == value.KindBool && v.Bool(), v.Kind() == value.KindBool
}

// namesOf returns the name that an expression stands for or, with list, the names; nil if they are not known.
func (p *planner) namesOf(e ast.Expr, list bool) (names []string) {
	switch x := e.(type) {
	case *ast.StringLiteral:
		if x.Value == "" {
			return nil
		}
		return []string{x.Value}
	case *ast.ListLiteral:
		for i := 0; list && i < min(len(x.Items), maxAlternatives); i++ {
			names = append(names, p.namesOf(x.Items[i], false)...)
		}
		if len(names) < len(x.Items) {
			return nil
		}
		return names
	}
	if !isConstant(e) {
		return nil
	}
	v := p.setting(e)
	if v.Kind() == value.KindString {
		return []string{v.Str()}
	}
	for i := 0; list && v.Kind() == value.KindList && i < v.Len(); i++ {
		names = append(names, v.Item(i).Str())
	}
	return names
}

// isConstant reports whether an expression is cheap, and depends only on parameters.
func isConstant(e ast.Expr) bool {
	constant := true
	ast.WalkExpr(e, func(part ast.Expr) bool {
		switch x := part.(type) {
		case *ast.Parameter, *ast.Property, *ast.ListLiteral, *ast.Unary, *ast.Chain, *ast.IsNull, *ast.TypeTest:
		case *ast.Binary:
			constant = constant && x.Operator != ast.OpMatches
		default:
			constant = constant && (isLiteral(x) || argumentsOf(x, "size", "isempty", "coalesce", "trim", "tolower", "toupper") != nil)
		}
		return constant
	})
	return constant
}
