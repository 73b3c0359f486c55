package openapi

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
)

// API is all that a document is written from.
type API struct {
	Title, Version, Description string
	Routes                      []Route
	// Problem is a sample of the body of an error.
	Problem any
	// Schemes are the ways to authenticate, by name.
	Schemes map[string]Scheme
	// Custom holds the schemas of types that encode themselves.
	Custom map[reflect.Type]*Schema
	// Parameters describes them by "OPERATION NAME", or else by their name. One in a path has the segment before it: "keys/:id".
	Parameters map[string]string
}

// Route is an operation at a path, which has its parameters as ":name".
type Route struct {
	Method, Path string
	// Description says who may use the route; each of Schemes gives access.
	Description string
	Schemes     []string
	Operation   Operation
}

// Scheme is a security scheme as the document has it.
type Scheme struct {
	Type        string `json:"type"`
	Scheme      string `json:"scheme,omitempty"`
	In          string `json:"in,omitempty"`
	Name        string `json:"name,omitempty"`
	Description string `json:"description"`
}

type object = map[string]any

// body is a request body or a response.
type body struct {
	Ref         string            `json:"$ref,omitempty"`
	Description string            `json:"description,omitempty"`
	Required    bool              `json:"required,omitempty"`
	Content     map[string]object `json:"content,omitempty"`
}

// writer holds what the operations of a document share.
type writer struct {
	schemas
	problems map[int]body // by status
}

// JSON returns the document. It fails if a route is not described, or a type cannot be.
func (a API) JSON() ([]byte, error) {
	w := writer{schemas: schemas{custom: maps.Clone(a.Custom), components: map[string]*Schema{}, owners: map[string]reflect.Type{}}}
	w.describeProblems(a.Problem)
	paths := map[string]object{}
	ids := map[string]bool{"": true}
	for _, r := range a.Routes {
		if ids[r.Operation.id] {
			w.faults = append(w.faults, fmt.Errorf("%s %s needs a description with an id of its own", r.Method, r.Path))
		}
		ids[r.Operation.id] = true
		path, names := Template(r.Path)
		if paths[path] == nil {
			paths[path] = object{}
		}
		r.Operation = r.Operation.with("path", true, names)
		r.Operation.parameters = a.describeParameters(r)
		paths[path][strings.ToLower(r.Method)] = w.operation(r)
	}
	responses := object{}
	for status, response := range w.problems {
		responses[problemName(status)] = response
	}
	if err := errors.Join(w.faults...); err != nil {
		return nil, err
	}
	return json.Marshal(object{
		"openapi":    "3.1.0",
		"info":       object{"title": a.Title, "version": a.Version, "description": a.Description},
		"servers":    []object{{"url": "/"}},
		"paths":      paths,
		"components": object{"schemas": w.components, "responses": responses, "securitySchemes": a.Schemes},
	})
}

func (a API) describeParameters(r Route) []parameter {
	described := slices.Clone(r.Operation.parameters)
	for i, p := range described {
		name := p.Name
		if p.In == "path" {
			before, _, _ := strings.Cut(r.Path, "/:"+name)
			name = path.Base(before) + "/:" + name
		}
		described[i].Description = cmp.Or(a.Parameters[r.Operation.id+" "+name], a.Parameters[name])
	}
	return described
}

// Template turns /tx/:id into /tx/{id}, and returns the names of the parameters.
func Template(path string) (template string, names []string) {
	parts := strings.Split(path, "/")
	for i, part := range parts {
		if name, found := strings.CutPrefix(part, ":"); found {
			parts[i], names = "{"+name+"}", append(names, name)
		}
	}
	return strings.Join(parts, "/"), names
}

// describeProblems makes a response for each status of the table of error codes.
func (w *writer) describeProblems(sample any) {
	codes := &Schema{Type: "string"}
	lists := map[int]string{}
	for _, code := range slices.Sorted(slices.Values(apierror.Codes())) {
		codes.Enum = append(codes.Enum, string(code))
		lists[code.Traits().Status] += fmt.Sprintf("- `%s`: %s\n", code, code.Traits().Title)
	}
	w.custom[reflect.TypeFor[apierror.Code]()] = codes
	w.custom[reflect.TypeFor[types.Code]()] = codes
	w.problems = map[int]body{}
	for status, list := range lists {
		w.problems[status] = w.add(body{Description: list}, content{media: "application/problem+json", sample: sample})
	}
}

func problemName(status int) string { return "Problem" + strconv.Itoa(status) }

func (w *writer) operation(r Route) object {
	o := r.Operation
	var security []object
	for _, scheme := range r.Schemes {
		security = append(security, object{scheme: []string{}})
	}
	described := object{"operationId": o.id, "summary": o.summary, "description": r.Description, "security": security, "responses": w.responses(o)}
	if len(o.parameters) > 0 {
		described["parameters"] = o.parameters
	}
	var request body
	for _, c := range o.requests {
		request = w.add(request, c)
		request.Required = request.Required || len(w.resolve(w.schemaOf(c)).Required) > 0
		described["requestBody"] = request
	}
	return described
}

// responses returns an operation's own responses and the errors, which all routes share because they pass one gate.
func (w *writer) responses(o Operation) map[int]body {
	responses := map[int]body{}
	for _, c := range o.responses {
		response, found := responses[c.status]
		if !found {
			response = w.problems[c.status]
			response.Description = strings.TrimSpace(http.StatusText(c.status) + "\n\n" + response.Description)
		}
		responses[c.status] = w.add(response, c)
	}
	for status := range w.problems {
		switch _, found := responses[status]; {
		case found:
		case o.failure != nil:
			responses[status] = w.add(body{Description: http.StatusText(status)}, content{media: mediaJSON, sample: o.failure})
		default:
			responses[status] = body{Ref: "#/components/responses/" + problemName(status)}
		}
	}
	return responses
}

// add returns a copy of a body with one more form.
func (w *writer) add(b body, c content) body {
	if c.media != "" {
		forms := map[string]object{c.media: {"schema": w.schemaOf(c)}}
		maps.Copy(forms, b.Content)
		b.Content = forms
	}
	return b
}

func (w *writer) schemaOf(c content) *Schema {
	switch {
	case c.sample != nil:
		return w.of(reflect.TypeOf(c.sample))
	case strings.HasPrefix(c.media, "text/"):
		return &Schema{Type: "string"}
	}
	return &Schema{Type: "string", Format: "binary"}
}
