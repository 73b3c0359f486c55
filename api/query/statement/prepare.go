package statement

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/query/views"
	"github.com/hivellm/nexus/graph/phase"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/activity"
	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/raft"
)

// planCacheBytes bounds the cache of prepared queries, which holds query texts and plans but no data.
const planCacheBytes = 64 << 20

// Config holds the dependencies of a Preparer. All fields are required.
type Config struct {
	Machine  *fsm.StateMachine
	Node     *raft.Node
	Leader   *leader.Leader
	Gate     *admission.Gate
	Running  *running.Table
	Activity *activity.Monitor
	Files    *loadcsv.Store
	Views    *views.Cache
}

// Preparer parses, authorizes and admits statements. It is safe for concurrent use.
type Preparer struct {
	machine  *fsm.StateMachine
	node     *raft.Node
	leader   *leader.Leader
	gate     *admission.Gate
	running  *running.Table
	activity *activity.Monitor
	files    *loadcsv.Store
	views    *views.Cache
	plans    *cypher.Cache
	catalog  *Projections
}

// NewPreparer returns a preparer with an empty plan cache.
func NewPreparer(c Config) *Preparer {
	return &Preparer{
		machine: c.Machine, node: c.Node, leader: c.Leader, gate: c.Gate, running: c.Running, activity: c.Activity, files: c.Files, views: c.Views,
		plans: cypher.NewCache(planCacheBytes),
		catalog: NewProjections(ProjectionConfig{Term: c.Leader.Term, Running: c.Running, Exists: func(p fsm.Place) bool {
			registry := c.Machine.Registry()
			return registry.Has(p.Tenant, p.Database) && !registry.Retained(p)
		}}),
	}
}

// CachedPlans returns the number of prepared queries in the cache.
func (pr *Preparer) CachedPlans() int { return pr.plans.Len() }

// Prepare parses the query, authorizes its plan, finds the database, sets the limits and waits for an execution slot. The
// returned context ends at the time limit or when the query is killed. The caller must end the run. The leader repeats all of
// this for a forwarded request.
func (pr *Preparer) Prepare(ctx context.Context, request Input) (context.Context, *Run, error) {
	r := &Run{Input: request, Started: request.Since}
	if r.Started.IsZero() {
		r.Started = time.Now()
	}
	if request.IdempotencyKey != "" && !request.Forwarded {
		r.Input.ArrivedMs = pr.machine.Time().Arrival(request.ArrivedMs, time.Now().UnixMilli())
	}
	NoteDatabase(&request.Request, request.Database)
	parsing := phase.Begin(ctx, phase.Parse)
	query, err := pr.Parse(request.Request)
	parsing.End()
	if err != nil {
		return nil, nil, err
	}
	if request.Database, err = pr.route(request.Request, query); err != nil {
		return nil, nil, err
	}
	r.Query = query
	r.Input.Database = request.Database
	if err := pr.checkFormat(request.Format); err != nil {
		return nil, nil, err
	}
	if err := checkOptions(request.Request, query); err != nil {
		return nil, nil, err
	}
	registry := pr.machine.Registry()
	account, ok := registry.Account(request.Principal.Tenant())
	if !ok { // deleted since the key was checked
		return nil, nil, fsm.ErrTenantUnknown
	}
	r.registry = registry
	r.Database, err = pr.FindDatabase(ctx, request.Request)
	// A bound key may create its own first database, and the first try of a request with a key may have dropped it.
	homeless := (request.Database == "" || request.IdempotencyKey != "") && query.Kind() == cypher.KindDatabase && admission.IsNotFound(err)
	r.System = homeless || IsSystem(request.Principal.Binding().Resolve(request.Database), err)
	if err != nil && !r.System {
		return nil, nil, err
	}
	if err := pr.checkDatabaseID(r); err != nil {
		return nil, nil, err
	}
	if query.Writes() && query.Kind() != cypher.KindDatabase {
		idempotency.NoteDatabase(ctx, pr.machine.Registry(), request.Principal, request.Database)
	}
	if err := checkZeroLimits(account.Limits); err != nil {
		return nil, nil, err
	}
	ctx, err = pr.begin(ctx, r, r.setLimits(account.Limits))
	if err != nil {
		return nil, nil, err
	}
	r.server = serverInfo{
		ctx: ctx, preparer: pr, principal: request.Principal, database: r.Database, system: r.System, inBatches: query.InTransactions(),
		permission: request.Permission, metadata: request.Metadata, running: r.Running, notifications: &r.Notifications,
	}
	r.Options.Server, r.Options.IDForm = &r.server, answer.IDForm(account.Cypher)
	r.Options.FormerSchema = !pr.machine.Features().OneCypher()
	if request.Principal.Restricted() {
		r.Options.Server = restrictedServer{&r.server}
	} else if !r.System && (query.UsesProjections() || query.Writes()) { // both run on the leader; a write may call gds in an inner query
		r.projections = ProjectionSession{Catalog: pr.catalog, Place: r.Place(), Limit: int64(r.Options.Limits.MaxMemoryBytes)}
		r.Options.Projections = &r.projections
	}
	return ctx, r, nil
}

// route authorizes the plan of a query, and returns the name of the database on which the query must run.
func (pr *Preparer) route(request Request, query *cypher.Query) (database string, err error) {
	if database, err = query.Database(request.Database, request.Parameters); err != nil {
		return "", err
	}
	if binding := request.Principal.Binding(); request.DatabaseIsFixed && binding.Resolve(database) != binding.Resolve(request.Database) {
		return "", apierror.New(apierror.BadRequest, "The request names the database %.64q, and USE names %.64q: remove one of them", request.Database, database)
	}
	NoteDatabase(&request, database)
	return database, pr.checkPlan(request, query)
}

// PrepareImported parses, authorizes and routes a statement within the run of an import step. A step is one write to one
// database, so a statement for another database, or one that commits by itself, is rejected.
func (pr *Preparer) PrepareImported(step *Run, text string, parameters *value.Map) (*cypher.Query, error) {
	query, err := step.parseImported(text)
	if err != nil {
		return nil, err
	}
	principal, own := step.Input.Principal, step.Database.Name
	database, err := pr.route(Request{Principal: principal, Database: own, Parameters: parameters}, query)
	if err != nil {
		return nil, err
	}
	database = principal.Binding().Resolve(database)
	switch {
	case query.Kind() == cypher.KindDatabase:
		return nil, apierror.New(apierror.BadRequest, "CREATE DATABASE, ALTER DATABASE and DROP DATABASE cannot run in a step of an import")
	case query.InTransactions():
		return nil, apierror.New(apierror.BadRequest, "A statement with CALL { … } IN TRANSACTIONS cannot be imported")
	case database == own:
		return query, nil
	}
	if err := principal.Binding().CheckDatabase(database); err != nil {
		return nil, err
	}
	return nil, apierror.New(apierror.BadRequest, "USE names the database %.64q, but this import writes to %q", database, own)
}

// A step keeps up to maxImported statements of up to maxImportedBytes each.
const maxImported, maxImportedBytes = 8, 1 << 10

// parseImported bypasses the node's plan cache, which a dump would flush. An import that merges repeats a few texts throughout a step.
func (r *Run) parseImported(text string) (*cypher.Query, error) {
	if query := r.imported[text]; query != nil {
		return query, nil
	}
	query, err := cypher.PreparePaced(text, func(bytes int64) error { return r.Running.Pace(0, bytes) })
	if err == nil && len(text) <= maxImportedBytes {
		if r.imported == nil || len(r.imported) == maxImported {
			r.imported = map[string]*cypher.Query{}
		}
		r.imported[text] = query
	}
	return query, err
}

// importStepQuery is prepared in place of an import step, to give it the plan of a write without rows. It never runs.
const importStepQuery = "CREATE ()"

// begin waits for an execution slot, and registers the run among the running queries of this node.
func (pr *Preparer) begin(ctx context.Context, r *Run, limit running.TimeLimit) (context.Context, error) {
	spec := r.Spec()
	spec.Text = r.Input.Query
	spec.Limit = limit
	spec.Load = r.Input.Load
	spec.Shape = r
	spec.RequestID = r.Input.RequestID
	spec.TraceID = r.Input.TraceID
	spec.Fingerprint = func() string { return pr.activity.Fingerprint(r.Input.Principal.Tenant(), r.Input.Query) }
	defer phase.Begin(ctx, phase.Slot).End()
	ctx, query, err := pr.running.Begin(ctx, spec)
	if err != nil {
		return nil, err
	}
	r.Running = query
	r.Options.Pacer = query
	return ctx, nil
}

// FindDatabase returns the database of a request. A database that this node does not know may just have been created through
// another node. Unless the read is local, the node therefore catches up with the leader before it reports NOT_FOUND.
func (pr *Preparer) FindDatabase(ctx context.Context, request Request) (fsm.Database, error) {
	database, err := admission.FindDatabaseFor(pr.machine.Registry(), request.Principal, request.Database)
	if !admission.IsNotFound(err) || request.Consistency == Local {
		return database, err
	}
	ctx, cancel := context.WithTimeout(ctx, leader.Patience)
	defer cancel()
	if err := pr.leader.CatchUp(ctx); errors.Is(err, leader.ErrNone) {
		return fsm.Database{}, err
	} else if err != nil {
		return fsm.Database{}, apierror.New(apierror.Stale, "This node is behind the leader and cannot determine yet whether the database %q exists", request.Database)
	}
	return admission.FindDatabaseFor(pr.machine.Registry(), request.Principal, request.Database)
}
