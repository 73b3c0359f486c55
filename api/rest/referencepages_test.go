package rest_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/api/rest/openapi"
	"github.com/hivellm/nexus/scripts/test/generated"
)

// pageSource is what the pages in docs/reference show of /openapi.json.
type pageSource struct {
	Paths map[string]map[string]struct {
		Summary, Description string
		Parameters           []struct {
			Name, In, Description string
			Required              bool
		}
		RequestBody pageBody
		Responses   map[int]pageBody
	}
	Components struct{ Schemas map[string]*openapi.Schema }
}

type pageBody struct {
	Content map[string]struct{ Schema *openapi.Schema }
}

func readPageSource(t *testing.T) (source pageSource) {
	if err := json.Unmarshal([]byte(theReference(t).text), &source); err != nil {
		t.Fatal(err)
	}
	return source
}

func (b pageBody) String() string {
	var forms []string
	for _, media := range slices.Sorted(maps.Keys(b.Content)) {
		if media == "application/json" {
			forms = append(forms, typeText(b.Content[media].Schema, "bodies.md"))
		} else {
			forms = append(forms, "`"+media+"`")
		}
	}
	return cmp.Or(strings.Join(forms, " or "), "no body")
}

// typeText describes a type, with links to the named ones on a page.
func typeText(s *openapi.Schema, page string) string {
	switch {
	case s.Ref != "":
		return fmt.Sprintf("[%s](%s#%s)", path.Base(s.Ref), page, strings.ToLower(path.Base(s.Ref)))
	case s.AnyOf != nil:
		return typeText(s.AnyOf[0], page) + " or " + typeText(s.AnyOf[1], page)
	case s.Enum != nil:
		return "`" + strings.Join(s.Enum, "`, `") + "`"
	}
	switch name := s.Type.(type) {
	case []any:
		first := *s
		first.Type = name[0]
		return fmt.Sprint(typeText(&first, page), " or ", name[1])
	case string:
		if inner := cmp.Or(s.Items, s.AdditionalProperties); inner != nil && (inner.Type != nil || inner.Ref != "") {
			return name + " of " + typeText(inner, page)
		}
		return name
	}
	return "any"
}

// eachField visits the fields of an object, and those of the unnamed objects in it.
func eachField(s *openapi.Schema, prefix string, visit func(name string, field *openapi.Schema, required bool)) {
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		field := s.Properties[name]
		visit(prefix+name, field, slices.Contains(s.Required, name))
		eachField(cmp.Or(field.Items, field), prefix+name+".", visit)
	}
}

func nameText(name string, required bool) string {
	if required {
		return "**`" + name + "`**"
	}
	return "`" + name + "`"
}

func TestReference_DescribesEveryField(t *testing.T) {
	count := 0
	for name, schema := range readPageSource(t).Components.Schemas {
		eachField(schema, name+".", func(name string, field *openapi.Schema, _ bool) {
			if count++; field.Description == "" {
				t.Errorf("%s has no description: give its Go field a doc tag", name)
			}
		})
	}
	if count < 700 {
		t.Errorf("only %d fields were found", count)
	}
}

func TestReferencePage_Routes(t *testing.T) {
	source := readPageSource(t)
	index, sections := generated.Table("route", "purpose"), ""
	for _, route := range rest.Routes {
		template, _ := openapi.Template(route.Path())
		o := source.Paths[template][strings.ToLower(route.Method())]
		title := route.Method() + " " + template
		anchor := strings.NewReplacer(" ", "-", "/", "", "{", "", "}", "", ".", "").Replace(strings.ToLower(title))
		index += generated.Row("[`"+title+"`](#"+anchor+")", o.Summary)
		sections += fmt.Sprintf("\n## %s\n\n%s. %s\n\n", title, o.Summary, o.Description)
		if o.RequestBody.Content != nil {
			sections += fmt.Sprintf("- Request: %s\n", o.RequestBody)
		}
		for _, status := range slices.Sorted(maps.Keys(o.Responses)) {
			if response := o.Responses[status]; status < 400 || response.Content != nil && !strings.HasPrefix(template, pathNeo4j) {
				sections += fmt.Sprintf("- Response %d: %s\n", status, response)
			}
		}
		if strings.HasPrefix(template, pathNeo4j) {
			sections += fmt.Sprintf("- Errors: %s\n", o.Responses[400])
		}
		if o.Parameters != nil {
			sections += generated.Table("parameter", "in", "meaning")
		}
		for _, p := range o.Parameters {
			sections += generated.Row(nameText(p.Name, p.Required), p.In, p.Description)
		}
	}
	generated.Page(t, "../../docs/reference/routes.md", `# HTTP routes

[HTTP.md](../HTTP.md) has examples, and the rules for all requests. Parameters in bold are required. Unless a route names its own errors,
it can fail with a [Problem](bodies.md#problem) that has one of the [error codes](../HTTP.md#errors).
`+index+sections)
}

func TestReferencePage_Bodies(t *testing.T) {
	page := `# HTTP bodies

The JSON objects that the [routes](routes.md) take and return. A field in bold is required in a request, and always present in a response.
Times are RFC 3339 in UTC. Later releases may add fields to responses.
`
	schemas := readPageSource(t).Components.Schemas
	for _, name := range slices.Sorted(maps.Keys(schemas)) {
		page += "\n## " + name + "\n" + generated.Table("field", "type", "meaning")
		eachField(schemas[name], "", func(name string, field *openapi.Schema, required bool) {
			page += generated.Row(nameText(name, required), typeText(field, ""), field.Description)
		})
	}
	generated.Page(t, "../../docs/reference/bodies.md", page)
}
