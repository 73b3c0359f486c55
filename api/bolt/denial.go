package bolt

import (
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// errAuthExpired is the failure of a session whose key was valid at its login.
var errAuthExpired = &failure{codeAuthExpired, "The API key was revoked or has expired"}

// recordingDenials wraps the handler of a request that is no statement, and so has no record in the audit log unless it is
// denied.
func recordingDenials(handle func(*session, []value.Value) error) func(*session, []value.Value) error {
	return func(s *session, f []value.Value) error {
		began, tenant := time.Now(), s.principal.Tenant()
		err := handle(s, f)
		if outcome, code := outcomeOf(err); outcome == audit.Denied {
			record := api.Denial(s.credential)
			record.Function, record.Outcome, record.Code = tenancy.FunctionByPlan.Name(), outcome, code
			record.Time, record.Duration, record.RequestID = began, time.Since(began), s.id
			if !tenant.IsZero() {
				record.TenantID = tenant.String()
			}
			s.server.config.Service.Record(record)
		}
		return err
	}
}
