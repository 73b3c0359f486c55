package rest

import (
	"encoding/json"
	"net/http"
	"reflect"

	"github.com/hivellm/nexus/api/rest/openapi"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// openAPI is GET /openapi.json.
func (s *Server) openAPI(c *call) error {
	document, err := s.reference()
	if err != nil {
		return err
	}
	return c.answerRead(json.RawMessage(document))
}

// referenceOf describes a table of routes.
func referenceOf(table []route, version string) openapi.API {
	reference := openapi.API{
		Title: "Nexus", Version: version, Problem: types.Problem{}, Custom: customSchemas(), Parameters: parameterDescriptions(),
		Description: "A replicated property-graph database. Every node answers every request. Times are RFC 3339 in UTC. " +
			"Unknown request fields are rejected; later versions may add fields to responses.",
		Schemes: map[string]openapi.Scheme{
			"bearer":  {Type: "http", Scheme: "bearer", Description: "An API key."},
			"apiKey":  {Type: "apiKey", In: "header", Name: "X-API-Key", Description: "An API key."},
			"basic":   {Type: "http", Scheme: "basic", Description: "Any name, and an API key as the password."},
			"hivehub": {Type: "apiKey", In: "header", Name: hivehub.HeaderSignature, Description: "HiveHub's signature of an event."},
		},
	}
	for _, r := range table {
		described := openapi.Route{Method: r.method, Path: r.path, Operation: r.doc, Schemes: []string{"bearer", "apiKey", "basic"}}
		if how := r.retries(); how == storedResponse || how == byHandler {
			described.Operation = r.doc.Header(headerIdempotencyKey)
		}
		switch {
		case r.permission == tenancy.PermissionByPlan:
			described.Description = "The API key needs the permission that matches the query: `cypher.read`, `cypher.write`, `schema.read` or `schema.write`."
		case r.permission == tenancy.PermissionAnyKey:
			described.Description = "Any valid API key is accepted."
		case r.method == http.MethodPost && (r.path == "/admin/cells" || r.path == "/cluster/cell"):
			described.Description = "The API key needs the permission `" + r.permission.Name() + "`, and also `backup` or `key.write`."
		case r.permission.Authenticator() == tenancy.ByHubSignature:
			described.Description = "Only HiveHub may call this route."
			described.Schemes = []string{"hivehub"}
		default:
			described.Description = "The API key needs the permission `" + r.permission.Name() + "`."
		}
		reference.Routes = append(reference.Routes, described)
	}
	return reference
}

// customSchemas describes the types whose schema reflection cannot derive.
func customSchemas() map[reflect.Type]*openapi.Schema {
	limit := openapi.Integer().OrNull()
	limit.Description = "null: no limit."
	functions := openapi.Schema{Type: "array", Items: &openapi.Schema{Type: "string"}, Description: "null means all permissions of the role."}
	return map[reflect.Type]*openapi.Schema{
		reflect.TypeFor[types.Limit]():       limit,
		reflect.TypeFor[types.Permissions](): functions.OrNull(),
	}
}
