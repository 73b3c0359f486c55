package main

import (
	"fmt"
	"go/types"
	"slices"
	"strings"
)

// generator collects statements that compile only while each export keeps its type.
type generator struct {
	imports         []string // package number i is imported as "p<i>"
	body, unchecked strings.Builder
}

// source returns the Go file. The statements are in a blank function, which is type-checked but not compiled.
func (g *generator) source() string {
	var file strings.Builder
	file.WriteString("package use\n\n")
	for i, path := range g.imports {
		fmt.Fprintf(&file, "import p%d %q\n", i, path)
	}
	return file.String() + "\nfunc _() {\n" + g.body.String() + "}\n"
}

func (g *generator) qualifier(p *types.Package) string {
	if !slices.Contains(g.imports, p.Path()) {
		g.imports = append(g.imports, p.Path())
	}
	return fmt.Sprint("p", slices.Index(g.imports, p.Path()))
}

// emit writes a statement in which each %s is one of the types. If one cannot be written, it lists the export as unchecked.
func (g *generator) emit(export, format string, used ...types.Type) {
	if slices.ContainsFunc(used, isPrivate) {
		fmt.Fprintf(&g.unchecked, "%s:\n", export)
		return
	}
	names := make([]any, len(used))
	for i, t := range used {
		names[i] = strings.ReplaceAll(types.TypeString(t, g.qualifier), "#rv", "rv") // the compiler names some results #rv1, #rv2
	}
	fmt.Fprintf(&g.body, "\t"+format+" // %s\n", append(names, export)...)
}

// usePackage uses all exports of a package, whose directory in the module is dir.
func (g *generator) usePackage(p *types.Package, dir string) {
	for _, name := range p.Scope().Names() {
		object := p.Scope().Lookup(name)
		if !object.Exported() {
			continue
		}
		export, reference := dir+"."+name, g.qualifier(p)+"."+name
		t, arguments := instantiate(object.Type())
		switch object.(type) {
		case *types.Const:
			g.emit(export, "const _ = "+reference)
			g.emit(export, "var _ *%s = new("+reference+")", types.Default(t))
		case *types.Var:
			g.emit(export, "var _ *%s = &"+reference, t)
		case *types.Func:
			g.emit(export, "var _ %s = "+reference+arguments, t)
		case *types.TypeName:
			g.useType(dir, name, t)
		}
	}
}

// useType uses a type's definition, fields and methods.
func (g *generator) useType(dir, name string, t types.Type) {
	export := dir + "." + name
	g.emit(export, "var _ %s", t)
	if alias, ok := t.(*types.Alias); ok {
		g.emit(export, "var _ *%s = new(%s)", alias.Rhs(), t)
	}
	if types.Comparable(t) {
		g.emit(export, "var _ map[%s]bool", t)
	}
	if structure, ok := t.Underlying().(*types.Struct); ok {
		for field := range structure.Fields() {
			if field.Exported() {
				g.emit(export+"."+field.Name(), "var _ *%s = &new(%s)."+field.Name(), field.Type(), t)
			}
		}
	} else { // for an interface, this also rejects a new method
		g.emit(export, "_ = (*%s)(new(%s))", t.Underlying(), t)
	}
	byValue := types.NewMethodSet(t)
	for method := range byValue.Methods() {
		if m := method.Obj(); m.Exported() {
			g.emit(export+"."+m.Name(), "var _ %s = func() (v %s) { return }()."+m.Name(), method.Type(), t)
		}
	}
	for method := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if m := method.Obj(); m.Exported() && byValue.Lookup(m.Pkg(), m.Name()) == nil {
			g.emit(dir+".(*"+name+")."+m.Name(), "var _ %s = new(%s)."+m.Name(), method.Type(), t)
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
