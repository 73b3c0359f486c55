package cells

import (
	"context"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/tenancy"
)

// Operations serves operators on any node: it checks their permissions, and has the leader's Admin make changes. It is safe for
// concurrent use, and its errors are *apierror.Error.
type Operations struct {
	admin *Admin
	gate  *admission.Gate

	discard operation.Operation[tenancy.ID, struct{}]
	invite  operation.Operation[Invitation, Token]
	join    operation.Operation[string, Status]
	change  operation.Operation[Change, Status]
	remove  operation.Operation[Removal, Status]
	leave   operation.Operation[bool, struct{}]
	move    operation.Operation[Move, struct{}]
	cancel  operation.Operation[tenancy.ID, struct{}]
}

// NewOperations adds the operations on cells and moves to a table.
func NewOperations(admin *Admin, gate *admission.Gate, t *operation.Table) *Operations {
	return &Operations{
		admin: admin, gate: gate,

		discard: operation.Add(t, "tenant.discard", tenancy.PermissionTenantWrite, onLeader(admin, admin.Discard)),
		invite:  operation.Add(t, "cell.invite", tenancy.PermissionClusterWrite, onLeader(admin, admin.Invite)),
		join:    operation.Add(t, "cell.join", tenancy.PermissionClusterWrite, onLeader(admin, admin.Join)),
		change:  operation.Add(t, "cell.change", tenancy.PermissionClusterWrite, onLeader(admin, admin.Change)),
		remove:  operation.Add(t, "cell.remove", tenancy.PermissionClusterWrite, onLeader(admin, admin.Remove)),
		leave:   operation.Add(t, "cell.leave", tenancy.PermissionClusterWrite, onLeader(admin, admin.Leave)),
		move:    operation.Add(t, "tenant.move", tenancy.PermissionTenantWrite, onLeader(admin, admin.Move)),
		cancel:  operation.Add(t, "tenant.move.cancel", tenancy.PermissionTenantWrite, onLeader(admin, admin.CancelMove)),
	}
}

// runner is what the leader runs for an operation.
type runner[In, Out any] = func(context.Context, tenancy.Principal, In) (Out, uint64, error)

func onLeader[In, Out any](a *Admin, run func(context.Context, In) (Out, error)) runner[In, Out] {
	return func(ctx context.Context, _ tenancy.Principal, in In) (Out, uint64, error) {
		if err := a.Leader.CatchUp(ctx); err != nil { // an operation that steers the cluster has not waited for the machine
			return *new(Out), 0, err
		}
		out, err := run(ctx, in)
		return out, a.Machine.Applied(), err
	}
}

// Published makes an operation that changes a tenant's name or keys known to the other cells before it is answered.
func Published[In, Out any](placer *Placer, run runner[In, Out]) runner[In, Out] {
	return func(ctx context.Context, p tenancy.Principal, in In) (Out, uint64, error) {
		out, index, err := run(ctx, p, in)
		if err == nil {
			placer.Publish(ctx)
		}
		return out, index, err
	}
}

// List lists the cells. Any node answers.
func (o *Operations) List(ctx context.Context, p tenancy.Principal) (Overview, error) {
	if err := o.gate.Allow(p, tenancy.PermissionClusterRead); err != nil {
		return Overview{}, err
	}
	return o.admin.Overview(ctx), nil
}

// allowNewCell refuses a key that could not read tenants' data otherwise: cells trust each other with all of it.
func (o *Operations) allowNewCell(p tenancy.Principal) error {
	if err := o.gate.Allow(p, tenancy.PermissionClusterWrite); err != nil || p.Allows(tenancy.PermissionBackup) || p.Allows(tenancy.PermissionKeyWrite) {
		return err
	}
	return apierror.New(apierror.FunctionNotAllowed, "Cells can read each other's tenants, so this needs the permission backup or key.write besides cluster.write")
}

// Discard deletes a lost tenant, or this cell's diverged copy of one.
func (o *Operations) Discard(ctx context.Context, p tenancy.Principal, id tenancy.ID) error {
	_, err := o.discard.Do(ctx, p, id)
	return err
}

// Invite returns the token with which a cluster joins. The first invitation makes this cluster the home.
func (o *Operations) Invite(ctx context.Context, p tenancy.Principal, i Invitation) (Token, error) {
	if err := o.allowNewCell(p); err != nil {
		return Token{}, err
	}
	return o.invite.Do(ctx, p, i)
}

// Join makes this cluster a cell of the home that gave out a token.
func (o *Operations) Join(ctx context.Context, p tenancy.Principal, token string) (Status, error) {
	if err := o.allowNewCell(p); err != nil {
		return Status{}, err
	}
	return o.join.Do(ctx, p, token)
}

// Change changes or drains a cell, at the home.
func (o *Operations) Change(ctx context.Context, p tenancy.Principal, change Change) (Status, error) {
	return o.change.Do(ctx, p, change)
}

// Remove removes a cell, at the home.
func (o *Operations) Remove(ctx context.Context, p tenancy.Principal, r Removal) error {
	_, err := o.remove.Do(ctx, p, r)
	return err
}

// Leave makes this cluster independent.
func (o *Operations) Leave(ctx context.Context, p tenancy.Principal, force bool) error {
	_, err := o.leave.Do(ctx, p, force)
	return err
}

// findHolding finds a tenant whose data this cell owns, even if its user was deleted.
func (o *Operations) findHolding(text string) (tenancy.ID, error) {
	id, err := tenancy.ParseID(text)
	if _, owned := o.admin.Machine.Holding(id); err == nil && owned {
		return id, nil
	}
	if _, lost := admission.ExplainLost(o.admin.Machine, id, apierror.NotFound); lost != nil {
		return id, lost
	}
	return id, apierror.New(apierror.NotFound, "There is no tenant %q", text)
}

// Move begins to move one of this cell's tenants to a cell with a name or label.
func (o *Operations) Move(ctx context.Context, p tenancy.Principal, id, label string) (MoveStatus, error) {
	return o.changeMove(ctx, p, id, func(id tenancy.ID) (struct{}, error) {
		return o.move.Do(ctx, p, Move{Tenant: id, Label: label})
	})
}

// CancelMove ends the move of one of this cell's tenants, which stays.
func (o *Operations) CancelMove(ctx context.Context, p tenancy.Principal, id string) (MoveStatus, error) {
	return o.changeMove(ctx, p, id, func(id tenancy.ID) (struct{}, error) { return o.cancel.Do(ctx, p, id) })
}

func (o *Operations) changeMove(ctx context.Context, p tenancy.Principal, text string, change func(tenancy.ID) (struct{}, error)) (MoveStatus, error) {
	if err := o.gate.Allow(p, tenancy.PermissionTenantWrite); err != nil {
		return MoveStatus{}, err
	}
	id, err := o.findHolding(text)
	if err == nil {
		_, err = change(id)
	}
	if err != nil {
		return MoveStatus{}, o.gate.Explain(err)
	}
	return o.admin.Whereabouts(ctx, o.admin.Machine.Registry(), id)
}

// Whereabouts returns a tenant's cell and the state of its move, as a strong read sees them.
func (o *Operations) Whereabouts(ctx context.Context, p tenancy.Principal, id string) (MoveStatus, error) {
	registry, err := o.gate.Registry(ctx, p, tenancy.PermissionTenantRead)
	if err != nil {
		return MoveStatus{}, err
	}
	tenant, err := o.findHolding(id)
	if residence, _ := o.admin.Machine.Registry().Residence(tenant); err != nil && residence.Phase != tenancy.PhaseDeparted { // it may have left since the request was routed
		return MoveStatus{}, err
	}
	return o.admin.Whereabouts(ctx, registry, tenant)
}

// Moves lists the tenants that leave this cell, and the tenants that the cell's drain cannot move.
func (o *Operations) Moves(ctx context.Context, p tenancy.Principal) ([]MoveStatus, error) {
	if err := o.gate.Allow(p, tenancy.PermissionTenantRead); err != nil {
		return nil, err
	}
	return o.admin.Moves(ctx)
}
