package types

// Top is the response to GET /admin/top: a page of the tenants, in the order of one figure.
type Top struct {
	Tenants []TopTenant `json:"tenants"`
	Total   int         `json:"total" doc:"The number of tenants on all pages."`
	// WindowMs is the time that the recent figures cover.
	WindowMs int64    `json:"window_ms" doc:"The time that requests, refused and processor_ms cover."`
	Next     *string  `json:"next" doc:"The parameter after of the next page; null on the last one."`
	Missing  []string `json:"missing" doc:"The nodes that did not answer. Their recent requests are not counted."`
}

// TopTenant is a tenant's recent load on all nodes, its size, and its usage in the current month.
type TopTenant struct {
	ID     string `json:"id"`
	Name   string `json:"name"`
	Plan   string `json:"plan"`
	Status string `json:"status"`

	Requests    uint64  `json:"requests"` // includes Refused
	Refused     uint64  `json:"refused"`
	ProcessorMs float64 `json:"processor_ms"`

	StorageBytes  uint64 `json:"storage_bytes"`
	Nodes         uint64 `json:"nodes"`
	Relationships uint64 `json:"relationships"`
	Databases     uint64 `json:"databases"`

	MonthRequests  uint64 `json:"month_requests"`
	MonthWrites    uint64 `json:"month_writes"`
	MonthComputeMs uint64 `json:"month_compute_ms"`

	Shares Shares `json:"shares"`
}

// Shares tell how much of each limit a tenant uses: 1 is all of it. A share is nil where there is no limit.
type Shares struct {
	Storage       *float64 `json:"storage"`
	Nodes         *float64 `json:"nodes"`
	Relationships *float64 `json:"relationships"`
	Databases     *float64 `json:"databases"`
	Rate          *float64 `json:"rate"`
	MonthRequests *float64 `json:"month_requests"`
	MonthWrites   *float64 `json:"month_writes"`
}

// TopRequest holds the query parameters of GET /admin/top. Zero values mean the defaults.
type TopRequest struct {
	// Sort names the figure, such as processor, requests, storage or share.
	Sort string
	// After is Top.Next of the previous page.
	After string
	// Search keeps the tenants whose name contains it, or whose id, plan or status it is. Letter case is ignored.
	Search string
	Limit  int
}
