package rest_test

import (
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

func TestManual_DescribesEveryRoute(t *testing.T) {
	var named []string
	page := manual(t, "reference/routes.md")
	for _, r := range rest.Routes {
		name := r.Method() + " " + pathParameter.ReplaceAllString(r.Path(), "{$1}")
		named = append(named, name)
		if !strings.Contains(page, "\n## "+name+"\n") {
			t.Errorf("docs/reference/routes.md lacks %s. Run make reference", name)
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
	page, count := strings.ToLower(manual(t, "HTTP.md")+manual(t, "reference/headers.md")), 0
	named := func(name string) bool {
		if strings.Contains(theReference(t).text, `"`+name+`"`) {
			return true
		}
		return regexp.MustCompile(`(?:[^\w-]|^)` + regexp.QuoteMeta(strings.ToLower(name)) + `(?:[^\w-]|$)`).MatchString(page)
	}
	check := func(file string, _ fs.DirEntry, err error) error {
		if file == "openapi" || file == "neo4jhttp" { // their names are those of OpenAPI and of Neo4j
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(file, ".go") || filepath.Base(file) == "neo4jdiscovery.go" || strings.HasSuffix(file, "_test.go") {
			return err
		}
		source, err := os.ReadFile(file)
		for _, found := range namesInSource.FindAllStringSubmatch(string(source), -1) {
			count++
			if name := found[1] + found[2]; !named(name) {
				t.Errorf("neither docs/HTTP.md nor /openapi.json names %q of api/rest/%s. Add it to its route, or to docs/reference/headers.md", name, file)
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
	keys, tools := manual(t, "reference/permissions.md"), manual(t, "reference/tools.md")
	for _, f := range tenancy.Permissions() {
		switch {
		case !f.Grantable():
		case f.Tool() != "" && !strings.Contains(tools, "`"+f.Tool()+"`"):
			t.Errorf("docs/reference/tools.md does not explain the tool `%s`. Add it to the table", f.Tool())
		case f.Tool() == "" && !strings.Contains(keys, "`"+f.Name()+"`"):
			t.Errorf("docs/reference/permissions.md does not explain the function `%s`. Add it to a table", f.Name())
		}
	}
}
