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
	made, err := sdk.CreateNode(c.context, h.service, c.nodeQuery(), node)
	if err != nil {
		return err
	}
	lifecycleOf(c.echo).Err = made.Refused
	return c.answer(http.StatusOK, made)
}

// findNode is GET /data/nodes/by-external-id.
func (h databaseHandlers) findNode(c *call) error {
	id := c.query("external_id")
	found, err := sdk.FindNode(c.context, h.service, c.nodeQuery(), id)
	if err != nil {
		return err
	}
	lifecycleOf(c.echo).Err = found.Refused
	return c.answerRead(found)
}

// nodeQuery returns a request for package sdk to complete.
func (c *call) nodeQuery() statement.Request {
	return statement.Request{
		Principal: c.principal, Database: c.database(), ArrivedMs: c.arrivedMs, Since: c.since, Load: c.load, Charge: &c.charge,
		RequestID: c.requestID, TraceID: c.traceID, IdempotencyKey: c.idempotencyKey(), Route: "POST /data/nodes",
	}
}
