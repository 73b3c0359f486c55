package main

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"slices"
	"strings"
)

// sources describes the test files of a package. Declarations are known only by their names, so methods of the same name count as
// one: a selection may have a test too many, but misses none.
type sources struct {
	tests, systemTests []string
	// users has the declarations that mention a name, such as "check" or "size.Long".
	users map[string][]string
}

func parseTests(dir fs.FS) (sources, error) {
	s := sources{users: map[string][]string{}}
	names, err := fs.Glob(dir, "*_test.go")
	if err != nil {
		return s, err
	}
	for _, name := range names {
		text, err := fs.ReadFile(dir, name)
		if err != nil {
			return s, err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err != nil {
			return s, err
		}
		s.addFile(file, bytes.HasPrefix(text, []byte("//go:build system")))
	}
	return s, nil
}

func (s *sources) addFile(file *ast.File, system bool) {
	for _, declaration := range file.Decls {
		switch d := declaration.(type) {
		case *ast.FuncDecl:
			name := d.Name.Name
			s.addUses(name, d)
			switch {
			case d.Recv != nil || !strings.HasPrefix(name, "Test") || name == "TestMain":
			case system:
				s.systemTests = append(s.systemTests, name)
			default:
				s.tests = append(s.tests, name)
			}
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				if variables, ok := spec.(*ast.ValueSpec); ok {
					for _, name := range variables.Names {
						s.addUses(name.Name, variables)
					}
				}
			}
		}
	}
}

func (s *sources) addUses(user string, declaration ast.Node) {
	for n := range ast.Preorder(declaration) {
		switch n := n.(type) {
		case *ast.Ident:
			s.users[n.Name] = append(s.users[n.Name], user)
		case *ast.SelectorExpr:
			if qualifier, ok := n.X.(*ast.Ident); ok {
				name := qualifier.Name + "." + n.Sel.Name
				s.users[name] = append(s.users[name], user)
			}
		}
	}
}

// testsUsing returns the tests without the tag "system" that mention one of the names, directly or through other declarations.
func (s sources) testsUsing(names ...string) []string {
	reached := map[string]bool{}
	for i := 0; i < len(names); i++ {
		for _, user := range s.users[names[i]] {
			if !reached[user] {
				reached[user] = true
				names = append(names, user)
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(s.tests), func(test string) bool { return !reached[test] })
}
