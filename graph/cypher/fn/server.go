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
	// Running returns the user's own queries that run on this server.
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
}

// Setting is a setting of the server.
type Setting struct{ Name, Value, Description string }
