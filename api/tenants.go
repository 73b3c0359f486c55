package api

import (
	"cmp"
	"context"
	"slices"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/internal/cells"
	"github.com/hivellm/nexus/api/internal/plans"
	"github.com/hivellm/nexus/api/operation"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// TenantSpec describes a new tenant. Absent limits come from the plan.
type TenantSpec struct {
	Name, UserID, Plan string
	Limits             tenancy.Limits
}

// TenantChange holds the changes of a tenant; nil fields stay as they are.
type TenantChange struct {
	ID     string
	Name   *string
	Plan   *string
	Status *tenancy.AccountStatus
	Limits *tenancy.Limits
	// ResetLimits names the limits that go back to the plan.
	ResetLimits *[]string `msgpack:"-"`
}

// Extension implements wire.Extended.
func (c *TenantChange) Extension() any { return (*tenantChangeExtension)(c) }

type tenantChangeExtension struct {
	ID          string                 `msgpack:"-"`
	Name        *string                `msgpack:"-"`
	Plan        *string                `msgpack:"-"`
	Status      *tenancy.AccountStatus `msgpack:"-"`
	Limits      *tenancy.Limits        `msgpack:"-"`
	ResetLimits *[]string
}

// TenantPlans returns the operations on plans.
func (s *Service) TenantPlans() *plans.Admin { return s.plans }

// CreateTenant creates a tenant and its database "default".
func (s *Service) CreateTenant(ctx context.Context, p tenancy.Principal, spec TenantSpec) (tenancy.Account, error) {
	if !spec.Limits.MaxDerivedKeys.Absent() {
		if err := s.plans.CheckLevel(ctx, p); err != nil {
			return tenancy.Account{}, err
		}
	}
	return s.operations.createTenant.Do(ctx, p, spec)
}

// UpdateTenant changes a tenant: its name, plan, limits or status.
func (s *Service) UpdateTenant(ctx context.Context, p tenancy.Principal, change TenantChange) (tenancy.Account, error) {
	if change.ResetLimits != nil || change.Limits != nil && !change.Limits.MaxDerivedKeys.Absent() {
		if err := s.plans.CheckLevel(ctx, p); err != nil {
			return tenancy.Account{}, err
		}
	}
	return s.operations.updateTenant.Do(ctx, p, change)
}

// DeleteTenant deletes a tenant and all its data. Its keys stop working at once.
func (s *Service) DeleteTenant(ctx context.Context, p tenancy.Principal, id string) error {
	_, err := s.operations.deleteTenant.Do(ctx, p, id)
	return err
}

// Tenants lists the accounts by number, as a strong read sees them.
func (s *Service) Tenants(ctx context.Context, p tenancy.Principal) ([]tenancy.Account, error) {
	registry, err := s.gate.Registry(ctx, p, tenancy.FunctionTenantRead)
	if err != nil {
		return nil, err
	}
	return registry.Tenants(), nil
}

// TenantsNamed is like Tenants, but lists only the account with a name, if there is one.
func (s *Service) TenantsNamed(ctx context.Context, p tenancy.Principal, name string) ([]tenancy.Account, error) {
	registry, err := s.gate.Registry(ctx, p, tenancy.FunctionTenantRead)
	if err != nil {
		return nil, err
	}
	if account, found := registry.AccountNamed(name); found {
		return []tenancy.Account{*account}, nil
	}
	return nil, nil
}

// Tenant returns one account, as a strong read sees it.
func (s *Service) Tenant(ctx context.Context, p tenancy.Principal, id string) (tenancy.Account, error) {
	registry, err := s.gate.Registry(ctx, p, tenancy.FunctionTenantRead)
	if err != nil {
		return tenancy.Account{}, err
	}
	account, err := admission.FindTenant(registry, id)
	if err != nil {
		return tenancy.Account{}, s.Explain(err)
	}
	return *account, nil
}

func (s *Service) createTenant(ctx context.Context, _ tenancy.Principal, spec TenantSpec) (tenancy.Account, uint64, error) {
	if err := s.checkTenantSpec(spec); err != nil {
		return tenancy.Account{}, 0, err
	}
	if err := s.cells.Placer.Reserve(ctx, cells.Newcomer{Name: spec.Name, User: spec.UserID, Plan: spec.Plan}); err != nil {
		return tenancy.Account{}, 0, err
	}
	if spec.UserID != "" && s.control != nil && s.control.Polls() {
		return s.createHubTenant(ctx, spec)
	}
	plan, err := s.catalog.Table().Resolve(spec.Plan, spec.Limits)
	if err != nil {
		return tenancy.Account{}, 0, err
	}
	return operation.Made[tenancy.Account](s.leader.Command(ctx, func(h fsm.Header) fsm.Command {
		return &fsm.CreateTenant{Header: h, Name: spec.Name, UserID: spec.UserID, Plan: plan.Name, Explicit: spec.Limits, Limits: plan.Limits}
	}))
}

func (s *Service) updateTenant(ctx context.Context, _ tenancy.Principal, change TenantChange) (tenancy.Account, uint64, error) {
	account, err := admission.FindTenant(s.machine.Registry(), change.ID)
	if err != nil {
		return tenancy.Account{}, 0, err
	}
	if change.Plan != nil || change.Limits != nil || change.ResetLimits != nil {
		if err := s.checkNotHubs(account, "change its plan and limits"); err != nil {
			return tenancy.Account{}, 0, err
		}
	}
	if change.Status != nil && *change.Status == tenancy.StatusActive && !s.hubAllowsActive(account) {
		return tenancy.Account{}, 0, refusal.New(refusal.Conflict, "Tenant %s is suspended by HiveHub: resume it there", account.ID)
	}
	if change.Status != nil && !slices.Contains([]tenancy.AccountStatus{tenancy.StatusActive, tenancy.StatusSuspended}, *change.Status) {
		return tenancy.Account{}, 0, refusal.New(refusal.BadRequest, "status must be active or suspended, not %q", string(*change.Status))
	}
	if change.Name != nil {
		if err := tenancy.CheckAccountName(*change.Name); err != nil {
			return tenancy.Account{}, 0, refusal.New(refusal.BadRequest, "%s", err)
		}
		if err := s.cells.Placer.CheckName(ctx, account.ID, *change.Name); err != nil {
			return tenancy.Account{}, 0, err
		}
	}
	c, err := change.command(account, s.catalog.Table())
	if err != nil {
		return tenancy.Account{}, 0, err
	}
	return s.changeTenant(ctx, c)
}

// command resolves the plan that a change needs.
func (c *TenantChange) command(account *tenancy.Account, table tenancy.PlanTable) (*fsm.ChangeTenant, error) {
	change := &fsm.ChangeTenant{Tenant: account.ID, Name: c.Name, Status: c.Status, Limits: c.Limits}
	if c.Plan == nil && c.ResetLimits == nil {
		return change, nil
	}
	plan, err := table.Resolve(*cmp.Or(c.Plan, &account.Plan), tenancy.Limits{})
	if err != nil {
		return nil, err
	}
	if c.Plan != nil {
		change.Plan = (*fsm.PlanLimits)(&plan)
	}
	if c.ResetLimits != nil {
		set := *cmp.Or(c.Limits, &tenancy.Limits{})
		if rest, err := set.Without(*c.ResetLimits); err != nil {
			return nil, refusal.New(refusal.BadRequest, "reset_limits: %s", err)
		} else if rest != set {
			return nil, refusal.New(refusal.BadRequest, "A limit cannot be both in limits and in reset_limits")
		}
		change.Reset = &command.LimitReset{Names: slices.Compact(slices.Sorted(slices.Values(*c.ResetLimits))), Plan: fsm.PlanLimits(plan)}
	}
	return change, nil
}

// changeTenant proposes the changes of a tenant. Below the feature level that supports this, it proposes the whole account,
// one at a time, so that concurrent changes do not undo each other.
func (s *Service) changeTenant(ctx context.Context, change *fsm.ChangeTenant) (tenancy.Account, uint64, error) {
	if s.machine.Features().Can(change) {
		return operation.Made[tenancy.Account](s.leader.Command(ctx, func(h fsm.Header) fsm.Command {
			change.Header = h
			return change
		}))
	}
	s.accounts.Lock()
	defer s.accounts.Unlock()
	account, err := admission.FindTenant(s.machine.Registry(), change.Tenant.String())
	if err != nil {
		return tenancy.Account{}, 0, err
	}
	next := change.Apply(*account)
	return operation.Made[tenancy.Account](s.leader.Command(ctx, func(h fsm.Header) fsm.Command {
		return &fsm.UpdateTenant{Header: h, Account: next}
	}))
}

func (s *Service) deleteTenant(ctx context.Context, _ tenancy.Principal, id string) (struct{}, uint64, error) {
	account, err := admission.FindTenant(s.machine.Registry(), id)
	if err != nil {
		return struct{}{}, 0, err
	}
	if err := s.checkNotHubs(account, "delete it"); err != nil {
		return struct{}{}, 0, err
	}
	result, err := s.leader.Command(ctx, func(h fsm.Header) fsm.Command {
		return &fsm.DeleteTenant{Header: h, Tenant: account.ID}
	})
	return struct{}{}, result.Index, err
}
