package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

func quotaRowOf(used uint64, limit tenancy.Limit) types.Quota {
	return types.Quota{Used: used, Limit: limitToWire(limit), Remaining: remaining(used, limit)}
}

// remaining returns what is left of a limit, nil without one.
func remaining(used uint64, limit tenancy.Limit) *uint64 {
	number, limited := limit.Number()
	if !limited {
		return nil
	}
	left := number - min(used, number)
	return &left
}

func totalsRowOf(m tenants.MonthUsage) types.Totals {
	return types.Totals{
		Period: m.Period.String(), Requests: m.Totals.Requests, Reads: m.Totals.Reads, Writes: m.Totals.Writes,
		RowsOut: m.Totals.RowsOut, BytesIn: m.Totals.BytesIn, BytesOut: m.Totals.BytesOut,
		ComputeMs:   m.Totals.ComputeMs,
		StoragePeak: m.PeakBytes, StorageMean: m.MeanBytes,
		UnknownUnits: m.Unknown.Requests, UnknownWrites: m.Unknown.Writes,
	}
}

func usageRowOf(found tenants.Usage) types.Usage {
	limits := found.Account.EnforcedLimits()
	state := found.Usage
	running := found.Running()
	units := running.Used()
	var credits *types.Credits
	if found.Credits != nil {
		credits = &types.Credits{Available: found.Credits.Available, Total: found.Credits.Total, Used: found.Credits.Used}
	}
	return types.Usage{
		TenantID: found.Account.ID.String(), TenantName: found.Account.Name, Plan: found.Account.Plan, Status: string(found.Account.Status),
		Storage: types.Storage{
			Used: state.Bytes, Limit: limitToWire(limits.MaxStorageBytes), Remaining: remaining(state.Bytes, limits.MaxStorageBytes),
			Replaced: found.ReplacedBytes, Events: found.EventBytes,
		},
		Nodes:         quotaRowOf(state.Nodes, limits.MaxNodes),
		Relationships: quotaRowOf(state.Relationships, limits.MaxRelationships),
		Databases:     quotaRowOf(state.Databases, limits.MaxDatabases),
		Rate:          types.Rate{PerSecond: limitToWire(limits.RequestsPerSecond), Burst: limitToWire(limits.Burst)},
		Period: types.Period{
			Name: running.Period.String(), RequestsUsed: units.Requests, RequestsLimit: limitToWire(limits.RequestsPerMonth),
			RequestsRemaining: remaining(units.Requests, limits.RequestsPerMonth),
			WritesUsed:        units.Writes, WritesLimit: limitToWire(limits.WritesPerMonth),
			WritesRemaining: remaining(units.Writes, limits.WritesPerMonth), ResetsAt: timestamp(running.ResetsAtMs),
		},
		Totals: totalsRowOf(running), Credits: credits,
	}
}

// ownUsage is GET /cluster/stats/self.
func (h tenantHandlers) ownUsage(c *call) error {
	found, err := h.tenants.OwnUsage(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, usageRowOf(found))
}

// usage is GET /admin/tenants/{id}/usage: any tenant's usage, with earlier months, for operators.
func (h tenantHandlers) usage(c *call) error {
	found, err := h.tenants.Usage(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	periods := make([]types.Totals, 0, len(found.Months))
	for _, m := range found.Months {
		periods = append(periods, totalsRowOf(m))
	}
	return c.answer(http.StatusOK, types.UsageHistory{Usage: usageRowOf(found), Periods: periods})
}
