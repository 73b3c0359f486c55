package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

// compile type-checks a package of one file.
func (p importer) compile(path, source string) error {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path+".go", source, 0)
	if err == nil {
		p[path], err = (&types.Config{Importer: p}).Check(path, files, []*ast.File{file}, nil)
	}
	return err
}

func TestCheck_AcceptsMovedTypesAndRejectsChanges(t *testing.T) {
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
			type hidden int
			type Node interface{ node() }
			type Leaf struct{}
			func (Leaf) node() {}`
		aliases = `import "b"; type (Kind = b.Kind; Request = b.Request; Sink = b.Sink)`
	)
	before := importer{}
	if err := before.compile("a", "package a"+moved+stays); err != nil {
		t.Fatal(err)
	}
	released := describe([]*types.Package{before["a"]})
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
		{"Hidden(hidden)", "Hidden(named hidden)", false},
		{"Hidden(hidden)", "Hidden(*hidden)", true},
		{"func Hidden", "func Other", true},
		{"{ node() }", "{ node(); More() }; func (Leaf) More() {}", false},
		{"(Leaf) node", "(*Leaf) node", true},
	} {
		after := importer{}
		for _, p := range [][2]string{{"b", moved}, {"a", aliases + stays}} {
			if err := after.compile(p[0], "package "+p[0]+"\n"+strings.Replace(p[1], c.from, c.to, 1)); err != nil {
				t.Fatal(err)
			}
		}
		if broken := check(released, describe([]*types.Package{after["a"]}), after); (len(broken) > 0) != c.breaks {
			t.Errorf("%q became %q: got the findings %q", c.from, c.to, broken)
		}
	}
}
