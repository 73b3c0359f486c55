package fsm

import (
	"cmp"
	"encoding/binary"
	"maps"
	"math"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// A restore to a moment takes the data back, but must not undo what was withdrawn afterwards: revocations, deletions, suspensions, and
// names that have passed to other tenants. The log alone does not show those, since it has refused commands too. So a second state
// machine applies the rest of the archive, and the restore takes what that one knows at the end.
//
// Invariants:
//   - Everything in Withdrawals is a fact of the later state. Nothing is inferred from a command, so nothing can contradict a surviving cell.
//   - A restored tenant keeps the name that it had, unless another tenant has taken that name since.
//
// An example: at 9:00 a tenant has a key. At 9:10 an import is refused that would have revoked it, and at 9:20 the tenant is suspended.
// Restored to 9:00, the tenant has its key, and the very hold that began at 9:20. A cell that has resumed it since has ended that hold.

// Withdrawals is what a later state of a cluster knows, and its restored state lacks. The zero value has nothing.
type Withdrawals struct {
	// records are sorted by their tenants.
	records []laterRecord
	// keys has the later versions of the restored keys that have changed.
	keys map[string]tenancy.KeyRecord
	// revoked has the keys that have ended, also those of other cells.
	revoked map[tenancy.Route]command.Revocation
	// deleted has the tenants that this cluster has deleted, and deletions those that other cells have.
	deleted   []tenancy.ID
	deletions []command.Publication
	// validated has the later versions of the keys that HiveHub's gateway names; nil for one that has ended.
	validated map[string]*hivehub.ValidatedKey
}

// laterRecord is a tenant's record in the later state.
type laterRecord struct {
	tenancy.Record
	// served says that the later state has the tenant itself, so that its account counts too.
	served bool
	// resumed says that an operator has resumed the tenant, although HiveHub has not.
	resumed bool
	// endedByHub says that HiveHub has suspended or deleted the tenant's user, and has had the last word.
	endedByHub bool
	// newNames and newKeys are those that it has got since the restored state.
	newNames []tenancy.Fact
	newKeys  []tenancy.Route
}

// WithdrawnBy compares this state with a later one of the same history.
func (o *Offline) WithdrawnBy(later *LaterState) (w Withdrawals, err error) {
	ids, err := later.recordedTenants()
	if err != nil {
		return w, err
	}
	if w.revoked, err = later.Directory().allRevocations(); err != nil {
		return w, err
	}
	err = later.Directory().Scan(0, func(p *Placement) bool {
		if p.Deleted() {
			w.deletions = append(w.deletions, p.Publication)
		}
		return true
	})
	if err != nil {
		return w, err
	}
	w.compareValidatedKeys(o.published.Load().hub.polls, later.published.Load().hub.polls)
	failure, err := consult(o.Directory(), func(restored *roster) error {
		_, err := consult(later.Directory(), func(now *roster) bool {
			records := make(map[tenancy.ID]*tenancy.Record, len(ids))
			for _, id := range ids {
				records[id] = new(later.record(now, id))
			}
			for _, id := range ids {
				takeBackFromHeirs(restored, now, records, id)
			}
			for _, id := range ids {
				w.compareTenant(restored, now, *records[id], later.isElsewhere(now, id))
			}
			w.dropKnownDeletions(restored)
			w.compareKeys(restored, now)
			return true
		})
		return err
	})
	return w, cmp.Or(failure, err)
}

// recordedTenants returns the tenants that the cluster has served, or of which it knows a record, a status or a name, in their order.
func (l *LaterState) recordedTenants() (ids []tenancy.ID, err error) {
	d := l.Directory()
	ids = slices.SortedFunc(maps.Keys(l.witnessed), tenancy.ID.Compare)
	for _, t := range d.machine.Registry().tenants.Values() {
		if t.phase().Owns() && (!t.dropped() || tenancy.IdentityOf(t.account) != "") {
			ids = append(ids, t.account.ID)
		}
	}
	for _, prefix := range []string{recordPrefix, statusPrefix, factsPrefix} {
		err = cmp.Or(err, d.scanPrefix(store.Directory, prefix, nil, func(number, _ []byte) error {
			ids = append(ids, tenancy.IDFromNumber(binary.BigEndian.Uint64(number)))
			return nil
		}))
	}
	slices.SortFunc(ids, tenancy.ID.Compare)
	return slices.Compact(ids), err
}

// allRevocations returns the revocations of the directory, the tombstones, and the ends of the keys that still have a record.
func (d Directory) allRevocations() (map[tenancy.Route]command.Revocation, error) {
	listed, badList := d.Revocations(tenancy.Route{}, math.MaxInt)
	buried, _, badTombstones := d.Tombstones(TombstoneCursor{}, math.MaxInt)
	for _, key := range d.machine.Registry().Keys() {
		if key.RevokedAtMs != 0 {
			listed = append(listed, RevocationOf(&key))
		}
	}
	all := map[tenancy.Route]command.Revocation{}
	for _, r := range slices.Concat(listed, buried) {
		if !all[r.Key].Final {
			all[r.Key] = r
		}
	}
	return all, cmp.Or(badList, badTombstones)
}

func (w *Withdrawals) compareTenant(restored, later *roster, record tenancy.Record, isElsewhere bool) {
	id := record.Tenant
	before := restored.record(id)
	now := laterRecord{Record: record}
	now.endedByHub = now.Held(tenancy.FactHubSuspension)
	if t, known := later.tenants.Get(id.Number()); known && t.phase().Owns() && !isElsewhere {
		hubStatus := later.hubStatus(t.account)
		userEnded := hubStatus != "" && hubStatus != tenancy.StatusActive
		active := t.account.Status == tenancy.StatusActive
		now.served = !t.dropped()
		now.resumed = userEnded && active
		now.endedByHub = userEnded && !active
		if t.dropped() && hubStatus != tenancy.StatusDeleted && restored.hasData(id) { // a deleted user's data goes when its retention ends
			w.deleted = append(w.deleted, id)
		}
	}
	for i, fact := range now.Facts {
		known, _ := before.Find(fact.Kind, fact.ID)
		switch {
		case fact.Kind == tenancy.FactName && fact.AtMs > known.AtMs:
			now.newNames = append(now.newNames, fact)
		case fact.Kind == tenancy.FactSuspension && fact.IsStamp() && fact.AtMs <= 1 && !before.Held(fact.Kind): // no release before 0.23.0 has dated it
			now.Facts[i].AtMs = later.nowMs
		}
	}
	now.newKeys = slices.DeleteFunc(slices.Clone(now.Keys), func(key tenancy.Route) bool {
		_, known := slices.BinarySearchFunc(before.Keys, key, tenancy.CompareRoutes)
		return known
	})
	if !before.Merged(now.Record).Equal(before) || now.resumed || now.endedByHub {
		w.records = append(w.records, now)
	}
}

func (w *Withdrawals) dropKnownDeletions(restored *roster) {
	w.deletions = slices.DeleteFunc(w.deletions, func(news command.Publication) bool {
		known := restored.placement(news.Tenant)
		return known.Deleted() && known.Epoch >= news.Epoch
	})
}

// compareKeys finds the later versions of the restored keys, and leaves out the revocations that are not new.
func (w *Withdrawals) compareKeys(restored, later *roster) {
	w.keys = map[string]tenancy.KeyRecord{}
	for _, key := range restored.Keys() {
		route := tenancy.RouteOfKey(key.ID)
		now, kept := later.keys.Get(key.ID)
		record, _ := w.record(key.Tenant)
		switch t, known := later.tenants.Get(key.Tenant.Number()); {
		case kept && now.RevokedAtMs == key.RevokedAtMs && now.AuthVersion == key.AuthVersion:
			if revocation, ended := w.revoked[route]; ended && revocation == RevocationOf(&key) && key.RevokedAtMs != 0 {
				delete(w.revoked, route)
			}
		case kept:
			w.keys[key.ID] = *now
		case key.Tenant.IsZero() || known && t.phase().Owns() && !t.dropped(): // only an ended key has no record where its tenant is served
			w.revoked[route] = command.Revocation{Key: route, Final: true, ExpiresAtMs: key.ExpiresAtMs}
		}
		if _, ended := w.revoked[route]; ended && w.keys[key.ID].RevokedAtMs == 0 { // another cell may have reported its rotation
			reported := record.UnrevokedKeys()
			if at := slices.IndexFunc(reported, func(other tenancy.KeyRecord) bool { return other.ID == key.ID }); at >= 0 {
				w.keys[key.ID] = reported[at]
			}
		}
	}
}

func (w *Withdrawals) compareValidatedKeys(restored, later pollState) {
	w.validated = map[string]*hivehub.ValidatedKey{}
	for _, key := range restored.keys.Values() {
		w.validated[key.ID], _ = later.keys.Get(key.ID)
	}
}

// record returns the later record of a tenant, if that has anything new.
func (w *Withdrawals) record(id tenancy.ID) (laterRecord, bool) {
	at, found := slices.BinarySearchFunc(w.records, id, func(r laterRecord, id tenancy.ID) int { return r.Tenant.Compare(id) })
	if !found {
		return laterRecord{}, false
	}
	return w.records[at], true
}

// Key returns a key of the restored state after its later rotation or revocation. A rotation whose grace period is not known has none left.
func (w *Withdrawals) Key(key tenancy.KeyRecord, nowMs int64) tenancy.KeyRecord {
	later := w.keys[key.ID]
	switch revocation, ended := w.revoked[tenancy.RouteOfKey(key.ID)]; {
	case !ended || revokedForGood(&key):
	case revocation.Final:
		return key.Revoked(nowMs)
	case key.RevokedAtMs != 0:
	case later.GraceUntilMs != 0:
		return key.Rotated(later.RevokedAtMs, later.GraceUntilMs-later.RevokedAtMs)
	default: // to revoke it would also end its grace period in the cell that has rotated it
		return key.Rotated(nowMs-1, 1)
	}
	return key
}

// LaterRevoked returns the keys that a tenant has got after the restored state, and that have ended.
func (w *Withdrawals) LaterRevoked(id tenancy.ID) []tenancy.Route {
	record, _ := w.record(id)
	return slices.DeleteFunc(slices.Clone(record.newKeys), func(key tenancy.Route) bool { _, ended := w.revoked[key]; return !ended })
}

// LastHolds returns the suspensions of a tenant that last in the later state. It returns false if that knows nothing new of the tenant.
func (w *Withdrawals) LastHolds(id tenancy.ID) ([]tenancy.Fact, bool) {
	record, known := w.record(id)
	return record.Holds(), known
}
