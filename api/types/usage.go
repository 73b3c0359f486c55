package types

// Usage is the response to GET /cluster/stats/self: a tenant's usage and limits.
type Usage struct {
	TenantID      string  `json:"tenant_id"`
	TenantName    string  `json:"tenant_name,omitempty"`
	Plan          string  `json:"plan"`
	Status        string  `json:"status"`
	Storage       Storage `json:"storage"`
	Nodes         Quota   `json:"nodes"`
	Relationships Quota   `json:"relationships"`
	Databases     Quota   `json:"databases"`
	Rate          Rate    `json:"rate"`
	Period        Period  `json:"period"`
	Totals        Totals  `json:"usage"`
}

// UsageHistory is the response to GET /admin/tenants/{id}/usage. Periods has the totals of each retained month.
type UsageHistory struct {
	Usage
	Periods []Totals `json:"periods"`
}

// Quota is a limit on stored entities or databases. Remaining is nil without a limit.
type Quota struct {
	Used      uint64  `json:"used"`
	Limit     Limit   `json:"limit"`
	Remaining *uint64 `json:"remaining"`
}

// Storage is the limit on stored bytes. Remaining is nil without a limit.
type Storage struct {
	Used      uint64  `json:"used_bytes"`
	Limit     Limit   `json:"limit_bytes"`
	Remaining *uint64 `json:"remaining_bytes"`
}

// Rate is a tenant's rate limit.
type Rate struct {
	PerSecond Limit `json:"limit_per_second"`
	Burst     Limit `json:"burst"`
}

// Period is the quota of the current month.
type Period struct {
	Name              string  `json:"name"`
	RequestsUsed      uint64  `json:"requests_used"`
	RequestsLimit     Limit   `json:"requests_limit"`
	RequestsRemaining *uint64 `json:"requests_remaining"`
	WritesUsed        uint64  `json:"writes_used"`
	WritesLimit       Limit   `json:"writes_limit"`
	WritesRemaining   *uint64 `json:"writes_remaining"`
	ResetsAt          *string `json:"resets_at"`
}

// Totals is the measured usage of a month. Unknown units may have been used: they count against the limits, but
// are not billed.
type Totals struct {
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
