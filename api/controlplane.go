package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/control"
	"github.com/hivellm/nexus/api/operation"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// checkNewTenant refuses to create a tenant through /admin if that is up to HiveHub, or while HiveHub cannot be reached.
func (s *Service) checkNewTenant(userID string) error {
	switch {
	case s.control == nil:
		return nil
	case userID != "":
		return refusal.New(refusal.Conflict, "HiveHub creates the tenants of its users: leave out user_id")
	case !s.control.NewTenants():
		return refusal.New(refusal.ControlPlaneExpired, "HiveHub is unreachable: tenants cannot be created until contact is restored")
	}
	return nil
}

func checkHubTenantSpec(spec TenantSpec) error {
	if spec.Plan != "" || spec.Limits != (tenancy.Limits{}) {
		return refusal.New(refusal.Conflict, "HiveHub decides the plan and limits of its users: leave them out")
	}
	if err := cmp.Or(tenancy.CheckAccountName(spec.Name), hivehub.CheckUserID(spec.UserID)); err != nil {
		return refusal.New(refusal.BadRequest, "%s", err)
	}
	return nil
}

// createHubTenant creates the tenant of a user whom the hub confirms, in the published contract.
func (s *Service) createHubTenant(ctx context.Context, spec TenantSpec) (none tenancy.Account, _ uint64, _ error) {
	if tenant := s.machine.Hub().Tenant(spec.UserID); !tenant.IsZero() {
		return none, 0, refusal.New(refusal.AlreadyExists, "User %s already has the tenant %s", spec.UserID, tenant)
	}
	row, record, err := s.control.ConfirmUser(ctx, spec.UserID)
	switch {
	case errors.Is(err, control.ErrUnknownUser):
		return none, 0, refusal.New(refusal.NotFound, "HiveHub does not know the user %s", spec.UserID)
	case errors.Is(err, control.ErrNotAsked):
		return none, 0, refusal.New(refusal.NotReady, "%s", err)
	case err != nil:
		return none, 0, err
	case row.Status != tenancy.StatusActive:
		return none, 0, refusal.New(refusal.Conflict, "User %s is not active at HiveHub", spec.UserID)
	}
	account, _, err := operation.Made[tenancy.Account](s.leader.Command(ctx, func(h fsm.Header) fsm.Command {
		return &fsm.CreateTenant{Header: h, Name: spec.Name, UserID: spec.UserID, Plan: row.Plan, Explicit: row.Explicit, Limits: row.Limits}
	}))
	if err != nil {
		return none, 0, err
	}
	if err := record(); err != nil { // the tenant exists, and its first request has the hub asked again
		s.logger.Warn("the hub's confirmation of a new tenant was not recorded", "tenant", account.ID, "error", err)
	}
	return account, s.machine.Applied(), nil
}

// checkNotHubs refuses a change that is up to HiveHub.
func (s *Service) checkNotHubs(account *tenancy.Account, what string) error {
	if s.control == nil || !s.control.Owns(account) {
		return nil
	}
	return refusal.New(refusal.Conflict, "Tenant %s belongs to a HiveHub user: %s at HiveHub", account.ID, what)
}

// hubAllowsActive reports whether HiveHub allows the tenant to be active. It does if it does not own the tenant.
func (s *Service) hubAllowsActive(account *tenancy.Account) bool {
	if s.control == nil || !s.control.Owns(account) {
		return true
	}
	row, ok := s.machine.Hub().User(account.UserID)
	return !ok || row.Status == tenancy.StatusActive
}

// HubEvent handles an event that the hub pushed. When it returns nil, this node has the hub's data. Errors are
// *refusal.Error.
func (s *Service) HubEvent(ctx context.Context, event hivehub.SignedEvent) error {
	err := hivehub.ErrEventSignature // without a hub no signature is valid
	if s.control != nil {
		err = s.control.Event(ctx, event)
	}
	if err != nil {
		return s.Explain(err)
	}
	return nil
}

// ControlStatus returns the state of the control plane as this node sees it. Any node answers.
func (s *Service) ControlStatus(ctx context.Context, p tenancy.Principal) (control.Status, error) {
	if err := s.Allow(p, tenancy.FunctionClusterRead); err != nil {
		return control.Status{}, err
	}
	if s.control == nil {
		return control.Status{State: hivehub.StateOff}, nil
	}
	return s.control.Status(ctx), nil
}

// SetHubIntervals changes how often HiveHub is called, and how old its data may become. Errors are hivehub.ErrConfiguration.
func (s *Service) SetHubIntervals(intervals hivehub.Intervals) error {
	if s.control == nil {
		return fmt.Errorf("%w: this node has no hub", hivehub.ErrConfiguration)
	}
	return s.control.SetIntervals(intervals)
}
