package rest

import (
	"net/http"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/tenancy"
)

// keyRecord is the key of the request's record in echo's context.
const keyRecord = "act"

// unknownPath is recorded as the function of a request that matches no route.
const unknownPath = "unknown path"

// requestRecord is what the audit log and the metrics record when a request ends.
type requestRecord struct {
	id         string
	principal  tenancy.Principal // zero without a valid key
	started    time.Time
	function   string
	object     string // what was accessed, if the path or the response names it
	tenant     string // the tenant that an operator's request is about
	rows       int64  // returned; -1 for none
	refused    *refusal.Error
	credential string // kept to log the key id if authentication fails
}

// recordOf returns the request's record, or an empty one if admit did not run.
func recordOf(c echo.Context) *requestRecord {
	if a, ok := c.Get(keyRecord).(*requestRecord); ok {
		return a
	}
	return &requestRecord{}
}

// onPlan records the function that the query's plan needs.
func (a *requestRecord) onPlan(f tenancy.Function) { a.function = f.Name() }

// beginRecord records the route's function and object, and returns an error if the audit log accepts no records.
func (s *Server) beginRecord(c echo.Context, r route) error {
	a := recordOf(c)
	a.function = r.function.Name()
	if names := c.ParamValues(); len(names) > 0 && !strings.HasPrefix(r.path, "/tx") {
		a.object = names[0]
		if strings.HasPrefix(r.path, "/admin/tenants/") {
			a.tenant = names[0]
		}
	}
	return s.service.Audited(r.function)
}

// finishRecord records a request that has been answered or cut off.
func (s *Server) finishRecord(c echo.Context, a *requestRecord) {
	took := time.Since(a.started)
	status := c.Response().Status
	s.requestMetrics.observe(a.function, status, took)
	record := audit.Record{Function: a.function}
	switch principal := a.principal; {
	case !principal.IsZero():
		record.KeyID, record.TenantID = principal.KeyID(), a.tenant
		if !principal.Tenant().IsZero() {
			record.TenantID = principal.Tenant().String()
		}
	case a.refused != nil && a.refused.Traits().Status == http.StatusUnauthorized:
		record = api.Denial(a.credential)
	}
	if record.Function == "" {
		record.Function = unknownPath
	}
	record.Time, record.Duration, record.Object, record.Rows = a.started, took, a.object, a.rows
	record.RequestID = a.id
	record.Outcome, record.Code = api.OutcomeOf(a.refused)
	s.service.Record(record)
}
