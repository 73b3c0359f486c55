package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/rest/neo4jhttp"
	"github.com/hivellm/nexus/api/types"
)

// index is GET /: the name and version of the node. Neo4j's clients, which use Basic authentication, also get its endpoints.
func (s *Server) index(c *call) error {
	identity := types.Identity{Name: "nexus", Version: s.version, Node: s.nodeName}
	if _, _, basic := c.request.BasicAuth(); basic || discoversWithoutKey(c.request) {
		identity.Discovery = neo4jhttp.Discover(c.request, s.service.BoltAddress())
	}
	return c.answer(http.StatusOK, identity)
}

// health is GET /health: the process is running.
func (s *Server) health(c *call) error {
	return c.answer(http.StatusOK, types.Health{Status: "ok", Version: s.version, Node: s.nodeName, Stale: c.stale()})
}

// ready is GET /ready: whether the node should get traffic. Only operators see the Raft index (R6).
func (s *Server) ready(c *call) error {
	readiness := s.service.Ready()
	if reason := s.cells.Unready(); readiness.Ready && reason != "" {
		readiness.Ready = false
		readiness.Reason = reason
	}
	answer := types.Readiness{Ready: readiness.Ready, Leader: readiness.Leader, Reason: readiness.Reason, Stale: c.stale()}
	if c.principal.Operator() {
		answer.AppliedIndex = &readiness.AppliedIndex
	}
	status := http.StatusOK
	if !readiness.Ready {
		status = http.StatusServiceUnavailable
		c.response.Header().Set("Retry-After", "1")
	}
	return c.answer(status, answer)
}
