package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/tenancy"
)

// quotaRow is a quota of stored data; Remaining is null without a limit.
type quotaRow struct {
	Used      uint64        `json:"used"`
	Limit     tenancy.Limit `json:"limit"`
	Remaining *uint64       `json:"remaining"`
}

func quotaRowOf(used uint64, limit tenancy.Limit) quotaRow {
	return quotaRow{used, limit, remaining(used, limit)}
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

type storageRow struct {
	Used      uint64        `json:"used_bytes"`
	Limit     tenancy.Limit `json:"limit_bytes"`
	Remaining *uint64       `json:"remaining_bytes"`
}

// periodRow is the current month's quota.
type periodRow struct {
	Name              string        `json:"name"`
	RequestsUsed      uint64        `json:"requests_used"`
	RequestsLimit     tenancy.Limit `json:"requests_limit"`
	RequestsRemaining *uint64       `json:"requests_remaining"`
	WritesUsed        uint64        `json:"writes_used"`
	WritesLimit       tenancy.Limit `json:"writes_limit"`
	WritesRemaining   *uint64       `json:"writes_remaining"`
	ResetsAt          *string       `json:"resets_at"`
}

// totalsRow is the measured usage of a month.
type totalsRow struct {
	Period        string `json:"period"`
	Requests      uint64 `json:"requests"`
	Reads         uint64 `json:"reads"`
	Writes        uint64 `json:"writes"`
	RowsOut       uint64 `json:"rows_out"`
	BytesIn       uint64 `json:"bytes_in"`
	BytesOut      uint64 `json:"bytes_out"`
	ComputeMs     uint64 `json:"compute_ms"`
	StoragePeak   uint64 `json:"storage_peak_bytes"`
	StorageMean   uint64 `json:"storage_mean_bytes"`
	UnknownUnits  uint64 `json:"unknown_requests"`
	UnknownWrites uint64 `json:"unknown_writes"`
}

func totalsRowOf(m api.MonthUsage) totalsRow {
	return totalsRow{
		m.Period.String(), m.Totals.Requests, m.Totals.Reads, m.Totals.Writes, m.Totals.RowsOut, m.Totals.BytesIn, m.Totals.BytesOut,
		m.Totals.ComputeMs, m.PeakBytes, m.MeanBytes, m.Unknown.Requests, m.Unknown.Writes,
	}
}

// usageRow is a tenant's usage and limits.
type usageRow struct {
	TenantID      string     `json:"tenant_id"`
	Plan          string     `json:"plan"`
	Status        string     `json:"status"`
	Storage       storageRow `json:"storage"`
	Nodes         quotaRow   `json:"nodes"`
	Relationships quotaRow   `json:"relationships"`
	Databases     quotaRow   `json:"databases"`
	Rate          rateRow    `json:"rate"`
	Period        periodRow  `json:"period"`
	Usage         totalsRow  `json:"usage"`
}

type rateRow struct {
	PerSecond tenancy.Limit `json:"limit_per_second"`
	Burst     tenancy.Limit `json:"burst"`
}

func usageRowOf(found api.TenantUsage) usageRow {
	limits, state, running := found.Account.Limits, found.Usage, found.Running()
	units := running.Used()
	return usageRow{
		TenantID: found.Account.ID.String(), Plan: found.Account.Plan, Status: string(found.Account.Status),
		Storage:       storageRow{state.Bytes, limits.MaxStorageBytes, remaining(state.Bytes, limits.MaxStorageBytes)},
		Nodes:         quotaRowOf(state.Nodes, limits.MaxNodes),
		Relationships: quotaRowOf(state.Relationships, limits.MaxRelationships),
		Databases:     quotaRowOf(state.Databases, limits.MaxDatabases),
		Rate:          rateRow{limits.RequestsPerSecond, limits.Burst},
		Period: periodRow{
			running.Period.String(), units.Requests, limits.RequestsPerMonth, remaining(units.Requests, limits.RequestsPerMonth),
			units.Writes, limits.WritesPerMonth, remaining(units.Writes, limits.WritesPerMonth), timestamp(running.ResetsAtMs),
		},
		Usage: totalsRowOf(running),
	}
}

// usage is GET /cluster/stats/self.
func (s *Server) usage(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	found, err := s.service.UsageOf(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, usageRowOf(found))
}

type usageHistory struct {
	usageRow
	Periods []totalsRow `json:"periods"`
}

// tenantUsage is GET /admin/tenants/{id}/usage: the same for an operator, with the usage of earlier months.
func (s *Server) tenantUsage(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	found, err := s.service.TenantUsage(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	periods := make([]totalsRow, 0, len(found.Months))
	for _, m := range found.Months {
		periods = append(periods, totalsRowOf(m))
	}
	return c.answer(http.StatusOK, usageHistory{usageRowOf(found), periods})
}
