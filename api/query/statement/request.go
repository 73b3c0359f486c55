package statement

import (
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/migration"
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

// Request is one Cypher query of an authenticated principal. Zero values select the defaults.
type Request struct {
	Principal tenancy.Principal
	// Permission is the one that the frontend requires, as for an MCP tool. If it is zero, the plan determines the
	// permission (LAW 5).
	Permission tenancy.Permission
	// ReadOnly rejects a plan that writes or changes the schema.
	ReadOnly bool
	Query    string
	// Parameters maps names to values; nil = none.
	Parameters *value.Map
	// Database is the name that the client gave; "" = default.
	Database string
	// DatabaseID, unless it is "", is the id that the database must have when the query runs.
	DatabaseID string
	// DatabaseIsFixed is set if the request's URL names Database. USE must then agree with it.
	DatabaseIsFixed bool
	Consistency     Consistency
	Bookmark        string
	// MaxStaleness bounds the age of a local read; 0 = the node's auth.max_staleness, which is also the maximum.
	MaxStaleness time.Duration
	// Timeout bounds the whole call, including waiting; 0 = the tenant's max_query_ms, which is also the maximum.
	Timeout time.Duration
	// Patience lets the frontend pause the timeout while it waits for its client; nil if it never waits.
	Patience *running.Pauser
	// IdempotencyKey is the client's key, "" for none.
	IdempotencyKey string
	// ReplacedID, unless it is "", is the id that the target of CREATE OR REPLACE DATABASE or DROP DATABASE must have.
	ReplacedID string
	// CancelID is the id by which an MCP client may cancel a replacement; "" for none.
	CancelID string
	// Resent says that the client sends the request again by itself if the response is lost.
	Resent bool
	// Metadata is the client's annotation of the request. Queries of the same API key can read it.
	Metadata *value.Map
	// Format is the encoding of the rows that the sink receives; zero = JSON.
	Format answer.Format
	// Route scopes IdempotencyKey: the same key on another route identifies a different request.
	Route string
	// ArrivedMs is when the request arrived, in Unix milliseconds (R10). A Run has it as fsm.Time.Arrival returns it.
	ArrivedMs int64

	// Since is when the timeout started, such as the end of the request's body; zero = when the service is called.
	Since time.Time
	// Load accounts for the memory and processor time that the request uses outside of the query; nil = no accounting.
	Load *running.Load

	// Uploads are the files that the client sends for LOAD CSV; nil for none.
	Uploads loadcsv.Uploads

	// OnPlan is called with the permission that the plan needs, before it is checked; may be nil.
	OnPlan func(tenancy.Permission)
	// Target receives the name of the database that the request turns out to ask for; may be nil.
	Target *string

	// Charge receives the request's cost before the request runs; may be nil.
	Charge *admission.Charge
	// Paid marks a further step of a call that has already been charged.
	Paid bool
	// RequestID and TraceID link the slow-query log to the audit record; each may be empty.
	RequestID, TraceID string
}

// NoteDatabase stores the canonical form of a database's name in the Target of a request.
func NoteDatabase(r *Request, name string) {
	if r.Target != nil {
		*r.Target = r.Principal.Binding().Resolve(name)
	}
}

// Input is a Request together with the fields that nodes set and clients cannot.
type Input struct {
	Request
	// Files are the files for LOAD CSV; nil unless the query loads any.
	Files *loadcsv.Files
	// Forwarded is set if the request came from another node.
	Forwarded bool
	// From is the id of that node, for a single query.
	From string
	// CheckOnly makes a command on a database report its outcome without an effect.
	CheckOnly bool
	// Repeated is set if the leader runs a transaction's read again, which another node has answered.
	Repeated bool
	// Now is the statement's time for Cypher's temporal functions; zero = when it started.
	Now time.Time
	// Migration is written together with the statement; nil for any other request.
	Migration *migration.Step
	// Basis fixes the planner's rules and statistics; nil = all rules and this node's statistics.
	Basis *cypher.PlanBasis
}

// IsImportStep reports whether the request carries a step of an import in its parameters, in place of a query.
func (r *Request) IsImportStep() bool {
	return r.Permission == tenancy.PermissionDataImport && r.Query == ""
}

// expectsNeo4j reports whether the request came through one of Neo4j's protocols.
func (r *Request) expectsNeo4j() bool { return r.Format != answer.JSON && r.Format != answer.RPC }

// permission returns the permission that the request needs: the one that it names, or else that of its plan.
func (r *Request) permission(kind cypher.Kind) tenancy.Permission {
	if r.Permission.IsZero() {
		return planPermissions[kind]
	}
	return r.Permission
}

// Summary describes a query that has succeeded. It follows the rows.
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
	// Plan is the plan of EXPLAIN or PROFILE; nil for other queries and for a replayed result.
	Plan *cypher.PlanNode
	// Rows is the number of rows returned; Compute is how long the query itself ran, without waiting. The client's node
	// bills it. An error cannot carry it, so the node that ran a failed query bills that (running.Query.End).
	Rows    uint64
	Compute time.Duration
	// Databases is how many databases the query created or dropped. Such a query is not forwarded as a query.
	Databases int `msgpack:"-"`
	// Effect is what the query does. The node that received the request sets it.
	Effect cypher.Effect `msgpack:"-"`

	More SummaryMore `msgpack:"-"`
}

// SummaryMore holds the fields that the previous release does not know.
type SummaryMore struct {
	// DatabaseID is the id of the database on which a query outside of a transaction ran; "" if there is none to send back.
	DatabaseID string
}

// Extension implements peer.Extended.
func (s *Summary) Extension() any { return &s.More }
