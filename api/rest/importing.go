package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/types"
)

// importTenant imports a piece of a copy. An empty body only returns the state of the import.
func (s *Server) importTenant(c *call) (err error) {
	in := api.Import{Tenant: c.parameter("id")}
	if in.Database, in.Piece, err = c.importPiece(); err != nil {
		return err
	}
	state, err := s.service.ImportTenant(c.context, c.principal, in)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, s.copyRowOf(state))
}

// importPiece returns the database that a request names, and the piece in its body, nil if that is empty.
func (c *call) importPiece() (database string, piece *api.ImportPiece, err error) {
	if database, err = c.database(); err == nil && len(c.body) > 0 {
		piece, err = api.DecodeImportPiece(c.body)
	}
	return database, piece, err
}

func (s *Server) copyRowOf(state api.ImportState) types.Copy {
	return types.Copy{
		Digest: state.Digest.String(), Nodes: state.Nodes, Relationships: state.Relationships, Bytes: state.Bytes, UsedSchemaIDs: state.UsedSchemaIDs,
		FeatureLevel: s.service.Components().Restores.FeatureLevel(),
	}
}
