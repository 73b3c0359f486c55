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

// TopQueries is the response to GET /admin/top/queries: the costliest query shapes of the last one to two hours.
type TopQueries struct {
	Shapes  []TopQuery `json:"shapes" doc:"By their processor time, the highest first."`
	Total   int        `json:"total" doc:"The number of shapes, with those beyond the limit."`
	Missing []string   `json:"missing" doc:"The nodes that did not answer. Their queries are not counted."`
}

// TopQuery has the figures of the queries that differ only in their values, in all tenants of a cluster.
type TopQuery struct {
	Shape             string  `json:"shape" doc:"A keyed hash of the text without its values, or other for the shapes that found no room."`
	Calls             uint64  `json:"calls" doc:"How often it has run, with the failures."`
	Failures          uint64  `json:"failures" doc:"The calls that ended with an error."`
	Rows              uint64  `json:"rows" doc:"The rows of all calls."`
	ProcessorMs       float64 `json:"processor_ms" doc:"The processor time of all calls."`
	MeanMs            float64 `json:"mean_ms" doc:"The mean duration of a call, with its waits."`
	MaxMs             float64 `json:"max_ms" doc:"The duration of the longest call."`
	MaxMemoryBytes    uint64  `json:"max_memory_bytes" doc:"The most memory that a call has held."`
	MissingIndex      bool    `json:"missing_index" doc:"An index would help in some tenant."`
	Tenants           int     `json:"tenants" doc:"The number of tenants that have run it."`
	CostliestTenant   string  `json:"costliest_tenant" doc:"The id of the tenant in which it took the most processor time."`
	CostliestTenantMs float64 `json:"costliest_tenant_ms" doc:"That tenant's part of processor_ms."`
}
