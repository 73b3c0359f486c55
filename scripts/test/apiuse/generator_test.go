package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

type packages map[string]*types.Package

func (p packages) Import(path string) (*types.Package, error) { return p[path], nil }

// add type-checks a package of one file.
func (p packages) add(path, source string) error {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path+".go", source, 0)
	if err == nil {
		p[path], err = (&types.Config{Importer: p}).Check(path, files, []*ast.File{file}, nil)
	}
	return err
}

func TestGenerator_AcceptsMovedTypesAndRejectsChanges(t *testing.T) {
	const (
		moved = `
			type Kind uint8
			type Request struct{ Name string; Kind Kind }
			func (Request) Size() int { return 0 }
			func (*Request) Reset(bool) {}
			type Sink interface{ Row(Request) error }`
		stays = `
			const First Kind = 1
			var Default Request
			func Run[T any](Request, ...Sink) (r T) { return }
			func Hidden(hidden) {}
			type hidden int`
		aliases = `import "b"; type (Kind = b.Kind; Request = b.Request; Sink = b.Sink)`
	)
	before := packages{}
	if err := before.add("a", "package a"+moved+stays); err != nil {
		t.Fatal(err)
	}
	var g generator
	g.usePackage(before["a"], "./a")
	if got := g.unchecked.String(); got != "./a.Hidden:\n" {
		t.Errorf("unchecked: %q, want only Hidden", got)
	}
	for _, c := range []struct {
		from, to string
		breaks   bool
	}{
		{"", "", false},
		{"Name string", "Name, More string", false},
		{"Name string", "Title string", true},
		{"Name string", "Name string; more []int", true},
		{"Kind uint8", "Kind uint16", true},
		{"(Request) Size", "(*Request) Size", true},
		{"Reset(bool)", "Reset(int)", true},
		{"Row(Request) error", "Row(Request) error; Close()", true},
		{"First Kind", "First", true},
		{"var Default Request", "var Default *Request", true},
		{"...Sink", "[]Sink", true},
	} {
		after := packages{}
		for _, p := range [][2]string{{"b", moved}, {"a", aliases + stays}} {
			if err := after.add(p[0], "package "+p[0]+"\n"+strings.Replace(p[1], c.from, c.to, 1)); err != nil {
				t.Fatal(err)
			}
		}
		if err := after.add("use", g.source()); (err != nil) != c.breaks {
			t.Errorf("%q became %q: got the error %v", c.from, c.to, err)
		}
	}
}
