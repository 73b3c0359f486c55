package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/types"
)

func (s *Server) listDatabases(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	tenant, databases, err := s.service.TenantDatabases(c.context, c.principal)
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

func (s *Server) createDatabase(c *call) error {
	var request types.DatabaseRequest
	if err := c.decode(&request); err != nil {
		return err
	}
	made, err := s.service.CreateDatabase(c.context, c.principal, request.Name, &c.charge)
	if err != nil {
		return err
	}
	return c.answer(http.StatusCreated, types.NewDatabase{Name: made.Name, CreatedAt: timestamp(made.CreatedAtMs)})
}

func (s *Server) dropDatabase(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	if err := s.service.DropDatabase(c.context, c.principal, c.parameter("name"), &c.charge); err != nil {
		return err
	}
	return c.done()
}
