package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/types"
)

func (s *Server) erasure(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	state, err := s.service.Health().Erasure(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, state)
}

func (s *Server) erase(c *call) error {
	var request types.ErasureRequest
	if err := c.decodeOptional(&request); err != nil {
		return err
	}
	state, err := s.service.Health().Erase(c.context, c.principal, request.Index)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, state)
}
