package fsm

import (
	"maps"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// withdraw repeats the withdrawals in a fork, which has command.LevelIdentities if there are any.
func (b *clusterBatch) withdraw(w *Withdrawals) {
	b.repeatRevocations(w)
	b.repeatDeletions(w)
	affected := b.mergeLaterRecords(w)
	for _, id := range affected {
		b.keepVerdict(id)
	}
	for _, id := range affected {
		b.tenants.settle(id)
		b.keys.regainKeys(id)
	}
	for i := range w.records {
		b.repeatStatus(&w.records[i])
	}
	b.tenants.hub.repeatKeyVerdicts(w)
}

func (b *clusterBatch) repeatRevocations(w *Withdrawals) {
	for _, key := range b.state.registry().Keys() {
		switch later := w.Key(key, b.state.clock.logTimeMs); {
		case later.AuthVersion == key.AuthVersion:
		case revokedForGood(&later):
			b.keys.revoke(&command.RevokeKey{KeyID: key.ID}) // a derived key may have gone with its parent
		default:
			b.must(b.keys.set(&later))
		}
	}
	for _, route := range slices.SortedFunc(maps.Keys(w.revoked), tenancy.CompareRoutes) {
		if b.state.cells.Self <= tenancy.HomeCell {
			(&directoryBatch{b.batchContext}).addRevocation(w.revoked[route])
		} else {
			b.keys.keepRevocation(w.revoked[route])
		}
	}
}

// repeatDeletions also deletes the tenants that have left the home after the moment, and were deleted in another cell.
func (b *clusterBatch) repeatDeletions(w *Withdrawals) {
	for _, id := range w.deleted {
		b.tenants.delete(&command.DeleteTenant{Tenant: id})
	}
	for _, news := range w.deletions {
		if t, exists := b.tenants.find(news.Tenant); exists && t.phase().Owns() && t.residenceOrZero().Epoch < news.Epoch {
			b.tenants.drop(t)
		}
		if b.state.cells.Self == tenancy.HomeCell {
			(&directoryBatch{b.batchContext}).publishTenant(&news, &command.TenantFacts{})
		}
	}
}

// mergeLaterRecords merges the later records, and returns the tenants whose name or status may have to follow.
func (b *clusterBatch) mergeLaterRecords(w *Withdrawals) (affected []tenancy.ID) {
	displaced := map[tenancy.ID]bool{}
	for _, later := range w.records {
		for _, name := range later.newNames {
			if number, held := b.state.names.Get(name.Name); held && number != later.Tenant.Number() {
				displaced[tenancy.IDFromNumber(number)] = true
			}
		}
	}
	affected = slices.SortedFunc(maps.Keys(displaced), tenancy.ID.Compare)
	for _, id := range affected { // a record that is derived from the account must be stored before the account changes
		b.keepRecord(id)
	}
	for _, later := range w.records {
		record := later.Record
		if t, exists := b.tenants.find(later.Tenant); exists && later.served && !displaced[later.Tenant] {
			record = b.withoutRenames(later, t.account.Name)
		}
		b.putRecord(b.readRecord(later.Tenant).Merged(record))
		affected = append(affected, later.Tenant)
	}
	return affected
}

// withoutRenames returns the later record of a tenant that keeps its name. Its other new names still count as used.
func (b *clusterBatch) withoutRenames(later laterRecord, name string) tenancy.Record {
	later.Facts = slices.DeleteFunc(slices.Clone(later.Facts), func(fact tenancy.Fact) bool {
		renamed := fact.Name != name && slices.Contains(later.newNames, fact)
		if renamed {
			b.records.System().Set(store.Directory, laterNameSuffix(fact.Name), []byte{systemRecordFormat})
		}
		return renamed
	})
	return later.Record
}

// repeatStatus does for a settled tenant what its record cannot: the record does not decide against the row of a HiveHub user, and before
// release 0.23.0 a resumption has left no trace in it.
func (b *clusterBatch) repeatStatus(later *laterRecord) {
	id := later.Tenant
	resumedWithoutTrace := later.served && !later.Held(tenancy.FactSuspension) && b.readRecord(id).Held(tenancy.FactSuspension)
	if later.resumed || resumedWithoutTrace {
		b.tenants.change(&command.ChangeTenant{Tenant: id, Status: new(tenancy.StatusActive)})
	}
	if later.endedByHub { // until the hub is read again, which decides
		b.cells.suspendUser(id)
	}
}

// repeatKeyVerdicts gives keys the last rights that HiveHub has reported, since the restored cluster may be unable to ask it.
func (b *hubBatch) repeatKeyVerdicts(w *Withdrawals) {
	var unread HubOutcome
	for _, id := range slices.Sorted(maps.Keys(w.keys)) {
		b.updateKey(hivehub.KeyUpdate{KeyID: id, Permissions: w.keys[id].AllowedFunctions, ExpiresAtMs: w.keys[id].ExpiresAtMs}, &unread)
	}
	for _, id := range slices.Sorted(maps.Keys(w.validated)) {
		if _, known := b.state.hub.polls.keys.Get(id); known && w.validated[id] != nil {
			b.storeValidatedKey(*w.validated[id])
		} else {
			b.forgetKey(id)
		}
	}
}
