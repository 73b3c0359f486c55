// Package thresholds lists the constants at which the product changes its method, and builds it with small values of them. The
// generated tests then compare each fallback with the same model as the usual path: ".ci/long thresholds".
//
// The values are replaced in copies of the files (go test -overlay), so the product keeps its constants.
package thresholds

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Overlay writes copies with the small values into dir, and adds them to the replacements of an overlay. A file that is replaced
// already is copied from its replacement.
func Overlay(root, dir string, replace map[string]string, table []Threshold) error {
	for _, t := range table {
		path := filepath.Join(root, t.File)
		source, err := os.ReadFile(cmp.Or(replace[path], path))
		if err != nil {
			return err
		}
		if source, err = t.lower(source); err != nil {
			return fmt.Errorf("%s: %w", t.File, err)
		}
		replace[path] = filepath.Join(dir, "small_"+strings.ReplaceAll(t.File, "/", "_"))
		if err := os.WriteFile(replace[path], source, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// lower returns a file with the small value in the place of the constant's.
func (t Threshold) lower(source []byte) ([]byte, error) {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, t.File, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for _, declaration := range file.Decls {
		constants, ok := declaration.(*ast.GenDecl)
		if !ok || constants.Tok != token.CONST {
			continue
		}
		for _, spec := range constants.Specs {
			values := spec.(*ast.ValueSpec)
			at := slices.IndexFunc(values.Names, func(name *ast.Ident) bool { return name.Name == t.Name })
			if at >= 0 && at < len(values.Values) {
				from, to := positions.Position(values.Values[at].Pos()).Offset, positions.Position(values.Values[at].End()).Offset
				return slices.Concat(source[:from], []byte(strconv.Itoa(t.Small)), source[to:]), nil
			}
		}
	}
	return nil, fmt.Errorf("there is no constant %s with a value: correct the table of thresholds", t.Name)
}
