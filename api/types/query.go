package types

import "encoding/json"

// StatementRequest is the body of POST /tx/{id}.
type StatementRequest struct {
	Query      string         `json:"query" doc:"One Cypher query."`
	Parameters map[string]any `json:"parameters,omitempty" doc:"Values for $name."`
	Params     map[string]any `json:"params,omitempty" doc:"Another name for parameters."`
	Database   string         `json:"database,omitempty"`
	TimeoutMs  int64          `json:"timeout_ms,omitempty" doc:"Time for the whole request; at most the tenant's max_query_ms."`
}

// CypherRequest is the body of POST /cypher.
type CypherRequest struct {
	StatementRequest
	Consistency    Consistency `json:"consistency,omitempty" enum:"strong,bookmark,local" doc:"By default bookmark if one is given, else strong."`
	Bookmark       string      `json:"bookmark,omitempty" doc:"The bookmark of an earlier result."`
	MaxStalenessMs int64       `json:"max_staleness_ms,omitempty" doc:"The greatest age that a local read accepts."`
}

// Consistency says how recent the data of a read must be.
type Consistency string

// The consistency levels.
const (
	// ConsistencyStrong reads see every write that was acknowledged before they began.
	ConsistencyStrong Consistency = "strong"
	// ConsistencyBookmark reads see at least the state that a bookmark marks.
	ConsistencyBookmark Consistency = "bookmark"
	// ConsistencyLocal reads see the current state of the node that serves them. Writes are rejected.
	ConsistencyLocal Consistency = "local"
)

// QueryResult is the response to a query. Values stay encoded, because decoding into any would round 64-bit integers.
type QueryResult struct {
	Columns []string            `json:"columns"`
	Rows    [][]json.RawMessage `json:"rows" doc:"A value for each column. Nodes, relationships, paths and points are objects; times are strings."`
	QuerySummary
}

// QuerySummary is the part of a result that follows the rows. In an NDJSON response it is the last line.
type QuerySummary struct {
	Stats           QueryStats     `json:"stats"`
	Bookmark        string         `json:"bookmark,omitempty" doc:"Marks the state that the query saw or made. Absent in a transaction."`
	Node            string         `json:"node"`
	Leader          *string        `json:"leader"`
	Consistency     Consistency    `json:"consistency,omitempty" enum:"strong,bookmark,local"`
	StalenessMs     int64          `json:"staleness_ms,omitempty" doc:"How old the data of a local read may be."`
	ExecutionTimeMs int64          `json:"execution_time_ms"`
	Notifications   []Notification `json:"notifications"`
	Plan            *Plan          `json:"plan,omitempty" doc:"Only for EXPLAIN and PROFILE."`
	Replayed        bool           `json:"replayed,omitempty" doc:"This is the result of an earlier request with the same Idempotency-Key."`
}

// QueryStats counts the changes that a query or a transaction made.
type QueryStats struct {
	NodesCreated         uint64 `json:"nodes_created"`
	NodesDeleted         uint64 `json:"nodes_deleted"`
	RelationshipsCreated uint64 `json:"relationships_created"`
	RelationshipsDeleted uint64 `json:"relationships_deleted"`
	PropertiesSet        uint64 `json:"properties_set"`
	LabelsAdded          uint64 `json:"labels_added"`
	LabelsRemoved        uint64 `json:"labels_removed"`
	IndexesAdded         uint64 `json:"indexes_added"`
	IndexesRemoved       uint64 `json:"indexes_removed"`
	ConstraintsAdded     uint64 `json:"constraints_added"`
	ConstraintsRemoved   uint64 `json:"constraints_removed"`
}

// Notification is a warning or a remark about a query that succeeded.
type Notification struct {
	Code        string `json:"code"`
	Severity    string `json:"severity"`
	Title       string `json:"title"`
	Description string `json:"description"`
}

// Plan is an operator of a query plan with its inputs. Rows, Hits and TimeMs are set only by PROFILE.
type Plan struct {
	Operator      string   `json:"operator"`
	Details       string   `json:"details"`
	Identifiers   []string `json:"identifiers"`
	EstimatedRows float64  `json:"estimated_rows"`
	Rows          uint64   `json:"rows,omitempty"`
	Hits          uint64   `json:"hits,omitempty"`
	TimeMs        float64  `json:"time_ms,omitempty"`
	Children      []Plan   `json:"children"`
}

// BeginRequest is the body of POST /tx.
type BeginRequest struct {
	Database   string `json:"database,omitempty"`
	AccessMode string `json:"access_mode,omitempty" enum:"write,read"`
	Bookmark   string `json:"bookmark,omitempty"`
	TimeoutMs  int64  `json:"timeout_ms,omitempty" doc:"How long the transaction may wait for its next request."`
	Locks      bool   `json:"locks,omitempty" doc:"Whether its statements wait for other writers, instead of conflicting with them."`
}

// Transaction is the response to POST /tx.
type Transaction struct {
	ID        string  `json:"id"`
	ExpiresAt *string `json:"expires_at"`
	Locks     bool    `json:"locks,omitempty" doc:"Whether the transaction takes locks."`
}

// Commit is the response to POST /tx/{id}/commit.
type Commit struct {
	Bookmark string     `json:"bookmark"`
	Stats    QueryStats `json:"stats"`
	Replayed bool       `json:"replayed,omitempty"` // an earlier request had already committed the transaction
}

// NodeRequest is the body of POST /data/nodes.
type NodeRequest struct {
	Labels         []string       `json:"labels,omitempty"`
	Properties     map[string]any `json:"properties,omitempty"`
	ExternalID     string         `json:"external_id,omitempty" doc:"Begins with uuid:, str:, bytes:, sha256:, sha512: or blake3:."`
	ConflictPolicy string         `json:"conflict_policy,omitempty" enum:"error,match,replace" doc:"What happens if a node has the external id."`
}
