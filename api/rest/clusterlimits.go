package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/types"
)

func (s *Server) clusterLimits(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	limit, err := s.service.DatabaseLimit(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, types.ClusterLimits{MaxDatabaseBytes: limitToWire(limit)})
}

func (s *Server) changeClusterLimits(c *call) error {
	var request types.ClusterLimits
	if err := c.decode(&request); err != nil {
		return err
	}
	limit := limitFromWire(request.MaxDatabaseBytes)
	if err := s.service.SetDatabaseLimit(c.context, c.principal, limit); err != nil {
		return err
	}
	return c.answer(http.StatusOK, types.ClusterLimits{MaxDatabaseBytes: limitToWire(limit)})
}
