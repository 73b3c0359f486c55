package apoc

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A function that has the budget at hand builds its strings with fn.TextBuilder, which charges before it grows.
func TestFunctions_UseNoUnchargedBuilder(t *testing.T) {
	names, _ := filepath.Glob("*.go")
	files, budgeted := token.NewFileSet(), 0
	for _, name := range slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(files, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, declaration := range file.Decls {
			f, ok := declaration.(*ast.FuncDecl)
			if !ok || !strings.Contains(types.ExprString(f.Type), "c *fn.Context") && !strings.HasSuffix(types.ExprString(f.Type), "fn.Body") {
				continue
			}
			budgeted++
			ast.Inspect(f, func(n ast.Node) bool {
				if s, ok := n.(*ast.SelectorExpr); ok && slices.Contains([]string{"strings.Builder", "bytes.Buffer"}, types.ExprString(s)) {
					t.Errorf("%s: use c.NewTextBuilder() instead of %s", files.Position(s.Pos()), types.ExprString(s))
				}
				return true
			})
		}
	}
	if budgeted < 100 {
		t.Errorf("only %d functions were checked", budgeted)
	}
}
