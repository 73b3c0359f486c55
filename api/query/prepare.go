package query

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/answer"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// prepare parses the query, authorizes what its plan needs, finds the database and sets the limits. The leader repeats all
// of it for a forwarded request.
func (e *Engine) prepare(ctx context.Context, request Request) (context.Context, *run, error) {
	r := &run{request: request, started: request.Since}
	if r.started.IsZero() {
		r.started = time.Now()
	}
	query, err := e.prepareText(request)
	if err != nil {
		return nil, nil, err
	}
	if request.Database, err = query.Database(request.Database, request.Parameters); err != nil {
		return nil, nil, err
	}
	r.query, r.request.Database = query, request.Database
	if err := e.checkPlan(request, query); err != nil {
		return nil, nil, err
	}
	if err := e.checkFormat(request.Format); err != nil {
		return nil, nil, err
	}
	if err := checkLevel(request, query); err != nil {
		return nil, nil, err
	}
	registry := e.machine.Registry()
	account, ok := registry.Account(request.Principal.Tenant())
	if !ok { // deleted since the key was checked
		return nil, nil, fsm.ErrTenantUnknown
	}
	r.database, err = e.databaseOf(ctx, request)
	if r.system = isSystem(request.Database, err); err != nil && !r.system {
		return nil, nil, err
	}
	if err := refuseZeroLimits(account.Limits); err != nil {
		return nil, nil, err
	}
	ctx, err = e.begin(ctx, r, r.setLimits(account.Limits))
	if err != nil {
		return nil, nil, err
	}
	r.told = told{ctx, e, request.Principal, r.database, request.Metadata}
	r.options.Server = &r.told
	return ctx, r, nil
}

// longText is the length from which preparing a query takes so long that it needs a turn.
const longText = 16 << 10

func (e *Engine) prepareText(request Request) (query *cypher.Query, err error) {
	if request.isStep() {
		return e.plans.Prepare(anyWrite)
	}
	if len(request.Query) < longText {
		query, err = e.plans.Prepare(request.Query)
	} else if refused := request.Load.Piece(func() { query, err = e.plans.Prepare(request.Query) }); refused != nil {
		return nil, refused
	}
	if err != nil || !request.expectsNeo4j() {
		return query, err
	}
	return query.AsNeo4j()
}

// expectsNeo4j reports whether the request came over Bolt.
func (r *Request) expectsNeo4j() bool { return r.Format != answer.JSON && r.Format != answer.RPC }

// requiredFunction returns the function that a request needs: its own, or the plan's.
func (r *Request) requiredFunction(kind cypher.Kind) tenancy.Function {
	if r.Function.IsZero() {
		return planFunctions[kind]
	}
	return r.Function
}

// checkPlan authorizes the request's function, and refuses a plan that writes if the request is read-only.
func (e *Engine) checkPlan(request Request, query *cypher.Query) error {
	kind := query.Kind()
	if request.OnPlan != nil {
		request.OnPlan(request.requiredFunction(kind))
	}
	if err := e.gate.Check(request.Principal, request.requiredFunction(kind)); err != nil {
		return err
	}
	if err := e.gate.CheckControl(request.Principal, planFunctions[kind]); err != nil {
		return err
	}
	if request.ReadOnly && query.Writes() {
		return refusal.ReadOnly("Only a query that reads can run here; this one would change the %s", changed[kind])
	}
	return nil
}

// changed names what a plan of a kind changes.
var changed = map[cypher.Kind]string{cypher.KindWrite: "graph", cypher.KindSchemaWrite: "schema", cypher.KindDatabase: "databases"}

// checkFormat refuses a form of rows that another node of the cluster may not know.
func (e *Engine) checkFormat(format answer.Format) error {
	switch {
	case format == answer.JSON:
	case !format.Known():
		return refusal.New(refusal.BadRequest, "This node does not know the form %d of rows", format)
	case format == answer.RPC && !e.machine.HasRPCRows():
		return refusal.New(refusal.NotReady, "The cluster answers queries over RPC once an operator has finished its upgrade with nexus upgrade finalize")
	case !e.machine.HasBoltRows():
		return errBoltNotReady
	}
	return nil
}

// errBoltNotReady is for what a node of the previous release could not answer.
var errBoltNotReady = refusal.New(refusal.NotReady, "The cluster serves Bolt once an operator has finished its upgrade with nexus upgrade finalize")

func checkLevel(request Request, query *cypher.Query) error {
	switch request.Consistency {
	case "", Strong, AtBookmark, Local:
	default:
		return refusal.New(refusal.BadRequest, "consistency must be strong, bookmark or local, not %q", string(request.Consistency))
	}
	switch {
	case request.Consistency == Local && query.Writes():
		return refusal.New(refusal.BadRequest, "A query that writes cannot have consistency local: writes always go through the leader")
	case request.Consistency == AtBookmark && request.Bookmark == "":
		return refusal.New(refusal.BadRequest, "consistency bookmark needs a bookmark")
	case request.IdempotencyKey != "" && query.InTransactions():
		return refusal.New(refusal.BadRequest, "A query with CALL { … } IN TRANSACTIONS cannot have an Idempotency-Key: it commits in batches, and would repeat them")
	case request.IdempotencyKey != "" && !validIdempotencyKey(request.IdempotencyKey):
		return refusal.New(refusal.BadRequest, "Idempotency-Key must be 1 to %d visible ASCII characters", maxIdempotencyKey)
	}
	return nil
}

const maxIdempotencyKey = 255

func validIdempotencyKey(key string) bool {
	if len(key) > maxIdempotencyKey {
		return false
	}
	for _, c := range []byte(key) {
		if c < 0x21 || c > 0x7e {
			return false
		}
	}
	return true
}

// databaseOf finds a request's database. If this node does not know it, it may have been created elsewhere a moment ago. So
// only a registry as recent as a strong read's can say that it does not exist, except for local reads.
func (e *Engine) databaseOf(ctx context.Context, request Request) (fsm.Database, error) {
	tenant := request.Principal.Tenant()
	database, err := admission.FindDatabase(e.machine.Registry(), tenant, request.Database)
	if !admission.IsNotFound(err) || request.Consistency == Local {
		return database, err
	}
	ctx, cancel := context.WithTimeout(ctx, leader.Patience)
	defer cancel()
	if err := e.leader.CatchUp(ctx); errors.Is(err, leader.ErrNone) {
		return fsm.Database{}, err
	} else if err != nil {
		return fsm.Database{}, refusal.New(refusal.Stale, "This node cannot tell yet whether the database %q exists", request.Database)
	}
	return admission.FindDatabase(e.machine.Registry(), tenant, request.Database)
}
