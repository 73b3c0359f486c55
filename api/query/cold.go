package query

import (
	"context"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
)

// pinIfCold loads the database of a statement whose transaction has yet to begin. The wait is part of the statement: it is
// listed among the running queries, and ends by their time limit or a kill. The caller releases the result, which is zero if
// there was nothing to load.
func (e *Engine) pinIfCold(ctx context.Context, request Request) (fsm.Pinned, error) {
	tenant := request.Principal.Tenant()
	database, err := admission.FindDatabase(e.machine.Registry(), tenant, request.Database)
	if err != nil || e.machine.Resident(tenant, database.Number) {
		return fsm.Pinned{}, nil // beginning the transaction reports an unknown database
	}
	ctx, r, err := e.prepare(ctx, request)
	if err != nil {
		return fsm.Pinned{}, err
	}
	defer r.end()
	pinned, err := e.machine.Writable(ctx, tenant, r.database.Number, graph.NeedConstraints)
	if err != nil {
		return fsm.Pinned{}, r.endCause(ctx, err)
	}
	return pinned, nil
}
