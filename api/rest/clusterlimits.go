package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/tenancy"
)

type clusterLimitsRow struct {
	MaxDatabaseBytes tenancy.Limit `json:"max_database_bytes" doc:"The storage bytes that one database may hold; null for no limit."`
}

func (s *Server) clusterLimits(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	limit, err := s.service.DatabaseLimit(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, clusterLimitsRow{limit})
}

func (s *Server) changeClusterLimits(c *call) error {
	const field = "max_database_bytes"
	var limit tenancy.Limit
	err := c.fields(func(o *body.Object) {
		switch bytes, null, present := o.Number(field); {
		case null:
			limit = tenancy.NoLimit()
		case present:
			limit = tenancy.LimitOf(bytes)
		default:
			o.Refuse(field, "is required")
		}
	})
	if err != nil {
		return err
	}
	if err := s.service.SetDatabaseLimit(c.context, c.principal, limit); err != nil {
		return err
	}
	return c.answer(http.StatusOK, clusterLimitsRow{limit})
}
