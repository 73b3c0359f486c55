package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/types"
)

// importTenant imports a piece of a copy. An empty body only returns the state of the import.
func (s *Server) importTenant(c *call) error {
	database, err := c.query("database")
	if err != nil {
		return err
	}
	in := api.Import{Tenant: c.parameter("id"), Database: database}
	if len(c.body) > 0 {
		if in.Piece, err = api.DecodeImportPiece(c.body); err != nil {
			return err
		}
	}
	state, err := s.service.ImportTenant(c.context, c.principal, in)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, types.Copy{Digest: state.Digest.String(), Nodes: state.Nodes, Relationships: state.Relationships, Bytes: state.Bytes})
}
