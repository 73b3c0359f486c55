package types

// Usage is the response to GET /cluster/stats/self: a tenant's usage and limits.
type Usage struct {
	TenantID      string   `json:"tenant_id" doc:"The tenant's id, such as t7."`
	TenantName    string   `json:"tenant_name,omitempty" doc:"The tenant's name."`
	Plan          string   `json:"plan" doc:"The name of its plan."`
	Status        string   `json:"status" doc:"active, or suspended if its requests are refused."`
	Storage       Storage  `json:"storage" doc:"Its stored bytes, and their limit."`
	Nodes         Quota    `json:"nodes" doc:"Its nodes in all databases, and their limit."`
	Relationships Quota    `json:"relationships" doc:"Its relationships in all databases, and their limit."`
	Databases     Quota    `json:"databases" doc:"Its databases, and their limit."`
	Rate          Rate     `json:"rate" doc:"Its rate limit."`
	Period        Period   `json:"period" doc:"The quota of the current month."`
	Totals        Totals   `json:"usage" doc:"The measured usage of the current month."`
	Credits       *Credits `json:"credits,omitempty" doc:"The credits of its user, as HiveHub showed them last. Absent for other tenants."`
}

// Credits pay for HiveHub's calls of language models. Nexus spends none.
type Credits struct {
	Available uint64 `json:"available" doc:"How many are left."`
	Total     uint64 `json:"total" doc:"How many the user was given."`
	Used      uint64 `json:"used" doc:"How many are spent."`
}

// UsageHistory is the response to GET /admin/tenants/{id}/usage. Periods has the totals of each retained month.
type UsageHistory struct {
	Usage
	Periods []Totals `json:"periods" doc:"The usage of each month that is still kept."`
}

// Quota is a limit on stored entities or databases. Remaining is nil without a limit.
type Quota struct {
	Used      uint64  `json:"used" doc:"How much the tenant has."`
	Limit     Limit   `json:"limit" doc:"How much it may have; null for no limit."`
	Remaining *uint64 `json:"remaining" doc:"How much it may add; null for no limit."`
}

// Storage is the limit on stored bytes. Remaining is nil without a limit.
type Storage struct {
	Used      uint64  `json:"used_bytes" doc:"How much the tenant has."`
	Limit     Limit   `json:"limit_bytes" doc:"How much it may have; null for no limit."`
	Remaining *uint64 `json:"remaining_bytes" doc:"How much it may add; null for no limit."`
	Replaced  uint64  `json:"replaced_bytes" doc:"The size of the replaced databases that are still kept. Those that its own copies have replaced may take limit_bytes too."`
	Events    uint64  `json:"event_bytes" doc:"The size of the events of its change streams. They may take limit_bytes too; beyond that, old ones go."`
}

// Rate is a tenant's rate limit.
type Rate struct {
	PerSecond Limit `json:"limit_per_second" doc:"The rate of requests at all nodes together; null for no limit."`
	Burst     Limit `json:"burst" doc:"The requests that may arrive at once."`
}

// Period is the quota of the current month.
type Period struct {
	Name              string  `json:"name" doc:"The month, such as 2026-01."`
	RequestsUsed      uint64  `json:"requests_used" doc:"The request units that are spent. Each statement costs one."`
	RequestsLimit     Limit   `json:"requests_limit" doc:"The month's request units; null for no limit."`
	RequestsRemaining *uint64 `json:"requests_remaining" doc:"The request units that are left; null for no limit."`
	WritesUsed        uint64  `json:"writes_used" doc:"The write units that are spent. Each statement that can write costs one."`
	WritesLimit       Limit   `json:"writes_limit" doc:"The month's write units; null for no limit."`
	WritesRemaining   *uint64 `json:"writes_remaining" doc:"The write units that are left; null for no limit."`
	ResetsAt          *string `json:"resets_at" doc:"When the month ends."`
}

// Totals is the measured usage of a month. Unknown units may have been used: they count against the limits, but
// are not billed.
type Totals struct {
	Period        string `json:"period" doc:"The month, such as 2026-01."`
	Requests      uint64 `json:"requests" doc:"The request units: reads and writes together."`
	Reads         uint64 `json:"reads" doc:"The requests that could not write."`
	Writes        uint64 `json:"writes" doc:"The requests that could write."`
	RowsOut       uint64 `json:"rows_out" doc:"The rows of results."`
	BytesIn       uint64 `json:"bytes_in" doc:"The bytes of requests."`
	BytesOut      uint64 `json:"bytes_out" doc:"The bytes of responses."`
	ComputeMs     uint64 `json:"compute_ms" doc:"The time for which queries were evaluated, plus a price for storing writes. Waits do not count."`
	StoragePeak   uint64 `json:"storage_peak_bytes" doc:"The most that the tenant has stored."`
	StorageMean   uint64 `json:"storage_mean_bytes" doc:"Its storage, as the mean over time."`
	UnknownUnits  uint64 `json:"unknown_requests" doc:"Request units that a lost node may have spent. They count against the limit, but are not billed."`
	UnknownWrites uint64 `json:"unknown_writes" doc:"The same for write units."`
}
