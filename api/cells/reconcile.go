package cells

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// recheck has a cell's leader reconcile one tenant, whose location or record the caller knows to have changed.
var recheck = method[tenancy.Location, struct{}]{name: "recheck"}

// reconcile compares the tenants with the directory in each term, and after every join, removal or restore of a cell, until ctx ends. A cell
// that was ever restored also looks for lost tenants each time: a home that is restored later may have a tenant at a stay which this
// cell has forgotten, and know nothing of the next one.
func (m *member) reconcile(ctx context.Context) {
	var compared *uint64 // the revision of the cells' records at the last comparison
	for pause(ctx, publishEvery, nil) {
		cells := m.cells()
		if !cells.Member() || cells.Unconfirmed || cells.Removed() || !m.inStep.Load() {
			continue
		}
		if m.outdated.Swap(false) {
			compared = nil
		}
		if compared != nil && *compared == cells.Revision {
			continue
		}
		if m.compareAll(ctx, m.Machine.Epoch() > 0) == nil {
			compared = new(cells.Revision)
		} else {
			pause(ctx, beatEvery, nil)
		}
	}
}

// compareAll corrects the place of each tenant that the cell has, and merges all its records with the home's. With findLost it also
// marks the tenants that it should have.
func (m *member) compareAll(ctx context.Context, findLost bool) (err error) {
	defer func() { m.note(&m.unreconciled, err) }()
	var held []tenancy.Location
	all, _ := m.cells().Lost(math.MaxInt)
	for _, id := range all {
		held = append(held, tenancy.Location{Tenant: id})
	}
	for id, residence := range m.Machine.Registry().Residences() {
		all = append(all, id)
		if residence.Phase != tenancy.PhaseGone {
			held = append(held, tenancy.Location{Tenant: id})
		}
	}
	var outdated []tenancy.ID
	for some := range slices.Chunk(held, command.MaxPlacements) {
		found, err := m.compare(ctx, some)
		if err != nil {
			return err
		}
		outdated = append(outdated, found...)
	}
	if err := m.links.exchangeRecords(ctx, all, true); err != nil { // after the copies that must go have freed their names
		return err
	}
	if err := m.restoreRoutes(ctx); err != nil {
		return err
	}
	if err := m.repeatRevocations(ctx); err != nil {
		return err
	}
	if err := m.publishAgain(ctx, outdated); err != nil {
		return err
	}
	var deleted []tenancy.ID
	if findLost {
		if deleted, err = m.findMissing(ctx); err != nil {
			return err
		}
	}
	return m.relearn(ctx, deleted)
}

// publishAgain publishes tenants whose routes the directory lacks. A restored cell does so when it compares again, after it is confirmed.
func (m *member) publishAgain(ctx context.Context, ids []tenancy.ID) error {
	if len(ids) == 0 || m.cells().Unconfirmed {
		return nil
	}
	if err := m.publishing.enter(ctx); err != nil {
		return err
	}
	defer m.publishing.leave()
	return m.republish(ctx, ids...)
}

// findMissing marks the tenants that this cell has lost, and returns the tenants whose deletion it has forgotten.
func (m *member) findMissing(ctx context.Context) (deleted []tenancy.ID, err error) {
	for page := (holdingsPage{More: true}); page.More; {
		page, err = holdings.call(ctx, m.links, tenancy.HomeCell, page.Last)
		for _, p := range page.Tenants {
			err = cmp.Or(err, m.markIfLost(ctx, p))
		}
		if err != nil {
			return nil, err
		}
		for _, at := range page.Deleted {
			if residence, _ := m.Machine.Registry().Residence(at.Tenant); residence.Phase.Left() && residence.Epoch < at.Epoch {
				deleted = append(deleted, at.Tenant)
			}
		}
	}
	return deleted, nil
}

// compare corrects the locations of tenants by the directory, or by the given ones where those are newer. It returns the tenants
// that stay, and whose routes the directory lacks.
func (m *member) compare(ctx context.Context, tenants []tenancy.Location) (outdated []tenancy.ID, _ error) {
	copies := make([]ownCopy, len(tenants))
	for i, t := range tenants {
		copies[i] = m.describeCopy(t.Tenant)
	}
	records, err := m.examine(ctx, copies)
	if err != nil {
		return nil, err
	}
	for i, p := range records {
		id := copies[i].Tenant
		if tenants[i].Epoch > p.At.Epoch {
			p.At = tenants[i]
		}
		err = cmp.Or(err, m.correct(ctx, id, p))
		if m.cells().Unconfirmed {
			err = cmp.Or(err, m.unfence(ctx, id))
		}
		_, owned := m.Machine.Holding(id)
		if owned && p.Naming != nil && p.Naming.Outdated && m.cells().LostAt(id) == 0 && m.Machine.Registry().Location(id).Epoch != 0 {
			outdated = append(outdated, id)
		}
	}
	return outdated, err
}

func (m *member) describeCopy(id tenancy.ID) ownCopy {
	registry := m.Machine.Registry()
	routes := registry.Publication(id, 0).Routes
	c := ownCopy{Tenant: id, Routes: len(routes), Keys: sumOfKeys(routes), Revoked: len(registry.Facts(id, m.Machine.Time().SettledMs).Revoked)}
	if h, owned := m.Machine.Holding(id); owned {
		c.User = h.Account.UserID
		c.Name = h.Account.Name
	} else if account, exists := registry.Account(id); exists { // a copy that was arriving may turn out to be the tenant
		c.Name = account.Name
	}
	return c
}

func (m *member) correct(ctx context.Context, id tenancy.ID, p placement) (err error) {
	registry := m.Machine.Registry()
	history := m.Machine.History()
	cells := registry.Cells()
	lost := cells.LostAt(id)
	_, recreated := registry.Account(id)
	incomplete := registry.Incomplete(id)
	movedOn := lost < p.At.Epoch && p.At.Cell != cells.Self
	deletedSince := cells.Unconfirmed && !recreated && lost <= p.At.Epoch && p.deleted()
	if lost != 0 && (movedOn || deletedSince) {
		if err := m.newStep(ctx, id, tenancy.Step{Kind: tenancy.StepFind, Epoch: lost}); err != nil {
			return err
		}
	}
	holding, owned := m.Machine.Holding(id)
	c := copyState{self: cells.Self, revisionMs: m.revisionMs(), revived: cells.Unconfirmed && owned, tombstone: !owned}
	c.Ownership, _ = registry.Residence(id)
	// The restores in old data have noted no term.
	c.restored = cells.Unconfirmed && (history.Term == 0 && m.Machine.Epoch() > 0 || !registry.WrittenAfter(id, history.Term))
	// carried is the last term whose writes have moved on with the tenant. A confirmed cell was serving its copy as the tenant itself.
	var carried uint64
	if cells.Unconfirmed && !p.Superseded && p.Imported <= c.Epoch {
		carried = history.OutdatedTerm
	}
	c.unique = (history.Term != 0 || p.Imported > c.Epoch) && registry.WrittenAfter(id, carried)
	if cells.Unconfirmed && c.Phase.Owns() && p.At.Cell == c.self {
		if p.At, err = m.askTarget(ctx, p); err != nil {
			return err
		}
	}
	c.ownerRemoved = isRemoved(cells, p.At.Cell)
	step := tenancy.Step{Kind: tenancy.StepRelocate, Epoch: p.At.Epoch, Cell: p.At.Cell}
	switch c.correction(p) {
	case takeBack:
		if step.Epoch, err = reclaim.call(ctx, m.links, tenancy.HomeCell, id); err == nil {
			step.Cell = 0
			_, err = m.step(ctx, id, step)
		}
	case relocate:
		if c.Phase == tenancy.PhaseSealed && c.Move < p.Admitted && p.Admitted <= p.At.Epoch {
			err = m.newStep(ctx, id, tenancy.Step{Kind: tenancy.StepDiscard, Epoch: c.Move})
			break
		}
		if step.Cell == c.self {
			step.Cell = 0
		} else {
			m.Logger.Warn("a restored tenant has moved away since the backup, and is deleted here", "tenant", id, "cell", m.nameOf(step.Cell))
		}
		if _, err = m.step(ctx, id, step); errors.Is(err, tenancy.ErrStep) { // the backup has only a part of a tenant that arrived later
			_, err = m.step(ctx, id, tenancy.Step{Kind: tenancy.StepDiscard, Epoch: c.Move})
		} else if err == nil && step.Cell == 0 { // now that it is the tenant, it may have been deleted
			return m.correct(ctx, id, p)
		}
	case fenceDeleted:
		step.Kind = tenancy.StepDiverge
		if err = m.setName(ctx, id, fsm.DeletedName(id, holding.Account.Name)); err == nil {
			err = m.newStep(ctx, id, step)
		}
		if err == nil {
			m.Logger.Warn("a restored tenant was deleted since the backup, so this copy is fenced", "tenant", id)
		}
	case vacate:
		step.Kind = tenancy.StepDiverge
		step.Epoch = c.Epoch
		if err = m.newStep(ctx, id, step); err == nil { // a restored directory may lack the stay that another cell has remembered
			err = m.markIfLost(ctx, p)
		}
	case purge:
		_, err = m.step(ctx, id, tenancy.Step{Kind: tenancy.StepPurge, Epoch: c.Move})
	case diverge:
		step.Kind = tenancy.StepDiverge
		if p.At.Epoch <= c.Epoch {
			step.Epoch = c.Epoch
			step.Cell = c.self
		}
		if err = m.newStep(ctx, id, step); err == nil {
			m.Logger.Warn("another cell serves this tenant or its user, so this copy is fenced", "tenant", id)
		}
	}
	if incomplete && err == nil {
		return m.discardIncomplete(ctx, id, p.deleted())
	}
	if c.Phase == tenancy.PhaseDiverged { // only the operator discards a copy that has been kept
		return err
	}
	emptied := c.tombstone && c.correction(p) == vacate
	if (p.deleted() || p.Held || c.ownerRemoved || c.predates(p)) && !p.Superseded && !emptied { // the operator may have restored the cell to get it back
		return err
	}
	return cmp.Or(err, m.discardUnwritten(ctx, id, carried))
}

// askTarget returns a tenant's location after a move that this cell may have decided, and the home has not heard of.
func (m *member) askTarget(ctx context.Context, p placement) (tenancy.Location, error) {
	if p.Attempt.Cell == 0 || p.Attempt.Epoch <= p.At.Epoch || isRemoved(m.cells(), p.Attempt.Cell) {
		return p.At, nil
	}
	theirs, err := discard.call(ctx, m.links, p.Attempt.Cell, p.Attempt)
	if theirs.Epoch < p.Attempt.Epoch {
		theirs = p.At
	}
	return theirs, err
}

// discardUnwritten deletes a diverged copy that was not written after a term.
func (m *member) discardUnwritten(ctx context.Context, id tenancy.ID, term uint64) error {
	registry := m.Machine.Registry()
	if residence, _ := registry.Residence(id); residence.Phase == tenancy.PhaseDiverged && !registry.WrittenAfter(id, term) {
		return m.newStep(ctx, id, tenancy.Step{Kind: tenancy.StepDrop})
	}
	return nil
}

// discardIncomplete deletes what an unfinished import has left of a lost tenant, once that has diverged: nobody could write to it, and
// it must not pass for a copy of the tenant. A tenant that was deleted is no longer lost.
func (m *member) discardIncomplete(ctx context.Context, id tenancy.ID, deleted bool) error {
	if residence, _ := m.Machine.Registry().Residence(id); residence.Phase != tenancy.PhaseDiverged {
		return nil
	}
	err := m.newStep(ctx, id, tenancy.Step{Kind: tenancy.StepDrop})
	if lost := m.cells().LostAt(id); err == nil && deleted && lost != 0 {
		err = m.newStep(ctx, id, tenancy.Step{Kind: tenancy.StepFind, Epoch: lost})
	}
	return err
}

// markIfLost marks a tenant that the directory has in this cell, unless the cell has it, or has passed it on.
func (m *member) markIfLost(ctx context.Context, p placement) error {
	registry := m.Machine.Registry()
	at := p.At
	if residence, _ := registry.Residence(at.Tenant); !residence.Phase.Left() || max(residence.Epoch, registry.Cells().LostAt(at.Tenant)) >= at.Epoch {
		return nil
	}
	if now, err := m.askTarget(ctx, p); err != nil || now != at {
		return err
	}
	err := m.newStep(ctx, at.Tenant, tenancy.Step{Kind: tenancy.StepLose, Epoch: at.Epoch})
	if err == nil {
		m.outdated.Store(true) // the next comparison fetches its record
		m.Logger.Error("a tenant of this cell is not in its backup, and is lost", "tenant", at.Tenant)
	}
	return err
}

// newStep is step for a caller that needs no log index.
func (c *Config) newStep(ctx context.Context, id tenancy.ID, step tenancy.Step) error {
	_, err := c.step(ctx, id, step)
	return err
}

func isRemoved(cells *fsm.Cells, id tenancy.CellID) bool {
	cell, known := cells.Cell(id)
	return known && cell.State == tenancy.CellRemoved
}
