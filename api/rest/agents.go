package rest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"github.com/hivellm/nexus/api/frontend/lifecycle"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/tenancy"
)

// pathAgents is the MCP endpoint. The handler behind it checks the permission of each tool itself.
const pathAgents = "/mcp"

// mcpParameters are the URL parameters that the handler behind it reads.
var mcpParameters = []string{"database", "scope", "profile"}

// Agent is an authenticated request to the MCP endpoint. Its body has been read and is within the size limit.
type Agent struct {
	Principal tenancy.Principal
	RequestID string
	// TraceID is the trace id of the request; "" for none.
	TraceID   string
	ArrivedMs int64
	Body      []byte
	Report    *api.ToolReport
	// Load accounts for the request's memory and processor time. The handler must have yielded it when it returns.
	Load *running.Load
	// Refused says that the request is beyond its tenant's rate. The handler must send nothing, and only act on a cancellation.
	Refused bool
}

// Agents handles requests to the MCP endpoint. An error means that nothing was sent yet: it is that of Load, a token
// lacks a scope, or the request was invalid.
type Agents func(w http.ResponseWriter, r *http.Request, a Agent) error

// maxCancelBytes bounds what is read of a request that is beyond the rate.
const maxCancelBytes = 8 << 10

// cancelBeyondRate passes a refused request to the MCP handler if it may be a cancellation. Clients do not repeat those, and the
// replacement that goes on would erase their next writes. The places of waiting requests bound how many a tenant has in progress.
func (s *Server) cancelBeyondRate(c *call, r route) {
	if r.path != pathAgents || r.method != http.MethodPost || s.config.Agents == nil || c.request.ContentLength > maxCancelBytes {
		return
	}
	release, err := s.waiting.take(c.principal.Tenant())
	if err != nil {
		return
	}
	defer release()
	body, err := io.ReadAll(io.LimitReader(c.request.Body, maxCancelBytes))
	if err == nil {
		_ = s.config.Agents(c.response, c.request, Agent{Principal: c.principal, Body: body, Refused: true}) // the client gets its refusal
	}
}

// agents passes a request to the MCP handler.
func (s *Server) agents(c *call) error {
	if c.request.Method != http.MethodPost {
		c.response.Header().Set("Allow", http.MethodPost)
		return apierror.New(apierror.MethodNotAllowed, "This path supports only POST; there are no server-sent streams and no sessions")
	}
	if s.config.Agents == nil {
		return apierror.New(apierror.NotFound, "This node does not serve MCP")
	}
	recorded := lifecycleOf(c.echo)
	text, err := c.text()
	recorded.Parent = cmp.Or(parentInMessage(text), recorded.Parent)
	c.load.Yield()
	if err != nil {
		return err
	}
	report := api.ToolReport{Charge: &c.charge, Rows: -1}
	err = s.config.Agents(c.response, c.request.WithContext(recorded.Trace(c.request.Context())), Agent{
		Principal: c.principal, RequestID: c.requestID, TraceID: recorded.Parent.TraceID(), ArrivedMs: c.arrivedMs, Body: text, Report: &report, Load: c.load,
	})
	if !report.Permission.IsZero() {
		recorded.OnPlan(report.Permission)
	}
	if refused, ok := errors.AsType[*apierror.Error](err); ok {
		return refused
	} else if err != nil {
		return apierror.New(apierror.BadRequest, "%s", err)
	}
	recorded.Rows = report.Rows
	recorded.Err = report.Refused
	recorded.Database = report.Database
	return nil
}

// parentInMessage returns the traceparent in the _meta of an MCP message, where MCP's SDKs put it.
func parentInMessage(text []byte) lifecycle.TraceParent {
	var message struct {
		Params struct {
			Meta struct {
				Traceparent string `json:"traceparent"`
			} `json:"_meta"`
		} `json:"params"`
	}
	if bytes.Contains(text, []byte(`"traceparent"`)) {
		_ = json.Unmarshal(text, &message) // the handler reports a malformed message
	}
	return lifecycle.ParseTraceParent(message.Params.Meta.Traceparent)
}
