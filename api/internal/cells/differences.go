package cells

import (
	"context"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// differences is what a comparison with the directory finds about the tenants that stay in this cell. They are settled together,
// after the copies that must go have freed their names.
type differences struct {
	// renames is set only for a restored cell. Any other cell is right about its names, and only reports namesakes.
	renames   []fsm.Rename
	statuses  []command.TenantStatus
	namesakes [][2]tenancy.ID
	outdated  []tenancy.ID
}

func (d *differences) add(machine *fsm.Machine, asked ownCopy, p *placement) {
	id, registry := asked.Tenant, machine.Registry()
	now, owned := machine.Holding(id)
	if p.Naming == nil || !owned || now.Account.Name != asked.Name {
		return
	}
	if name := p.nameFor(id, asked.Name); registry.Cells().Unconfirmed && name != asked.Name {
		d.renames = append(d.renames, fsm.Rename{Tenant: id, Name: name})
		return
	}
	if registry.Cells().LostAt(id) != 0 { // its import is unfinished, and it is published after that
		return
	}
	if !p.Naming.Rival.IsZero() && len(d.namesakes) < namedTenants {
		d.namesakes = append(d.namesakes, [2]tenancy.ID{id, p.Naming.Rival})
	}
	if p.Naming.Outdated && registry.Location(id).Epoch != 0 {
		d.outdated = append(d.outdated, id)
	}
}

func (m *member) settleDifferences(ctx context.Context, d *differences) error {
	m.namesakes.Store(&d.namesakes)
	if err := m.yieldKeys(ctx); err != nil {
		return err
	}
	if m.cells().Unconfirmed {
		if err := m.takeNames(ctx, d.renames); err != nil {
			return err
		}
		if err := m.restoreRoutes(ctx); err != nil {
			return err
		}
	}
	if err := m.repeatRevocations(ctx); err != nil {
		return err
	}
	if err := m.takeStatuses(ctx, d.statuses); err != nil {
		return err
	}
	if len(d.outdated) == 0 {
		return nil
	}
	if err := m.publishing.enter(ctx); err != nil {
		return err
	}
	defer m.publishing.leave()
	return m.republish(ctx, d.outdated...)
}

// recheckNamesakes has all tenants compared again once an operator has ended one of the reported conflicts.
func (m *member) recheckNamesakes(ctx context.Context) {
	var tenants []tenancy.Location
	for _, pair := range *m.namesakes.Load() {
		tenants = append(tenants, tenancy.Location{Tenant: pair[0]})
	}
	var found differences
	if len(tenants) > 0 && pause(ctx, beatEvery, nil) && m.compare(ctx, tenants, &found) == nil && len(found.namesakes) < len(tenants) {
		m.outdated.Store(true)
	}
}
