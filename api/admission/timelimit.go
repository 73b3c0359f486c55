package admission

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/admission/meter"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// RateQuery is Rate for a query whose time limit has been running since a given time: a wait for a token ends when the time is up.
// timeout returns the client's own limit, 0 for none. It is called only if the query has to wait.
func (g *Gate) RateQuery(ctx context.Context, p tenancy.Principal, since time.Time, timeout func() time.Duration) (meter.QuotaStatus, error) {
	if p.Tenant().IsZero() {
		return meter.QuotaStatus{}, nil
	}
	t, err := g.config.Meter.Tenant(p.Tenant())
	if err != nil {
		return meter.QuotaStatus{}, g.Explain(err)
	}
	return g.standing(t, t.AdmitWithin(func() (context.Context, context.CancelFunc) { return g.WithTimeLimit(ctx, p, since, timeout()) }))
}

// RateInTurn is Rate with meter.Tenant.AdmitInTurn. within is called only if the statement has to wait, and bounds that.
func (g *Gate) RateInTurn(p tenancy.Principal, turn ledger.TurnKind, within func() (context.Context, context.CancelFunc)) error {
	if p.Tenant().IsZero() {
		return nil
	}
	t, err := g.config.Meter.Tenant(p.Tenant())
	if err != nil {
		return g.Explain(err)
	}
	if err = t.AdmitInTurn(turn, within); err != nil {
		_, err = g.standing(t, err)
	}
	return err
}

// WithTimeLimit returns a context for the waits of a query that has not begun to run. It ends at the client's timeout, 0 for none,
// or the tenant's max_query_ms, whichever is reached first.
func (g *Gate) WithTimeLimit(ctx context.Context, p tenancy.Principal, since time.Time, timeout time.Duration) (context.Context, context.CancelFunc) {
	if account, ok := g.config.Machine.Registry().Account(p.Tenant()); ok {
		if most, limited := account.Limits.QueryTime(); limited && (timeout == 0 || timeout > most) {
			timeout = most
		}
	}
	if timeout <= 0 {
		return ctx, func() {}
	}
	return context.WithDeadline(ctx, since.Add(timeout))
}
