package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"
)

// hiddenEffects returns the statements in the headers of if and switch that neither declare nor assign a value.
func hiddenEffects(file *ast.File) (found []ast.Stmt) {
	ast.Inspect(file, func(n ast.Node) bool {
		var header ast.Stmt
		switch s := n.(type) {
		case *ast.IfStmt:
			header = s.Init
		case *ast.SwitchStmt:
			header = s.Init
		}
		if _, assigns := header.(*ast.AssignStmt); header != nil && !assigns {
			found = append(found, header)
		}
		return true
	})
	return found
}

// A reader takes a header for a part of its condition, and overlooks a call or an increment there.
func TestLaws_NoEffectInAHeader(t *testing.T) {
	files := token.NewFileSet()
	example, err := parser.ParseFile(files, "example.go", "package p\nfunc f() { if n++; n > 1 {} else if g(); n > 2 {} else if err := g(); err != nil {} }", 0)
	if err != nil || len(hiddenEffects(example)) != 2 {
		t.Fatalf("the check does not find the two effects of its example: %v", err)
	}
	for _, p := range listPackages(t) {
		if strings.HasPrefix(p.ImportPath, module+"/scripts/") {
			continue
		}
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for _, statement := range hiddenEffects(file) {
				t.Errorf("%s: put this statement on a line of its own", files.Position(statement.Pos()))
			}
		}
	}
}
