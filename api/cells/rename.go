package cells

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Rename runs rename, which gives one of this cell's tenants a name, while the directory keeps that name from all other tenants.
// It runs on the leader.
func (p *Placer) Rename(ctx context.Context, id tenancy.ID, name string, rename func() error) error {
	registry := p.Machine.Registry()
	if account, known := registry.Account(id); !registry.Cells().Member() || known && account.Name == name {
		return rename()
	}
	if residence, _ := registry.Residence(id); residence.Epoch == 0 && registry.Cells().Self == tenancy.HomeCell {
		return p.directory.renameFirst(ctx, id, name, rename)
	}
	m := p.member
	if err := m.publishing.enter(ctx); err != nil { // another publication of the tenant would end its claim
		return err
	}
	defer m.publishing.leave()
	b := m.newBatch()
	if err := b.registry.CheckServed(id); err != nil {
		return err
	}
	b.add(id)
	err := b.announce(ctx, m.links, announcement{Claim: name})
	if err == nil {
		err = rename()
	}
	if err != nil {
		m.releaseClaim(ctx, id)
	}
	return err
}

// releaseClaim frees a name that a tenant may have claimed, and not taken. The caller holds publishing.
func (m *member) releaseClaim(ctx context.Context, id tenancy.ID) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), publishPatience)
	defer cancel()
	if m.away.Load() || m.republish(ctx, id) != nil {
		m.outdated.Store(true)
	}
}

// setName leaves alone the tenant of a deleted user, which no name finds.
func (m *member) setName(ctx context.Context, id tenancy.ID, name string) error {
	err := m.amend(ctx, id, &command.ChangeTenant{Tenant: id, Name: &name})
	if errors.Is(err, fsm.ErrTenantUnknown) {
		return nil
	}
	return err
}

// amend changes a restored tenant.
func (m *member) amend(ctx context.Context, id tenancy.ID, change command.Command) error {
	if err := m.unfence(ctx, id); err != nil {
		return err
	}
	_, err := m.propose(ctx, change)
	return err
}

// unfence rolls back the attempt of a move for which a backup has a tenant fenced, since nothing of a fenced tenant can change.
func (m *member) unfence(ctx context.Context, id tenancy.ID) error {
	residence, _ := m.Machine.Registry().Residence(id)
	if residence.Phase != tenancy.PhaseFenced {
		return nil
	}
	return m.newStep(ctx, id, tenancy.Step{Kind: tenancy.StepRetry, Epoch: residence.Move, Text: "the cell was restored"})
}
