package query

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// systemDatabase is where programs for Neo4j send SHOW DATABASES and the like. Each tenant has it unless it made one of that
// name; it is empty and cannot be written.
const systemDatabase = "system"

var errSystemWrite = refusal.New(refusal.BadRequest, "The database %q holds no data: name another one", systemDatabase)

// isSystem reports whether a name is that of the system database; err is the result of looking it up among the tenant's own.
func isSystem(name string, err error) bool {
	return name == systemDatabase && admission.IsNotFound(err)
}

// pin returns the version that a run reads.
func (e *Engine) pin(ctx context.Context, r *run) (fsm.Pinned, error) {
	if r.system {
		return fsm.Pinned{Graph: graph.Empty()}, nil
	}
	return e.machine.Pin(ctx, r.request.Principal.Tenant(), r.database.Number)
}

// isSystemOf is isSystem for a tenant.
func (e *Engine) isSystemOf(tenant tenancy.ID, name string) bool {
	_, err := admission.FindDatabase(e.machine.Registry(), tenant, name)
	return isSystem(name, err)
}

// changeDatabase runs CREATE DATABASE or DROP DATABASE.
func (e *Engine) changeDatabase(ctx context.Context, r *run, sink Sink) (Summary, error) {
	command, err := r.query.DatabaseCommand(r.request.Parameters)
	if err != nil {
		return Summary{}, err
	}
	change, harmless := e.databases.AddDatabase, refusal.AlreadyExists
	if command.Drop {
		change, harmless = e.databases.DropDatabase, refusal.NotFound
	}
	summary := Summary{Databases: 1, Effect: r.query.Effect(), Node: e.node.Self().Name, Leader: e.leader.Name(), Consistency: Strong}
	err = change(ctx, r.request.Principal, command.Name, r.request.Charge)
	var refused *refusal.Error
	if command.Lenient && errors.As(err, &refused) && refused.Code == harmless {
		summary.Databases, err = 0, nil
	}
	if err != nil {
		return Summary{}, err
	}
	return summary, sink.Columns(nil)
}
