package cells

import (
	"context"
	"errors"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// confirm compares the tenants of a restored cell with the directory, and gives up those that have moved away since its backup.
func (m *member) confirm(ctx context.Context) error {
	var ids []tenancy.ID
	for id, residence := range m.Machine.Registry().Residences() {
		if residence.Phase != tenancy.PhaseGone {
			ids = append(ids, id)
		}
	}
	for some := range slices.Chunk(ids, command.MaxPlacements) {
		found, err := placements.call(ctx, m.links, tenancy.HomeCell, some)
		if err != nil {
			return err
		}
		for i, id := range some {
			if err := m.confirmTenant(ctx, id, found[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

func (m *member) confirmTenant(ctx context.Context, id tenancy.ID, p placement) error {
	registry := m.Machine.Registry()
	residence, _ := registry.Residence(id)
	self := registry.Cells().Self
	// The cell may have decided a move that the home has not heard of. Its target knows.
	if target, known := registry.Cells().Cell(p.Attempt.Cell); p.At.Cell == self && p.Attempt.Epoch > p.At.Epoch && residence.Phase.Owns() &&
		p.Attempt.Cell != 0 && (!known || target.State != tenancy.CellRemoved) {
		theirs, err := discard.call(ctx, m.links, p.Attempt.Cell, p.Attempt)
		if err != nil {
			return err
		}
		if theirs.Epoch >= p.Attempt.Epoch {
			p.At = theirs
		}
	}
	if p.At.Epoch <= residence.Epoch {
		return nil
	}
	step := tenancy.Step{Kind: tenancy.StepRelocate, Epoch: p.At.Epoch, Cell: p.At.Cell}
	if step.Cell == self {
		step.Cell = 0
	} else {
		m.Logger.Warn("a restored tenant has moved away since the backup, and is deleted here", "tenant", id, "cell", m.nameOf(step.Cell))
	}
	_, err := m.step(ctx, id, step)
	if errors.Is(err, tenancy.ErrStep) { // the backup has only a part of a tenant that arrived later
		_, err = m.step(ctx, id, tenancy.Step{Kind: tenancy.StepDiscard, Epoch: residence.Move})
	}
	return err
}
