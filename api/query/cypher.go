package query

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph/cypher"
)

// Cypher runs one query for a principal. Errors are *apierror.Error.
func (e *Engine) Cypher(ctx context.Context, request statement.Request, sink statement.Sink) (statement.Summary, error) {
	summary, err := e.cypher(ctx, statement.Input{Request: request}, sink)
	if err != nil {
		return statement.Summary{}, e.Explain(err)
	}
	return summary, nil
}

// CheckCommand returns what Cypher would now return for a command on a database, and changes nothing. Errors are *apierror.Error.
func (e *Engine) CheckCommand(ctx context.Context, request statement.Request, sink statement.Sink) (statement.Summary, error) {
	summary, err := e.cypher(ctx, statement.Input{Request: request, CheckOnly: true}, sink)
	if err != nil {
		return statement.Summary{}, e.Explain(err)
	}
	return summary, nil
}

func (e *Engine) cypher(outer context.Context, in statement.Input, sink statement.Sink) (statement.Summary, error) {
	request := in.Request
	ctx, r, err := e.preparer.Prepare(outer, in)
	if err != nil {
		return statement.Summary{}, err
	}
	if r.Query.AltersDatabase() {
		r.End() // its write needs the slot
		return e.alterDatabase(outer, in, r.Query, sink)
	}
	if in.IdempotencyKey != "" && r.Query.Writes() && r.Query.Kind() != cypher.KindDatabase && (r.Query.InTransactions() || in.Uploads != nil) {
		r.End()
		summary, err := statement.Once(outer, e.records, request, sink, e.Cypher)
		summary.Effect = r.Query.Effect()
		return summary, err
	}
	defer r.End()
	if err := e.preparer.AttachFiles(&r.Input, r.Query); err != nil {
		return statement.Summary{}, err
	}
	defer r.Input.Files.Close()
	if r.Query.Kind() == cypher.KindDatabase {
		return e.changeDatabase(ctx, r, sink)
	}
	if r.System && r.Query.Writes() {
		return statement.Summary{}, statement.ErrSystemWrite
	}
	if err := e.charge(ctx, request, r.Query.BilledAsWrite()); err != nil {
		return statement.Summary{}, err
	}
	if err := r.StageFiles(ctx, false); err != nil {
		r.Count(&statement.Summary{}, err)
		return statement.Summary{}, err
	}
	var summary statement.Summary
	if r.Query.Writes() {
		summary, err = e.write(ctx, r, sink)
	} else {
		summary, err = e.read(ctx, r, sink)
		if enough, ok := errors.AsType[*statement.EnoughError](err); ok { // the leader served the read, and its summary was not received
			summary = statement.Summary{Consistency: r.Consistency(), Node: e.node.Self().Name, Leader: e.leader.Name(), Rows: enough.Rows}
			err = nil
		}
	}
	r.Count(&summary, err)
	if err != nil {
		return statement.Summary{}, r.EndCause(ctx, err)
	}
	e.gate.CountWork(request.Principal, summary.Rows, summary.Compute)
	summary.Notifications = append(summary.Notifications, r.Notifications...)
	summary.Elapsed, summary.Effect = time.Since(r.Started), r.Query.Effect()
	return summary, nil
}

// charge bills a request as a read or a write, unless it is already paid.
func (e *Engine) charge(ctx context.Context, request statement.Request, writes bool) error {
	if request.Paid {
		return nil
	}
	if writes && request.Permission.Erases() {
		return e.gate.ChargeEssential(ctx, request.Principal, request.Charge)
	}
	return e.gate.Charge(ctx, request.Principal, writes, request.Charge)
}
