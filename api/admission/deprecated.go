package admission

import (
	"context"

	"github.com/hivellm/nexus/api/meter"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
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
