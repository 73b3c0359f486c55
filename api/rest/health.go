package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/rest/internal/neo4jhttp"
)

type identityRow struct {
	Name    string `json:"name"`
	Version string `json:"version"`
	Node    string `json:"node"`
	neo4jhttp.Discovery
}

// index is GET /: the name and version of the node. Neo4j's clients, which use Basic authentication, also get its endpoints.
func (s *Server) index(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	identity := identityRow{Name: "nexus", Version: s.version, Node: s.nodeName}
	if _, _, basic := c.request.BasicAuth(); basic || discoversWithoutKey(c.request) {
		identity.Discovery = neo4jhttp.Discover(c.request, s.service.BoltAddress())
	}
	return c.answer(http.StatusOK, identity)
}

type healthRow struct {
	Status  string `json:"status"`
	Version string `json:"version"`
	Node    string `json:"node"`
	Stale   bool   `json:"stale,omitempty"`
}

// health is GET /health: the process is running.
func (s *Server) health(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	return c.answer(http.StatusOK, healthRow{"ok", s.version, s.nodeName, c.stale()})
}

type readinessRow struct {
	Ready        bool    `json:"ready"`
	Leader       bool    `json:"leader"`
	AppliedIndex *uint64 `json:"applied_index,omitempty"`
	Reason       string  `json:"reason,omitempty"`
	Stale        bool    `json:"stale,omitempty"`
}

// ready is GET /ready: whether the node should get traffic. Only operators see the Raft index (R6).
func (s *Server) ready(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	readiness := s.service.Ready()
	answer := readinessRow{Ready: readiness.Ready, Leader: readiness.Leader, Reason: readiness.Reason, Stale: c.stale()}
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
