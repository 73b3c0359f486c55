package main

import (
	"fmt"
	"go/constant"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// comparedAsText begins a statement with a type that another module cannot write.
const comparedAsText = "// "

// generator collects statements that compile only while each export keeps its type.
type generator struct {
	imports    map[string]bool // the import declarations that the statements need
	statements []string
}

// describe returns the imports and statements that use all exports of the packages, one in each line.
func describe(public []*types.Package) []string {
	g := generator{imports: map[string]bool{}}
	for _, p := range public {
		g.usePackage(p)
	}
	return append(slices.Sorted(maps.Keys(g.imports)), g.statements...)
}

var notInName = regexp.MustCompile(`\W`)

// nameOf returns the name under which a package is imported. It depends only on the path, so that releases share lines.
func nameOf(p *types.Package) string {
	return notInName.ReplaceAllString(strings.TrimPrefix(p.Path(), module+"/"), "_")
}

// imported is nameOf for a statement that is compiled.
func (g *generator) imported(p *types.Package) string {
	g.imports[fmt.Sprintf("import %s %q", nameOf(p), p.Path())] = true
	return nameOf(p)
}

// emit adds a statement in which each %s is one of the types.
func (g *generator) emit(format string, used ...types.Type) {
	qualifier := g.imported
	if slices.ContainsFunc(used, isPrivate) {
		format, qualifier = comparedAsText+format, nameOf
	}
	names := make([]any, len(used))
	for i, t := range used {
		names[i] = strings.ReplaceAll(types.TypeString(withoutParameterNames(t), qualifier), "#rv", "rv") // the compiler names some results #rv1, #rv2
	}
	g.statements = append(g.statements, fmt.Sprintf(format, names...))
}

// withoutParameterNames leaves out what may change freely in the type of a function that is not generic.
func withoutParameterNames(t types.Type) types.Type {
	f, ok := t.(*types.Signature)
	if !ok || f.TypeParams().Len() > 0 {
		return t
	}
	unnamed := func(list *types.Tuple) *types.Tuple {
		var variables []*types.Var
		for v := range list.Variables() {
			variables = append(variables, types.NewParam(v.Pos(), v.Pkg(), "", withoutParameterNames(v.Type())))
		}
		return types.NewTuple(variables...)
	}
	return types.NewSignatureType(nil, nil, nil, unnamed(f.Params()), unnamed(f.Results()), f.Variadic())
}

// usePackage uses all exports of a package.
func (g *generator) usePackage(p *types.Package) {
	for _, name := range p.Scope().Names() {
		object := p.Scope().Lookup(name)
		if !object.Exported() {
			continue
		}
		reference := g.imported(p) + "." + name
		t, arguments := instantiate(object.Type())
		switch object := object.(type) {
		case *types.Const:
			g.emit("const _ = " + reference)
			if !overflowsDefaultType(object) {
				g.emit("var _ *%s = new("+reference+")", types.Default(t))
			}
		case *types.Var:
			g.emit("var _ *%s = &"+reference, t)
		case *types.Func:
			g.emit("var _ %s = "+reference+arguments, t)
		case *types.TypeName:
			g.useDefinition(p, t)
			g.useMethods(t)
		}
	}
}

// overflowsDefaultType reports whether a constant is an untyped integer that no int can hold, such as math.MaxUint64.
func overflowsDefaultType(c *types.Const) bool {
	if c.Type() != types.Typ[types.UntypedInt] {
		return false
	}
	_, fits := constant.Int64Val(c.Val())
	return !fits
}

// useDefinition uses a type of package p, and its fields or its underlying type.
func (g *generator) useDefinition(p *types.Package, t types.Type) {
	g.emit("var _ %s", t)
	if alias, ok := t.(*types.Alias); ok && !isPrivate(alias.Rhs()) {
		g.emit("var _ *%s = new(%s)", alias.Rhs(), t)
	}
	if types.Comparable(t) {
		g.emit("var _ map[%s]bool", t)
	}
	switch underlying := t.Underlying().(type) {
	case *types.Struct:
		for field := range underlying.Fields() {
			if field.Exported() {
				g.emit("var _ *%s = &new(%s)."+field.Name(), field.Type(), t)
			}
		}
	case *types.Interface:
		if isSealed(underlying) {
			g.useImplementations(p, t, underlying)
		} else {
			g.emit("_ = (*%s)(new(%s))", underlying, t) // this also rejects a new method
		}
	default:
		g.emit("_ = (*%s)(new(%s))", underlying, t)
	}
}

// isSealed reports whether only the types of its own package can implement an interface. Such an interface may get new methods.
func isSealed(i *types.Interface) bool {
	return slices.ContainsFunc(slices.Collect(i.Methods()), func(m *types.Func) bool { return !m.Exported() })
}

// useImplementations assigns the exported types of package p to a sealed interface that they implement.
func (g *generator) useImplementations(p *types.Package, sealed types.Type, methods *types.Interface) {
	for _, name := range p.Scope().Names() {
		object, isType := p.Scope().Lookup(name).(*types.TypeName)
		if !isType || !object.Exported() || isPrivate(object.Type()) {
			continue
		}
		if t := object.Type(); types.Implements(t, methods) {
			g.emit("var _ %s = *new(%s)", sealed, t)
		} else if types.Implements(types.NewPointer(t), methods) {
			g.emit("var _ %s = new(%s)", sealed, t)
		}
	}
}

// useMethods uses the methods of a type's values, and those that only its pointers have.
func (g *generator) useMethods(t types.Type) {
	byValue := types.NewMethodSet(t)
	for method := range byValue.Methods() {
		if m := method.Obj(); m.Exported() {
			g.emit("var _ %s = any(nil).(%s)."+m.Name(), method.Type(), t) // unlike a variable, the operand has no address
		}
	}
	for method := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if m := method.Obj(); m.Exported() && byValue.Lookup(m.Pkg(), m.Name()) == nil {
			g.emit("var _ %s = new(%s)."+m.Name(), method.Type(), t)
		}
	}
}

// instantiate gives a generic type or function int for each type parameter, and also returns that list of arguments. It
// returns t unchanged if t is not generic, or does not accept int.
func instantiate(t types.Type) (types.Type, string) {
	generic, ok := t.(interface{ TypeParams() *types.TypeParamList })
	if named, isNamed := t.(*types.Named); !ok || generic.TypeParams().Len() == 0 || isNamed && named.TypeArgs().Len() > 0 {
		return t, ""
	}
	n := generic.TypeParams().Len()
	instance, err := types.Instantiate(nil, t, slices.Repeat([]types.Type{types.Typ[types.Int]}, n), true)
	if err != nil {
		return t, ""
	}
	return instance, "[" + strings.Repeat("int,", n) + "]"
}

// isPrivate reports whether a type cannot be written as the type of a variable in another module.
func isPrivate(t types.Type) bool {
	var parts []types.Type
	switch t := t.(type) {
	case *types.TypeParam:
		return true
	case interface { // a named type or an alias
		Obj() *types.TypeName
		TypeArgs() *types.TypeList
		TypeParams() *types.TypeParamList
		Underlying() types.Type
	}:
		if p := t.Obj().Pkg(); p != nil && (!t.Obj().Exported() || strings.Contains(p.Path()+"/", "/internal/")) {
			return true
		}
		if constraint, ok := t.Underlying().(*types.Interface); ok && !constraint.IsMethodSet() || t.TypeParams().Len() > t.TypeArgs().Len() {
			return true
		}
		parts = slices.Collect(t.TypeArgs().Types())
	case *types.Map:
		parts = append(parts, t.Key(), t.Elem())
	case interface{ Elem() types.Type }:
		parts = append(parts, t.Elem())
	case *types.Signature:
		if t.TypeParams().Len() > 0 {
			return true
		}
		parts = append(parts, t.Params(), t.Results())
	case *types.Tuple:
		for v := range t.Variables() {
			parts = append(parts, v.Type())
		}
	case *types.Struct:
		for field := range t.Fields() {
			if !field.Exported() {
				return true
			}
			parts = append(parts, field.Type())
		}
	case *types.Interface:
		for method := range t.Methods() {
			if !method.Exported() {
				return true
			}
			parts = append(parts, method.Type())
		}
		parts = slices.AppendSeq(parts, t.EmbeddedTypes())
	}
	return slices.ContainsFunc(parts, isPrivate)
}
