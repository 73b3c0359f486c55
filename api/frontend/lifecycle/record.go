package lifecycle

import (
	"errors"
	"net/http"
	"time"

	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/tenancy"
)

// What audit records and metrics show in the place of a permission.
const (
	// Authenticate stands for a failed authentication.
	Authenticate = "authenticate"
	// unknownPath stands for an HTTP request that reached no route.
	unknownPath = "unknown path"
)

// name returns the request's permission or what stands for it; "" for a greeting or a successful login.
func (r *Request) name() string {
	switch {
	case r.rejected:
		return Authenticate
	case !r.Permission.IsZero():
		return r.Permission.Name()
	case r.frontend == HTTP:
		return unknownPath
	}
	return ""
}

// audit writes the record of a request that has a name.
func (r *Request) audit(took time.Duration) {
	record := audit.Record{
		Time: r.Started, Duration: took, RequestID: r.ID, TraceID: r.Parent.TraceID(), KeyID: r.KeyID, TenantID: r.TenantID,
		Function: r.name(), Action: r.Action, Object: r.Object, Database: r.Database, Rows: r.Rows,
	}
	if record.Function == "" {
		return
	}
	caller := r.caller()
	if !caller.IsZero() {
		record.KeyID = oauth.ShortKeyID(caller.KeyID())
	}
	if tenant := caller.Tenant(); !tenant.IsZero() {
		record.TenantID = tenant.String()
	}
	record.Outcome, record.Code = OutcomeOf(r.Err)
	switch {
	case r.cause != nil && (r.Err == nil || r.hasToken || caller.Operator()):
		for _, record := range r.cause.Records(record) {
			r.pipeline.log.Record(record)
		}
	case r.Err == nil || r.hasToken || r.rejected || caller.Operator() || r.pipeline.refusals.ownRecord(record, r.Started.Add(took)):
		r.pipeline.log.Record(record)
	}
}

// caller returns the principal, or the one whose key is valid but whose tenant is suspended.
func (r *Request) caller() tenancy.Principal {
	if r.Principal.IsZero() && r.Err != nil {
		if suspended, ok := errors.AsType[*tenancy.SuspendedError](r.Err); ok {
			return suspended.Principal
		}
	}
	return r.Principal
}

// OutcomeOf returns the outcome and the code of a request that ended with err.
func OutcomeOf(err *apierror.Error) (audit.Outcome, string) {
	if err == nil {
		return audit.OK, ""
	}
	switch err.Traits().Status {
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusTooManyRequests:
		return audit.Denied, string(err.Code)
	}
	return audit.Failed, string(err.Code)
}

// KeyIDOf returns the id of the key that a credential names, "" if it does not have the form of a key.
func KeyIDOf(credential string) string {
	key, err := tenancy.ParseKey(credential)
	if err != nil {
		return ""
	}
	return key.ID
}
