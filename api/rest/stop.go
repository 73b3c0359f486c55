package rest

import (
	"context"
	"errors"
	"net/http"

	"github.com/hivellm/nexus/api/txn/running"
)

// beginResponse precedes the status of a tenant's response. A stop could then only cut it off, so it goes on until the connections are
// closed; only Neo4j's interfaces can end one with an error.
func (c *call) beginResponse() {
	c.setCost()
	if !isNeo4j(c.echo) {
		c.grace.Exempt()
	}
}

// blameStop replaces the error of a read that was cancelled by a stop with the one that clients retry.
func (c *call) blameStop(err error) error {
	if c.request.Method == http.MethodGet && errors.Is(err, context.Canceled) && context.Cause(c.context) == running.ErrStopping {
		return running.ErrStopping
	}
	return err
}
