package fn

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/regex"
	"github.com/hivellm/nexus/graph/value"
)

// Budget limits the memory and time of a statement.
type Budget interface {
	// Charge accounts for bytes about to be allocated, or only checks the deadline if bytes is 0. It returns the error
	// to end the statement with, such as a limit or a cancelled context.
	Charge(bytes int64) error
}

// Clock holds the times that temporal functions return. Types without a zone are in UTC.
type Clock struct {
	// Transaction and Statement are when the transaction and the statement began.
	Transaction, Statement value.Instant
	// Realtime returns the current time; nil means that it equals Statement.
	Realtime func() value.Instant
}

// Context is what functions need from their environment. There is one per running statement; it is not safe for
// concurrent use.
type Context struct {
	// Graph is the version that nodes and relationships are read from.
	Graph *graph.Graph
	// Before is the version that the statement began with, or nil. type(r) finds the type of a deleted relationship
	// there.
	Before *graph.Graph
	// Cypher25 is true if the query has the prefix CYPHER 25.
	Cypher25 bool
	// Paged is true if the statement has a SKIP, and so returns one of several pages.
	Paged bool
	// Skip is set by a ranked procedure before its first row. The CALL drops so many of the rows that meet its condition.
	Skip int
	// IDForm is the form of the tenant's element ids.
	IDForm IDForm
	// Clock holds the times of the statement.
	Clock Clock
	// Random returns 64 random bits; rand() and randomUUID() fail without it.
	Random func() uint64
	// Budget is charged for what functions allocate; nil means no limit.
	Budget Budget
	// Server answers questions about the server; nil where there is none.
	Server Server
	// Projections holds the projected graphs of the database; nil where there are none.
	Projections Projections
	// Queries runs queries inside the statement; nil where that is not possible.
	Queries Queries
	// Procedures are those that the query can call.
	Procedures Procedures
	// Schema changes indexes and constraints; nil unless the query calls a procedure with Defines.
	Schema SchemaWriter
	// Yielded holds the indexes of the columns that the current CALL uses, until the procedure yields its first row.
	Yielded []int
	// Absorbed has the nodes that apoc.refactor.mergeNodes has merged into others during the statement; nil for none.
	Absorbed map[graph.NodeID]bool
	finders  regexCache[regex.Finder]
	patterns regexCache[regex.Pattern]
	// vectors and short are scratch for the coordinates of two vectors.
	vectors [2][]float64
	short   [2][]float32
}

// Queries runs queries inside a statement, within its limits.
type Queries interface {
	// Run runs a query and calls row for each row of its result, until that returns an error. The parameters are also
	// variables of the query. It can write only if a procedure with Writes asks for it, and never run schema commands.
	Run(text string, parameters *value.Map, row func(columns []string, row []value.Value) error) error
	// Commit calls write, and commits what the queries that it runs have written. write may be called again before Commit
	// returns. It returns the counts of what has changed, or the message of an error after which nothing was written but
	// another Commit may succeed. Only a procedure with Commits can use it.
	Commit(write func(c *Context) error) (changes value.Value, failed string, err error)
	// GiveUp tells the statement's client that a Commit has failed with a message and will not be tried again.
	GiveUp(message string)
}

// ColumnLister is a Queries that tells the columns of a query without running it.
type ColumnLister interface {
	// Columns returns the names that Run would pass with each row. The caller must not change them.
	Columns(text string, parameters *value.Map) ([]string, error)
}

// Yields reports whether the current CALL uses a column, so that a procedure can leave out one that takes long.
func (c *Context) Yields(column int) bool { return slices.Contains(c.Yielded, column) }

// Charge accounts for bytes that are about to be allocated, or only checks the budget if bytes is 0.
func (c *Context) Charge(bytes int) error {
	if c.Budget == nil {
		return nil
	}
	return c.Budget.Charge(int64(bytes))
}

const (
	// pollEvery is how many steps a loop takes between two checks of the budget.
	pollEvery = 1024
	// textBytes is the size of a string without its text, and grownBytes that of a value in a list of unknown length.
	textBytes, grownBytes = 16, 4 * valueBytes
)

// Poll checks the budget after every pollEvery-th step of a loop; i counts the steps from 0.
func (c *Context) Poll(i int) error {
	if i%pollEvery != pollEvery-1 {
		return nil
	}
	return c.Charge(0)
}

// workBytes is how much of a value can be hashed, compared or decoded in one step.
const workBytes = 1 << 10

// Worked counts the steps of having read all of a value, and checks the budget. It allocates nothing.
func (c *Context) Worked(v value.Value) error {
	for range min(v.Spread()/workBytes, pollEvery) {
		if err := c.Charge(0); err != nil {
			return err
		}
	}
	return nil
}

func (c *Context) realtime() value.Instant {
	if c.Clock.Realtime == nil {
		return c.Clock.Statement
	}
	return c.Clock.Realtime()
}

// Deleted is the error of reading a node or relationship that the statement has deleted.
func Deleted(v value.Value) error {
	return fault(EntityNotFound, DeletedEntityAccess, "the %s was deleted in this statement", v.Kind())
}
