package lifecycle

import (
	"cmp"
	"context"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/hivellm/nexus/api/admission/meter"
	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/audit/attribution"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Request is one request, from its arrival to its audit record. Its frontend sets the exported fields as it learns them.
// It is not safe for concurrent use. The errors of its methods are *apierror.Error.
type Request struct {
	ID      string
	Started time.Time
	// Parent is the client's W3C traceparent.
	Parent TraceParent
	// Principal is zero without a valid key.
	Principal tenancy.Principal
	// Permission is what the request needs; zero if it names no route or verb that needs one. tenancy.PermissionByPlan stands
	// until OnPlan replaces it.
	Permission tenancy.Permission
	// KeyID and TenantID are recorded if the principal has none: the key that a credential names, and the tenant that an
	// operator's request is about.
	KeyID, TenantID string
	// Operation names the request in its span, in place of the permission; it may be "".
	Operation string
	// Action names an administrative request.
	Action string
	// Object is what an administrative request is about.
	Object string
	// Database is the canonical name of the database that the request asks for, if any.
	Database string
	// Rows is the number of rows returned; -1 for none.
	Rows int64
	// Err is nil if the request succeeded. It is also set for an error within a response that reports success.
	Err *apierror.Error
	// Status is that of an HTTP response.
	Status int

	pipeline *Pipeline
	cause    *attribution.Cause // nil unless CollectChanges was called
	frontend Frontend
	rejected bool       // it is recorded as a failed authentication
	hasToken bool       // it has passed its tenant's rate
	span     trace.Span // nil until Trace has begun it
	admitted time.Time  // when its rate was decided, if the node exports spans
}

// RejectCredential makes the request a failed authentication. Of the credential, only the key's id is kept.
func (r *Request) RejectCredential(credential string) {
	r.rejected, r.KeyID = true, cmp.Or(KeyIDOf(credential), r.KeyID)
}

// CollectChanges returns the context in which the request must run, so that its record has what it changes. Without an Action, that
// is ctx, and changes get records of their own.
func (r *Request) CollectChanges(ctx context.Context) context.Context {
	if r.Action != "" {
		origin := attribution.Origin{Function: r.Permission.Name(), Action: r.Action, KeyID: oauth.ShortKeyID(r.Principal.KeyID()), RequestID: r.ID}
		ctx, r.cause = attribution.With(ctx, origin, true)
	}
	return ctx
}

// OnPlan sets the permission that the request's query plan needs.
func (r *Request) OnPlan(permission tenancy.Permission) { r.Permission = permission }

// SetDatabase sets Database from a name as the caller gave it.
func (r *Request) SetDatabase(name string) { r.Database = r.Principal.Binding().Resolve(name) }

// Admit is Enter and Rate, for a request that has been read completely. Without an error, leave must be called when it has
// run.
func (r *Request) Admit(ctx context.Context) (leave func(), err error) {
	if leave, err = r.Enter(); err != nil {
		return nil, err
	}
	if _, err := r.Rate(ctx); err != nil {
		leave()
		return nil, err
	}
	return leave, nil
}

// Enter checks the permission, that the audit log accepts records, and that the node is not being drained. Without an error,
// the request is in progress, and a drain waits for it, until leave is called.
func (r *Request) Enter() (leave func(), err error) {
	p := r.pipeline
	switch {
	case r.Permission != tenancy.PermissionByPlan:
		err = p.gate.Allow(r.Principal, r.Permission)
	case r.Principal.Tenant().IsZero(): // an operator has no tenant, and so no queries
		err = p.gate.Allow(r.Principal, tenancy.PermissionCypherRead)
	}
	if err != nil {
		return nil, err
	}
	if err := p.log.Audited(r.Permission); err != nil {
		return nil, err
	}
	return p.group.Enter(r.Permission)
}

// Rate counts the request against its tenant's rate. It returns the tenant's limits and usage also with an error.
func (r *Request) Rate(ctx context.Context) (meter.QuotaStatus, error) {
	return r.rated(r.pipeline.gate.Rate(ctx, r.Principal))
}

func (r *Request) rated(standing meter.QuotaStatus, err error) (meter.QuotaStatus, error) {
	r.hasToken = r.hasToken || err == nil
	r.noteAdmission()
	return standing, err
}

// RateQuery is Rate for a query whose time limit has been running since a given time, and so bounds a wait for the rate. timeout
// returns the client's own limit, 0 for none; it is called only if the query has to wait.
func (r *Request) RateQuery(ctx context.Context, since time.Time, timeout func() time.Duration) (meter.QuotaStatus, error) {
	return r.rated(r.pipeline.gate.RateQuery(ctx, r.Principal, since, timeout))
}

// RateInTurn is Rate for a client that does not retry: above the rate, the request waits in its tenant's queue, within the context
// that within then returns.
func (r *Request) RateInTurn(turn ledger.TurnKind, within func() (context.Context, context.CancelFunc)) error {
	err := r.pipeline.gate.RateInTurn(r.Principal, turn, within)
	r.hasToken = err == nil
	r.noteAdmission()
	return err
}

// Prepaid stands for Rate if an earlier message has taken the request's token.
func (r *Request) Prepaid() { r.hasToken = true }

// RateUsageQuery is Rate for a request for the tenant's own usage. A few of those pass even when the rate is used up.
func (r *Request) RateUsageQuery(ctx context.Context) (meter.QuotaStatus, error) {
	return r.rated(r.pipeline.gate.RateUsageQuery(ctx, r.Principal))
}

// Finish counts, times and audits a request that has been answered or cut off.
func (r *Request) Finish() {
	took := time.Since(r.Started)
	r.pipeline.metrics.observe(r, took)
	r.countForTenant(r.Started.Add(took))
	r.audit(took)
	if r.name() != "" {
		r.Trace(context.Background()) // for a request that was refused before it ran
	}
	r.EndSpan()
}

// Deny is Finish for a denied message that the frontend's metrics leave out, such as Bolt's BEGIN.
func (r *Request) Deny() {
	r.countForTenant(time.Now())
	r.Audit()
}

// countForTenant adds the request to its tenant's recent load. It was refused if a permission, a limit or a full queue stopped it.
func (r *Request) countForTenant(now time.Time) {
	outcome, _ := OutcomeOf(r.Err)
	refused := outcome == audit.Denied || r.Err != nil && (r.Err.Code == apierror.Overloaded || r.Err.Code == apierror.QueryLimitExceeded)
	r.pipeline.recent.Request(r.Principal.Tenant(), now, refused)
}

// Audit is Finish for a message that the frontend's metrics leave out, such as a Bolt login.
func (r *Request) Audit() { r.audit(time.Since(r.Started)) }
