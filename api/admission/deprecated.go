package admission

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/meter"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Look is the former name of RateUsageQuery.
//
// Deprecated: Use RateUsageQuery.
func (g *Gate) Look(ctx context.Context, p tenancy.Principal) (meter.QuotaStatus, error) {
	return g.RateUsageQuery(ctx, p)
}

// Still is the former name of Recheck.
//
// Deprecated: Use Recheck.
func (g *Gate) Still(registry *fsm.Registry, keyID string, authVersion uint64, function tenancy.Function) error {
	return g.Recheck(registry, keyID, authVersion, function)
}

// RatePaced is RateInTurn within a query's time limit, after a write if urgent is set.
//
// Deprecated: Use RateInTurn.
func (g *Gate) RatePaced(p tenancy.Principal, since time.Time, timeout time.Duration, urgent bool, waiting func() context.Context) error {
	turn := ledger.TurnAlone
	if urgent {
		turn = ledger.TurnAfterWrite
	}
	return g.RateInTurn(p, turn, func() (context.Context, context.CancelFunc) { return g.WithTimeLimit(waiting(), p, since, timeout) })
}
