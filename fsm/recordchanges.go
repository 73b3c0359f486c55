package fsm

import (
	"fmt"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// A tenant's own cell keeps its account and its record in step. A command changes both, and after a merge the account follows the record.

// holdOf returns the hold that a command of an operator begins.
func holdOf(kind tenancy.FactKind, h *command.Header) tenancy.Fact {
	return tenancy.NewHold(kind, fmt.Sprint(h.TimeMs, h.Request), h.TimeMs)
}

// beginHold adds a hold, unless one of its kind lasts.
func (b *batchContext) beginHold(record *tenancy.Record, hold tenancy.Fact) {
	for n := 0; !record.Held(hold.Kind); n++ {
		record.Add(hold)
		hold = b.newHold(hold.Kind, n) // if the same one has ended before
	}
}

// newHold returns a hold that no other entry of any history begins.
func (b *batchContext) newHold(kind tenancy.FactKind, n int) tenancy.Fact {
	nowMs := b.state.clock.revisionMs()
	return tenancy.NewHold(kind, fmt.Sprint(b.state.cluster.id, " ", b.term, b.entry, nowMs, n), nowMs)
}

// endHolds ends the holds of a kind. That includes any earlier stamp which only another cell has.
func (b *cellBatch) endHolds(record *tenancy.Record, kind tenancy.FactKind) {
	stamp := b.status(record.Tenant)
	record.Add(tenancy.Fact{Kind: kind, Epoch: stamp.Epoch, AtMs: stamp.RevisionMs})
	record.End(kind)
}

// recordChange follows an operator's change of a tenant. record is from before it.
func (b *tenantBatch) recordChange(record tenancy.Record, c *command.ChangeTenant, before *tenancy.Account) {
	if record.Tenant.IsZero() {
		return
	}
	if c.Name != nil && *c.Name != before.Name {
		b.takeName(&record, *c.Name)
	}
	hubStatus := b.cells.hubStatus(before)
	switch {
	case c.Status == nil:
	case *c.Status == tenancy.StatusActive:
		b.cells.endHolds(&record, tenancy.FactSuspension)
		b.cells.endHolds(&record, tenancy.FactHubSuspension)
	case hubStatus == "" || hubStatus == tenancy.StatusActive || b.cells.hubHasNoStatuses(): // otherwise the hub's resumption decides
		record.End(tenancy.FactSuspension) // a resumption elsewhere may have ended the earlier hold, and must not end this one
		b.beginHold(&record, holdOf(tenancy.FactSuspension, &c.Header))
	}
	b.putRecord(record)
	b.cells.markUnpublished(record.Tenant)
}

// recordHubStatus follows a new status of a tenant's user. In the extended contract, the hub's suspension takes the place of an operator's.
func (b *cellBatch) recordHubStatus(record tenancy.Record, status tenancy.AccountStatus) {
	switch {
	case record.Tenant.IsZero():
		return
	case status == tenancy.StatusActive:
		b.endHolds(&record, tenancy.FactHubSuspension)
	default:
		b.beginHold(&record, b.newHold(tenancy.FactHubSuspension, 0))
		if !b.hubHasNoStatuses() {
			b.endHolds(&record, tenancy.FactSuspension)
		}
	}
	b.putRecord(record)
	b.markUnpublished(record.Tenant)
}

// recordDeletion precedes the deletion of a tenant. A restored home adds a hold, since its copy may be an outdated one.
func (b *batchContext) recordDeletion(id tenancy.ID) {
	record := b.readRecord(id)
	history := &b.state.cluster.history
	if b.state.cells.Self <= tenancy.HomeCell && b.term > history.Term && (id.Number() < history.FirstTenant || b.mayBeStandIn(record)) {
		b.beginHold(&record, b.newHold(tenancy.FactDeletion, 0))
	}
	b.putRecord(record)
}

// mayBeStandIn reports whether a restored home has given a tenant its id, so that a forgotten cell may have its identity under an earlier one.
func (b *batchContext) mayBeStandIn(record tenancy.Record) bool {
	first := b.state.cluster.history.FirstTenant
	return first != 0 && record.Tenant.Number() >= first && !readRoster(b, func(r *roster) bool { return r.hasElder(record.Tenant) })
}

// settlement is what a tenant's account must become.
type settlement struct {
	name   string
	status tenancy.AccountStatus
	// suspendsUser says that HiveHub has suspended the user since this cell's backup.
	suspendsUser bool
}

// settlementOf returns false if the cell does not serve the tenant, or its account agrees with its record.
func (r *roster) settlementOf(id tenancy.ID) (s settlement, differs bool) {
	t, known := r.tenants.Get(id.Number())
	if !known || !r.hasData(id) || !t.phase().Serves() {
		return s, false
	}
	record := r.facts(id)
	account := t.account
	hubStatus := r.hubStatus(t.account)
	s.name = account.Name
	s.status = account.Status
	if name, named := record.Name(); named && !name.Ended {
		s.name = name.Name
	} else if named && withoutSubstitute(id, account.Name) == account.Name {
		s.name = Unnamed(id, name.Name)
	}
	byHub := record.Held(tenancy.FactHubSuspension)
	s.suspendsUser = byHub && hubStatus == tenancy.StatusActive && r.cells.Unconfirmed
	switch {
	case account.Status == tenancy.StatusDeleted:
	case record.Held(tenancy.FactSuspension):
		s.status = tenancy.StatusSuspended
	case hubStatus == tenancy.StatusActive, hubStatus == "" && !byHub:
		s.status = tenancy.StatusActive
	}
	return s, s.suspendsUser || s.name != account.Name || s.status != account.Status
}

// Unsettled reports whether the name, the status or the keys of a tenant that this cell serves differ from its record.
func (d Directory) Unsettled(id tenancy.ID) (bool, error) {
	return consult(d, func(r *roster) bool {
		_, differs := r.settlementOf(id)
		return differs || len(r.missingKeys(id)) > 0
	})
}

// settle gives a tenant the name and the status of its record. A tenant that has the name gets a substitute until it is settled too.
func (b *tenantBatch) settle(id tenancy.ID) {
	r := b.roster()
	s, differs := r.settlementOf(id)
	b.must(r.err)
	if !differs {
		return
	}
	if !b.claimName(id, s.name) {
		number, _ := b.state.names.Get(s.name)
		holder, _ := b.state.tenants.Get(number)
		b.keepRecord(holder.account.ID)
		b.amendAccount(holder, Unnamed(holder.account.ID, s.name), holder.account.Status)
	}
	t, _ := b.state.tenants.Get(id.Number())
	b.amendAccount(t, s.name, s.status)
	if s.suspendsUser {
		b.cells.suspendUser(id)
	}
}

// missingKeys returns the keys of a served tenant's record that the cell lacks, or lets work for longer. The cell may have been restored,
// or a restored home may have changed its outdated copy. A restored cell also gets what HiveHub has last said of a key that it has generated.
func (r *roster) missingKeys(id tenancy.ID) []tenancy.KeyRecord {
	if t, known := r.tenants.Get(id.Number()); !known || !t.phase().Serves() || !r.hasData(id) {
		return nil
	}
	own := map[tenancy.Route]*tenancy.KeyRecord{}
	for _, keyID := range valuesOf(r.tenantKeys, id.Number()) {
		own[tenancy.RouteOfKey(keyID)], _ = r.keys.Get(keyID)
	}
	record := r.storedRecord(id)
	record.Facts = slices.DeleteFunc(record.Facts, func(fact tenancy.Fact) bool {
		key := own[fact.ID]
		if fact.Key == "" || key == nil {
			return fact.Key == ""
		}
		if key.RevokedAtMs != 0 {
			untilMs, known := fact.GraceUntilMs()
			return !known || untilMs >= key.GraceUntilMs
		}
		return !fact.Ended && !(r.cells.Unconfirmed && fact.Name != "" && fact.Epoch > key.AuthVersion)
	})
	return slices.DeleteFunc(record.UnrevokedKeys(), func(key tenancy.KeyRecord) bool {
		revoked, final, err := readAnyRevocation(r.sys, tenancy.RouteOfKey(key.ID))
		r.note(err)
		holder, known := r.keys.Get(key.ID)
		return final || revoked && key.RevokedAtMs == 0 || known && holder.Tenant != id || key.ExpiresAtMs != 0 && key.ExpiresAtMs <= r.nowMs
	})
}

// regainKeys gives a tenant the keys of its record. Otherwise a key would be dead and unlisted, until a restore or an import revived it.
func (b *keyBatch) regainKeys(id tenancy.ID) {
	for _, key := range readRoster(b.batchContext, func(r *roster) []tenancy.KeyRecord { return r.missingKeys(id) }) {
		if own, known := b.state.keys.Get(key.ID); known {
			key.AuthVersion = max(key.AuthVersion, own.AuthVersion+1)
		}
		b.must(b.set(&key))
	}
}

// recordArrival notes that a move has begun a stay. A backup from an earlier stay in this cell lacks what the tenant has written elsewhere.
func (b *moveBatch) recordArrival(id tenancy.ID, epoch uint64) {
	record := b.readRecord(id)
	record.Add(tenancy.Fact{Kind: tenancy.FactAdmission, Epoch: epoch, AtMs: record.Admission().AtMs})
	b.putRecord(record)
}

// amendAccount changes an account, and not its record. It keeps the name if another tenant has the new one.
func (b *tenantBatch) amendAccount(t *tenant, name string, status tenancy.AccountStatus) {
	account := *t.account
	account.Status = status
	if b.claimName(account.ID, name) {
		b.state.names.Delete(account.Name)
		b.state.names.Set(name, account.ID.Number())
		account.Name = name
	}
	b.must(b.set(t.with(func(t *tenant) { t.account = &account })))
	b.cells.markUnpublished(account.ID)
}
