package api

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// maxAuditPage bounds a page of records.
	maxAuditPage = audit.MaxPage
	// defaultAuditPage is the size of a page if the request names none.
	defaultAuditPage = 100
	// auditEntryBytes is the usual memory of a record in a page.
	auditEntryBytes = 1 << 10
	// maxCursor bounds the length of a cursor.
	maxCursor = 16 << 10
)

// AuditQuery selects records, the oldest first.
type AuditQuery struct {
	// Since is the cursor of an earlier page, or a time in RFC 3339; "" starts with the oldest record that is kept.
	Since string
	// Limit is at most 1000; 0 = 100.
	Limit int
	// Tenant selects one tenant's records. Audit always sets it to the caller's own tenant.
	Tenant string
	// TenantName selects, in the place of Tenant, the records of the tenants that have this name, or had it at the time of an
	// administrative record.
	TenantName string
	// Action selects the administrative records of one action.
	Action string
}

// AuditPage is a page of the records of all nodes, ordered by time.
type AuditPage struct {
	Entries []audit.Entry
	// Next is the cursor of the next page.
	Next string
	// More reports whether a node that replied has records after the cursor, which the query may or may not select.
	More bool
	// Missing names the nodes that did not reply. Their records come with a later page.
	Missing []string
	// Gaps names the records that no page will have.
	Gaps []AuditGap
}

// Audit returns records of the principal's own tenant. Errors are *apierror.Error.
func (s AuditTrail) Audit(ctx context.Context, p tenancy.Principal, q AuditQuery) (AuditPage, error) {
	if err := s.Allow(p, tenancy.PermissionAuditRead); err != nil {
		return AuditPage{}, err
	}
	q.Tenant = p.Tenant().String()
	q.TenantName = ""
	return s.auditPage(ctx, q, true)
}

// AuditAll returns records of all tenants, for administrators. Errors are *apierror.Error.
func (s AuditTrail) AuditAll(ctx context.Context, p tenancy.Principal, q AuditQuery) (AuditPage, error) {
	if err := s.Allow(p, tenancy.PermissionAuditAdmin); err != nil {
		return AuditPage{}, err
	}
	if q.Tenant != "" && q.TenantName != "" {
		return AuditPage{}, apierror.New(apierror.BadRequest, "tenant_id and tenant_name cannot be combined")
	}
	if account, found := s.machine.Registry().AccountNamed(q.TenantName); found { // its former cells are asked by its id
		q.Tenant = account.ID.String()
	}
	return s.auditPage(ctx, q, false)
}

// auditRequest is sent to each node. From holds the sequence number to continue from, by node id.
type auditRequest struct {
	Tenant  string
	From    map[string]uint64
	SinceMs int64
	Limit   int

	search auditSearch
}

// auditSearch is unknown to nodes of 0.23.0, so the node that asks applies it again to their answers.
type auditSearch struct {
	Action, TenantName string
	// ByTenant says that the tenant itself asks, so that each node reads in its time slices and bills it.
	ByTenant bool
}

// Extension implements peer.Extended.
func (r *auditRequest) Extension() any { return &r.search }

// sinceInCursor is the entry of a cursor that keeps the time from which the first page selected. No node has this id.
const sinceInCursor = ""

func (s AuditTrail) auditFilter(q auditRequest) audit.Filter {
	filter := audit.Filter{TenantID: q.Tenant, TenantName: q.search.TenantName, NameOf: s.tenantName, Action: q.search.Action}
	if q.SinceMs > 0 {
		filter.Since = time.UnixMilli(q.SinceMs)
	}
	return filter
}

// tenantName returns the last name that this cluster knows of a tenant, also of a deleted one; "" if it knows none.
func (s AuditTrail) tenantName(tenantID string) string {
	id, _ := tenancy.ParseID(tenantID) // zero if it is none
	if account, known := s.machine.Registry().FormerAccount(id); known {
		return account.Name
	}
	return ""
}

func (s AuditTrail) auditPage(ctx context.Context, q AuditQuery, byTenant bool) (AuditPage, error) {
	request := auditRequest{Tenant: q.Tenant, Limit: cmp.Or(q.Limit, defaultAuditPage), search: auditSearch{Action: q.Action, TenantName: q.TenantName, ByTenant: byTenant}}
	if request.Limit < 0 || request.Limit > maxAuditPage {
		return AuditPage{}, apierror.New(apierror.BadRequest, "limit must be between 1 and %d", maxAuditPage)
	}
	if at, err := time.Parse(time.RFC3339Nano, q.Since); err == nil {
		request.SinceMs = at.UnixMilli()
	} else if request.From, err = openCursor(q.Since); err != nil {
		return AuditPage{}, apierror.New(apierror.BadRequest, "since must be an RFC 3339 time, or the \"next\" cursor of an earlier page")
	} else {
		request.SinceMs = int64(request.From[sinceInCursor])
	}
	encoded, err := peer.Marshal(&request)
	if err != nil {
		return AuditPage{}, s.Explain(fmt.Errorf("encode a request for audit records: %w", err))
	}
	collected := s.collectAudit(ctx, request, encoded)
	collected.Answers = distinctChains(collected.Answers)
	page := AuditPage{Missing: collected.Missing, Gaps: s.gapsOf(collected, request)}
	type placed struct {
		entry audit.Entry
		node  string
	}
	var all []placed
	next := map[string]uint64{}
	maps.Copy(next, request.From)
	if request.SinceMs > 0 { // a page can end before it reaches that time
		next[sinceInCursor] = uint64(request.SinceMs)
	}
	filter := s.auditFilter(request)
	for _, a := range collected.Answers {
		next[a.NodeID] = a.Page.Next
		page.More = page.More || a.Page.More
		for _, e := range a.Page.Entries {
			if filter.Takes(&e) {
				e.TenantName = cmp.Or(e.TenantName, s.tenantName(e.TenantID))
				all = append(all, placed{e, a.NodeID})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b placed) int {
		return cmp.Or(a.entry.Time.Compare(b.entry.Time), strings.Compare(a.node, b.node), cmp.Compare(a.entry.Seq, b.entry.Seq))
	})
	taken := min(len(all), request.Limit)
	page.More = page.More || taken < len(all)
	for _, one := range all[:taken] {
		page.Entries = append(page.Entries, one.entry)
	}
	for _, one := range all[taken:] { // continue with each node's first record that did not fit
		next[one.node] = min(next[one.node], one.entry.Seq)
	}
	page.Next, err = sealCursor(next)
	if err != nil {
		return AuditPage{}, s.Explain(err)
	}
	return page, nil
}

// readAudit reads this node's own chain, and those that it has inherited.
func (s AuditTrail) readAudit(ctx context.Context, q auditRequest) (auditAnswer, error) {
	if s.audit == nil {
		return auditAnswer{NodeID: s.node.Self().ID}, nil
	}
	filter := s.auditFilter(q)
	load := s.auditLoad(ctx, q)
	defer load.Release()
	if err := load.Grow(auditEntryBytes * int64(min(q.Limit, maxAuditPage))); err != nil {
		return auditAnswer{}, err
	}
	filter.Pace = load.Pace
	inherited := s.audit.Inherited()
	read := func(id string, c audit.Chain) (auditAnswer, error) {
		page, err := c.Read(q.From[id], filter, q.Limit, 1+len(inherited))
		return auditAnswer{NodeID: id, Page: page, kept: auditSpan{Node: c.Node, First: c.First, Last: c.Last, OldestMs: c.Oldest.UnixMilli()}}, err
	}
	own, err := s.audit.Own()
	if err != nil {
		return auditAnswer{}, err
	}
	answer, err := read(s.node.Self().ID, own)
	for _, chain := range inherited {
		if err := load.Pace(); err != nil {
			return auditAnswer{}, err
		}
		if copied, err := read(chain.NodeID, chain); err != nil { // the page names it as lost
			s.logger.Error("the inherited audit records of a node cannot be read", "node", chain.NodeID, "error", err)
		} else {
			copied.kept.Inherited = true
			answer.inherited = append(answer.inherited, copied)
		}
	}
	return answer, err
}

// auditLoad returns the account for a tenant's read of its records, and nil for an operator's.
func (s AuditTrail) auditLoad(ctx context.Context, q auditRequest) *running.Load {
	tenant, err := tenancy.ParseID(q.Tenant)
	if err != nil || !q.search.ByTenant {
		return nil
	}
	return s.running.Load(ctx, running.Owner{Tenant: tenant, Job: tenancy.PermissionAuditRead.Name(), Free: s.machine.Registry().CheckOwned(tenant) != nil})
}

func (s AuditTrail) serveAudit(ctx context.Context, _ string, request []byte) ([]byte, error) {
	var q auditRequest
	if err := peer.Unmarshal(request, &q); err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "malformed request for audit records: %v", err)
	}
	answer, err := s.readAudit(ctx, q)
	if err != nil {
		return nil, err
	}
	return peer.Marshal(&answer)
}

func sealCursor(next map[string]uint64) (string, error) {
	encoded, err := peer.Marshal(next)
	return base64.RawURLEncoding.EncodeToString(encoded), err
}

func openCursor(text string) (map[string]uint64, error) {
	if text == "" {
		return nil, nil
	}
	if len(text) > maxCursor {
		return nil, errors.New("the cursor is too long")
	}
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		return nil, err
	}
	var next map[string]uint64
	return next, peer.Unmarshal(raw, &next)
}
