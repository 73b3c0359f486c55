package rest_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/tenancy"
)

// manual reads a page of docs/.
func manual(t *testing.T, page string) string {
	t.Helper()
	text, err := os.ReadFile("../../docs/" + page)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// pathParameter matches a path parameter in the table of routes; the docs write {id}.
var pathParameter = regexp.MustCompile(`:(\w+)`)

// manualRow returns the beginning of a route's row in docs/HTTP.md.
func manualRow(r rest.Route) string {
	function := "`" + r.Function().Name() + "`"
	switch {
	case r.Function() == tenancy.FunctionByPlan:
		function = "by plan"
	case r.Function() == tenancy.FunctionAnyKey:
		function = "any key"
	case r.Function().Authenticator() == tenancy.ByHubSignature:
		function = "HiveHub's signature"
	}
	return fmt.Sprintf("| `%s` | `%s` | %s |", r.Method(), pathParameter.ReplaceAllString(r.Path(), "{$1}"), function)
}

func TestManual_DescribesEveryRoute(t *testing.T) {
	var rows, named []string
	for _, r := range rest.Routes {
		rows = append(rows, manualRow(r))
		named = append(named, r.Method()+" "+pathParameter.ReplaceAllString(r.Path(), "{$1}"))
	}
	page := manual(t, "HTTP.md")
	found := regexp.MustCompile("(?m)^\\| `[A-Z]+` \\| `/[^`]*` \\|[^|]*\\|").FindAllString(page, -1)
	for _, row := range rows {
		if !slices.Contains(found, row) {
			t.Errorf("docs/HTTP.md lacks a route. Add it to a table under \"Routes\":\n%s", row)
		}
	}
	for i, row := range found {
		switch {
		case !slices.Contains(rows, row):
			t.Errorf("docs/HTTP.md describes a route that api/rest/route.go does not have. Delete the row, or correct its method, path or function:\n%s", row)
		case slices.Contains(found[:i], row):
			t.Errorf("docs/HTTP.md describes a route twice. Delete one row:\n%s", row)
		}
	}
	for _, other := range []string{"HTTP.md", "AUTHENTICATION.md", "TRANSACTIONS.md", "MCP.md"} {
		for _, mention := range regexp.MustCompile("`((?:GET|POST|PUT|PATCH|DELETE) /[^`]*)`").FindAllStringSubmatch(manual(t, other), -1) {
			if !slices.Contains(named, mention[1]) {
				t.Errorf("docs/%s mentions `%s`, which api/rest/route.go does not have. Correct it there", other, mention[1])
			}
		}
	}
}

// namesInSource matches the names of JSON fields, query parameters and headers in Go code.
var namesInSource = regexp.MustCompile(`(?:json:|\bo\.[A-Z]\w+\(|c\.query\(|header\w+ += )"([\w-]+)|"([a-z_]+)":`)

// The page leaves the lists of fields to /openapi.json, where TestReference_DescribesEveryField demands a description of each.
func TestManual_NamesEveryFieldAndHeader(t *testing.T) {
	page, count := strings.ToLower(manual(t, "HTTP.md")), 0
	named := func(name string) bool {
		if strings.Contains(theReference(t).text, `"`+name+`"`) {
			return true
		}
		return regexp.MustCompile(`(?:[^\w-]|^)` + regexp.QuoteMeta(strings.ToLower(name)) + `(?:[^\w-]|$)`).MatchString(page)
	}
	check := func(file string, _ fs.DirEntry, err error) error {
		if file == "openapi" || file == filepath.Join("internal", "neo4jhttp") { // their names are those of OpenAPI and of Neo4j
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(file, ".go") || filepath.Base(file) == "neo4jdiscovery.go" || strings.HasSuffix(file, "_test.go") {
			return err
		}
		source, err := os.ReadFile(file)
		for _, found := range namesInSource.FindAllStringSubmatch(string(source), -1) {
			count++
			if name := found[1] + found[2]; !named(name) {
				t.Errorf("neither docs/HTTP.md nor /openapi.json names %q of api/rest/%s. Add it to its route, or to the table of headers", name, file)
			}
		}
		return err
	}
	for _, dir := range []string{".", "../types"} {
		if err := filepath.WalkDir(dir, check); err != nil {
			t.Fatal(err)
		}
	}
	if count < 200 {
		t.Errorf("only %d names were found in the sources: namesInSource no longer matches how they are written", count)
	}
	for _, field := range api.StatFields {
		if !named(field.Name) {
			t.Errorf("docs/HTTP.md does not name `%s` of a result's stats. Add it under \"Results\"", field.Name)
		}
	}
}

func TestManual_ExplainsEveryFunction(t *testing.T) {
	keys, tools := manual(t, "AUTHENTICATION.md"), manual(t, "MCP.md")
	for _, f := range tenancy.Functions() {
		switch {
		case !f.Grantable():
		case f.Tool() != "" && !strings.Contains(tools, "`"+f.Tool()+"`"):
			t.Errorf("docs/MCP.md does not explain the tool `%s`. Add it to the table under \"Tools\"", f.Tool())
		case f.Tool() == "" && !strings.Contains(keys, "`"+f.Name()+"`"):
			t.Errorf("docs/AUTHENTICATION.md does not explain the function `%s`. Add it to a table under \"Permissions\"", f.Name())
		}
	}
}
