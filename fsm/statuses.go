package fsm

import (
	"bytes"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// Feature level 23 stamps each change of a tenant's status, and its home keeps the latest stamp of all cells. From command.LevelIdentities
// on, the holds in the tenant's record decide. The stamps go on for a home that is still at level 23.

// statusPrefix begins the records of kind store.Directory that hold a command.TenantStatus.
const statusPrefix = "s"

func readStatus(sys store.System, id tenancy.ID) (status command.TenantStatus, err error) {
	raw, found, err := sys.Read(store.Directory, tenantKeyed(statusPrefix, id))
	if err == nil && found {
		err = decodeSystemRecord(bytes.Clone(raw), command.TenantStatusFields, status.Fields)
	}
	return status, err
}

// Status returns the latest change of a tenant's status that this cell knows; zero if there is none. Every cell may call it.
func (d Directory) Status(id tenancy.ID) (status command.TenantStatus, err error) {
	err = d.read(func(sys store.System) error {
		status, err = readStatus(sys, id)
		return err
	})
	return status, err
}

func (b *cellBatch) status(id tenancy.ID) command.TenantStatus {
	status, err := readStatus(b.records.System().System, id)
	b.must(err)
	return status
}

func (b *cellBatch) setStatus(s *command.TenantStatus) {
	b.records.System().Set(store.Directory, tenantKeyed(statusPrefix, s.Tenant), encodeSystemRecord(command.TenantStatusFields, s.Fields))
}

// stampStatus records the present status of a tenant. The status of a lost tenant comes from a backup, and is not a change. A single
// cluster only keeps up the records that stampOperatorStatus has begun.
func (b *cellBatch) stampStatus(id tenancy.ID, hubStatus tenancy.AccountStatus) {
	if b.state.cells.LostAt(id) == 0 && (b.state.cells.Member() || b.status(id).Status != "") {
		b.stamp(id, hubStatus, 0, false)
	}
}

// stampFirstStatuses records the statuses that the tenants have when the cluster begins to keep them, since its older backups may have
// others. A restored cell that has not compared them with the directory yet knows them as of its backup.
func (b *cellBatch) stampFirstStatuses() {
	for _, t := range b.state.tenants.Values() {
		id, cells := t.account.ID, &b.state.cells
		first := command.TenantStatus{Tenant: id, Status: t.account.Status, HubStatus: b.hubStatus(t.account), Epoch: t.residenceOrZero().Epoch, RevisionMs: 1}
		switch {
		case !t.phase().Owns() || first.Status == tenancy.StatusDeleted || cells.LostAt(id) != 0:
		case cells.Member() && !cells.Unconfirmed:
			b.stamp(id, first.HubStatus, 0, false)
		case cells.Member():
			first.RevisionMs = max(1, b.state.cluster.history.RevisionMs)
			b.setStatus(&first)
		case first.Status == tenancy.StatusSuspended: // it may be a restored home, so any record of a cell is later
			b.setStatus(&first)
		}
	}
}

// stampLostStatus records that an operator has set the status of a lost tenant during its import, even to the one that it had.
func (b *cellBatch) stampLostStatus(account *tenancy.Account) {
	if b.state.cells.Member() && b.state.cells.LostAt(account.ID) != 0 {
		b.stamp(account.ID, b.hubStatus(account), 0, true)
	}
}

// stamp records a status. A history's first epoch is also the time of its beginning, so leastEpoch bounds the revision too.
func (b *cellBatch) stamp(id tenancy.ID, hubStatus tenancy.AccountStatus, leastEpoch uint64, chosen bool) {
	t, ok := b.state.tenants.Get(id.Number())
	if !b.atLevel(command.LevelLastingRevocations) || !ok || !t.phase().Owns() {
		return
	}
	before := b.status(id)
	b.setStatus(&command.TenantStatus{
		Tenant: id, Status: t.account.Status, HubStatus: hubStatus, Chosen: chosen || before.Chosen, Successor: before.Successor, Predecessor: before.Predecessor,
		Epoch: max(t.residenceOrZero().Epoch, before.Epoch, leastEpoch), RevisionMs: max(b.state.clock.time.RevisionMs, before.RevisionMs+1, int64(leastEpoch)),
	})
	b.markUnpublished(id)
}

// stampOperatorStatus records an operator's suspension or resumption, unless it only repeats the latest one after a restore. A restored
// home may serve before it knows all cells, so its record has an epoch above every epoch of the lost history.
func (b *cellBatch) stampOperatorStatus(account *tenancy.Account) {
	var restored uint64
	if history := &b.state.cluster.history; b.term > history.Term && b.state.cells.Self <= tenancy.HomeCell { // a fork only repeats changes from the archive
		restored = history.FirstEpoch
	}
	latest := b.status(account.ID)
	hubStatus := b.hubStatus(account)
	if (latest.Status != account.Status || latest.ByHub()) && b.state.cells.LostAt(account.ID) == 0 {
		b.stamp(account.ID, hubStatus, restored, true)
	}
}

// hubHasNoStatuses reports whether the cluster follows the published contract. Its hub only knows a user or does not, so its return
// is no decision to resume a tenant, and only the operator ends the operator's suspension. A user's row is therefore suspended only
// while the tenant's suspension is the hub's alone. The row travels with moves and backups.
func (b *cellBatch) hubHasNoStatuses() bool {
	hub := &b.state.hub
	return b.atLevel(command.LevelHubSDK) && hub.polls.contactMs != 0 && hub.polls.contactMs >= hub.pulledMs
}

func (b *cellBatch) hubStatus(account *tenancy.Account) tenancy.AccountStatus {
	if user, known := b.state.hub.users.Get(account.UserID); known {
		return user.row.Status
	}
	return ""
}

// suspendedSinceHubResumed reports whether the operator has suspended a tenant while HiveHub had its user as active, or the cell had
// not read it. If that user becomes active, a restored cell is only reading the hub's earlier changes again.
func (b *cellBatch) suspendedSinceHubResumed(account *tenancy.Account) bool {
	if b.atLevel(command.LevelIdentities) {
		return b.readRecord(account.ID).Held(tenancy.FactSuspension)
	}
	latest := b.status(account.ID)
	return account.Status == tenancy.StatusSuspended && latest.Status == tenancy.StatusSuspended && !latest.ByHub()
}

func (b *cellBatch) noteStatuses(c *command.NoteStatuses, directory *directoryBatch) Result {
	if !b.state.cells.Member() {
		return Result{Err: ErrNotPlaced}
	}
	for _, news := range c.Statuses {
		p, err := readPlacement(b.records.System().System, news.Tenant)
		b.must(err)
		if !news.Predecessor.IsZero() {
			b.link(news.Predecessor, news.Tenant)
			if earlier := directory.placement(news.Predecessor); earlier.Cell != 0 {
				directory.markStranded(&earlier)
			}
			if p.Deleted() {
				directory.retirePredecessor(news.Predecessor, news.Tenant)
			}
		}
		if before := b.status(news.Tenant); news.Status.Known() && news.After(&before) && (news.Chosen || !p.Deleted()) {
			news.Chosen = news.Chosen || before.Chosen
			news.Successor = before.Successor
			news.Predecessor = before.Predecessor // a move carries none of them
			b.setStatus(&news)
			if b.state.cells.Unconfirmed && news.ByHub() {
				b.suspendUser(news.Tenant)
			}
		}
	}
	return Result{}
}

// link notes that a tenant has taken the place of another. The first successor stays, since later ones are linked to that.
func (b *cellBatch) link(predecessor, successor tenancy.ID) {
	if later := b.status(successor); later.Predecessor.IsZero() {
		later.Tenant = successor
		later.Predecessor = predecessor
		b.setStatus(&later)
	}
	if earlier := b.status(predecessor); b.state.cells.Self == tenancy.HomeCell && earlier.Successor.IsZero() {
		earlier.Tenant = predecessor
		earlier.Successor = successor
		b.setStatus(&earlier)
	}
}

// suspendUser suspends a restored tenant whose user HiveHub has suspended or deleted since the backup, since the hub may not answer
// now. The user's row loses its version and all changes are read again, so whatever the hub reports next decides.
func (b *cellBatch) suspendUser(id tenancy.ID) {
	t, ok := b.tenants.find(id)
	if !ok {
		return
	}
	known, followed := b.state.hub.users.Get(t.account.UserID)
	if !followed || known.row.Status != tenancy.StatusActive {
		return
	}
	user, account := *known, *t.account
	user.row.Status = tenancy.StatusSuspended
	user.row.LimitVersion = 0
	account.Status = tenancy.StatusSuspended
	b.must(b.tenants.set(t.with(func(t *tenant) { t.account = &account })))
	b.hub.setUser(&user)
	b.state.hub.cursors.Users = ""
	b.hub.storeCursors()
}

// forgetStatus deletes the status of a tenant that is being deleted. The home and a single cluster keep it, for an import in its
// place. Another cell keeps what a restored home must learn again: an operator's choice, and whose keys a successor has had.
func (b *cellBatch) forgetStatus(id tenancy.ID) {
	if !b.atLevel(command.LevelLastingRevocations) || b.state.cells.Self <= tenancy.HomeCell {
		return
	}
	status := b.status(id)
	if len(valuesOf(b.state.tenantKeys, id.Number())) == 0 {
		status.Predecessor = tenancy.ID{}
	}
	if status.Chosen || !status.Predecessor.IsZero() {
		b.setStatus(&status)
	} else {
		b.records.System().Delete(store.Directory, tenantKeyed(statusPrefix, id))
	}
}
