package bolt

import (
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// errAuthExpired is the failure of a session whose key was valid at its login. Drivers would take AuthorizationExpired for a
// passing fault, and report it as a routing error.
var errAuthExpired = &failure{codeUnauthorized, "The API key was revoked or has expired"}

// beginRequest starts the session's current request, with the principal of the previous one until renew.
func (s *session) beginRequest() {
	s.current = s.server.config.Service.Pipeline().Begin(lifecycle.Bolt, s.id)
	s.current.Principal = s.principal
	s.current.Permission = tenancy.PermissionByPlan
	if s.tx != nil {
		s.current.Parent = lifecycle.TraceParentFromMetadata(s.tx.metadata)
	}
}

// endRequest forgets the current request: an idle session must not hold on to its error, which may quote a long query.
func (s *session) endRequest() { s.current = lifecycle.Request{} }

// recordingDenials wraps the handler of a request that is no statement, and so has no record in the audit log unless it is
// denied.
func recordingDenials(handle func(*session, []value.Value) error) func(*session, []value.Value) error {
	return func(s *session, f []value.Value) error {
		s.beginRequest()
		defer s.endRequest()
		before := s.principal // renew drops that of a suspended tenant
		err := handle(s, f)
		s.current.Err = recordedError(err)
		if outcome, _ := lifecycle.OutcomeOf(s.current.Err); outcome == audit.Denied {
			s.current.Principal, s.current.KeyID = before, lifecycle.KeyIDOf(s.credential)
			s.current.Deny()
		}
		s.current.EndSpan()
		return err
	}
}

// recordedError returns an error with the code that the audit log shows for it; nil for nil.
func recordedError(err error) *apierror.Error {
	if err == nil {
		return nil
	}
	if err == errAuthExpired {
		return &apierror.Error{Code: apierror.InvalidToken}
	}
	if refused, ok := refusedBy(err); ok {
		return refused
	}
	return &apierror.Error{Code: apierror.BadRequest}
}
