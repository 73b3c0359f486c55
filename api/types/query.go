package types

import "encoding/json"

// StatementRequest is the body of POST /tx/{id}.
type StatementRequest struct {
	Query      string         `json:"query" doc:"One Cypher query."`
	Parameters map[string]any `json:"parameters,omitempty" doc:"Values for $name."`
	Params     map[string]any `json:"params,omitempty" doc:"Another name for parameters."`
	Database   string         `json:"database,omitempty" doc:"By default the key's first database, or default. A statement of a transaction uses the transaction's."`
	TimeoutMs  int64          `json:"timeout_ms,omitempty" doc:"Time for the whole request; at most the tenant's max_query_ms."`
}

// CypherRequest is the body of POST /cypher.
type CypherRequest struct {
	StatementRequest
	Consistency    Consistency `json:"consistency,omitempty" enum:"strong,bookmark,local" doc:"By default bookmark if one is given, else strong."`
	Bookmark       string      `json:"bookmark,omitempty" doc:"The bookmark of an earlier result."`
	DatabaseID     string      `json:"database_id,omitempty" doc:"The database_id of an earlier result. The query fails with CONFLICT unless the database still has this id."`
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
	Columns []string            `json:"columns" doc:"The names of the result's columns."`
	Rows    [][]json.RawMessage `json:"rows" doc:"A value for each column. Nodes, relationships, paths and points are objects; times are strings."`
	QuerySummary
}

// QuerySummary is the part of a result that follows the rows. In an NDJSON response it is the last line.
type QuerySummary struct {
	Stats           QueryStats     `json:"stats" doc:"What the query changed."`
	Bookmark        string         `json:"bookmark,omitempty" doc:"Marks the state that the query saw or made. Absent in a transaction."`
	DatabaseID      string         `json:"database_id,omitempty" doc:"The id of the database on which the query ran. It changes when that is replaced, or dropped and created again. Absent in a transaction, and before feature level 24."`
	Node            string         `json:"node" doc:"The name of the node that ran the query."`
	Leader          *string        `json:"leader" doc:"The leader's name; null if none is known."`
	Consistency     Consistency    `json:"consistency,omitempty" enum:"strong,bookmark,local" doc:"The level at which the query read."`
	StalenessMs     int64          `json:"staleness_ms,omitempty" doc:"How old the data of a local read may be."`
	ExecutionTimeMs int64          `json:"execution_time_ms" doc:"How long it took, with its waits."`
	Notifications   []Notification `json:"notifications" doc:"Warnings and remarks about the query."`
	Plan            *Plan          `json:"plan,omitempty" doc:"Only for EXPLAIN and PROFILE."`
	Replayed        bool           `json:"replayed,omitempty" doc:"This is the result of an earlier request with the same Idempotency-Key."`
}

// QueryStats counts the changes that a query or a transaction made.
type QueryStats struct {
	NodesCreated         uint64 `json:"nodes_created" doc:"The number of nodes created."`
	NodesDeleted         uint64 `json:"nodes_deleted" doc:"The number of nodes deleted."`
	RelationshipsCreated uint64 `json:"relationships_created" doc:"The number of relationships created."`
	RelationshipsDeleted uint64 `json:"relationships_deleted" doc:"The number of relationships deleted."`
	PropertiesSet        uint64 `json:"properties_set" doc:"The number of properties set or removed."`
	LabelsAdded          uint64 `json:"labels_added" doc:"How often a label was added to a node."`
	LabelsRemoved        uint64 `json:"labels_removed" doc:"How often a label was removed from a node."`
	IndexesAdded         uint64 `json:"indexes_added" doc:"The number of indexes created."`
	IndexesRemoved       uint64 `json:"indexes_removed" doc:"The number of indexes dropped."`
	ConstraintsAdded     uint64 `json:"constraints_added" doc:"The number of constraints created."`
	ConstraintsRemoved   uint64 `json:"constraints_removed" doc:"The number of constraints dropped."`
}

// Notification is a warning or a remark about a query that succeeded.
type Notification struct {
	Code        string `json:"code" doc:"Such as MISSING_INDEX or CARTESIAN_PRODUCT."`
	Severity    string `json:"severity" doc:"Whether it is a warning or only information."`
	Title       string `json:"title" doc:"A short text for the code."`
	Description string `json:"description" doc:"What was noticed in this query."`
}

// Plan is an operator of a query plan with its inputs. Rows, Hits and TimeMs are set only by PROFILE.
type Plan struct {
	Operator      string   `json:"operator" doc:"The operator's name, such as IndexSeek."`
	Details       string   `json:"details" doc:"What it works on."`
	Identifiers   []string `json:"identifiers" doc:"The variables of its rows."`
	EstimatedRows float64  `json:"estimated_rows" doc:"How many rows the planner expects."`
	Rows          uint64   `json:"rows,omitempty" doc:"With PROFILE, how many rows it passed on."`
	Hits          uint64   `json:"hits,omitempty" doc:"With PROFILE, how often it looked at the graph."`
	TimeMs        float64  `json:"time_ms,omitempty" doc:"With PROFILE, the time that it took."`
	Children      []Plan   `json:"children" doc:"The first one supplies its rows. The others run inside it."`
}

// BeginRequest is the body of POST /tx.
type BeginRequest struct {
	Database   string `json:"database,omitempty" doc:"By default the key's first database, or default."`
	AccessMode string `json:"access_mode,omitempty" enum:"write,read" doc:"By default write. With read, writes are refused and the transaction never conflicts."`
	Bookmark   string `json:"bookmark,omitempty" doc:"It is only validated, since a transaction begins with the newest data."`
	TimeoutMs  int64  `json:"timeout_ms,omitempty" doc:"How long the transaction may wait for its next request."`
	Locks      bool   `json:"locks,omitempty" doc:"Whether its statements wait for other writers, instead of conflicting with them."`
}

// Transaction is the response to POST /tx.
type Transaction struct {
	ID        string  `json:"id" doc:"The id for /tx/{id}, at any node."`
	ExpiresAt *string `json:"expires_at" doc:"When the transaction is rolled back unless it gets another request."`
	Locks     bool    `json:"locks,omitempty" doc:"Whether the transaction takes locks."`
}

// Commit is the response to POST /tx/{id}/commit.
type Commit struct {
	Bookmark string     `json:"bookmark" doc:"Marks the state that the commit made."`
	Stats    QueryStats `json:"stats" doc:"What the whole transaction changed."`
	Replayed bool       `json:"replayed,omitempty" doc:"An earlier request had already committed the transaction."`
}

// NodeRequest is the body of POST /data/nodes.
type NodeRequest struct {
	Labels         []string       `json:"labels,omitempty" doc:"The new node's labels."`
	Properties     map[string]any `json:"properties,omitempty" doc:"Its properties."`
	ExternalID     string         `json:"external_id,omitempty" doc:"Begins with uuid:, str:, bytes:, sha256:, sha512: or blake3:."`
	ConflictPolicy string         `json:"conflict_policy,omitempty" enum:"error,match,replace" doc:"What happens if a node has the external id."`
}
