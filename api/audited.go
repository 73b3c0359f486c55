package api

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/tenancy"
)

// Peer methods: records of a node's audit log, and its head.
const (
	methodAudit     = "api.audit"
	methodAuditHead = "api.audit_head"
)

// AuditTrail writes this node's audit log, and reads the logs of all nodes.
type AuditTrail struct{ *Service }

// AuditTrail returns the part that writes this node's audit log, and reads the logs of all nodes.
func (s *Service) AuditTrail() AuditTrail { return AuditTrail{s} }

// serveAuditLog registers the calls by which other nodes read this node's audit log.
func (s AuditTrail) serveAuditLog() {
	s.node.HandleCall(methodAudit, tenancy.PermissionPeerAudit, s.serveAudit)
	s.node.HandleCall(methodAuditHead, tenancy.PermissionPeerAudit, s.serveAuditHead)
}

// Names of recorded acts that are not permissions.
const (
	actAuthenticate = lifecycle.Authenticate
	actLeadership   = "leadership"
)

// authFailuresPerSecond is how many failed authentications are recorded one by one. Beyond that only their number is recorded,
// so that a stranger cannot push the history out of the log's files.
const authFailuresPerSecond = 20

// authFailures counts failed authentications in the current second.
type authFailures struct {
	mu      sync.Mutex // guards all below
	second  int64
	count   int
	dropped int64 // without a record of their own, since their number was last recorded
}

// ownRecord reports whether another failure gets its own record.
func (s *authFailures) ownRecord(now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if second := now.Unix(); second != s.second {
		s.second, s.count = second, 0
	}
	s.count++
	if s.count <= authFailuresPerSecond {
		return true
	}
	s.dropped++
	return false
}

func (s *authFailures) take() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	dropped := s.dropped
	s.dropped = 0
	return dropped
}

// Audited refuses a permission while its use could not be recorded. Looking at a node's health and steering the cluster are
// always allowed. Errors are *apierror.Error.
func (s AuditTrail) Audited(f tenancy.Permission) error {
	if s.audit == nil || members.Steers(f) {
		return nil
	}
	if err := s.audit.Check(); err != nil {
		return apierror.New(apierror.Overloaded, "audit: this node cannot write its audit log, and accepts no requests until it can")
	}
	return nil
}

// unrecorded lists permissions whose successful use is not recorded: probes come every second and change nothing.
var unrecorded = map[string]bool{tenancy.PermissionHealthRead.Name(): true, tenancy.PermissionMetricsRead.Name(): true}

// Record records a finished request. It may block until the log has space.
func (s AuditTrail) Record(r audit.Record) {
	switch {
	case s.audit == nil:
		return
	case r.Outcome == audit.OK && unrecorded[r.Function]:
		return
	case r.Function == tenancy.PermissionClusterRead.Name() && s.audit.Check() != nil:
		return // it would wait for the disk, and the status is how an operator learns of that
	case r.Function == actAuthenticate && !s.authFailures.ownRecord(r.Time):
		return
	}
	if err := s.appendRecord(r); err != nil {
		s.logger.Error("request not recorded, the audit log is closed", "function", r.Function, "request_id", r.RequestID)
	}
}

// appendRecord adds the tenant's name to an administrative record, by which it is found after a renaming or a deletion.
func (s AuditTrail) appendRecord(r audit.Record) error {
	if r.Action != "" {
		r.TenantName = s.tenantName(r.TenantID)
	}
	return s.audit.Append(r)
}

// keepRefusals records refusals and the changes of abandoned commands every second, until ctx ends.
func (s AuditTrail) keepRefusals(ctx context.Context) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
		}
		s.recordRefusals()
		s.leader.Changes().Sweep()
		if ctx.Err() != nil {
			return
		}
	}
}

// recordRefusals records the numbers of failed authentications and of refused requests that got no record of their own.
func (s AuditTrail) recordRefusals() {
	if n := s.authFailures.take(); n > 0 {
		s.recordEvent(audit.Record{Function: actAuthenticate, Outcome: audit.Denied, Code: string(apierror.InvalidToken), Object: lifecycle.MoreOfTheSame, Rows: n})
	}
	for _, r := range s.pipeline.TakeRefusals() {
		s.recordEvent(r)
	}
}

// recordEvent records something that this node did on its own.
func (s AuditTrail) recordEvent(r audit.Record) {
	if s.audit == nil {
		return
	}
	r.Time = time.Now()
	if err := s.appendRecord(r); err != nil {
		s.logger.Error("event not recorded, the audit log is closed", "function", r.Function)
	}
}

func (s AuditTrail) recordLeadership(what string, term uint64) {
	s.recordEvent(audit.Record{Function: actLeadership, Outcome: audit.OK, Object: fmt.Sprintf("%s term %d", what, term), Rows: -1})
}
