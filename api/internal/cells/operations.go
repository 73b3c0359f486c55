package cells

import (
	"cmp"
	"context"
	"slices"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/operation"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Operations serves operators on any node: it checks their permissions, and has the leader's Admin make changes. It is safe for
// concurrent use, and its errors are *refusal.Error.
type Operations struct {
	admin *Admin
	gate  *admission.Gate

	resolve operation.Operation[Resolution, struct{}]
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

		resolve: operation.Add(t, "tenant.resolve", tenancy.FunctionTenantWrite, onLeader(admin, admin.Resolve)),
		invite:  operation.Add(t, "cell.invite", tenancy.FunctionClusterWrite, onLeader(admin, admin.Invite)),
		join:    operation.Add(t, "cell.join", tenancy.FunctionClusterWrite, onLeader(admin, admin.Join)),
		change:  operation.Add(t, "cell.change", tenancy.FunctionClusterWrite, onLeader(admin, admin.Change)),
		remove:  operation.Add(t, "cell.remove", tenancy.FunctionClusterWrite, onLeader(admin, admin.Remove)),
		leave:   operation.Add(t, "cell.leave", tenancy.FunctionClusterWrite, onLeader(admin, admin.Leave)),
		move:    operation.Add(t, "tenant.move", tenancy.FunctionTenantWrite, onLeader(admin, admin.Move)),
		cancel:  operation.Add(t, "tenant.move.cancel", tenancy.FunctionTenantWrite, onLeader(admin, admin.CancelMove)),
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
	if err := o.gate.Allow(p, tenancy.FunctionClusterRead); err != nil {
		return Overview{}, err
	}
	overview := o.admin.Overview(ctx)
	former, badFormer := o.admin.Machine.FormerClusters()
	removed, badRemoved := o.admin.Machine.RemovedClusters()
	if err := cmp.Or(badFormer, badRemoved); err != nil {
		return Overview{}, o.admin.Explainer.Explain(err)
	}
	for _, cell := range o.admin.cells().All() { // the home may have removed one that this cell has not heard of yet
		listed := slices.ContainsFunc(overview.Cells, func(s Status) bool { return s.ID == cell.ID })
		if !listed && cell.ClusterID != "" && !slices.Contains(removed, cell.ClusterID) {
			removed = append(removed, cell.ClusterID)
		}
	}
	overview.FormerClusters, overview.RemovedClusters = former, removed
	return overview, nil
}

// Recalled is what the service remembers of a tenant.
type Recalled struct {
	command.TenantStatus
	// GivenUp says that it was lost with a removed cell. Name is then its last one.
	GivenUp bool
	Name    string
	// Deleted says that the directory knows of its deletion.
	Deleted bool
}

// Recall returns the last known status of a tenant, without asking its cell. For a name or a key it returns only the tenant, or zero.
func (o *Operations) Recall(ctx context.Context, p tenancy.Principal, name Name) (last Recalled, err error) {
	registry, err := o.gate.Registry(ctx, p, tenancy.FunctionTenantRead)
	if err != nil {
		return last, err
	}
	member := registry.Cells().Member()
	if !name.Tenant.IsZero() {
		last.TenantStatus, err = o.admin.Machine.Directory().Status(name.Tenant)
		var records []placement
		if err == nil && member {
			records, err = placements.call(ctx, o.admin.links, tenancy.HomeCell, []tenancy.ID{name.Tenant})
		}
		for _, record := range records {
			chosen := last.Chosen || record.Status.Chosen
			if record.Status.After(&last.TenantStatus) || last.Status == "" {
				last.TenantStatus = record.Status
			}
			last.Chosen, last.Successor = chosen, record.Status.Successor
			last.GivenUp, last.Name = record.GivenUp, record.LastName
			last.Deleted = record.RevisionMs != 0 && !record.Named
		}
		last.Tenant = name.Tenant
	} else if local := name.local(registry); !local.IsZero() && registry.CheckOwned(local) == nil {
		last.Tenant = local
	} else if member {
		var found []tenancy.Location
		name.GivenUp = true
		if found, err = locate.call(ctx, o.admin.links, tenancy.HomeCell, []Name{name}); len(found) == 1 {
			last.Tenant = found[0].Tenant
		}
	}
	if err != nil {
		return last, o.admin.Explainer.Explain(err)
	}
	return last, nil
}

// allowNewCell refuses a key that could not read tenants' data otherwise: cells trust each other with all of it.
func (o *Operations) allowNewCell(p tenancy.Principal) error {
	if err := o.gate.Allow(p, tenancy.FunctionClusterWrite); err != nil || p.Allows(tenancy.FunctionBackup) || p.Allows(tenancy.FunctionKeyWrite) {
		return err
	}
	return refusal.New(refusal.FunctionNotAllowed, "Cells can read each other's tenants, so this needs the permission backup or key.write besides cluster.write")
}

// Resolve restores or gives up a tenant that this cell has lost, or deletes its diverged copy.
func (o *Operations) Resolve(ctx context.Context, p tenancy.Principal, r Resolution) error {
	_, err := o.resolve.Do(ctx, p, r)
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
	if _, owned := o.admin.Machine.Holding(id); err != nil || !owned {
		return id, refusal.New(refusal.NotFound, "There is no tenant %q", text)
	}
	return id, nil
}

// Move begins to move one of this cell's tenants to a cell with a name or label.
func (o *Operations) Move(ctx context.Context, p tenancy.Principal, id, label string) (Whereabouts, error) {
	return o.changeMove(ctx, p, id, func(id tenancy.ID) (struct{}, error) {
		return o.move.Do(ctx, p, Move{Tenant: id, Label: label})
	})
}

// CancelMove ends the move of one of this cell's tenants, which stays.
func (o *Operations) CancelMove(ctx context.Context, p tenancy.Principal, id string) (Whereabouts, error) {
	return o.changeMove(ctx, p, id, func(id tenancy.ID) (struct{}, error) { return o.cancel.Do(ctx, p, id) })
}

func (o *Operations) changeMove(ctx context.Context, p tenancy.Principal, text string, change func(tenancy.ID) (struct{}, error)) (Whereabouts, error) {
	if err := o.gate.Allow(p, tenancy.FunctionTenantWrite); err != nil {
		return Whereabouts{}, err
	}
	id, err := o.findHolding(text)
	if err == nil {
		_, err = change(id)
	}
	if err != nil {
		return Whereabouts{}, o.gate.Explain(err)
	}
	return o.admin.Whereabouts(ctx, o.admin.Machine.Registry(), id)
}

// Whereabouts returns a tenant's cell and the state of its move, as a strong read sees them.
func (o *Operations) Whereabouts(ctx context.Context, p tenancy.Principal, id string) (Whereabouts, error) {
	registry, err := o.gate.Registry(ctx, p, tenancy.FunctionTenantRead)
	if err != nil {
		return Whereabouts{}, err
	}
	tenant, err := o.findHolding(id)
	if residence, _ := o.admin.Machine.Registry().Residence(tenant); err != nil && residence.Phase != tenancy.PhaseDeparted { // it may have left since the request was routed
		return Whereabouts{}, err
	}
	return o.admin.Whereabouts(ctx, registry, tenant)
}

// Moves lists the tenants that leave this cell, and the tenants that the cell's drain cannot move.
func (o *Operations) Moves(ctx context.Context, p tenancy.Principal) ([]Whereabouts, error) {
	if err := o.gate.Allow(p, tenancy.FunctionTenantRead); err != nil {
		return nil, err
	}
	return o.admin.Moves(ctx)
}
