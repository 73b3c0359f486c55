package rest_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"mime"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/api/rest/openapi"
)

// reference is /openapi.json as a client reads it, except that objects allow no other fields than those described.
type reference struct {
	text  string
	Paths map[string]map[string]struct {
		RequestBody describedBody
		Responses   map[string]describedBody
	}
	Components struct {
		Schemas   map[string]*jsonschema.Schema
		Responses map[string]describedBody
	}
	resolved sync.Map // by the JSON of the schema
}

type describedBody struct {
	Ref         string `json:"$ref"`
	Description string
	Content     map[string]struct{ Schema *jsonschema.Schema }
}

var loadReference = sync.OnceValues(func() (*reference, error) {
	text, err := rest.Reference()
	if err != nil {
		return nil, err
	}
	r := &reference{text: strings.ReplaceAll(string(text), "#/components/schemas/", "#/$defs/")}
	err = json.Unmarshal([]byte(r.text), r)
	for _, schema := range r.Components.Schemas {
		schema.AdditionalProperties = &jsonschema.Schema{Not: &jsonschema.Schema{}}
	}
	return r, err
})

func theReference(t testing.TB) *reference {
	t.Helper()
	r, err := loadReference()
	if err != nil {
		t.Fatalf("/openapi.json cannot be written; see the field doc in route.go: %v", err)
	}
	return r
}

func (r *reference) validate(schema *jsonschema.Schema, instance any) (err error) {
	key, err := json.Marshal(schema) // most operations have the same schemas of errors, and resolving one visits all
	if err != nil {
		return err
	}
	resolved, found := r.resolved.Load(string(key))
	if !found {
		root := *schema
		root.Defs = r.Components.Schemas
		if resolved, err = root.Resolve(nil); err != nil {
			return err
		}
		r.resolved.Store(string(key), resolved)
	}
	return resolved.(*jsonschema.Resolved).Validate(instance)
}

// maxValidated is the size of the largest body that is compared with its schema.
const maxValidated = 256 << 10

// check compares a response with the reference, and also the request if it was accepted.
func (r *reference) check(method, path, sent string, got *httptest.ResponseRecorder) error {
	operation, found := r.Paths[path][strings.ToLower(method)]
	if !found {
		return nil // HEAD, or no route
	}
	var fields map[string]any
	accepted := got.Code < 300 && !(strings.HasPrefix(path, pathNeo4j) && strings.Contains(got.Body.String(), ".InvalidFormat"))
	if request, takes := operation.RequestBody.Content["application/json"]; takes && accepted && json.Unmarshal([]byte(sent), &fields) == nil {
		maps.DeleteFunc(fields, func(_ string, v any) bool { return v == nil }) // the same as absent
		if err := r.validate(request.Schema, fields); err != nil {
			return fmt.Errorf("the request: %w", err)
		}
	}
	response, found := operation.Responses[strconv.Itoa(got.Code)]
	if response.Ref != "" {
		response = r.Components.Responses[filepath.Base(response.Ref)]
	}
	media, _, _ := mime.ParseMediaType(got.Header().Get("Content-Type"))
	content, described := response.Content[media]
	if !found || !described && got.Body.Len()+len(response.Content) > 0 {
		return fmt.Errorf("the status %d with %q is not described", got.Code, media)
	}
	if !described || content.Schema.Type == "string" || got.Body.Len() > maxValidated {
		return nil
	}
	var instance any
	if err := json.Unmarshal(got.Body.Bytes(), &instance); err != nil {
		return err
	}
	return r.validate(content.Schema, instance)
}

// conforms holds an exchange against /openapi.json. Every request of world.do passes here.
func (w *world) conforms(request *http.Request, sent string, got *httptest.ResponseRecorder) {
	w.t.Helper()
	c := w.server.Echo().NewContext(request, nil)
	w.server.Echo().Router().Find(request.Method, request.URL.EscapedPath(), c)
	path, _ := openapi.Template(c.Path())
	if err := theReference(w.t).check(request.Method, path, sent, got); err != nil {
		w.t.Errorf("%s %s differs from its doc in route.go: %v", request.Method, path, err)
	}
}

func TestReference_TheCheckCanFail(t *testing.T) {
	for _, c := range []struct {
		status       int
		sent, answer string
		conforms     bool
	}{
		{201, `{"name":"a"}`, `{"name":"a","created_at":null}`, true},
		{200, `{"name":"a"}`, `{"name":"a","created_at":null}`, false},
		{201, `{"name":"a","more":1}`, `{"name":"a","created_at":null}`, false},
		{201, `{"name":"a"}`, `{"name":"a"}`, false},
		{201, `{"name":"a"}`, `{"name":null,"created_at":null}`, false},
		{201, `{"name":"a"}`, `{"name":"a","created_at":null,"more":1}`, false},
	} {
		got := httptest.NewRecorder()
		if err := rest.WriteJSON(got, c.status, "application/json", json.RawMessage(c.answer)); err != nil {
			t.Fatal(err)
		}
		if err := theReference(t).check("POST", "/databases", c.sent, got); (err == nil) != c.conforms {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestReference_HasEveryErrorAndAllThatHandlersRead(t *testing.T) {
	r := theReference(t)
	for _, code := range apierror.Codes() {
		response := r.Components.Responses[fmt.Sprint("Problem", code.Traits().Status)]
		if !strings.Contains(response.Description, "`"+string(code)+"`") || !slices.Contains(r.Components.Schemas["Problem"].Properties["code"].Enum, any(string(code))) {
			t.Errorf("the error %s is not described", code)
		}
	}
	files, _ := filepath.Glob("*.go")
	read := regexp.MustCompile(`(?:\bo\.[A-Z]\w+\(|\(o, )("\w+")|c\.query\(("\w+")`)
	for _, file := range append(files, "body/cypher.go") {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range read.FindAllStringSubmatch(string(source), -1) {
			want := found[1] + ":{"
			if found[2] != "" {
				want = found[2] + `,"in":"query"`
			}
			if !strings.Contains(r.text, want) {
				t.Errorf("%s reads %s, which no doc in route.go describes", file, found[1]+found[2])
			}
		}
	}
}

// testDescribedFields sends each described field of each request with a wrong type. A handler that reads it says so.
func testDescribedFields(t *testing.T, w *world) {
	r := theReference(t)
	for _, row := range rest.Routes {
		path, _ := openapi.Template(row.Path())
		request := r.Paths[path][strings.ToLower(row.Method())].RequestBody.Content["application/json"].Schema
		if request == nil || request.Ref == "" || strings.HasPrefix(path, pathNeo4j) { // see testNeo4jFields
			continue
		}
		schema, key := r.Components.Schemas[filepath.Base(request.Ref)], w.exactly(row)
		for name := range schema.Properties {
			fields := map[string]any{}
			if schema.Properties["tenant_id"] != nil {
				fields["tenant_id"] = w.tenantA
			}
			for _, required := range schema.Required {
				fields[required] = "x"
				if schema.Properties[required].Items != nil {
					fields[required] = []any{}
				}
			}
			fields[name] = 0.5
			sent, _ := json.Marshal(fields)
			if detail := w.refused(w.do(row.Method(), row.Path(), key, string(sent)), 400, "BAD_REQUEST").text("detail"); !strings.HasPrefix(detail, strconv.Quote(name)+" must be") {
				t.Errorf("%s %s does not read its described field %s: %s", row.Method(), path, name, detail)
			}
		}
	}
}

func TestReference_DescribesEveryParameter(t *testing.T) {
	var document struct {
		Paths map[string]map[string]struct {
			Parameters []struct{ Name, Description string }
		}
	}
	if err := json.Unmarshal([]byte(theReference(t).text), &document); err != nil {
		t.Fatal(err)
	}
	for path, methods := range document.Paths {
		for method, operation := range methods {
			for _, p := range operation.Parameters {
				if p.Description == "" {
					t.Errorf("%s of %s %s has no description in parameters.go", p.Name, method, path)
				}
			}
		}
	}
}
