package fn

import (
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Server tells procedures and SHOW commands about the server that runs a query: only what the query's own user may know.
type Server interface {
	// User returns the name of the user.
	User() string
	// Databases returns the databases that the user can query.
	Databases() []Database
	// Running returns the user's own queries, and transactions with locks, on this server and on the one that makes the changes.
	Running() []RunningQuery
	// Terminate ends those of the user's own queries that have one of the ids, on any server, and returns their ids.
	Terminate(ids []string) (ended []string, err error)
	// Indexes returns the indexes of the query's database as they are now. The query itself sees those of its own version.
	Indexes() ([]graph.IndexDefinition, error)
	// Settings returns the settings that apply to the user, sorted by name.
	Settings() []Setting
	// Metadata returns what the client says about the query that asks; nil for nothing.
	Metadata() *value.Map
}

// Deployment is a Server that also tells where its user is, and what the user may do.
type Deployment interface {
	Server
	// Permits reports whether the user has a permission, such as "cypher.write".
	Permits(permission string) bool
	// BoltAddresses returns those of the live nodes, and that of the leader by itself. Both may be empty.
	BoltAddresses() (all, leader []string)
	// Tenant describes the user's tenant.
	Tenant() (id string, created time.Time)
}

// QueryStatistics is a Server that counts the queries of each database by their shape. Its errors reach the client unchanged.
type QueryStatistics interface {
	Server
	// QueryShapes returns the figures of the query's database, the costliest first.
	QueryShapes() ([]QueryShape, error)
	// ClearQueryShapes resets them. missing names the nodes that keep theirs.
	ClearQueryShapes() (missing []string, err error)
}

// QueryShape has the figures of the queries that differ only in their values.
type QueryShape struct {
	ID, Text string
	// MissingIndex is the statement that creates an index which would help, or "".
	MissingIndex string
	// Count includes Failures.
	Count, Failures, Rows uint64
	MaxMemoryBytes        uint64
	Compile, Execution    Timing
	Processor             time.Duration
}

// Timing summarises the durations of some runs.
type Timing struct{ Min, Max, Total time.Duration }

// Database is a database that the user can query.
type Database struct {
	// ID never belongs to another database of the user.
	ID, Name string
	Aliases  []string
	Created  time.Time
	// Default: a query that names no database runs here. Current: this query does.
	Default, Current bool
	// Address is where clients reach this server; "" if that is unknown.
	Address string
	// Writer: this server makes the changes of the database.
	Writer bool
	// System: it holds no data, but answers administrative commands.
	System bool
	// Capture is the mode of its change capture.
	Capture graph.CaptureMode
}

// RunningQuery is a query in progress.
type RunningQuery struct {
	ID, Database, User, Text string
	Started                  time.Time
	Elapsed                  time.Duration
	// Waiting: it does not run at the moment, but waits for its turn or for other queries.
	Waiting     bool
	MemoryBytes int64
	// Metadata is what its client says about it.
	Metadata *value.Map
	// Locks is nil unless it belongs to a transaction that takes locks, or waits for one. Between the statements of such a
	// transaction, ID and Text are empty.
	Locks *Locks
}

// Locks describes the write locks of a transaction.
type Locks struct {
	// Transaction is the transaction's id, which stays the same from statement to statement.
	Transaction string
	Held        int
	// BlockedBy are the ids of the transactions that it waits for, and Awaited is one of the locks.
	BlockedBy []string
	Awaited   graph.LockKey
}

// Setting is a setting of the server.
type Setting struct{ Name, Value, Description string }
