package cells

import (
	"context"
	"slices"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// Resolution is an operator's decision about a lost tenant or a diverged copy.
type Resolution struct {
	Tenant tenancy.ID
	Action string
	// Account is that of a backup, for types.ResolveRecreate. Force accepts it under any name and user.
	Account []byte
	Force   bool
	More    ResolutionMore `msgpack:"-"`
}

// ResolutionMore holds the fields that are sent as an extension.
type ResolutionMore struct {
	ServeTerms
	// Predecessor belongs to types.ResolveSucceed.
	Predecessor tenancy.ID
}

// ServeTerms belong to types.ResolveServe.
type ServeTerms struct {
	// Suspended is the status that the tenant's backup shows, with its stamp.
	Suspended  bool
	Epoch      uint64
	RevisionMs int64
}

func (t ServeTerms) status(id tenancy.ID) command.TenantStatus {
	status := command.TenantStatus{Tenant: id, Status: tenancy.StatusActive, Epoch: t.Epoch, RevisionMs: t.RevisionMs, Chosen: true}
	if t.Suspended {
		status.Status = tenancy.StatusSuspended
	}
	return status
}

// Extension implements wire.Extended.
func (r *Resolution) Extension() any { return &r.More }

// Resolve carries out a decision, in the cell that has lost the tenant or keeps the copy. Each action may be repeated; once the
// matter is settled, the error is NOT_FOUND.
func (a *Admin) Resolve(ctx context.Context, r Resolution) (none struct{}, err error) {
	registry := a.Machine.Registry()
	cells := registry.Cells()
	if !cells.Member() {
		return none, errNoCells
	}
	residence, _ := registry.Residence(r.Tenant)
	at := tenancy.Location{Tenant: r.Tenant, Cell: cells.Self, Epoch: cells.LostAt(r.Tenant)}
	_, exists := registry.Account(r.Tenant)
	switch {
	case r.Action == types.ResolveSucceed:
		link := command.TenantStatus{Tenant: r.Tenant, Predecessor: r.More.Predecessor}
		if _, err = succeed.call(ctx, a.links, tenancy.HomeCell, link); err == nil {
			_, err = a.propose(ctx, &command.NoteStatuses{Statuses: []command.TenantStatus{link}})
		}
		return none, err
	case r.Action == types.ResolveDiscard && residence.Phase == tenancy.PhaseDiverged:
		return none, a.newStep(ctx, r.Tenant, tenancy.Step{Kind: tenancy.StepDrop})
	case at.Epoch == 0:
		return none, refusal.New(refusal.NotFound, "Cell %s has not lost tenant %s, and has no diverged copy of it to discard", a.nameOf(at.Cell), r.Tenant)
	case r.Action == types.ResolveRecreate:
		return none, a.recreate(ctx, r)
	case r.Action == types.ResolveServe && exists && residence.Phase.Owns():
		if err = a.rereadHub(ctx, r.Tenant); err == nil {
			err = a.member.takeLatestStatus(ctx, r.More.status(r.Tenant))
		}
	case r.Action == types.ResolveServe:
		err = refusal.New(refusal.Conflict, "Tenant %s has not been recreated", r.Tenant)
	case r.Action != types.ResolveDiscard:
		err = refusal.New(refusal.BadRequest, "The action must be recreate, serve, discard or succeed")
	default:
		err = a.deleteLost(ctx, r.Tenant, exists)
	}
	if err == nil && r.Action == types.ResolveDiscard {
		err = a.publishDeleted(ctx, at)
	}
	if err == nil {
		err = a.newStep(ctx, r.Tenant, tenancy.Step{Kind: tenancy.StepFind, Epoch: at.Epoch})
	}
	a.member.publishSoon(ctx)
	signal(a.member.wakeup)
	return none, err
}

// deleteLost deletes a lost tenant. It first creates one that has no record here: the cell must be able to tell a restored home of the deletion.
func (a *Admin) deleteLost(ctx context.Context, id tenancy.ID, exists bool) error {
	if !exists {
		if err := a.dropRetained(ctx, id); err != nil {
			return err
		}
		plan, limits, err := tenancy.ResolveLimits("free", tenancy.Limits{})
		if err == nil {
			account := tenancy.Account{ID: id, Name: fsm.DeletedName(id, "lost"), Status: tenancy.StatusActive, Plan: plan, Limits: limits}
			_, err = a.propose(ctx, &command.AdoptTenant{Account: account})
		}
		if err != nil {
			return err
		}
	}
	_, err := a.propose(ctx, &command.DeleteTenant{Tenant: id})
	return err
}

// dropRetained deletes what an unfinished import has left of a tenant whose user was deleted meanwhile. No deletion finds such a
// tenant, and the user would get that part back as the whole.
func (a *Admin) dropRetained(ctx context.Context, id tenancy.ID) error {
	registry := a.Machine.Registry()
	if !registry.Incomplete(id) {
		return nil
	}
	residence, _ := registry.Residence(id)
	if err := a.newStep(ctx, id, tenancy.Step{Kind: tenancy.StepDiverge, Epoch: residence.Epoch, Cell: registry.Cells().Self}); err != nil {
		return err
	}
	return a.newStep(ctx, id, tenancy.Step{Kind: tenancy.StepDrop})
}

// recreate creates a lost tenant from an account, unless that is of another tenant with the same id. It gets its newest name.
func (a *Admin) recreate(ctx context.Context, r Resolution) error {
	account, err := tenancy.DecodeAccount(r.Account)
	if err != nil || account.ID != r.Tenant {
		return refusal.New(refusal.BadRequest, "The account is not a valid record of tenant %s", r.Tenant)
	}
	name := Name{Account: account.Name}
	if account.UserID != "" {
		name = Name{User: account.UserID}
	}
	record, err := a.member.examine(ctx, []ownCopy{{Tenant: r.Tenant, Name: account.Name}})
	if err != nil {
		return err
	}
	named, err := locate.call(ctx, a.links, tenancy.HomeCell, []Name{name})
	if err != nil {
		return err
	}
	if record[0].Named && !r.Force && !slices.Contains(named, record[0].At) {
		return refusal.New(refusal.Conflict, "The lost tenant %s had another name or user: --into id:%[1]s restores it all the same, and --name makes a copy", r.Tenant)
	}
	if account.UserID != "" && slices.ContainsFunc(named, func(at tenancy.Location) bool { return at.Cell != 0 && at.Tenant != r.Tenant }) {
		return refusal.New(refusal.Conflict, "The user of the lost tenant %s has another tenant by now: restore into that one with --into id:%s --replace", r.Tenant, named[0].Tenant)
	}
	account.Name = record[0].nameFor(r.Tenant, account.Name)
	_, err = a.propose(ctx, &command.AdoptTenant{Account: *account})
	return err
}

// rereadHub applies what HiveHub has changed about a tenant and its keys since its backup. The cell has read past that.
func (a *Admin) rereadHub(ctx context.Context, id tenancy.ID) error {
	hub := a.Hub()
	if account, ok := a.Machine.Registry().Account(id); !ok || account.UserID == "" || hub == nil {
		return nil
	}
	if _, err := a.propose(ctx, &command.SetCells{Cursors: &hivehub.Cursors{}}); err != nil {
		return err
	}
	if err := hub.PullNow(ctx); err != nil {
		return refusal.New(refusal.NotReady, "HiveHub must answer before tenant %s is served, since it may have revoked keys meanwhile", id).Because(err)
	}
	return nil
}

// publishDeleted frees the name and the user of a tenant in the directory.
func (a *Admin) publishDeleted(ctx context.Context, at tenancy.Location) error {
	record, err := placements.call(ctx, a.links, tenancy.HomeCell, []tenancy.ID{at.Tenant})
	if err != nil {
		return err
	}
	return a.links.publish(ctx, &command.PublishTenants{Publications: []command.Publication{{Location: at, RevisionMs: record[0].RevisionMs + 1}}})
}
