package cypher

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// Kind is what a query does.
type Kind uint8

// The kinds of query.
const (
	KindRead        Kind = iota // reads the graph
	KindWrite                   // may change the graph
	KindSchemaRead              // shows the schema or the language
	KindSchemaWrite             // changes an index, a constraint or a role
	KindDatabase                // creates or drops a database
)

// Query is a prepared query. It is safe for concurrent use.
type Query struct {
	bound *bind.Query
	plans exec.Plans
	steps int64 // see countSteps
	// instance is nil unless bound is that of a template.
	instance *instance
	// cache is the one that has prepared the query, or nil. counted is the weight that it knows, and is written under its lock.
	cache   *Cache
	counted atomic.Int64
	// used says that the cache has found the query since it last considered evicting it.
	used atomic.Bool

	shape     Shape
	shapeOnce sync.Once
	parseTime atomic.Int64 // a time.Duration
}

// Prepare parses and checks a query. Errors are *Error.
func Prepare(text string) (*Query, error) { return PrepareWith(text, builtins) }

// Checkpoint is called regularly while a query is prepared, with the memory that this takes beyond what follows from the length of its
// text. It may wait, and its error ends the work.
type Checkpoint = func(bytes int64) error

// PreparePaced is Prepare with a checkpoint, whose error it also returns. A tenant's text needs one, however short it is.
func PreparePaced(text string, pace Checkpoint) (*Query, error) { return prepare(text, builtins, pace) }

// PrepareWith is Prepare with other procedures instead of the built-in ones.
func PrepareWith(text string, procedures fn.Procedures) (*Query, error) {
	return prepare(text, procedures, nil)
}

func prepare(text string, procedures fn.Procedures, pace Checkpoint) (*Query, error) {
	tree, err := parse.Parse(text)
	if err != nil {
		return nil, convertError(err)
	}
	return bindQuery(tree, procedures, pace)
}

// DiffersForNeo4j reports whether AsNeo4j has to prepare the query again.
func (q *Query) DiffersForNeo4j() bool { return q.bound.FewerColumns }

// AsNeo4j returns the query for programs that were written for Neo4j, where SHOW INDEXES has three more columns. pace may be nil.
func (q *Query) AsNeo4j(pace Checkpoint) (*Query, error) {
	if !q.DiffersForNeo4j() {
		return q, nil
	}
	tree, err := parse.Parse(q.Text())
	if err != nil {
		return nil, convertError(err)
	}
	ast.Walk(tree, func(n ast.Node) bool {
		if show, ok := n.(*ast.Show); ok {
			show.AsNeo4j = true
		}
		return true
	})
	return bindQuery(tree, builtins, pace)
}

func bindQuery(tree *ast.Query, procedures fn.Procedures, pace Checkpoint) (*Query, error) {
	bound, err := bind.Paced(tree, procedures, pace)
	if err != nil {
		return nil, convertError(err)
	}
	return &Query{bound: bound, steps: countSteps(tree)}, nil
}

// Kind returns what the query does.
func (q *Query) Kind() Kind {
	switch {
	case q.changesDatabases():
		return KindDatabase
	case q.bound.Schema != nil || q.bound.Defines:
		return KindSchemaWrite
	case q.bound.ReadsSchema:
		return KindSchemaRead
	case q.bound.Writes:
		return KindWrite
	}
	return KindRead
}

// Writes reports whether the query needs a draft.
func (q *Query) Writes() bool { return q.bound.Writes }

// BilledAsWrite is Writes, except for a query that only pauses or resumes expiry.
func (q *Query) BilledAsWrite() bool { return q.bound.Writes && !q.bound.Unbilled }

// InTransactions reports whether the query commits several times while it runs, as CALL { … } IN TRANSACTIONS does, or is none of a
// graph, as CREATE DATABASE. Such a
// query cannot be a part of a transaction.
func (q *Query) InTransactions() bool { return q.bound.InTransactions || q.changesDatabases() }

// NeedsImplicitTransaction reports whether the query runs CALL { … } IN TRANSACTIONS, which Neo4j refuses in an explicit transaction. It
// accepts a procedure that commits by itself there.
func (q *Query) NeedsImplicitTransaction() bool {
	return q.bound.InTransactions && q.bound.BatchedSubquery
}

// Volatile reports whether the query may return other rows if it runs again on the same data, with the same parameters and
// at the same time of the statement.
func (q *Query) Volatile() bool { return q.bound.Volatile || q.bound.LoadsFiles }

// UsesProjections reports whether the query's own text uses projected graphs, and so needs Options.Projections.
func (q *Query) UsesProjections() bool { return q.bound.Projections }

// Constant reports whether the result follows from the text, the parameters and the time, so that any graph gives the same.
func (q *Query) Constant() bool {
	return !q.Volatile() && !q.bound.ReadsGraph && !q.bound.ReadsSchema && !q.bound.Updates
}

// Columns returns the names of the result's columns, none for a query without RETURN. The caller must not change them.
func (q *Query) Columns() []string { return q.bound.Columns }

// Parameters returns the sorted names of the parameters in the query. The caller must not change them.
func (q *Query) Parameters() []string {
	if q.instance != nil {
		return q.instance.parameters
	}
	return q.bound.Parameters
}

// Text returns the text of the query.
func (q *Query) Text() string {
	if q.instance != nil {
		return q.instance.text
	}
	return q.bound.Text
}

// Plan returns the plan of a run on g, as text.
func (q *Query) Plan(g *graph.Graph) string { return q.PlanWith(g, plan.AllRules) }

// PlanWith is Plan with a choice of planner rules, for tests and experiments.
func (q *Query) PlanWith(g *graph.Graph, rules plan.Rules) string {
	if q.bound.Schema != nil {
		return "Schema\n"
	}
	return plan.Make(q.bound, g, rules).String()
}

// Read runs a query that does not write on a version of a graph. Errors are *Error, *LimitError, or come from the sink.
func Read(ctx context.Context, q *Query, g *graph.Graph, opts Options, sink Sink) (Summary, error) {
	if q.Writes() {
		return Summary{}, &Error{Type: SemanticError, Phase: PhaseRuntime, Detail: "InvalidClauseComposition", Message: "the query writes, but was run as read-only"}
	}
	return run(ctx, q, g, nil, opts, sink)
}

// Write runs any query on a draft. Rows are passed on after all writes, with the last version of the draft. After an
// error the draft may contain a part of the writes, and the caller must go back to a savepoint. Errors are *Error,
// *LimitError, the draft's *graph.LimitError, or come from the sink.
func Write(ctx context.Context, q *Query, d *graph.Draft, opts Options, sink Sink) (Summary, error) {
	return run(ctx, q, d.View(), d, opts, sink)
}

func run(ctx context.Context, q *Query, g *graph.Graph, d *graph.Draft, opts Options, sink Sink) (Summary, error) {
	summary, err := runWith(ctx, q, g, d, opts.inputs(), sink)
	if err == nil && opts.WarnOfUnknownNames && !q.bound.Updates && !q.bound.ReadsSchema {
		summary.Notifications = appendUnknownNames(summary.Notifications, q, g, d)
	}
	return summary, err
}

func runWith(ctx context.Context, q *Query, g *graph.Graph, d *graph.Draft, in exec.Inputs, sink Sink) (Summary, error) {
	if q.instance != nil {
		return runInstance(ctx, q, g, d, in, sink)
	}
	return runBound(ctx, q, q.bound, g, d, in, sink)
}

// runBound runs a bound form of a query with the plans of q.
func runBound(ctx context.Context, q *Query, bound *bind.Query, g *graph.Graph, d *graph.Draft, in exec.Inputs, sink Sink) (Summary, error) {
	if err := fn.CheckCalls(in.Server, bound.Calls); err != nil {
		return Summary{}, err
	}
	if in.Projections != nil {
		in.Projections.Restart()
	}
	result, err := exec.Run(ctx, bound, &q.plans, g, d, in, sink)
	if q.cache != nil && q.weight() != q.counted.Load() {
		q.cache.recount(q)
	}
	if err != nil {
		return Summary{}, convertError(err)
	}
	summary := Summary{Stats: result.Stats, Rows: result.Rows, Profile: result.Profile, Plan: result.Plan}
	if bound.CrossProduct {
		summary.Notifications = append(summary.Notifications, crossProduct)
	}
	for _, n := range slices.Concat(bound.Warnings, result.Warnings) {
		summary.Notifications = append(summary.Notifications, Notification{Code: n.Code, Severity: "WARNING", Title: n.Title, Description: n.Description})
	}
	for _, statement := range result.MissingIndexes {
		summary.Notifications = append(summary.Notifications, Notification{
			Code: missingIndexCode, Severity: "INFORMATION", Title: "The query scans a large label or type for want of an index",
			Description: missingIndexAdvice + statement,
		})
	}
	if summary.Profile != "" {
		summary.Notifications = append(summary.Notifications, Notification{
			Code: "PROFILE", Severity: "INFORMATION", Title: "The plan with the rows and hits of each operator", Description: summary.Profile,
		})
	}
	return summary, nil
}

var crossProduct = Notification{
	Code: "CARTESIAN_PRODUCT", Severity: "INFORMATION", Title: "A MATCH combines patterns that are not connected",
	Description: "Every match of one pattern is combined with every match of the other, which can be many rows. Connect the patterns, or use two MATCH clauses if this is what you want",
}
