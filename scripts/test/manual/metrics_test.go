package manual

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"regexp"
	"strings"
	"testing"

	gfm "github.com/yuin/goldmark/v2/extension/ast"
)

var seriesName = regexp.MustCompile(`\bnexus_\w*`)

// seriesInCode returns the names of the product's metrics, each with the file that declares it.
//
// A running node would not do as the source, because it exposes some series only with a hub, an archive or peers. Instead,
// every string literal that begins with "nexus_" counts as a name. Tests in api/rest and api/admin/health check what a node serves.
func seriesInCode(t *testing.T) map[string]string {
	found := map[string]string{}
	for _, name := range filesWith(t, ".go") {
		// In mcp/memory such literals are the names of indexes.
		if strings.HasSuffix(name, "_test.go") || strings.HasPrefix(name, "scripts/") || strings.HasPrefix(name, "mcp/memory/") {
			continue
		}
		source, err := fs.ReadFile(repository, name)
		if err != nil {
			t.Fatal(err)
		}
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile(name, -1, len(source)), source, nil, 0)
		for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
			if kind == token.STRING && strings.HasPrefix(literal[1:], "nexus_") {
				found[seriesName.FindString(literal)] = name
			}
		}
	}
	return found
}

func TestMetrics_PageNamesExactlyTheSeriesOfTheCode(t *testing.T) {
	page, inCode, listed := load(t, "docs/reference/metrics.md"), seriesInCode(t), map[string]bool{}
	for _, row := range descendants[*gfm.TableRow](page.tree) {
		for _, name := range seriesName.FindAllString(page.cells(row)[0], -1) {
			if listed[name] {
				t.Errorf("%s lists %s twice", page.name, name)
			}
			listed[name] = true
		}
	}
	for name, file := range inCode {
		if !listed[name] {
			t.Errorf("%s lacks %s, which %s declares", page.name, name, file)
		}
	}
	for _, name := range seriesName.FindAllString(string(page.source), -1) {
		if inCode[name] == "" {
			t.Errorf("%s names %s, which no node exposes", page.name, name)
		}
	}
}
