package api

import (
	"context"

	"github.com/hivellm/nexus/api/internal/cells"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/tenancy"
)

// findHolding finds a tenant whose data this cell owns, also that of a deleted user.
func (s *Service) findHolding(text string) (tenancy.ID, error) {
	id, err := tenancy.ParseID(text)
	if _, owned := s.machine.Holding(id); err != nil || !owned {
		return id, refusal.New(refusal.NotFound, "There is no tenant %q", text)
	}
	return id, nil
}

// MoveTenant begins to move one of this cell's tenants to a cell with a name or label.
func (s *Service) MoveTenant(ctx context.Context, p tenancy.Principal, id, label string) (cells.Whereabouts, error) {
	return s.changeMove(ctx, p, id, func(id tenancy.ID) (struct{}, error) {
		return s.operations.cells.move.Do(ctx, p, cells.Move{Tenant: id, Label: label})
	})
}

// CancelMove ends the move of one of this cell's tenants, which stays.
func (s *Service) CancelMove(ctx context.Context, p tenancy.Principal, id string) (cells.Whereabouts, error) {
	return s.changeMove(ctx, p, id, func(id tenancy.ID) (struct{}, error) { return s.operations.cells.cancel.Do(ctx, p, id) })
}

func (s *Service) changeMove(ctx context.Context, p tenancy.Principal, text string, change func(tenancy.ID) (struct{}, error)) (cells.Whereabouts, error) {
	if err := s.Allow(p, tenancy.FunctionTenantWrite); err != nil {
		return cells.Whereabouts{}, err
	}
	id, err := s.findHolding(text)
	if err == nil {
		_, err = change(id)
	}
	if err != nil {
		return cells.Whereabouts{}, s.Explain(err)
	}
	return s.cells.Admin.Whereabouts(ctx, s.machine.Registry(), id)
}

// Whereabouts returns a tenant's cell and the state of its move, as a strong read sees them.
func (s *Service) Whereabouts(ctx context.Context, p tenancy.Principal, id string) (cells.Whereabouts, error) {
	registry, err := s.gate.Registry(ctx, p, tenancy.FunctionTenantRead)
	if err != nil {
		return cells.Whereabouts{}, err
	}
	tenant, err := s.findHolding(id)
	if residence, _ := s.machine.Registry().Residence(tenant); err != nil && residence.Phase != tenancy.PhaseDeparted { // since it was routed
		return cells.Whereabouts{}, err
	}
	return s.cells.Admin.Whereabouts(ctx, registry, tenant)
}

// Moves lists the tenants that leave this cell, and those that its drain cannot move.
func (s *Service) Moves(ctx context.Context, p tenancy.Principal) ([]cells.Whereabouts, error) {
	if err := s.Allow(p, tenancy.FunctionTenantRead); err != nil {
		return nil, err
	}
	return s.cells.Admin.Moves(ctx)
}
