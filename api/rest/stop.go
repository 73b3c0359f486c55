package rest

import (
	"context"
	"errors"
	"net/http"

	"github.com/hivellm/nexus/api/internal/stopping"
)

// limitToGrace makes a call's context end with the grace period of a stop, as long as its client can be told so. A response that
// has begun could only be cut off, and so goes on until the connections are closed; only Neo4j's interfaces end one with an error.
// The call's load keeps the client's context, since it also paces the response to a write that has been applied.
func (s *Server) limitToGrace(c *call) (release func()) {
	var exempt func()
	c.context, exempt, release = s.service.Pipeline().Stopping().WithExemptibleGrace(c.context)
	if !isNeo4j(c.echo) {
		c.response.Before(exempt)
	}
	return release
}

// blameStop replaces the error of a read that was cancelled by a stop with the one that clients retry.
func (c *call) blameStop(err error) error {
	if c.request.Method == http.MethodGet && errors.Is(err, context.Canceled) && context.Cause(c.context) == stopping.Err {
		return stopping.Err
	}
	return err
}
