package rest

import (
	"encoding/hex"
	"net/http"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// auditHandlers serves the audit log.
type auditHandlers struct{ service *api.Service }

func (auditHandlers) From(s *Server) auditHandlers { return auditHandlers{s.service} }

func auditRowOf(e *audit.Entry, chained bool) types.Audit {
	row := types.Audit{
		Time: e.Time.UTC().Format("2006-01-02T15:04:05.000Z"), Node: e.Node, TenantID: orNull(e.TenantID), KeyID: orNull(e.KeyID),
		Function: e.Function, Outcome: string(e.Outcome), Code: e.Code, Object: e.Object, Database: e.Database,
		DurationMs: e.Duration.Milliseconds(), RequestID: orNull(e.RequestID), TraceID: e.TraceID, Action: e.Action, TenantName: e.TenantName,
	}
	for _, change := range e.Changes {
		row.Changes = append(row.Changes, types.AuditChange(change))
	}
	if e.Rows >= 0 {
		row.Rows = &e.Rows
	}
	if chained {
		row.Seq = e.Seq
		row.Prev = e.Prev
		row.Hash = e.Hash
	}
	return row
}

// listOwn is GET /audit: the tenant's own records from all nodes.
func (h auditHandlers) listOwn(c *call) error {
	q, err := c.auditQuery()
	if err != nil {
		return err
	}
	page, err := h.service.AuditTrail().Audit(c.context, c.principal, q)
	if err != nil {
		return err
	}
	return c.answerAudit(page, false)
}

// listAll is GET /admin/audit: all records, or those of the tenant in tenant_id or tenant_name.
func (h auditHandlers) listAll(c *call) error {
	q, err := c.auditQuery()
	if err != nil {
		return err
	}
	q.Tenant = c.query("tenant_id")
	q.TenantName = c.query("tenant_name")
	page, err := h.service.AuditTrail().AuditAll(c.context, c.principal, q)
	if err != nil {
		return err
	}
	return c.answerAudit(page, true)
}

// aboutAudited finds the cell of the tenant whose records are asked for.
func aboutAudited(_ *Server, c *call) (cells.Name, tenancy.Location, error) {
	query := c.request.URL.Query()
	if query.Has("tenant_id") {
		return tenantNamed(query.Get("tenant_id"))
	}
	return cells.Name{Account: query.Get("tenant_name")}, tenancy.Location{}, nil
}

func (c *call) auditQuery() (q api.AuditQuery, err error) {
	q.Since = c.query("since")
	q.Action = c.query("action")
	q.Limit, err = c.limit()
	return q, err
}

func (c *call) answerAudit(page api.AuditPage, chained bool) error {
	rows := make([]types.Audit, 0, len(page.Entries))
	for i := range page.Entries {
		rows = append(rows, auditRowOf(&page.Entries[i], chained))
	}
	var gaps []types.AuditGap
	for _, gap := range page.Gaps {
		row := types.AuditGap{Node: gap.Node, Reason: "lost", Before: timestamp(gap.BeforeMs)}
		if gap.Displaced {
			row.Reason = "displaced"
		}
		gaps = append(gaps, row)
	}
	return c.answerRead(types.AuditPage{Records: rows, Next: page.Next, More: page.More, Missing: orEmpty(page.Missing), Gaps: gaps, Stale: c.stale()})
}

// heads is GET /admin/audit/heads: what "nexus audit verify" compares a node's files with.
func (h auditHandlers) heads(c *call) error {
	heads, seq, chain, err := h.service.AuditTrail().AuditHeads(c.principal)
	if err != nil {
		return err
	}
	heirs, err := h.service.AuditTrail().AuditHeirs(c.context, c.principal)
	if err != nil {
		return err
	}
	rows := make([]types.AuditHead, 0, len(heads))
	for _, head := range heads {
		heir, left := heirs[head.NodeID]
		rows = append(rows, types.AuditHead{
			NodeID: head.NodeID, Seq: head.Seq, Hash: hex.EncodeToString(head.Hash[:]), NotedAt: timestamp(head.NotedMs), Heir: heir, Lost: left && heir == "",
		})
	}
	return c.answer(http.StatusOK, types.AuditHeadList{
		Heads: rows, AdminSeq: seq,
		AdminChain: hex.EncodeToString(chain[:]), At: timestamp(time.Now().UnixMilli()),
	})
}
