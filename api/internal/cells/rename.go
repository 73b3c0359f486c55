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

// takeNames gives restored tenants the names that the directory has for them.
func (m *member) takeNames(ctx context.Context, renames []fsm.Rename) error {
	for _, r := range renames { // first all give up their names, since they may have swapped them
		if err := m.setName(ctx, r.Tenant, fsm.Unnamed(r.Tenant, r.Name)); err != nil {
			return err
		}
	}
	for _, r := range renames {
		if err := m.setName(ctx, r.Tenant, r.Name); err != nil && !errors.Is(err, fsm.ErrTenantExists) { // the copy of a move may have it
			return err
		}
		m.Logger.Warn("a restored tenant has had another name since the backup", "tenant", r.Tenant, "name", r.Name)
	}
	return nil
}

// setName leaves alone the tenant of a deleted user, which no name finds.
func (m *member) setName(ctx context.Context, id tenancy.ID, name string) error {
	err := m.amend(ctx, id, &command.ChangeTenant{Tenant: id, Name: &name})
	if errors.Is(err, fsm.ErrTenantUnknown) {
		return nil
	}
	return err
}

// amend changes a restored tenant. If the backup has it fenced for a move, that attempt is rolled back first.
func (m *member) amend(ctx context.Context, id tenancy.ID, change command.Command) error {
	if residence, _ := m.Machine.Registry().Residence(id); residence.Phase == tenancy.PhaseFenced {
		if _, err := m.step(ctx, id, tenancy.Step{Kind: tenancy.StepRetry, Epoch: residence.Move, Text: "the cell was restored"}); err != nil {
			return err
		}
	}
	_, err := m.propose(ctx, change)
	return err
}
