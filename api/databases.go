package api

import (
	"context"
	"fmt"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/databases"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// DatabaseInfo describes one database of a tenant.
type DatabaseInfo = databases.Info

// DatabaseAdmin returns what lists and copies databases. It is for the frontends of this module.
func (s *Service) DatabaseAdmin() *databases.Admin { return s.databases }

// CreateDatabase creates an empty database. The request's cost is stored in charged, which may be nil.
func (s *Service) CreateDatabase(ctx context.Context, p tenancy.Principal, name string, charged *admission.Charge) (DatabaseInfo, error) {
	if err := s.gate.Check(p, tenancy.PermissionDatabaseWrite); err != nil {
		return DatabaseInfo{}, s.Explain(err)
	}
	if err := tenancy.CheckDatabaseName(name); err != nil {
		return DatabaseInfo{}, s.Explain(err)
	}
	if err := refuseAlias(name); err != nil {
		return DatabaseInfo{}, err
	}
	if err := s.checkExistence(ctx, p, name, false); err != nil {
		return DatabaseInfo{}, s.Explain(err)
	}
	if err := s.gate.Charge(ctx, p, true, charged); err != nil {
		return DatabaseInfo{}, s.Explain(err)
	}
	return s.operations.createDatabase.Do(ctx, p, name)
}

// AddDatabase is CreateDatabase for those who need nothing but the database.
func (s *Service) AddDatabase(ctx context.Context, p tenancy.Principal, name string, charged *admission.Charge) error {
	_, err := s.CreateDatabase(ctx, p, name, charged)
	return err
}

// DropDatabase deletes a database and everything in it. "default" cannot be deleted.
func (s *Service) DropDatabase(ctx context.Context, p tenancy.Principal, name string, charged *admission.Charge) error {
	if err := s.gate.Check(p, tenancy.PermissionDatabaseWrite); err != nil {
		return s.Explain(err)
	}
	if tenancy.CanonicalDatabase(name) == tenancy.DefaultDatabase {
		return apierror.New(apierror.BadRequest, "The database %q cannot be deleted", tenancy.DefaultDatabase)
	}
	if err := s.checkExistence(ctx, p, name, true); err != nil {
		return s.Explain(err)
	}
	if err := s.gate.Charge(ctx, p, true, charged); err != nil {
		return s.Explain(err)
	}
	_, err := s.operations.dropDatabase.Do(ctx, p, name)
	return err
}

// CheckDatabase refuses a name that no database of the principal's tenant has.
func (s *Service) CheckDatabase(ctx context.Context, p tenancy.Principal, name string) error {
	if err := s.gate.Allow(p, tenancy.PermissionDatabaseRead); err != nil {
		return err
	}
	if err := s.checkExistence(ctx, p, name, true); err != nil {
		return s.Explain(err)
	}
	return nil
}

// refuseAlias refuses to create a database under the other name of the default one.
func refuseAlias(name string) error {
	if name != tenancy.DatabaseAlias {
		return nil
	}
	return apierror.New(apierror.AlreadyExists, "%q is another name for the database %q", name, tenancy.DefaultDatabase)
}

// checkExistence refuses, before anything is charged, to create a database that exists or to drop one that does not. If this
// node's registry says so, it checks again with one as recent as a strong read's.
func (s *Service) checkExistence(ctx context.Context, p tenancy.Principal, name string, there bool) error {
	if err := p.Binding().CheckDatabase(p.Binding().Resolve(name)); err != nil {
		return err
	}
	_, err := admission.FindDatabaseFor(s.machine.Registry(), p, name)
	if err == nil == there {
		return nil
	}
	if err := s.leader.CatchUp(ctx); err != nil { // in any case, nothing was done
		return fmt.Errorf("%w: %w", leader.ErrNone, err)
	}
	_, err = admission.FindDatabaseFor(s.machine.Registry(), p, name)
	switch {
	case there:
		return err
	case err == nil:
		return fsm.ErrDatabaseExists
	case !admission.IsNotFound(err):
		return err
	}
	return nil
}

// Databases lists the principal's databases by name, as a strong read sees them.
func (s *Service) Databases(ctx context.Context, p tenancy.Principal) ([]DatabaseInfo, error) {
	_, list, err := s.TenantDatabases(ctx, p)
	return list, err
}

// TenantDatabases is Databases, and also returns the name of their tenant.
func (s *Service) TenantDatabases(ctx context.Context, p tenancy.Principal) (tenant string, list []DatabaseInfo, err error) {
	registry, err := s.gate.Registry(ctx, p, tenancy.PermissionDatabaseRead)
	if err != nil {
		return "", nil, err
	}
	if account, known := registry.Account(p.Tenant()); known {
		tenant = account.Name
	}
	list, err = s.databases.List(registry, p)
	return tenant, list, err
}

func (s *Service) createDatabase(ctx context.Context, p tenancy.Principal, name string) (DatabaseInfo, uint64, error) {
	if err := refuseAlias(name); err != nil {
		return DatabaseInfo{}, 0, err
	}
	if err := p.Binding().CheckDatabase(name); err != nil {
		return DatabaseInfo{}, 0, err
	}
	database, index, err := operation.Made[fsm.Database](s.leader.Command(ctx, func(h command.Header) command.Command {
		return &command.CreateDatabase{Header: h, Tenant: p.Tenant(), Name: name}
	}))
	return DatabaseInfo{Name: database.Name, CreatedAtMs: database.CreatedAtMs}, index, err
}

func (s *Service) dropDatabase(ctx context.Context, p tenancy.Principal, name string) (struct{}, uint64, error) {
	if tenancy.CanonicalDatabase(name) == tenancy.DefaultDatabase {
		return struct{}{}, 0, apierror.New(apierror.BadRequest, "The database %q cannot be deleted", tenancy.DefaultDatabase)
	}
	database, err := admission.FindDatabaseFor(s.machine.Registry(), p, name)
	if err != nil {
		return struct{}{}, 0, err
	}
	result, err := s.leader.Command(ctx, func(h command.Header) command.Command {
		return &command.DropDatabase{Header: h, Tenant: p.Tenant(), Database: database.Number}
	})
	return struct{}{}, result.Index, err
}

// inspect shows the version of a database that a strong read sees now, if the principal may use the permission. look runs in time slices of
// the tenant, must not block, and should call pace regularly. Errors are *apierror.Error.
func (s *Service) inspect(ctx context.Context, p tenancy.Principal, permission tenancy.Permission, name string, look func(g *graph.Graph, pace func() error) error) error {
	registry, err := s.gate.Registry(ctx, p, permission)
	if err != nil {
		return err
	}
	database, err := admission.FindDatabaseFor(registry, p, name)
	if err != nil {
		return s.Explain(err)
	}
	pinned, err := s.views.Pin(ctx, p, database)
	if err != nil {
		return s.Explain(err)
	}
	defer pinned.Release()
	load := s.Load(ctx, p)
	defer load.Release()
	load.Describe(permission.Name(), database.Name)
	if err = load.Hold(); err == nil {
		err = look(pinned.Graph, load.Pace)
	}
	if err != nil {
		return s.Explain(err)
	}
	return nil
}
