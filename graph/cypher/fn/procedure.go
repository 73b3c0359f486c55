package fn

import (
	"errors"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// Procedure is a procedure for CALL. The user of the query engine provides it.
type Procedure struct {
	// Name is the name with its namespace: "db.labels". Names are case-sensitive.
	Name string
	// Description says in a few words what the procedure does.
	Description string
	// DeprecatedBy names what replaces the procedure, if anything does. A call then gets a warning.
	DeprecatedBy string
	// Params are the parameters in order. A standalone CALL without parentheses takes its arguments from the query
	// parameters of the same names. Every argument may be null.
	Params []Param
	// Optional is how many of the last parameters a call may leave out. They are null then.
	Optional int
	// Columns are the columns in order, as YIELD names them. A procedure without columns returns no rows; within a
	// query, it passes the existing rows on.
	Columns []string
	// Yields holds the types of the columns for SHOW PROCEDURES; nil if they are not declared.
	Yields []Types
	// Volatile: two calls with equal arguments in the same statement may return different rows.
	Volatile bool
	// Writes: the procedure may change the graph.
	Writes bool
	// Server: the procedure tells about the server, and does not read the graph.
	Server bool
	// Projections: the procedure uses Context.Projections.
	Projections bool
	// Apart: Call replaces the graph in the Context by one of its own, which has the nodes and relationships of its row.
	// Nothing else in the query may read the graph.
	Apart bool
	// OnlyQueries: Call reads the graph only by the queries that it runs, so it needs no frozen version.
	OnlyQueries bool
	// Ranked: the rows come best first, and the condition after YIELD belongs to the search: yield returns ErrLeftOut for a
	// row that it leaves out, and ErrEnough if it will leave out all that follow.
	Ranked bool
	// Commits: it does so in transactions of its own. Nothing else can write in the query that calls it.
	Commits bool
	// Unbilled: a query that is only its call counts as no write, so that it works when those are used up.
	Unbilled bool
	// Defines: it changes indexes and constraints, through Context.Schema, and nothing else. It also has Writes. It must be the
	// first clause of its query, in which nothing else may read or write the graph.
	Defines bool
	// Check refuses or replaces arguments before Query or Call runs; it may be nil.
	Check func(c *Context, args []value.Value) error
	// Query is the procedure in Cypher, instead of Call. It sees the parameters as variables, and returns the columns.
	// It becomes a part of the query that calls the procedure.
	Query string
	// Call runs the procedure. It calls yield for each row, with one value per column, and stops if yield returns an
	// error. Neither side keeps the slices.
	Call func(c *Context, args []value.Value, yield func(row []value.Value) error) error
}

// What yield returns to a procedure with Ranked.
var (
	ErrLeftOut = errors.New("the condition leaves out this row")
	ErrEnough  = errors.New("the condition leaves out all rows from here on")
)

// Procedures maps names to procedures; nil has none. It must not change while queries run.
type Procedures map[string]*Procedure

// NewProcedures returns a registry. If a name occurs twice, the last procedure counts.
func NewProcedures(all ...*Procedure) Procedures {
	p := make(Procedures, len(all))
	for _, one := range all {
		p[one.Name] = one
	}
	return p
}

// Accepts reports whether an argument of kind k can be passed as parameter i. An integer can be passed as a float.
func (p *Procedure) Accepts(i int, k value.Kind) bool {
	t := p.Params[i].Types
	return k == value.KindNull || t.Has(k) || k == value.KindInt && t.Has(value.KindFloat)
}

// Signature returns the procedure's name, parameters and columns for messages: "db.labels() :: (label)".
func (p *Procedure) Signature() string {
	names := make([]string, len(p.Params))
	for i, q := range p.Params {
		names[i] = q.Name + " :: " + q.Types.String()
	}
	return p.Name + "(" + strings.Join(names, ", ") + ") :: (" + strings.Join(p.Columns, ", ") + ")"
}
