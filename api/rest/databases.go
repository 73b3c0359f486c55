package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/types"
)

// databaseHandlers serves a tenant's databases, their schemas, and single nodes.
type databaseHandlers struct{ service *api.Service }

func (databaseHandlers) From(s *Server) databaseHandlers { return databaseHandlers{s.service} }

func (h databaseHandlers) list(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	tenant, databases, err := h.service.TenantDatabases(c.context, c.principal)
	if err != nil {
		return err
	}
	rows := make([]types.Database, 0, len(databases))
	for _, d := range databases {
		rows = append(rows, types.Database{
			Name: d.Name, CreatedAt: timestamp(d.CreatedAtMs), Nodes: d.Nodes, Relationships: d.Relationships, Bytes: d.Bytes,
		})
	}
	return c.answer(http.StatusOK, types.DatabaseList{Databases: rows, TenantName: tenant})
}

func (h databaseHandlers) create(c *call) error {
	var request types.DatabaseRequest
	if err := c.decode(&request); err != nil {
		return err
	}
	made, err := h.service.CreateDatabase(c.context, c.principal, request.Name, &c.charge)
	if err != nil {
		return err
	}
	return c.answer(http.StatusCreated, types.NewDatabase{Name: made.Name, CreatedAt: timestamp(made.CreatedAtMs)})
}

func (h databaseHandlers) drop(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	if err := h.service.DropDatabase(c.context, c.principal, c.parameter("name"), &c.charge); err != nil {
		return err
	}
	return c.done()
}
