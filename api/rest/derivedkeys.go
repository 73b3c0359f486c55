package rest

import (
	"net/http"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// deriveKey is POST /keys/derived.
func (s *Server) deriveKey(c *call) error {
	var spec api.DerivedKeySpec
	err := c.fields(func(o *body.Object) {
		var request types.DerivedKeyRequest
		o.Decode(&request)
		spec = api.DerivedKeySpec{
			Name: request.Name, Lifetime: time.Duration(request.LifetimeSeconds) * time.Second,
			Functions: readFunctions(o, request.AllowedFunctions, tenancy.RoleTenant), Binding: readBinding(o, request.Databases, request.Scope),
		}
	})
	if err != nil {
		return err
	}
	made, err := s.service.DeriveKey(c.context, c.principal, spec, &c.charge)
	if err != nil {
		return err
	}
	lifecycleOf(c.echo).Object = made.Record.ID
	return c.answer(http.StatusCreated, newKeyRow(made))
}

// derivedKeys is GET /keys/derived.
func (s *Server) derivedKeys(c *call) error { return c.answerKeys(s.service.DerivedKeys, nil) }

// revokeDerivedKey is DELETE /keys/derived/{id}.
func (s *Server) revokeDerivedKey(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	record, err := s.service.RevokeDerivedKey(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, keyRowOf(record))
}
