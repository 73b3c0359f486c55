package query

import (
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/answer"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// Consistency is how recent the data of a read must be.
type Consistency string

// The levels of consistency; docs/HTTP.md describes them.
const (
	Strong     Consistency = "strong"
	AtBookmark Consistency = "bookmark"
	Local      Consistency = "local"
)

// Request is one Cypher query of an admitted principal. Zero values stand for the defaults.
type Request struct {
	Principal tenancy.Principal
	// Function is the permission that a door requires by itself, as for a tool. If it is zero, the plan determines the
	// permission (LAW 5).
	Function tenancy.Function
	// ReadOnly refuses a plan that writes or changes the schema.
	ReadOnly bool
	Query    string
	// Parameters maps names to values; nil = none.
	Parameters *value.Map
	// Database is the name that the client gave; "" = default.
	Database    string
	Consistency Consistency
	Bookmark    string
	// MaxStaleness bounds the age of a local read; 0 = the node's auth.max_staleness, which is also the maximum.
	MaxStaleness time.Duration
	// Timeout bounds the whole call, including waiting; 0 = the tenant's max_query_ms, which is also the maximum.
	Timeout time.Duration
	// Patience stops the time while the door waits for its client; nil if it never waits.
	Patience *running.Patience
	// IdempotencyKey is the client's key, "" for none.
	IdempotencyKey string
	// Metadata is what the client says about the request. Its own queries may read it.
	Metadata *value.Map
	// Format is the form of the rows that the sink gets; zero = JSON.
	Format answer.Format
	// Route is part of the key's scope: the same key on another route belongs to another request.
	Route string
	// ArrivedMs is when the request arrived, in Unix milliseconds (R10).
	ArrivedMs int64

	// Since is when the timeout started, such as the end of the request's body; zero = when the service is called.
	Since time.Time
	// Load counts the request's resources other than the query's; nil counts nothing.
	Load *running.Load

	// Uploads are the files that the client sends for LOAD CSV; nil for none.
	Uploads Uploads

	// OnPlan is called with the function that the plan needs, before it is authorized; may be nil.
	OnPlan func(tenancy.Function)

	files     *statementFiles // nil unless the query loads files
	forwarded bool            // by another node
	now       time.Time       // the statement's time for Cypher; zero = when it started
	// basis is what the statement must be planned from; nil = all rules and this node's statistics.
	basis *cypher.PlanBasis
	// Charge receives the request's cost before the request runs; may be nil.
	Charge *admission.Charge
	// Paid marks a further step of a call that was charged as a whole.
	Paid bool
}

// Summary is the end of a successful answer.
type Summary struct {
	Stats         cypher.Stats
	Bookmark      string
	Node          string
	Leader        string
	Consistency   Consistency
	Elapsed       time.Duration
	Staleness     time.Duration
	Notifications []cypher.Notification
	Replayed      bool
	// Plan is the plan of EXPLAIN or PROFILE; nil for other queries and for a replayed answer.
	Plan *cypher.PlanNode
	// Rows is the number of rows returned; Compute is how long the query itself ran, without waiting.
	Rows    uint64
	Compute time.Duration
	// Databases is how many databases the query created or dropped. Such a query is not forwarded as a query.
	Databases int `msgpack:"-"`
	// Effect is what the query does. The node that the client asked sets it.
	Effect cypher.Effect `msgpack:"-"`
}
