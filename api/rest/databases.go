package rest

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/http"
	"strings"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// databaseHandlers serves a tenant's databases, their schemas, and single nodes.
type databaseHandlers struct{ service *api.Service }

func (databaseHandlers) From(s *Server) databaseHandlers { return databaseHandlers{s.service} }

func (h databaseHandlers) list(c *call) error {
	tenant, databases, err := h.service.TenantDatabases(c.context, c.principal)
	if err != nil {
		return err
	}
	rows := make([]types.Database, 0, len(databases))
	for _, d := range databases {
		rows = append(rows, types.Database{
			Name: d.Name, CreatedAt: timestamp(d.CreatedAtMs), Nodes: d.Nodes, Relationships: d.Relationships, Bytes: d.Bytes, ID: d.ID, ExpiryPaused: d.ExpiryPaused,
		})
	}
	return c.answer(http.StatusOK, types.DatabaseList{Databases: rows, TenantName: tenant})
}

func (h databaseHandlers) create(c *call) error {
	var request types.DatabaseRequest
	err := c.fields(func(o *body.Object) {
		asksForCopy := o.Present("copy_of")
		o.Decode(&request)
		request.Replace = o.Name("replace")
		if asksForCopy && request.CopyOf == "" {
			o.Refuse("copy_of", "must name a database: leave it out for an empty one")
		}
	})
	if err != nil {
		return err
	}
	switch key := c.idempotencyKey(); {
	case request.CopyOf == "" && request.Replace != "":
		return apierror.New(apierror.BadRequest, "replace needs copy_of")
	case request.CopyOf != "" || key != "":
		return h.createByStatement(c, request, key)
	}
	ctx, cancel := context.WithTimeout(c.context, operationTimeout) // the route has none, for copies
	defer cancel()
	made, err := h.service.CreateDatabase(ctx, c.principal, request.Name, &c.charge)
	if err != nil {
		return err
	}
	return c.answer(http.StatusCreated, types.NewDatabase{Name: made.Name, CreatedAt: timestamp(made.CreatedAtMs)})
}

// createByStatement runs a creation as CREATE DATABASE, so that it is listed and can be terminated like one.
func (h databaseHandlers) createByStatement(c *call, request types.DatabaseRequest, key string) error {
	if err := tenancy.CheckDatabaseName(request.Name); err != nil { // Cypher would take it in any case
		return h.service.Explain(err)
	}
	lifecycleOf(c.echo).SetDatabase(request.Name)
	statement := statement.Request{Query: "CREATE DATABASE $name", IdempotencyKey: key, ReplacedID: request.Replace}
	if request.Replace != "" {
		statement.Query = "CREATE OR REPLACE DATABASE $name"
	}
	if request.CopyOf != "" {
		statement.Query += " AS COPY OF $source"
	}
	statement.Parameters = value.NewMap([]string{"name", "source"}, []value.Value{value.String(request.Name), value.String(request.CopyOf)})
	summary, err := h.run(c, statement)
	if err != nil {
		return err
	}
	made := types.NewDatabase{Name: request.Name, CreatedAt: timestamp(h.service.DatabaseAdmin().CreatedAtMs(c.principal, request.Name))}
	var warnings []string
	for _, n := range summary.Notifications {
		warnings = append(warnings, n.Description)
	}
	made.Warning = strings.Join(warnings, ". ")
	return c.answer(http.StatusCreated, made)
}

// run runs a database command for a request.
func (h databaseHandlers) run(c *call, r statement.Request) (statement.Summary, error) {
	r.Principal = c.principal
	r.Charge = &c.charge
	r.RequestID = c.requestID
	r.TraceID = c.traceID
	r.Route = c.request.Method + " /databases"
	r.ArrivedMs = c.arrivedMs
	return h.service.Cypher(c.context, r, statement.NoRows{})
}

func (h databaseHandlers) drop(c *call) error {
	name := c.parameter("name")
	var err error
	switch key, id := c.idempotencyKey(), c.query("database_id"); {
	case key == "" && id == "" || tenancy.CheckDatabaseName(name) != nil:
		err = h.service.DropDatabase(c.context, c.principal, name, &c.charge)
	default:
		_, err = h.run(c, statement.Request{
			Query: "DROP DATABASE $name", Parameters: value.NewMap([]string{"name"}, []value.Value{value.String(name)}), ReplacedID: id,
			IdempotencyKey: cmp.Or(key, rand.Text()), // the log's command that checks an id always has a key
		})
	}
	if err != nil {
		return err
	}
	return c.done()
}
