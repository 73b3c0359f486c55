package node

import (
	"net/http"

	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/mcp"
	"github.com/hivellm/nexus/mcp/embedding"
)

// mcpHandler connects package mcp to package rest, which do not know each other.
func (n *Node) mcpHandler(embedders []embedding.Service) rest.Agents {
	server := mcp.New(mcp.Config{Service: n.service, Embedders: embedders, Logger: n.logger})
	if override := n.env.Overrides.MCP; override != nil {
		override(server)
	}
	return func(w http.ResponseWriter, r *http.Request, a rest.Agent) error {
		if a.Refused {
			return server.Cancel(r.Context(), a.Principal, a.Body)
		}
		return server.Serve(w, r, a.Body, mcp.Caller{
			Principal: a.Principal, RequestID: a.RequestID, TraceID: a.TraceID, ArrivedMs: a.ArrivedMs, Report: a.Report, Load: a.Load,
		})
	}
}
