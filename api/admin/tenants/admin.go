package tenants

import (
	"context"
	"iter"
	"log/slog"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/admission/meter"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/cluster/plans"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Config holds what an Admin depends on. All fields but Control are required.
type Config struct {
	Machine     *fsm.StateMachine
	Leader      *leader.Leader
	WriteQueues *writequeue.Set
	Gate        *admission.Gate
	Meter       *meter.Meter
	Control     *control.Plane // nil if no hub is configured
	Catalog     *plans.Catalog
	Plans       *plans.Admin
	Placer      *cells.Placer
	Cells       *cells.Admin
	Router      *cells.Router
	Logger      *slog.Logger
	// Settings are those of [compatibility].
	Settings tenancy.Settings
}

// Admin serves requests about tenants on any node. It is safe for concurrent use, and its errors are *apierror.Error.
type Admin struct {
	config Config

	create operation.Operation[Spec, tenancy.Account]
	update operation.Operation[Change, tenancy.Account]
	remove operation.Operation[string, struct{}]
}

// NewAdmin adds the operations on tenants to a table.
func NewAdmin(c Config, t *operation.Table) *Admin {
	a := &Admin{config: c}
	a.create = operation.Add(t, "tenant.create", tenancy.PermissionTenantWrite, cells.Published(c.Placer, a.createTenant))
	a.update = operation.Add(t, "tenant.update", tenancy.PermissionTenantWrite, cells.Published(c.Placer, a.updateTenant))
	a.remove = operation.Add(t, "tenant.delete", tenancy.PermissionTenantWrite, cells.Published(c.Placer, a.deleteTenant))
	return a
}

// List lists the accounts by number, as a strong read sees them.
func (a *Admin) List(ctx context.Context, p tenancy.Principal) ([]tenancy.Account, error) {
	registry, err := a.config.Gate.Registry(ctx, p, tenancy.PermissionTenantRead)
	if err != nil {
		return nil, err
	}
	return registry.Tenants(), nil
}

// ListAfter is like List, but lists up to limit accounts after an id, and reports whether there are more. It lacks lost tenants.
func (a *Admin) ListAfter(ctx context.Context, p tenancy.Principal, after tenancy.ID, limit int) (_ []tenancy.Account, more bool, _ error) {
	registry, err := a.config.Gate.Registry(ctx, p, tenancy.PermissionTenantRead)
	if err != nil {
		return nil, false, err
	}
	limit = min(max(limit, 0), registry.TenantCount())
	list := registry.TenantsAfter(after, limit+1)
	return list[:min(len(list), limit)], len(list) > limit, nil
}

// ListNamed is like List, but lists only the account with a name, if there is one.
func (a *Admin) ListNamed(ctx context.Context, p tenancy.Principal, name string) ([]tenancy.Account, error) {
	registry, err := a.config.Gate.Registry(ctx, p, tenancy.PermissionTenantRead)
	if err != nil {
		return nil, err
	}
	if account, found := registry.AccountNamed(name); found {
		return []tenancy.Account{*account}, nil
	}
	if !registry.Cells().Member() {
		return nil, nil
	}
	last, err := a.config.Machine.Directory().LastUse(name)
	if err != nil {
		return nil, a.config.Gate.Explain(err)
	}
	if present, lost := admission.ExplainLost(a.config.Machine, last.Tenant, apierror.Conflict); present == name {
		return nil, lost
	}
	return nil, nil
}

// Elsewhere yields the tenants that this cell knows but does not own. Call it after one of the lists, which checks the permission.
func (a *Admin) Elsewhere() iter.Seq2[tenancy.ID, tenancy.Ownership] {
	return func(yield func(tenancy.ID, tenancy.Ownership) bool) {
		for id, residence := range a.config.Machine.Registry().Residences() {
			if !residence.Phase.Owns() && !yield(id, residence) {
				return
			}
		}
	}
}

// LostCount returns how many tenants this cell has lost. The home also counts those of removed cells. Call it after one of the lists,
// which checks the permission.
func (a *Admin) LostCount() (int, error) {
	_, lost := a.config.Machine.Registry().Cells().Lost(1)
	_, stranded, err := a.config.Machine.Directory().Stranded(0)
	if err != nil {
		return 0, a.config.Gate.Explain(err)
	}
	return lost + stranded, nil
}

// Get returns one account, as a strong read sees it.
func (a *Admin) Get(ctx context.Context, p tenancy.Principal, id string) (tenancy.Account, error) {
	if _, err := a.config.Gate.Registry(ctx, p, tenancy.PermissionTenantRead); err != nil {
		return tenancy.Account{}, err
	}
	account, err := admission.FindTenant(a.config.Machine, id)
	if err != nil {
		return tenancy.Account{}, a.config.Gate.Explain(err)
	}
	return *account, nil
}

// GetFormer is Get, but also returns a deleted tenant, as long as the cluster has its record.
func (a *Admin) GetFormer(ctx context.Context, p tenancy.Principal, id string) (tenancy.Account, error) {
	account, err := a.Get(ctx, p, id)
	if parsed, malformed := tenancy.ParseID(id); malformed == nil && apierror.CodeOf(err) == apierror.NotFound {
		if former, known := a.config.Machine.Registry().FormerAccount(parsed); known && tenancy.IdentityOf(former) != "" {
			return *former, nil
		}
	}
	return account, err
}

// Delete deletes a tenant and all its data. Its keys stop working at once.
func (a *Admin) Delete(ctx context.Context, p tenancy.Principal, id string) error {
	_, err := a.remove.Do(ctx, p, id)
	return err
}

func (a *Admin) deleteTenant(ctx context.Context, _ tenancy.Principal, id string) (struct{}, uint64, error) {
	parsed, _ := tenancy.ParseID(id) // zero if it is none, which is not found below
	if _, lost, err := a.config.Machine.Directory().Lost(parsed); err != nil {
		return struct{}{}, 0, err
	} else if lost {
		err := a.config.Cells.DeleteLost(ctx, parsed)
		return struct{}{}, a.config.Machine.Applied(), err
	}
	account, err := admission.FindTenant(a.config.Machine, id)
	if err != nil {
		return struct{}{}, 0, err
	}
	if err := a.checkNotHubs(account, "delete it"); err != nil {
		return struct{}{}, 0, err
	}
	result, err := a.config.Leader.Command(ctx, func(h command.Header) command.Command {
		return &command.DeleteTenant{Header: h, Tenant: account.ID}
	})
	return struct{}{}, result.Index, err
}
