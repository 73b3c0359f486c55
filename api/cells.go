package api

import (
	"context"

	"github.com/hivellm/nexus/api/internal/celllink"
	"github.com/hivellm/nexus/api/internal/cells"
	"github.com/hivellm/nexus/api/operation"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/tenancy"
)

// The operations on cells are for the frontends of this module, whose types they use. Errors are *refusal.Error.

type cellOperations struct {
	resolve operation.Operation[cells.Resolution, struct{}]

	invite operation.Operation[cells.Invitation, cells.Token]
	join   operation.Operation[string, cells.Status]
	change operation.Operation[cells.Change, cells.Status]
	remove operation.Operation[cells.Removal, cells.Status]
	leave  operation.Operation[bool, struct{}]
	move   operation.Operation[cells.Move, struct{}]
	cancel operation.Operation[tenancy.ID, struct{}]
}

func (s *Service) addCellOperations(t *operation.Table) cellOperations {
	admin := s.cells.Admin
	return cellOperations{
		resolve: operation.Add(t, "tenant.resolve", tenancy.FunctionTenantWrite, onLeader(s, admin.Resolve)),

		invite: operation.Add(t, "cell.invite", tenancy.FunctionClusterWrite, onLeader(s, admin.Invite)),
		join:   operation.Add(t, "cell.join", tenancy.FunctionClusterWrite, onLeader(s, admin.Join)),
		change: operation.Add(t, "cell.change", tenancy.FunctionClusterWrite, onLeader(s, admin.Change)),
		remove: operation.Add(t, "cell.remove", tenancy.FunctionClusterWrite, onLeader(s, admin.Remove)),
		leave:  operation.Add(t, "cell.leave", tenancy.FunctionClusterWrite, onLeader(s, admin.Leave)),
		move:   operation.Add(t, "tenant.move", tenancy.FunctionTenantWrite, onLeader(s, admin.Move)),
		cancel: operation.Add(t, "tenant.move.cancel", tenancy.FunctionTenantWrite, onLeader(s, admin.CancelMove)),
	}
}

// runner is what the leader runs for an operation.
type runner[In, Out any] = func(context.Context, tenancy.Principal, In) (Out, uint64, error)

func onLeader[In, Out any](s *Service, run func(context.Context, In) (Out, error)) runner[In, Out] {
	return func(ctx context.Context, _ tenancy.Principal, in In) (Out, uint64, error) {
		if err := s.leader.CatchUp(ctx); err != nil { // an operation that steers the cluster has not waited for the machine
			return *new(Out), 0, err
		}
		out, err := run(ctx, in)
		return out, s.machine.Applied(), err
	}
}

// published makes an operation that changes a tenant's name or keys known to the other cells before it is answered.
func published[In, Out any](s *Service, run runner[In, Out]) runner[In, Out] {
	return func(ctx context.Context, p tenancy.Principal, in In) (Out, uint64, error) {
		out, index, err := run(ctx, p, in)
		if err == nil {
			s.cells.Placer.Publish(ctx)
		}
		return out, index, err
	}
}

// hubOfCells returns nil without a hub.
func (s *Service) hubOfCells() cells.Hub {
	if s.control == nil {
		return nil
	}
	return s.control
}

// Router returns what decides in which cell a request runs.
func (s *Service) Router() *cells.Router { return s.cells.Router }

// CellLink returns the connections to other cells.
func (s *Service) CellLink() *celllink.Link { return s.cells.Link }

// LoadOf is Load for a request that another cell authenticates.
func (s *Service) LoadOf(ctx context.Context, tenant tenancy.ID) *running.Load {
	return s.running.Load(ctx, tenant)
}

// Cells lists the cells. Any node answers.
func (s *Service) Cells(ctx context.Context, p tenancy.Principal) (cells.Overview, error) {
	if err := s.Allow(p, tenancy.FunctionClusterRead); err != nil {
		return cells.Overview{}, err
	}
	return s.cells.Admin.Overview(ctx), nil
}

// allowNewCell refuses a key that could not read tenants' data otherwise: cells trust each other with all of it.
func (s *Service) allowNewCell(p tenancy.Principal) error {
	if err := s.Allow(p, tenancy.FunctionClusterWrite); err != nil || p.Allows(tenancy.FunctionBackup) || p.Allows(tenancy.FunctionKeyWrite) {
		return err
	}
	return refusal.New(refusal.FunctionNotAllowed, "Cells can read each other's tenants, so this needs the permission backup or key.write besides cluster.write")
}

// ResolveTenant restores or gives up a tenant that this cell has lost, or deletes its diverged copy.
func (s *Service) ResolveTenant(ctx context.Context, p tenancy.Principal, r cells.Resolution) error {
	_, err := s.operations.cells.resolve.Do(ctx, p, r)
	return err
}

// InviteCell returns the token with which a cluster joins. The first one makes this cluster the home.
func (s *Service) InviteCell(ctx context.Context, p tenancy.Principal, i cells.Invitation) (cells.Token, error) {
	if err := s.allowNewCell(p); err != nil {
		return cells.Token{}, err
	}
	return s.operations.cells.invite.Do(ctx, p, i)
}

// JoinCells makes this cluster a cell of the home that gave out a token.
func (s *Service) JoinCells(ctx context.Context, p tenancy.Principal, token string) (cells.Status, error) {
	if err := s.allowNewCell(p); err != nil {
		return cells.Status{}, err
	}
	return s.operations.cells.join.Do(ctx, p, token)
}

// ChangeCell changes or drains a cell, at the home.
func (s *Service) ChangeCell(ctx context.Context, p tenancy.Principal, change cells.Change) (cells.Status, error) {
	return s.operations.cells.change.Do(ctx, p, change)
}

// RemoveCell removes a cell, at the home.
func (s *Service) RemoveCell(ctx context.Context, p tenancy.Principal, r cells.Removal) error {
	_, err := s.operations.cells.remove.Do(ctx, p, r)
	return err
}

// LeaveCells makes this cluster independent.
func (s *Service) LeaveCells(ctx context.Context, p tenancy.Principal, force bool) error {
	_, err := s.operations.cells.leave.Do(ctx, p, force)
	return err
}

// PlaceTenant returns the cell in which a tenant is to be created, and whether that is another one. label may be "". id is the one
// that an imported tenant keeps if it is free.
func (s *Service) PlaceTenant(ctx context.Context, p tenancy.Principal, spec TenantSpec, label string, id tenancy.ID) (tenancy.Location, bool, error) {
	if err := s.Allow(p, tenancy.FunctionTenantWrite); err != nil {
		return tenancy.Location{}, false, err
	}
	if id.IsZero() && s.cells.Router.Active() { // a tenant that cannot be created must not hold its name
		if err := s.leader.CatchUp(ctx); err != nil { // its plan may be new
			return tenancy.Location{}, false, s.Explain(err)
		}
		if err := s.checkTenantSpec(spec); err != nil {
			return tenancy.Location{}, false, s.Explain(err)
		}
	}
	return s.cells.Placer.Locate(ctx, cells.Newcomer{Name: spec.Name, User: spec.UserID, Plan: spec.Plan, Label: label, Tenant: id})
}

func (s *Service) cellFigures() []Figure {
	if !s.cells.Router.Active() {
		return nil
	}
	counts, own := s.cells.Counts(), s.machine.Registry().Cells()
	return []Figure{
		{Name: "nexus_cell_moving_tenants", Help: "Tenants that arrive in this cell or leave it.", Value: float64(len(own.Moving()))},
		{Name: "nexus_cell_unconfirmed", Help: "1 while a restored cell serves no tenant.", Value: oneIf(own.Unconfirmed)},
		{Name: "nexus_cell_forwarded_total", Help: "Requests and Bolt sessions that this node sent to other cells.", Counter: true, Value: float64(counts.Forwarded)},
		{Name: "nexus_cell_lookups_total", Help: "Look-ups of this node at the home.", Counter: true, Value: float64(counts.Lookups)},
		{Name: "nexus_cell_held_total", Help: "Requests that waited on this node for a move.", Counter: true, Value: float64(counts.Held)},
		{Name: "nexus_cell_moves_total", Help: "Moves that this node completed as the source's leader.", Counter: true, Value: float64(counts.Moves)},
		{Name: "nexus_cell_rollbacks_total", Help: "Attempts to move that this node rolled back.", Counter: true, Value: float64(counts.RolledBack)},
	}
}

// checkTenantSpec returns an error if no cell would create a tenant.
func (s *Service) checkTenantSpec(spec TenantSpec) error {
	if spec.UserID != "" && s.control != nil && s.control.Polls() {
		return checkHubTenantSpec(spec)
	}
	if _, err := s.catalog.Table().Resolve(spec.Plan, spec.Limits); err != nil {
		return err
	}
	if err := s.checkNewTenant(spec.UserID); err != nil {
		return err
	}
	if err := tenancy.CheckAccountName(spec.Name); err != nil {
		return refusal.New(refusal.BadRequest, "%s", err)
	}
	return nil
}
