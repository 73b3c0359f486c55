package tenants

import (
	"context"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Spec describes a new tenant. Absent limits come from the plan.
type Spec struct {
	Name, UserID, Plan string
	Limits             tenancy.Limits
	// Settings without a value are those of the node's [compatibility].
	Settings tenancy.Settings `msgpack:"-"`
	// ReuseName accepts another tenant's former name. The leader does not read it.
	ReuseName bool `msgpack:"-"`
}

// Extension implements peer.Extended.
func (s *Spec) Extension() any { return (*specExtension)(s) }

type specExtension struct {
	Name, UserID, Plan string         `msgpack:"-"`
	Limits             tenancy.Limits `msgpack:"-"`
	Settings           tenancy.Settings
	ReuseName          bool `msgpack:"-"`
}

// Place returns the cell in which a tenant is to be created, and whether that cell is a remote one. label may be "".
func (a *Admin) Place(ctx context.Context, p tenancy.Principal, spec Spec, label string) (tenancy.Location, bool, error) {
	if err := a.config.Gate.Allow(p, tenancy.PermissionTenantWrite); err != nil {
		return tenancy.Location{}, false, err
	}
	if a.config.Router.Active() { // a tenant that cannot be created must not hold its name
		if err := a.config.Leader.CatchUp(ctx); err != nil { // the tenant's plan may be new
			return tenancy.Location{}, false, a.config.Gate.Explain(err)
		}
		if err := a.checkTenantSpec(spec); err != nil {
			return tenancy.Location{}, false, a.config.Gate.Explain(err)
		}
	}
	if !spec.ReuseName {
		// The request may be the repetition of one that has created the tenant, whose cell then has the answer.
		if err := a.config.Placer.CheckFormerName(ctx, tenancy.ID{}, spec.Name); err != nil && err != cells.ErrNameInUse {
			return tenancy.Location{}, false, err
		}
	}
	return a.config.Placer.Locate(ctx, cells.Newcomer{Name: spec.Name, User: spec.UserID, Plan: spec.Plan, Label: label})
}

// checkTenantSpec returns an error if no cell would create a tenant.
func (a *Admin) checkTenantSpec(spec Spec) error {
	if spec.UserID != "" && a.config.Control != nil && a.config.Control.Polls() {
		return checkHubTenantSpec(spec)
	}
	if _, err := a.config.Catalog.Table().Resolve(spec.Plan, spec.Limits); err != nil {
		return err
	}
	if err := a.checkNewTenant(spec.UserID); err != nil {
		return err
	}
	if err := tenancy.CheckNewAccountName(spec.Name); err != nil {
		return apierror.New(apierror.BadRequest, "%s", err)
	}
	return nil
}

// Create creates a tenant and its database "default".
func (a *Admin) Create(ctx context.Context, p tenancy.Principal, spec Spec) (tenancy.Account, error) {
	if !spec.ReuseName && p.Allows(tenancy.PermissionTenantWrite) {
		if err := a.config.Placer.CheckFormerName(ctx, tenancy.ID{}, spec.Name); err != nil {
			return tenancy.Account{}, err
		}
	}
	spec.Settings = spec.Settings.Or(a.config.Settings).WithoutDefaults()
	return a.create.Do(ctx, p, spec)
}

func (a *Admin) createTenant(ctx context.Context, _ tenancy.Principal, spec Spec) (tenancy.Account, uint64, error) {
	if err := a.checkTenantSpec(spec); err != nil {
		return tenancy.Account{}, 0, err
	}
	if err := a.config.Placer.Reserve(ctx, cells.Newcomer{Name: spec.Name, User: spec.UserID, Plan: spec.Plan}); err != nil {
		return tenancy.Account{}, 0, err
	}
	if spec.UserID != "" && a.config.Control != nil && a.config.Control.Polls() {
		return a.createHubTenant(ctx, spec)
	}
	plan, err := a.config.Catalog.Table().Resolve(spec.Plan, spec.Limits)
	if err != nil {
		return tenancy.Account{}, 0, err
	}
	return operation.Made[tenancy.Account](a.config.Leader.Command(ctx, func(h command.Header) command.Command {
		return &command.CreateTenant{Header: h, Name: spec.Name, UserID: spec.UserID, Plan: plan.Name, Explicit: spec.Limits, Limits: plan.Limits, Settings: spec.Settings}
	}))
}
