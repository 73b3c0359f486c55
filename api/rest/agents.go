package rest

import (
	"errors"
	"net/http"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/tenancy"
)

// pathAgents is the MCP endpoint. The handler behind it checks the permission of each tool itself.
const pathAgents = "/mcp"

// Agent is an authenticated request to the MCP endpoint. Its body has been read and is within the size limit.
type Agent struct {
	Principal tenancy.Principal
	RequestID string
	// TraceID is that of the header traceparent; "" for none.
	TraceID   string
	ArrivedMs int64
	Body      []byte
	Told      *api.ToolReport
	// Grow reserves memory beyond that of the body. Its errors are [*api.Error].
	Grow func(bytes int64) error
}

// Agents handles requests to the MCP endpoint. An error means that nothing was sent yet: it is that of Grow, a token
// lacks a scope, or the request was invalid.
type Agents func(w http.ResponseWriter, r *http.Request, a Agent) error

// agents passes a request to the MCP handler.
func (s *Server) agents(c *call) error {
	if c.request.Method != http.MethodPost {
		c.response.Header().Set("Allow", http.MethodPost)
		return refusal.New(refusal.MethodNotAllowed, "This path supports only POST; there are no server-sent streams and no sessions")
	}
	if s.config.Agents == nil {
		return refusal.New(refusal.NotFound, "This node does not serve MCP")
	}
	text, err := c.text()
	if err != nil {
		return err
	}
	grow := func(bytes int64) error {
		if err := c.load.Grow(bytes); err != nil {
			return s.refusalOf(c.echo, err)
		}
		return nil
	}
	report := api.ToolReport{Charge: &c.charge, Rows: -1}
	err = s.config.Agents(c.response, c.request, Agent{
		Principal: c.principal, RequestID: c.requestID, TraceID: c.traceID, ArrivedMs: c.arrivedMs, Body: text, Told: &report, Grow: grow,
	})
	recorded := lifecycleOf(c.echo)
	if !report.Function.IsZero() {
		recorded.OnPlan(report.Function)
	}
	if refused, ok := errors.AsType[*refusal.Error](err); ok {
		return refused
	} else if err != nil {
		return refusal.New(refusal.BadRequest, "%s", err)
	}
	recorded.Rows, recorded.Err, recorded.Database = report.Rows, report.Refused, report.Database
	return nil
}
