package rest

import "net/http"

type identityRow struct {
	Name    string `json:"name"`
	Version string `json:"version"`
	Node    string `json:"node"`
}

// index is GET /: the name and version of the node.
func (s *Server) index(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	return c.answer(http.StatusOK, identityRow{"nexus", s.version, s.nodeName})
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
