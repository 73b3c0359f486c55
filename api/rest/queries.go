package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/query/activity"
	"github.com/hivellm/nexus/api/types"
)

// queryHandlers serves the list of running queries.
type queryHandlers struct{ activity *activity.Monitor }

func (queryHandlers) From(s *Server) queryHandlers { return queryHandlers{s.service.Activity()} }

func rowOfQuery(q activity.RunningQuery) types.Query {
	return types.Query{
		ID: q.ID, Node: q.Node, TenantID: q.Tenant, KeyID: q.KeyID, Function: q.Function, Database: q.Database,
		Fingerprint: q.Fingerprint, State: q.State, Forwarded: q.Forwarded, StartedAt: timestamp(q.StartedMs),
		ElapsedMs: q.ElapsedMs, Rows: q.Rows, MemoryBytes: q.MemoryBytes, Changes: q.Changes,
	}
}

// list is GET /admin/queries: the running queries of all nodes.
func (h queryHandlers) list(c *call) error {
	list, missing, err := h.activity.List(c.context, c.principal)
	if err != nil {
		return err
	}
	rows := make([]types.Query, 0, len(list))
	for _, q := range list {
		rows = append(rows, rowOfQuery(q))
	}
	return c.answer(http.StatusOK, types.QueryList{Queries: rows, Missing: orEmpty(missing)})
}

// show is GET /admin/queries/{id}.
func (h queryHandlers) show(c *call) error {
	q, err := h.activity.Get(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, rowOfQuery(q))
}

// kill is DELETE /admin/queries/{id}.
func (h queryHandlers) kill(c *call) error {
	if err := h.activity.Kill(c.context, c.principal, c.parameter("id")); err != nil {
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
