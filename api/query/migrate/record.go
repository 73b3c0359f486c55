package migrate

import (
	"context"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/tenancy"
)

// Config holds what a Runner depends on. All fields are required.
type Config struct {
	Machine  *fsm.StateMachine
	Gate     *admission.Gate
	Preparer *statement.Preparer
	// Query runs a statement.
	Query func(context.Context, statement.Input, statement.Sink) (statement.Summary, error)
}

// entryBytes is the most memory of an entry of a record, with its part of an answer.
const entryBytes = 2 << 10

// Runner applies migrations. It is safe for concurrent use, and its errors are or wrap *apierror.Error.
type Runner struct{ config Config }

// New returns a runner.
func New(c Config) *Runner { return &Runner{c} }

// Record returns the record of one of the principal's databases, as a strong read sees it, and whether that database is empty. It loads nothing.
func (x *Runner) Record(ctx context.Context, p tenancy.Principal, database string, load *running.Load) (r *migration.Record, empty bool, err error) {
	at, err := x.find(ctx, p, tenancy.PermissionSchemaRead, database)
	if err == nil {
		r, empty, err = x.stored(at, load)
	}
	if err != nil {
		return nil, false, x.config.Gate.Explain(err)
	}
	return r, empty, nil
}

// RecordOfTenant is Record for an operator.
func (x *Runner) RecordOfTenant(ctx context.Context, p tenancy.Principal, tenant, database string) (r *migration.Record, empty bool, err error) {
	registry, err := x.config.Gate.Registry(ctx, p, tenancy.PermissionTenantRead)
	if err != nil {
		return nil, false, err
	}
	account, err := admission.FindTenant(x.config.Machine, tenant)
	var found fsm.Database
	if err == nil {
		found, err = admission.FindDatabase(registry, account.ID, database)
	}
	if err == nil {
		r, empty, err = x.stored(fsm.Place{Tenant: account.ID, Database: found.Number}, nil)
	}
	if err != nil {
		return nil, false, x.config.Gate.Explain(err)
	}
	return r, empty, nil
}

// find returns a database as a strong read sees it.
func (x *Runner) find(ctx context.Context, p tenancy.Principal, permission tenancy.Permission, database string) (fsm.Place, error) {
	registry, err := x.config.Gate.Registry(ctx, p, permission)
	if err != nil {
		return fsm.Place{}, err
	}
	found, err := admission.FindDatabaseFor(registry, p, database)
	return fsm.Place{Tenant: p.Tenant(), Database: found.Number}, err
}

func (x *Runner) stored(at fsm.Place, load *running.Load) (r *migration.Record, empty bool, err error) {
	if err := x.config.Machine.Registry().CheckOwned(at.Tenant); err != nil {
		return nil, false, err
	}
	defer load.Yield()
	if err := load.Hold(); err != nil {
		return nil, false, err
	}
	meta, state, err := x.config.Machine.DatabaseState(at)
	if err != nil {
		return nil, false, err
	}
	if r, err = migration.RecordIn(state); err == nil {
		err = load.SetScratch(entryBytes * int64(len(r.Entries)))
	}
	return r, err == nil && !r.Exists() && meta.Digest == state.Digest() && !graph.HasRoles(state), err
}

// whole returns all that a plan depends on. That takes the graph if it has no record, and may have markers.
func (x *Runner) whole(ctx context.Context, at fsm.Place, load *running.Load) (*migration.Record, error) {
	r, empty, err := x.stored(at, load)
	if err != nil || empty || r.Exists() {
		return r, err
	}
	pinned, err := x.config.Machine.Pin(ctx, at.Tenant, at.Database)
	if err != nil {
		return nil, err
	}
	defer pinned.Release()
	defer load.Yield()
	if err := load.Hold(); err != nil {
		return nil, err
	}
	return migration.RecordOf(pinned.Graph)
}
