package query

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// planFunctions maps the kind of a plan to the permission that it needs (LAW 5, ByPlan).
var planFunctions = map[cypher.Kind]tenancy.Function{
	cypher.KindRead:        tenancy.FunctionCypherRead,
	cypher.KindWrite:       tenancy.FunctionCypherWrite,
	cypher.KindSchemaRead:  tenancy.FunctionSchemaRead,
	cypher.KindSchemaWrite: tenancy.FunctionSchemaWrite,
	cypher.KindDatabase:    tenancy.FunctionDatabaseWrite,
}

// run is a request that is prepared and authorized, with its limits.
type run struct {
	request  Request
	query    *cypher.Query
	database fsm.Database
	options  cypher.Options
	told     told
	notes    []cypher.Notification
	started  time.Time
	system   bool                    // it runs on the system database
	running  *running.Query          // nil until it may run
	limit    *refusal.TimeLimitError // nil for none
}

// end releases what the run holds.
func (r *run) end() {
	if r.running != nil {
		r.running.End()
	}
}

// Cypher runs one query for a principal. Errors are *refusal.Error.
func (e *Engine) Cypher(ctx context.Context, request Request, sink Sink) (Summary, error) {
	summary, err := e.cypher(ctx, request, sink)
	if err != nil {
		return Summary{}, e.Explain(err)
	}
	return summary, nil
}

func (e *Engine) cypher(ctx context.Context, request Request, sink Sink) (Summary, error) {
	ctx, r, err := e.prepare(ctx, request)
	if err != nil {
		return Summary{}, err
	}
	defer r.end()
	if err := e.offerFiles(&r.request, r.query); err != nil {
		return Summary{}, err
	}
	defer r.request.files.close()
	if r.query.Kind() == cypher.KindDatabase {
		return e.changeDatabase(ctx, r, sink)
	}
	if r.system && r.query.Writes() {
		return Summary{}, errSystemWrite
	}
	if err := e.pay(ctx, request, r.query.Writes()); err != nil {
		return Summary{}, err
	}
	if err := r.stageFiles(ctx, false); err != nil {
		e.gate.CountRun(request.Principal, 0, 0, r.started, err)
		return Summary{}, err
	}
	var summary Summary
	if r.query.Writes() {
		summary, err = e.write(ctx, r, sink)
	} else {
		summary, err = e.read(ctx, r, sink)
		if enough, ok := errors.AsType[*EnoughError](err); ok { // the leader served the read, and its summary was not received
			summary, err = Summary{Consistency: r.level(), Node: e.node.Self().Name, Leader: e.leader.Name(), Rows: enough.Rows}, nil
		}
	}
	e.gate.CountRun(request.Principal, summary.Rows, summary.Compute, r.started, err)
	if err != nil {
		return Summary{}, r.endCause(ctx, err)
	}
	summary.Notifications = append(summary.Notifications, r.notes...)
	summary.Elapsed, summary.Effect = time.Since(r.started), r.query.Effect()
	return summary, nil
}

// pay charges a request that is not paid yet.
func (e *Engine) pay(ctx context.Context, request Request, writes bool) error {
	if request.Paid {
		return nil
	}
	return e.gate.Charge(ctx, request.Principal, writes, request.Charge)
}
