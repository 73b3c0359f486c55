package cells

import (
	"context"
	"slices"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// A backup has each tenant's status of its time, so a restore would undo a later suspension or resumption. Each cell therefore stamps
// the changes (fsm/statuses.go) and publishes them, and the home keeps the latest (docs/specs/cells.md#suspensions).
//
// Invariants:
//
//   - Of two statuses, the one with the higher epoch is later, and then the one with the higher revision (TenantStatus.After).
//   - A restored cell takes the home's status before it serves. Any other cell publishes again what the home lacks.
//   - A status that HiveHub has caused is not set here: the cell reads the hub's changes again, and those decide.
//
// An example: cell 2 is backed up at 10:00, and an operator suspends its tenant t7 at 11:00. At 12:00 the cell is restored, with t7
// active. compareStatus finds the home's record of 11:00, and takeStatuses suspends t7 before its first request. If the home had been
// restored instead, the cell's record would be the later one, and the cell would publish t7 again.

// noteStatuses stores the statuses that another cell has sent.
func (d *directory) noteStatuses(ctx context.Context, statuses []command.TenantStatus) error {
	var news []command.TenantStatus
	for _, status := range statuses {
		known, err := d.machine.Directory().Status(status.Tenant)
		if err != nil {
			return err
		} else if status.After(&known) || known.Predecessor.IsZero() && !status.Predecessor.IsZero() {
			news = append(news, status)
		}
	}
	for some := range slices.Chunk(news, command.MaxPlacements) {
		if _, err := d.propose(ctx, &command.NoteStatuses{Statuses: some}); err != nil {
			return err
		}
	}
	return nil
}

// succeed tells the home that a tenant has taken the place of one that is gone.
var succeed = method[command.TenantStatus, struct{}]{name: "succeed"}

func (d *directory) succeed(ctx context.Context, from tenancy.CellID, link command.TenantStatus) (none struct{}, err error) {
	if link.Predecessor.IsZero() || link.Predecessor == link.Tenant {
		return none, refusal.New(refusal.BadRequest, "The predecessor must be the id of another tenant, such as t7")
	}
	records, err := d.placements(ctx, from, []tenancy.ID{link.Predecessor})
	if err != nil {
		return none, err
	} else if records[0].Named && !records[0].GivenUp {
		return none, refusal.New(refusal.Conflict, "Tenant %s is not gone", link.Predecessor)
	}
	return none, d.noteSuccessors(ctx, []command.TenantStatus{{Tenant: link.Tenant, Predecessor: link.Predecessor}})
}

// succession returns the first record of a HiveHub user's new tenant. It inherits an operator's suspension, at epoch 0, so that any
// change of its own is later.
func (d *directory) succession(givenUp, successor tenancy.ID) (command.TenantStatus, error) {
	first := command.TenantStatus{Tenant: successor, Predecessor: givenUp}
	last, err := d.machine.Directory().Status(givenUp)
	if last.Status == tenancy.StatusSuspended && !last.ByHub() {
		first.Status = last.Status
		first.HubStatus = last.HubStatus
		first.RevisionMs = max(1, last.RevisionMs)
	}
	return first, err
}

// fetchInherited stores the suspensions that some tenants have inherited, before this cell creates them.
func (p *Placer) fetchInherited(ctx context.Context, reserved []command.Reservation) error {
	if p.cells().Self == tenancy.HomeCell {
		return nil
	}
	ids := make([]tenancy.ID, len(reserved))
	for i := range reserved {
		ids[i] = reserved[i].Tenant
	}
	records, err := placements.call(ctx, p.links, tenancy.HomeCell, ids)
	var inherited []command.TenantStatus
	for i := range records {
		if status := records[i].Status; status.Status == tenancy.StatusSuspended && status.Epoch == 0 {
			inherited = append(inherited, status)
		}
	}
	if len(inherited) > 0 {
		_, err = p.propose(ctx, &command.NoteStatuses{Statuses: inherited})
	}
	return err
}

// noteSuccessors stores which tenants have taken the places of others.
func (d *directory) noteSuccessors(ctx context.Context, links []command.TenantStatus) (err error) {
	if len(links) > 0 {
		_, err = d.propose(ctx, &command.NoteStatuses{Statuses: links})
	}
	return err
}

// compareStatus has a restored tenant take the home's status, and any other published again if the home lacks its last change.
func (m *member) compareStatus(id tenancy.ID, home *command.TenantStatus, found *differences) error {
	own, err := m.Machine.Directory().Status(id)
	switch {
	case err != nil:
		return err
	case own.After(home):
		if !m.cells().Unconfirmed && m.Machine.Registry().CheckOwned(id) == nil {
			found.outdated = append(found.outdated, id)
		}
	case m.cells().Unconfirmed && home.Status != "", home.After(&own) && m.cells().LostAt(id) != 0:
		found.statuses = append(found.statuses, *home)
	case home.After(&own) && m.missedByRestoredHome(id, home):
		if own.RevisionMs > home.RevisionMs { // both have served the tenant, and only their clocks order the changes
			own.Epoch, home = home.Epoch, &own
			found.outdated = append(found.outdated, id)
		}
		found.statuses = append(found.statuses, *home)
	}
	return nil
}

// compareFormerStatuses has a tenant that has left published again if the home lacks what an operator has set here. A home that was
// restored from old data may have dropped that.
func (m *member) compareFormerStatuses(ctx context.Context, found *differences) error {
	if m.cells().Unconfirmed || m.cells().Self == tenancy.HomeCell {
		return nil
	}
	var former []ownCopy
	statuses := map[tenancy.ID]command.TenantStatus{}
	for id, residence := range m.Machine.Registry().Residences() {
		if !residence.Phase.Left() {
			continue
		}
		own, err := m.Machine.Directory().Status(id)
		if err != nil {
			return err
		} else if own.Chosen {
			former, statuses[id] = append(former, ownCopy{Tenant: id}), own
		}
	}
	for some := range slices.Chunk(former, command.MaxPlacements) {
		records, err := m.examine(ctx, some)
		if err != nil {
			return err
		}
		for i := range records {
			if own := statuses[some[i].Tenant]; own.After(&records[i].Status) {
				found.outdated = append(found.outdated, some[i].Tenant)
			}
		}
	}
	return nil
}

// missedByRestoredHome reports whether a restored home has set the status of a tenant that this cell has served all along. Only that
// gives a status a higher epoch than the owner's.
func (m *member) missedByRestoredHome(id tenancy.ID, home *command.TenantStatus) bool {
	registry := m.Machine.Registry()
	residence, _ := registry.Residence(id)
	return residence.Phase.Owns() && registry.Cells().LostAt(id) == 0 && home.Epoch > residence.Epoch
}

// takeStatuses gives tenants their latest statuses.
func (m *member) takeStatuses(ctx context.Context, latest []command.TenantStatus) error {
	for some := range slices.Chunk(latest, command.MaxPlacements) {
		// first, so that the changes below get no stamps of their own
		if _, err := m.propose(ctx, &command.NoteStatuses{Statuses: some}); err != nil {
			return err
		}
		for _, status := range some {
			if own, err := m.Machine.Directory().Status(status.Tenant); err != nil {
				return err
			} else if own.After(&status) || !m.mustTake(&status) { // an operator may have come between
				continue
			}
			if err := m.amend(ctx, status.Tenant, &command.ChangeTenant{Tenant: status.Tenant, Status: &status.Status}); err != nil {
				return err
			}
			m.Logger.Warn("a tenant takes the later status that the home knows", "tenant", status.Tenant, "status", status.Status)
		}
	}
	return nil
}

// mustTake reports whether a tenant lacks a status that HiveHub's changes will not give it when the cell reads them again.
func (m *member) mustTake(latest *command.TenantStatus) bool {
	h, owned := m.Machine.Holding(latest.Tenant)
	if !owned || h.Account.Status == latest.Status || h.Account.Status == tenancy.StatusDeleted || latest.ByHub() {
		return false
	}
	user, followed := m.Machine.Hub().User(h.Account.UserID)
	return latest.Status == tenancy.StatusSuspended || !followed || user.Status == tenancy.StatusActive
}

// takeLatestStatus gives a lost tenant that was imported the status that it had last. If no cell knows a later one, it keeps the status in its backup.
func (m *member) takeLatestStatus(ctx context.Context, backup command.TenantStatus) error {
	record, err := m.examine(ctx, []ownCopy{{Tenant: backup.Tenant}})
	if err != nil {
		return err
	}
	latest, err := m.Machine.Directory().Status(backup.Tenant)
	if err != nil {
		return err
	} else if record[0].Status.After(&latest) {
		latest = record[0].Status
	}
	switch {
	case latest.Status == backup.Status || latest.Status != "" && !backup.Supersedes(&latest):
	case backup.Status == tenancy.StatusSuspended:
		return m.amend(ctx, backup.Tenant, &command.ChangeTenant{Tenant: backup.Tenant, Status: &backup.Status})
	case backup.RevisionMs != 0 && !latest.ByHub():
		backup.Epoch = latest.Epoch
		latest = backup
	}
	if latest.Status == "" {
		return nil
	}
	return m.takeStatuses(ctx, []command.TenantStatus{latest})
}
