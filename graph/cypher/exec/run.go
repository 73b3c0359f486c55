package exec

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
	"unsafe"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// Inputs holds what a run needs from its environment.
type Inputs struct {
	Parameters     *value.Map
	Procedures     fn.Procedures
	Clock          fn.Clock
	Random         func() uint64
	Seed           uint64
	MaxRows        uint64
	MaxMemoryBytes uint64
	Pacer          Pacer
	Server         fn.Server
	Projections    fn.Projections
	IDForm         fn.IDForm
	// FormerSchema keeps to what nodes of the previous release know: their analysers, and no constraint on the type of a vector.
	FormerSchema bool
	// Transactions commits what CALL { … } IN TRANSACTIONS writes; nil where a query cannot commit by itself.
	Transactions Transactions
	PlanOnly     bool
	// Files gives LOAD CSV its files; nil where there are none.
	Files Files
	// Prepare prepares a query that runs inside this one and sees the given variables. pace is its checkpoint.
	Prepare func(text string, given []string, pace func(bytes int64) error) (*Prepared, error)
	// Basis, if set, replaces the planner's rules and statistics. Planned, if set, is told the basis of the plan that runs.
	Basis   *plan.Basis
	Planned func(*plan.Basis)
	// writes is true if the outermost query may write.
	writes bool
	// paged is true if a query around this one has a SKIP.
	paged bool
}

// Prepared is a query with its plans.
type Prepared struct {
	Query *bind.Query
	Plans Plans
}

// Sink receives the result. Columns is called once, before the first row. A row and its graph are valid only during the
// call; g is the version from which to read the row's nodes and relationships. An error ends the run.
type Sink interface {
	Columns(names []string) error
	Row(g *graph.Graph, row []value.Value) error
}

// Stats counts what a run changed.
type Stats struct {
	NodesCreated, NodesDeleted                 uint64
	RelationshipsCreated, RelationshipsDeleted uint64
	PropertiesSet                              uint64
	LabelsAdded, LabelsRemoved                 uint64
	IndexesAdded, IndexesRemoved               uint64
	ConstraintsAdded, ConstraintsRemoved       uint64
}

// Add adds the counts of another run.
func (s *Stats) Add(more Stats) {
	s.NodesCreated += more.NodesCreated
	s.NodesDeleted += more.NodesDeleted
	s.RelationshipsCreated += more.RelationshipsCreated
	s.RelationshipsDeleted += more.RelationshipsDeleted
	s.PropertiesSet += more.PropertiesSet
	s.LabelsAdded += more.LabelsAdded
	s.LabelsRemoved += more.LabelsRemoved
	s.IndexesAdded += more.IndexesAdded
	s.IndexesRemoved += more.IndexesRemoved
	s.ConstraintsAdded += more.ConstraintsAdded
	s.ConstraintsRemoved += more.ConstraintsRemoved
}

// Result is the result of a successful run.
type Result struct {
	Stats Stats
	Rows  uint64
	// Profile is the plan with the rows and hits of each operator, for PROFILE only.
	Profile string
	// Plan is the plan as a tree, for EXPLAIN and PROFILE only.
	Plan *plan.Node
	// Warnings are those of the plan and of the run.
	Warnings bind.Warnings
	// MissingIndexes are those of the plan.
	MissingIndexes []string
}

// LimitError is the error of a run that reached a limit: "time", "rows", "memory", or a limit for a single value
// ("nesting", "text bytes", "value bytes"). Value is the limit. For time it is 0, and the run ended because of the
// context or the Pacer.
type LimitError struct {
	Limit string
	Value uint64
	// Cause is the cause of the context or the error of the Pacer, for time only.
	Cause error
}

// Error implements error.
func (e *LimitError) Error() string {
	if e.Limit == "time" {
		return "the query reached its time limit or was cancelled"
	}
	return fmt.Sprintf("the query reached its limit of %d (%s)", e.Value, e.Limit)
}

// APIError implements apierror.Coded. A time limit that is no apierror.TimeLimitError belongs to a transaction, or the client has
// disconnected.
func (e *LimitError) APIError() *apierror.Error {
	if cause := apierror.Of(e.Cause); cause != nil && (cause.Code == apierror.Overloaded || errors.As(e.Cause, new(*apierror.TimeLimitError))) {
		return cause
	}
	switch e.Limit {
	case "rows":
		return &apierror.Error{
			Code: apierror.QueryLimitExceeded, Quota: apierror.LimitRows, Limit: e.Value, Used: e.Value, Hint: "return fewer rows with LIMIT, or page by a key",
			Detail: fmt.Sprintf("The query exceeded its limit %s of %d", apierror.LimitRows, e.Value),
		}
	case "memory":
		return &apierror.Error{
			Code: apierror.QueryLimitExceeded, Quota: apierror.LimitMemory, Limit: e.Value, Used: e.Value, Hint: "collect(), ORDER BY, DISTINCT and long lists keep rows in memory",
			Detail: fmt.Sprintf("The query exceeded its limit %s of %d", apierror.LimitMemory, e.Value),
		}
	}
	if errors.Is(e, context.Canceled) {
		return apierror.New(apierror.QueryLimitExceeded, "The query was cancelled")
	}
	return apierror.New(apierror.QueryLimitExceeded, "%s", apierror.Sentence(e.Error()))
}

// Unwrap returns the cause.
func (e *LimitError) Unwrap() error { return e.Cause }

// valueBytes is the size of a slot.
const valueBytes = int64(unsafe.Sizeof(value.Value{}))

// run is one execution. It is not safe for concurrent use.
type run struct {
	ctx       context.Context
	program   *program
	row       []value.Value
	fn        fn.Context
	draft     *graph.Draft
	nodes     graph.NodeReader // for the version being read; only valid without a draft, as it never changes then
	inputs    *Inputs
	params    []value.Value
	keys      []int64 // ids of the program's property keys, -1 if not resolved yet
	labels    []int64
	types     []int64
	stats     Stats
	written   []written       // buffer for the items of SET for one row
	assigned  []assignment    // properties that the row has yet to write
	postponed []postponed     // writes of that row that wait for the others
	pending   []pendingDelete // deleted nodes that had relationships left
	counts    []measure       // indexed by program.profile; nil without PROFILE
	current   int             // index of the operator that is running
	tallies   []*tally        // one for each of program.tallies
	caches    []cache         // one for each of program.caches; nil until one is used
	done      <-chan struct{} // the context's
	stride    stride
	rows      uint64 // returned
	// alone is true if the current row is the only one of its pipeline and does not change until the pipeline ends.
	alone    bool
	memory   int64   // in bytes, held until release
	built    int64   // by the current expression, and still in use
	made     int64   // all that was ever built
	inRow    int64   // by expressions whose values are in the row's slots, and by caches
	bySlot   []int64 // inRow for each slot; nil while it is 0
	seed     uint64
	throttle Throttle
	slept    time.Duration // while it had a draft
	warningCauses
	lostBatches
	// suppressed is the last error of a moved condition, or nil. It is never reset, as remembered counts may rest on it.
	suppressed error
	// prefilter is that of the procedure whose code is running, or nil.
	prefilter *prefilter
	inSearch  bool // see InSearch
	// outer is the run that this one is inside of, on the same draft. Only the outermost has mergeTables.
	outer       *run
	mergeTables []*mergeTable
	// granted is true while a procedure runs that may write, and depth is how many queries this one runs in.
	granted bool
	// callsInPlace is true while a procedure runs that needs no frozen version, and endsInPlace for its query if that needs none.
	callsInPlace, endsInPlace bool
	merges                    map[*Prepared]*innerMerge // looked up only
	// commits is true while a procedure runs that commits by itself.
	commits bool
	// committed is a version with all that the query has committed; nil before its first commit.
	committed *graph.Graph
	depth     int
}

func newRun(ctx context.Context, p *program, g *graph.Graph, d *graph.Draft, in *Inputs) (*run, error) {
	r := new(run)
	return r, r.begin(ctx, p, g, d, in)
}

// begin prepares a zero run.
func (r *run) begin(ctx context.Context, p *program, g *graph.Graph, d *graph.Draft, in *Inputs) error {
	r.ctx = ctx
	r.done = ctx.Done()
	r.program = p
	r.draft = d
	r.nodes = graph.NewNodeReader(g)
	r.inputs = in
	r.seed = in.Seed
	r.row = make([]value.Value, p.width)
	tokens := make([]int64, len(p.keys)+len(p.labels)+len(p.types))
	r.keys = tokens[:len(p.keys)]
	tokens = tokens[len(p.keys):]
	r.labels = tokens[:len(p.labels)]
	r.types = tokens[len(p.labels):]
	r.forgetNames()
	if p.profile != nil {
		r.counts = make([]measure, len(p.profile)+1)
		r.current = len(p.profile)
	}
	r.fn = fn.Context{Cypher25: p.plan.Query.Cypher25, Paged: p.plan.Query.Skips || in.paged, IDForm: in.IDForm, Graph: g, Before: g, Clock: in.Clock, Random: in.Random, Budget: r, Server: in.Server, Projections: in.Projections, Procedures: in.Procedures}
	clock := &r.fn.Clock
	clock.Statement.Nano -= clock.Statement.Nano % 1e6
	clock.Transaction.Nano -= clock.Transaction.Nano % 1e6
	if r.fn.Random == nil {
		r.fn.Random = r.random
	}
	switch q := p.plan.Query; { // the permissions for the schema are not those of other queries
	case q.Defines && d != nil:
		r.fn.Schema = schemaWriter{r}
	case !q.ReadsSchema:
		r.fn.Queries = r
	}
	return r.bindParameters(p, in)
}

func (r *run) bindParameters(p *program, in *Inputs) error {
	if len(p.params) == 0 {
		return nil
	}
	r.params = make([]value.Value, len(p.params))
	for i, name := range p.params {
		v, ok := in.Parameters.Lookup(name)
		if !ok && !slices.Contains(p.plan.Query.Omissible, name) {
			return missingParameter(name, p.paramAt[i])
		}
		var err error
		if r.params[i], _, err = fn.CheckPoints(v); err != nil {
			return convertError(nil, err)
		}
	}
	return nil
}

// random returns the next number of splitmix64.
func (r *run) random() uint64 {
	r.seed += 0x9e3779b97f4a7c15
	z := r.seed
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

func (r *run) graph() *graph.Graph { return r.fn.Graph }

// setGraph sets the version of the graph to read from now on.
func (r *run) setGraph(g *graph.Graph) { r.fn.Graph = g }

// readFrom is setGraph for a run without a draft.
func (r *run) readFrom(g *graph.Graph) {
	if g != r.fn.Graph {
		r.fn.Graph, r.nodes = g, graph.NewNodeReader(g)
		r.forgetNames() // a commit in between may have freed some, and reused their ids
	}
}

// forgetNames marks the ids of all keys, labels and types as not looked up.
func (r *run) forgetNames() {
	for _, ids := range [...][]int64{r.keys, r.labels, r.types} {
		for i := range ids {
			ids[i] = -1
		}
	}
}

// step counts one step of work. It checks at every step whether the context has ended, as a step may be long, and calls
// checkpoint every now and then.
func (r *run) step() error {
	select {
	case <-r.done:
		return r.checkpoint()
	default:
	}
	if r.stride.left > 1 {
		r.stride.left--
		return nil
	}
	return r.checkpoint()
}

// steps is step for work that is worth n more steps.
func (r *run) steps(n int) error {
	r.stride.left -= min(r.stride.left, uint32(n))
	return r.step()
}

func (r *run) checkpoint() error {
	now := time.Now()
	r.stride.next(now)
	return checkpoint(r.ctx, now, &r.throttle, r.inputs.Pacer, r.rows, r.memory+r.inRow+r.built)
}

// hold accounts for memory that is kept until release.
func (r *run) hold(bytes int64) error {
	r.memory += bytes
	return r.checkMemory(0)
}

// tryHold is hold for memory that only saves time. It refuses more than a quarter of what the run has left.
func (r *run) tryHold(bytes int64) bool { return r.checkMemory(4*bytes) == nil && r.hold(bytes) == nil }

func (r *run) release(bytes int64) {
	r.memory -= bytes
	if r.memory < 0 {
		r.auditNegative()
	}
}

// resetMemory restores the memory held before a pipeline that ended early and so could not release its own.
func (r *run) resetMemory(before int64) { r.memory = before }

// checkMemory fails if more bytes would exceed the limit, in addition to what is held, in the row or being built.
func (r *run) checkMemory(more int64) error {
	if r.memory|r.built < 0 {
		r.auditNegative()
	}
	if most := r.inputs.MaxMemoryBytes; most > 0 && uint64(r.memory+r.inRow+r.built+more) > most {
		if r.dropCaches() {
			return r.checkMemory(more)
		}
		return &LimitError{Limit: "memory", Value: most}
	}
	return nil
}

// largePiece is the size from which memory is reported to the Pacer before it is allocated, and not at the next
// checkpoint.
const largePiece = 1 << 20

// bytesPerStep is how much memory takes as long to fill as a step takes.
const bytesPerStep = 512

// Charge implements fn.Budget. The bytes count until the end of the expression that uses them, or as long as its value
// is in the row.
func (r *run) Charge(bytes int64) error {
	r.built += bytes
	r.made += bytes
	if err := r.checkMemory(0); err != nil {
		return err
	}
	if bytes >= largePiece {
		return r.checkpoint()
	}
	return r.steps(int(max(bytes, 0) / bytesPerStep))
}

// Reserve implements graph.Reserver. Index entries count as the query's memory while they are built, and as the database's
// afterwards.
func (r *run) Reserve(bytes int64) error {
	before := r.built
	err := r.Charge(bytes)
	r.built = before
	return err
}

// retain releases what was built since before, except for what v itself can hold.
func (r *run) retain(before int64, v value.Value) {
	if r.built > before {
		r.built = min(r.built, before+v.Spread())
	}
}

// pass passes on one of several rows, and releases what was built for it afterwards.
func (r *run) pass(next operator) error {
	before := r.built
	err := next.push(r)
	r.built = before
	return err
}

// chargeSlot sets how many bytes were built for the value in a slot.
func (r *run) chargeSlot(slot int, bytes int64) {
	if r.bySlot == nil {
		if bytes == 0 {
			return
		}
		r.bySlot = make([]int64, len(r.row))
	}
	r.inRow += bytes - r.bySlot[slot]
	r.bySlot[slot] = bytes
}

func (r *run) key(i int) (graph.PropertyKey, bool) {
	if id := r.keys[i]; id >= 0 {
		return graph.PropertyKey(id), true
	}
	id, ok := r.fn.Graph.PropertyKey(r.program.keys[i])
	if ok {
		r.keys[i] = int64(id)
	}
	return id, ok
}

func (r *run) label(i int) (graph.Label, bool) {
	if id := r.labels[i]; id >= 0 {
		return graph.Label(id), true
	}
	id, ok := r.fn.Graph.Label(r.program.labels[i])
	if ok {
		r.labels[i] = int64(id)
	}
	return id, ok
}

func (r *run) typ(i int) (graph.Type, bool) {
	if id := r.types[i]; id >= 0 {
		return graph.Type(id), true
	}
	id, ok := r.fn.Graph.Type(r.program.types[i])
	if ok {
		r.types[i] = int64(id)
	}
	return id, ok
}
