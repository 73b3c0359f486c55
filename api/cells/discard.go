package cells

import (
	"context"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Discard deletes this cell's diverged copy of a tenant or a tenant that it has lost. Once the matter is settled, the error is NOT_FOUND.
// So a repetition after the copy must not go on to delete the tenant.
func (a *Admin) Discard(ctx context.Context, id tenancy.ID) (none struct{}, err error) {
	if !a.cells().Member() {
		return none, errNoCells
	}
	if dropped, err := a.dropDiverged(ctx, id); dropped {
		return none, err
	}
	if self := a.cells().Self; a.cells().LostAt(id) == 0 || a.Machine.Registry().Location(id).Cell == self {
		return none, apierror.New(apierror.NotFound, `Cell %s has nothing of tenant %s to discard. If the tenant is lost, "nexus tenant delete id:%[2]s --yes" gives it up`, a.nameOf(self), id)
	}
	return none, a.DeleteLost(ctx, id)
}

func (a *Admin) dropDiverged(ctx context.Context, id tenancy.ID) (found bool, _ error) {
	if residence, _ := a.Machine.Registry().Residence(id); residence.Phase != tenancy.PhaseDiverged {
		return false, nil
	}
	defer signal(a.member.wakeup)
	return true, a.newStep(ctx, id, tenancy.Step{Kind: tenancy.StepDrop})
}

// DeleteLost deletes a tenant that this cell has lost, with its diverged copy. The home also deletes the tenants of removed cells.
func (a *Admin) DeleteLost(ctx context.Context, id tenancy.ID) error {
	defer signal(a.member.wakeup)
	if _, err := a.dropDiverged(ctx, id); err != nil {
		return err
	}
	cells := a.cells()
	if epoch := cells.LostAt(id); epoch != 0 {
		if _, err := a.propose(ctx, &command.DeleteLostTenant{Tenant: id}); err != nil {
			return err
		}
		return a.publishDeleted(ctx, tenancy.Location{Tenant: id, Cell: cells.Self, Epoch: epoch})
	}
	s, err := a.Machine.Directory().Standing(id)
	if err != nil {
		return err
	}
	if s.State != fsm.StateStranded || cells.Self != tenancy.HomeCell {
		return fsm.ErrTenantUnknown
	}
	if s.Target != 0 && !isRemoved(cells, s.Target) { // its last move may have ended
		if there, err := askPresence.call(ctx, a.links, s.Target, presenceQuestion{Tenant: id}); err != nil || there.Unsettled || !there.Served.IsZero() {
			return errMayHave(a.nameOf(s.Target), id)
		}
	}
	return a.publishDeleted(ctx, s.Location)
}

// publishDeleted frees the name and the user of a tenant in the directory, whatever the clocks of its cell have said.
func (a *Admin) publishDeleted(ctx context.Context, at tenancy.Location) error {
	record, err := placements.call(ctx, a.links, tenancy.HomeCell, []tenancy.ID{at.Tenant})
	if err != nil {
		return err
	}
	return a.links.publish(ctx, &command.PublishTenants{Publications: []command.Publication{{Location: at, RevisionMs: record[0].RevisionMs + 1}}})
}
