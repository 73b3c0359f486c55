package query

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/api/query/internal/statement"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/tenancy"
)

// HasDatabase returns an error if the principal's tenant has no such database. Errors are *refusal.Error.
func (e *Engine) HasDatabase(ctx context.Context, p tenancy.Principal, name string) error {
	err := e.preparer.CheckAnyQuery(p)
	if err == nil {
		_, err = e.preparer.FindDatabase(ctx, Request{Principal: p, Database: name})
	}
	if err != nil && !statement.IsSystem(name, err) {
		return e.Explain(err)
	}
	return nil
}

// changeDatabase runs CREATE DATABASE or DROP DATABASE.
func (e *Engine) changeDatabase(ctx context.Context, r *statement.Run, sink Sink) (Summary, error) {
	command, err := r.Query.DatabaseCommand(r.Input.Parameters)
	if err != nil {
		return Summary{}, err
	}
	change, harmless := e.databases.AddDatabase, refusal.AlreadyExists
	if command.Drop {
		change, harmless = e.databases.DropDatabase, refusal.NotFound
	}
	summary := Summary{Databases: 1, Effect: r.Query.Effect(), Node: e.node.Self().Name, Leader: e.leader.Name(), Consistency: Strong}
	err = change(ctx, r.Input.Principal, command.Name, r.Input.Charge)
	var refused *refusal.Error
	if command.Lenient && errors.As(err, &refused) && refused.Code == harmless {
		summary.Databases, err = 0, nil
	}
	if err != nil {
		return Summary{}, err
	}
	return summary, sink.Columns(nil)
}
