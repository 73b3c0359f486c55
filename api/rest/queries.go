package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/query"
)

// queryRow is a running query.
type queryRow struct {
	ID          string  `json:"id"`
	Node        string  `json:"node"`
	TenantID    string  `json:"tenant_id"`
	KeyID       string  `json:"key_id"`
	Function    string  `json:"function"`
	Database    string  `json:"database"`
	Fingerprint string  `json:"fingerprint"`
	State       string  `json:"state"`
	Forwarded   bool    `json:"forwarded"`
	StartedAt   *string `json:"started_at"`
	ElapsedMs   int64   `json:"elapsed_ms"`
	Rows        int64   `json:"rows"`
	MemoryBytes int64   `json:"memory_bytes"`
	Changes     int64   `json:"changes"`
}

func rowOfQuery(q query.RunningQuery) queryRow {
	return queryRow{
		ID: q.ID, Node: q.Node, TenantID: q.Tenant, KeyID: q.KeyID, Function: q.Function, Database: q.Database,
		Fingerprint: q.Fingerprint, State: q.State, Forwarded: q.Forwarded, StartedAt: timestamp(q.StartedMs),
		ElapsedMs: q.ElapsedMs, Rows: q.Rows, MemoryBytes: q.MemoryBytes, Changes: q.Changes,
	}
}

type queryList struct {
	Queries []queryRow `json:"queries"`
	Missing []string   `json:"missing"`
}

// listQueries is GET /admin/queries: the running queries of all nodes.
func (s *Server) listQueries(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	list, missing, err := s.service.Activity().List(c.context, c.principal)
	if err != nil {
		return err
	}
	rows := make([]queryRow, 0, len(list))
	for _, q := range list {
		rows = append(rows, rowOfQuery(q))
	}
	return c.answer(http.StatusOK, queryList{rows, orEmpty(missing)})
}

// showQuery is GET /admin/queries/{id}.
func (s *Server) showQuery(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	q, err := s.service.Activity().Get(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, rowOfQuery(q))
}

// killQuery is DELETE /admin/queries/{id}.
func (s *Server) killQuery(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	if err := s.service.Activity().Kill(c.context, c.principal, c.parameter("id")); err != nil {
		return err
	}
	return c.done()
}

// orEmpty replaces nil by an empty list, since JSON would show nil as null.
func orEmpty(list []string) []string {
	if list == nil {
		return []string{}
	}
	return list
}
