package tenants

import (
	"context"

	"github.com/hivellm/nexus/api/internal/cells"
	"github.com/hivellm/nexus/api/operation"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Spec describes a new tenant. Absent limits come from the plan.
type Spec struct {
	Name, UserID, Plan string
	Limits             tenancy.Limits
	// Settings without a value are those of the node's [compatibility].
	Settings tenancy.Settings `msgpack:"-"`
}

// Extension implements wire.Extended.
func (s *Spec) Extension() any { return (*specExtension)(s) }

type specExtension struct {
	Name, UserID, Plan string         `msgpack:"-"`
	Limits             tenancy.Limits `msgpack:"-"`
	Settings           tenancy.Settings
}

// Place returns the cell in which a tenant is to be created, and whether that cell is a remote one. label may be "".
// An imported tenant keeps id if no other tenant has it.
func (a *Admin) Place(ctx context.Context, p tenancy.Principal, spec Spec, label string, id tenancy.ID) (tenancy.Location, bool, error) {
	if err := a.config.Gate.Allow(p, tenancy.FunctionTenantWrite); err != nil {
		return tenancy.Location{}, false, err
	}
	if id.IsZero() && a.config.Router.Active() { // a tenant that cannot be created must not hold its name
		if err := a.config.Leader.CatchUp(ctx); err != nil { // the tenant's plan may be new
			return tenancy.Location{}, false, a.config.Gate.Explain(err)
		}
		if err := a.checkTenantSpec(spec); err != nil {
			return tenancy.Location{}, false, a.config.Gate.Explain(err)
		}
	}
	return a.config.Placer.Locate(ctx, cells.Newcomer{Name: spec.Name, User: spec.UserID, Plan: spec.Plan, Label: label, Tenant: id})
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
	if err := tenancy.CheckAccountName(spec.Name); err != nil {
		return refusal.New(refusal.BadRequest, "%s", err)
	}
	return nil
}

// Create creates a tenant and its database "default".
func (a *Admin) Create(ctx context.Context, p tenancy.Principal, spec Spec) (tenancy.Account, error) {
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

// Adopt creates an empty tenant from an account as a backup has it (tenancy.EncodeAccount).
func (a *Admin) Adopt(ctx context.Context, p tenancy.Principal, encoded []byte) (tenancy.Account, error) {
	return a.adopt.Do(ctx, p, encoded)
}

func (a *Admin) adoptTenant(ctx context.Context, _ tenancy.Principal, encoded []byte) (tenancy.Account, uint64, error) {
	account, err := tenancy.DecodeAccount(encoded)
	if err != nil {
		return tenancy.Account{}, 0, refusal.New(refusal.BadRequest, "The body is not a valid tenant record: %s", err)
	}
	wasLost, err := a.config.Placer.ReserveImport(ctx, cells.Newcomer{Name: account.Name, Plan: account.Plan, Tenant: account.ID})
	if err != nil {
		return tenancy.Account{}, 0, err
	}
	plans := a.config.Catalog.Table()
	if account.UserID != "" && !wasLost {
		account.Explicit, account.Operator = overridesOfCopy(plans, account), tenancy.OperatorChoice{}
	}
	account.DefaultBurst = false                                                // this cluster's feature level decides
	if plan, err := plans.Resolve(account.Plan, account.Explicit); err == nil { // the plan may have other limits here
		account.Limits = plan.Limits
	}
	return operation.Made[tenancy.Account](a.config.Leader.Command(ctx, func(h command.Header) command.Command {
		return &command.AdoptTenant{Header: h, Account: *account}
	}))
}

// overridesOfCopy returns the overrides of a HiveHub user's tenant for a copy, which the hub does not manage. A hub may send every
// limit, so only those that differ from the plan were meant as overrides. Without such a plan here, the copy just keeps its limits.
func overridesOfCopy(plans tenancy.PlanTable, account *tenancy.Account) tenancy.Limits {
	current, err := plans.Lookup(account.Plan)
	if err != nil {
		return tenancy.Limits{}
	}
	overrides := account.Explicit.Besides(current.Limits)
	if standard, err := (tenancy.PlanTable{}).Lookup(account.Plan); err == nil { // an operator may have changed it here
		overrides = overrides.Besides(standard.Limits)
	}
	return overrides
}
