package server

import (
	"log/slog"
	"net/http"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/mcp"
	"github.com/hivellm/nexus/mcp/embedding"
)

// mcpHandler connects package mcp to package rest, which do not know each other.
func mcpHandler(service *api.Service, embedders []embedding.Service, logger *slog.Logger) rest.Agents {
	server := mcp.New(mcp.Config{Service: service, Embedders: embedders, Logger: logger})
	return func(w http.ResponseWriter, r *http.Request, a rest.Agent) error {
		return server.Serve(w, r, a.Body, mcp.Caller{Principal: a.Principal, RequestID: a.RequestID, ArrivedMs: a.ArrivedMs, Told: a.Told, Grow: a.Grow})
	}
}
