package types

// Top is the response to GET /admin/top: a page of the tenants, in the order of one figure.
type Top struct {
	Tenants []TopTenant `json:"tenants" doc:"One page, in the order that sort names."`
	Total   int         `json:"total" doc:"The number of tenants on all pages."`
	// WindowMs is the time that the recent figures cover.
	WindowMs int64    `json:"window_ms" doc:"The time that requests, refused and processor_ms cover."`
	Next     *string  `json:"next" doc:"The parameter after of the next page; null on the last one."`
	Missing  []string `json:"missing" doc:"The nodes that did not answer. Their recent requests are not counted."`
}

// TopTenant is a tenant's recent load on all nodes, its size, and its usage in the current month.
type TopTenant struct {
	ID     string `json:"id" doc:"The tenant's id, such as t7."`
	Name   string `json:"name" doc:"The tenant's unique name, of 1 to 128 bytes."`
	Plan   string `json:"plan" doc:"The name of its plan."`
	Status string `json:"status" doc:"active, or suspended if its requests are refused."`

	Requests    uint64  `json:"requests" doc:"The requests that ended in the window, refused ones included."`
	Refused     uint64  `json:"refused" doc:"Those that a permission, a rate, a quota, a query's limit or a full queue stopped."`
	ProcessorMs float64 `json:"processor_ms" doc:"How long its queries ran in the window, without waits for locks or time slices."`

	StorageBytes  uint64 `json:"storage_bytes" doc:"The size that counts against the storage quota."`
	Nodes         uint64 `json:"nodes" doc:"The number of nodes."`
	Relationships uint64 `json:"relationships" doc:"The number of relationships."`
	Databases     uint64 `json:"databases" doc:"The number of databases."`

	MonthRequests  uint64 `json:"month_requests" doc:"The request units of this month."`
	MonthWrites    uint64 `json:"month_writes" doc:"The write units of this month."`
	MonthComputeMs uint64 `json:"month_compute_ms" doc:"The compute_ms of its usage in this month."`

	Shares Shares `json:"shares" doc:"The used part of each limit: 1 is all of it, and null means no limit."`
}

// Shares tell how much of each limit a tenant uses: 1 is all of it. A share is nil where there is no limit.
type Shares struct {
	Storage       *float64 `json:"storage" doc:"The used part of max_storage_bytes."`
	Nodes         *float64 `json:"nodes" doc:"The used part of max_nodes."`
	Relationships *float64 `json:"relationships" doc:"The used part of max_relationships."`
	Databases     *float64 `json:"databases" doc:"The used part of max_databases."`
	Rate          *float64 `json:"rate" doc:"The window's mean rate, without refused requests, as a part of requests_per_second."`
	MonthRequests *float64 `json:"month_requests" doc:"The used part of requests_per_month."`
	MonthWrites   *float64 `json:"month_writes" doc:"The used part of writes_per_month."`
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
