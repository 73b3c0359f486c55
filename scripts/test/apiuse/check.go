package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// importer has packages by their paths.
type importer map[string]*types.Package

// add adds a package and its imports.
func (i importer) add(p *types.Package) {
	if i[p.Path()] != nil {
		return
	}
	i[p.Path()] = p
	for _, imported := range p.Imports() {
		i.add(imported)
	}
}

func (i importer) Import(path string) (*types.Package, error) {
	if i[path] == nil {
		return nil, errors.New("the package is gone, or no export refers to it")
	}
	i[path].MarkComplete() // export data has only those parts of an indirect import that the exports refer to
	return i[path], nil
}

// check returns the lines of a release's description that do not hold for today's packages, each with the reason.
func check(released, current []string, today importer) (broken []string) {
	var imports, statements []string
	has := setOf(current)
	for _, line := range released {
		statement, isText := strings.CutPrefix(line, comparedAsText)
		switch {
		case strings.HasPrefix(line, "import "):
			imports = append(imports, line)
		case !isText:
			statements = append(statements, line)
		case !has[line] && !has[statement]:
			broken = append(broken, statement+"\n\tis gone, or has another type")
		}
	}
	return append(broken, typeErrors(slices.Concat([]string{"package use"}, imports, []string{"func _() {"}, statements, []string{"}"}), today)...)
}

// typeErrors returns the lines of a Go file that do not compile, each with the reason.
func typeErrors(lines []string, today importer) (broken []string) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "use.go", strings.Join(lines, "\n"), parser.SkipObjectResolution)
	if err != nil {
		return []string{err.Error()}
	}
	config := types.Config{Importer: today, Error: func(err error) {
		typeError := err.(types.Error) // as Config.Error documents
		broken = append(broken, fmt.Sprintf("%s\n\t%s", lines[files.Position(typeError.Pos).Line-1], typeError.Msg))
	}}
	_, _ = config.Check("use", files, []*ast.File{file}, nil) // config.Error has them all
	return broken
}

func setOf(lines []string) map[string]bool {
	set := make(map[string]bool, len(lines))
	for _, line := range lines {
		set[line] = true
	}
	return set
}
