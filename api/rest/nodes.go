package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/sdk"
	"github.com/hivellm/nexus/graph/value"
)

// createNode is POST /data/nodes.
func (h databaseHandlers) createNode(c *call) error {
	var node value.Value
	if err := c.fields(func(o *body.Object) { node = o.Whole() }); err != nil {
		return err
	}
	request, err := c.nodeQuery()
	if err != nil {
		return err
	}
	made, err := sdk.CreateNode(c.context, h.service, request, node)
	if err != nil {
		return err
	}
	lifecycleOf(c.echo).Err = made.Refused
	return c.answer(http.StatusOK, made)
}

// findNode is GET /data/nodes/by-external-id.
func (h databaseHandlers) findNode(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	id, err := c.query("external_id")
	if err != nil {
		return err
	}
	request, err := c.nodeQuery()
	if err != nil {
		return err
	}
	found, err := sdk.FindNode(c.context, h.service, request, id)
	if err != nil {
		return err
	}
	lifecycleOf(c.echo).Err = found.Refused
	return c.answer(http.StatusOK, found)
}

// nodeQuery returns a request for package sdk to complete.
func (c *call) nodeQuery() (statement.Request, error) {
	database, err := c.database()
	return statement.Request{
		Principal: c.principal, Database: database, ArrivedMs: c.arrivedMs, Since: c.since, Load: c.load, Charge: &c.charge,
		RequestID: c.requestID, TraceID: c.traceID,
	}, err
}
