package fsm

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// Withdrawals has what an archive shows after the moment of a restore, and the restore must not undo: revocations, deletions,
// suspensions, and names that have passed to other tenants. That includes what other cells have reported, since they may be lost too.
type Withdrawals struct {
	// revoked has the keys that have ended. renewed has the tenants whose import has ended all keys.
	revoked map[tenancy.Route]command.Revocation
	renewed []tenancy.ID
	// laterKeys has the keys that were created or have arrived after the moment, and graces the grace periods that have begun since.
	laterKeys map[string]tenancy.KeyRecord
	graces    map[string]gracePeriod
	// deleted has the tenants that this cluster has deleted, and deletions the last deletion of each tenant that a cell has published.
	deleted   []tenancy.ID
	deletions map[tenancy.ID]command.Publication
	records   map[tenancy.ID]laterRecord

	// granted has the last name that each tenant has taken in another cell since beganMs, the time of the first noted command. The home
	// has given it a turn, which the log does not show.
	granted map[tenancy.ID]tenancy.Fact
	beganMs int64

	names []nameChange // in the order of the log. A new tenant has no id, and a deleted one no name
	// statuses has the operator's suspensions and resumptions, and userEnded HiveHub's last suspension or deletion of each user.
	// userActive has the first time after that at which HiveHub reported the user as active. All count positions in noted commands.
	statuses              []statusChange
	userEnded, userActive map[string]int
	noted                 int
	hub                   hubVerdicts
}

// gracePeriod is the time for which a rotated key still works.
type gracePeriod struct{ fromMs, lengthMs int64 }

// laterRecord is what new keys, imports and other cells have added to a tenant's record. position is that of its last new hold.
type laterRecord struct {
	tenancy.Record
	position int
}

// after returns the record, given the operator's last change of the tenant's status. A later resumption ends its holds.
func (r laterRecord) after(last statusChange) tenancy.Record {
	if last.status == tenancy.StatusActive && last.position > r.position {
		r.End(tenancy.FactSuspension)
		r.End(tenancy.FactHubSuspension)
	}
	return r.Record
}

// statusChange is from the log, which has refused commands too.
type statusChange struct {
	tenant   tenancy.ID
	status   tenancy.AccountStatus
	position int
	header   command.Header
	rename   int  // the index in names of the command's new name; -1 for none
	resets   bool // a change of the plan may have refused the command
}

// nameOutcome is what the log tells of a command that asks for a name.
type nameOutcome uint8

const (
	nameGranted nameOutcome = iota
	nameRefused
	nameInDoubt
)

type nameChange struct {
	Tenant tenancy.ID
	Name   string
}

// Note takes the next command after the moment. The log has refused commands too.
func (w *Withdrawals) Note(c command.Command) {
	if w.noted++; w.revoked == nil {
		w.revoked, w.beganMs = map[tenancy.Route]command.Revocation{}, c.Head().TimeMs
		w.deletions, w.records = map[tenancy.ID]command.Publication{}, map[tenancy.ID]laterRecord{}
		w.laterKeys, w.graces = map[string]tenancy.KeyRecord{}, map[string]gracePeriod{}
		w.userEnded, w.userActive, w.granted = map[string]int{}, map[string]int{}, map[tenancy.ID]tenancy.Fact{}
	}
	w.revokeKeys(w.hub.note(c)...)
	switch c := c.(type) {
	case *command.RevokeKey:
		w.revokeKeys(c.KeyID)
	case *command.AddTombstone:
		w.revoke(command.Revocation{Key: c.Key, Final: true})
	case *command.CreateKey:
		w.noteKeys(c.Record)
		if c.Rotation != nil {
			w.noteRotation(c.Rotation.KeyID, gracePeriod{c.TimeMs, c.Rotation.GraceMs})
		}
	case *command.AddArrivingRecords:
		w.noteKeys(c.Keys...)
	case *command.DeleteTenant:
		w.deleted, w.names = append(w.deleted, c.Tenant), append(w.names, nameChange{Tenant: c.Tenant})
	case *command.CreateTenant:
		w.names = append(w.names, nameChange{Name: c.Name})
	case *command.AdoptTenant:
		w.names = append(w.names, nameChange{Name: c.Account.Name})
	case *command.AdmitTenant:
		w.noteImport(&c.Admission)
	case *command.FinishImport:
		if c.Admitted != nil {
			w.noteImport(c.Admitted)
		}
	case *command.UpdateTenant:
		w.names = append(w.names, nameChange{c.Account.ID, c.Account.Name})
	case *command.ChangeTenant:
		position := -1
		if c.Name != nil {
			position, w.names = len(w.names), append(w.names, nameChange{c.Tenant, *c.Name})
		}
		if c.Status != nil {
			w.statuses = append(w.statuses, statusChange{c.Tenant, *c.Status, w.noted, c.Header, position, c.Reset != nil})
		}
	case *command.HubChange:
		w.noteHubChange(c)
	case *command.PublishTenants:
		w.notePublications(c)
	case *command.MergeRecords:
		for _, news := range c.Records {
			if name, named := news.Name(); named && c.Current && name.AtMs >= w.beganMs {
				w.granted[news.Tenant] = name
			}
			w.merge(news)
		}
	}
}

func (w *Withdrawals) revoke(r command.Revocation) {
	if !w.revoked[r.Key].Final {
		w.revoked[r.Key] = r
	}
}

func (w *Withdrawals) revokeKeys(ids ...string) {
	for _, id := range ids {
		w.endKey(id, gracePeriod{})
	}
}

func (w *Withdrawals) merge(news tenancy.Record) {
	later := w.records[news.Tenant]
	before := later.Holds()
	later.Tenant, later.Record = news.Tenant, news.Merged(later.Record)
	if slices.ContainsFunc(later.Holds(), func(hold tenancy.Fact) bool { return !slices.Contains(before, hold) }) {
		later.position = w.noted
	}
	w.records[news.Tenant] = later
}

// noteKeys takes keys that the restored state lacks. An export may have them.
func (w *Withdrawals) noteKeys(keys ...tenancy.KeyRecord) {
	for _, key := range keys {
		later := w.records[key.Tenant]
		later.Tenant = key.Tenant
		if isLasting(&key) {
			later.Keys, later.Facts = append(later.Keys, tenancy.RouteOfKey(key.ID)), append(later.Facts, tenancy.KeyFact(&key))
		}
		w.records[key.Tenant], w.laterKeys[key.ID] = later, key
		if key.RevokedAtMs != 0 {
			w.endKey(key.ID, gracePeriod{key.RevokedAtMs, key.GraceUntilMs - key.RevokedAtMs})
		}
	}
}

// noteRotation ends a key with a grace period. A later key also gets that in its tenant's record, from which it is restored.
func (w *Withdrawals) noteRotation(id string, grace gracePeriod) {
	if key, later := w.laterKeys[id]; later {
		w.noteKeys(key.Rotated(grace.fromMs, grace.lengthMs))
	} else {
		w.endKey(id, grace)
	}
}

// endKey notes the end of a key. As in Apply, a second rotation does not prolong the grace period.
func (w *Withdrawals) endKey(id string, grace gracePeriod) {
	if _, rotated := w.graces[id]; !rotated && grace.lengthMs > 0 {
		w.graces[id] = grace
	}
	w.revoke(command.Revocation{Key: tenancy.RouteOfKey(id), Final: grace.lengthMs <= 0, ExpiresAtMs: w.laterKeys[id].ExpiresAtMs})
}

// WithoutOthersKeys removes from a command after the moment the keys that Apply has left to another tenant of the restored state. Only
// imports of earlier releases have given a file's keys to another identity.
func (d Directory) WithoutOthersKeys(c command.Command) error {
	admit, is := c.(*command.AdmitTenant)
	if !is {
		return nil
	}
	_, err := consult(d, func(r *roster) bool {
		isOthers := func(holder tenancy.ID) bool { return !holder.IsZero() && holder != admit.Account.ID }
		admit.Keys = slices.DeleteFunc(admit.Keys, func(key tenancy.KeyRecord) bool { return revokedForGood(&key) && isOthers(r.keyHolder(key.ID)) })
		admit.Ended = slices.DeleteFunc(admit.Ended, func(key tenancy.Route) bool { return isOthers(r.routeHolder(key)) })
		return true
	})
	return err
}

func (w *Withdrawals) noteImport(a *command.Admission) {
	id := a.Account.ID
	w.names = append(w.names, nameChange{Name: a.Account.Name})
	w.merge(tenancy.Record{Tenant: id, Identity: tenancy.IdentityOf(&a.Account), Facts: a.Facts})
	if a.EndsKeys {
		w.renewed = append(w.renewed, id)
		for _, route := range slices.Concat(a.Ended, w.records[id].Keys) {
			if !slices.ContainsFunc(a.Keys, func(key tenancy.KeyRecord) bool { return tenancy.RouteOfKey(key.ID) == route }) {
				w.revoke(command.Revocation{Key: route, Final: true})
			}
		}
	}
	for _, key := range a.Keys {
		key.Tenant = id // the command has that of the file
		w.noteKeys(key)
	}
}

func (w *Withdrawals) noteHubChange(c *command.HubChange) {
	for _, row := range c.Change.Users {
		if row.Status == tenancy.StatusSuspended || row.Status == tenancy.StatusDeleted {
			w.userEnded[row.UserID] = w.noted
			delete(w.userActive, row.UserID)
		} else if row.Status == tenancy.StatusActive && w.userActive[row.UserID] == 0 {
			w.userActive[row.UserID] = w.noted
		}
	}
	for _, row := range c.Change.Keys {
		if row.RevokedAtMs != 0 {
			w.revokeKeys(row.KeyID)
		}
	}
}

func (w *Withdrawals) notePublications(c *command.PublishTenants) {
	for i, news := range c.Publications {
		if p := (Placement{Publication: news}); p.Deleted() && news.Epoch >= w.deletions[news.Tenant].Epoch {
			w.deletions[news.Tenant] = news
		}
		if c.Facts != nil && i < len(c.Facts.Tenants) {
			for _, revocation := range c.Facts.Tenants[i].Revoked {
				w.revoke(revocation)
			}
		}
	}
}

// followNames returns the tenants of a restored state whose names have since gone to others, each with its newest name, and the outcome
// of each element of names. OAuth tokens and commands find a tenant by its name, so the old one would show its data to another customer.
//
// The log does not have the ids of new tenants. So a name that a new tenant has had may or may not have become free again, and a
// tenant that has asked for it gets its Unnamed name.
func (w *Withdrawals) followNames(restored *Registry) (list []nameChange, outcomes []nameOutcome) {
	outcomes = make([]nameOutcome, len(w.names))
	holders, names, displaced := map[string]tenancy.ID{}, map[tenancy.ID]string{}, map[tenancy.ID]bool{}
	for _, account := range restored.Tenants() {
		holders[account.Name], names[account.ID] = account.ID, account.Name
	}
	for i, change := range w.names {
		holder, taken := holders[change.Name]
		switch {
		case holder.IsZero() && taken:
			outcomes[i] = nameInDoubt
		case holder.IsZero():
		case holder != change.Tenant:
			outcomes[i] = nameRefused
			continue
		default: // no change
			continue
		}
		if former, had := restored.AccountNamed(change.Name); had && former.ID != change.Tenant {
			displaced[former.ID] = true
		}
		before, known := names[change.Tenant]
		if known {
			delete(holders, before)
		}
		switch {
		case change.Name == "":
			delete(names, change.Tenant)
		case !known:
			holders[change.Name] = tenancy.ID{}
		case taken:
			names[change.Tenant] = Unnamed(change.Tenant, change.Name)
		default:
			holders[change.Name], names[change.Tenant] = change.Tenant, change.Name
		}
	}
	for _, id := range slices.SortedFunc(maps.Keys(displaced), tenancy.ID.Compare) {
		if name, exists := names[id]; exists {
			list = append(list, nameChange{id, name})
		}
	}
	return list, outcomes
}

// Key returns a key of the restored state after its later rotation or revocation. One that another cell has reported as rotated keeps
// its grace period only if the state has that.
func (w *Withdrawals) Key(key tenancy.KeyRecord, nowMs int64) tenancy.KeyRecord {
	if grace, rotated := w.graces[key.ID]; rotated && key.RevokedAtMs == 0 {
		key = key.Rotated(grace.fromMs, grace.lengthMs)
	}
	revocation, revoked := w.revoked[tenancy.RouteOfKey(key.ID)]
	if ends := revoked && (revocation.Final || key.RevokedAtMs == 0) || slices.Contains(w.renewed, key.Tenant); ends && !revokedForGood(&key) {
		return key.Revoked(nowMs)
	}
	return key
}

// LaterRevoked returns the keys that a tenant has got after the restored state, and that have ended.
func (w *Withdrawals) LaterRevoked(id tenancy.ID) []tenancy.Route {
	return slices.DeleteFunc(slices.Clone(w.records[id].Keys), func(key tenancy.Route) bool { _, ended := w.revoked[key]; return !ended })
}

// LastHolds returns the suspensions of a tenant that have begun after a restored state, and last: the operator's latest one, and those
// that imports and other cells have brought. changed says that the operator has suspended or resumed the tenant, so that the state's own do not count. Of
// commands that may have been refused, only suspensions count. If HiveHub has had the last word, it has it again when its changes are read.
func (w *Withdrawals) LastHolds(restored *Registry, id tenancy.ID) (holds []tenancy.Fact, changed bool) {
	change, changed := w.lastChanges(restored)[id]
	holds = w.records[id].after(change).Holds()
	switch {
	case change.status != tenancy.StatusSuspended:
		return holds, changed
	case restored.level < command.LevelIdentities:
		residence, _ := restored.Residence(id)
		return append(holds, tenancy.Fact{Kind: tenancy.FactSuspension, Epoch: residence.Epoch, AtMs: change.header.TimeMs}), true
	}
	return append(holds, holdOf(tenancy.FactSuspension, &change.header)), true
}

// lastChanges returns the last suspension or resumption of all tenants, also those that the state lacks.
func (w *Withdrawals) lastChanges(restored *Registry) map[tenancy.ID]statusChange {
	_, outcomes := w.followNames(restored)
	last := map[tenancy.ID]statusChange{}
	for _, change := range w.statuses {
		result := nameGranted
		if change.rename >= 0 {
			result = outcomes[change.rename]
		}
		account, exists := restored.Account(change.tenant)
		if exists && change.position < w.userEnded[account.UserID] || result == nameRefused {
			continue
		}
		if change.status == tenancy.StatusSuspended || result == nameGranted && !change.resets {
			last[change.tenant] = change
		}
	}
	return last
}

// withdraw repeats the withdrawals in a fork, which has command.LevelIdentities if there are any.
func (b *clusterBatch) withdraw(w *Withdrawals) {
	restored := b.committed.Registry()
	changes := w.lastChanges(restored)
	w.hub.repeatUsers(b.tenants.hub)
	b.repeatRevocations(w)
	b.repeatDeletions(w)
	b.repeatStatuses(w, changes)
	renames, outcomes := w.followNames(restored)
	for i, change := range w.names {
		if own, _ := restored.Account(change.Tenant); change.Name != "" && outcomes[i] != nameRefused && (own == nil || own.Name != change.Name) {
			b.records.System().Set(store.Directory, laterNameSuffix(change.Name), []byte{systemRecordFormat})
		}
	}
	for _, r := range renames { // first all give up their names, since they may have swapped them
		b.tenants.change(&command.ChangeTenant{Tenant: r.Tenant, Name: new(Unnamed(r.Tenant, r.Name))})
	}
	for _, r := range renames {
		b.tenants.change(&command.ChangeTenant{Tenant: r.Tenant, Name: &r.Name})
	}
	if b.state.cells.Self <= tenancy.HomeCell {
		b.repeatGrants(w)
	}
	affected := slices.SortedFunc(maps.Keys(w.records), tenancy.ID.Compare)
	for _, id := range affected {
		b.putRecord(b.readRecord(id).Merged(w.records[id].after(changes[id])))
		for _, fact := range w.records[id].Facts {
			if number, named := b.state.names.Get(fact.Name); named && fact.Kind == tenancy.FactName {
				affected = append(affected, tenancy.IDFromNumber(number))
			}
		}
	}
	for _, id := range affected {
		b.keepVerdict(id)
		b.tenants.settle(id)
		b.keys.regainKeys(id)
	}
	w.hub.repeatKeys(b.tenants.hub)
}

// repeatGrants gives turns to the names that tenants have taken in other cells since the moment, in their order. Without one, such a name
// would lose to every former holder, and for good, although the tenant's cell knows better.
func (b *clusterBatch) repeatGrants(w *Withdrawals) {
	ids := slices.SortedFunc(maps.Keys(w.granted), func(x, y tenancy.ID) int {
		return cmp.Or(cmp.Compare(w.granted[x].AtMs, w.granted[y].AtMs), x.Compare(y))
	})
	for _, id := range ids {
		before := b.readRecord(id)
		known, _ := before.Named(w.granted[id].Name)
		record := before.Merged(w.records[id].Record)
		if last, _ := record.Name(); last == w.granted[id] && last.Turn < tenancy.FirstTurn && known.AtMs < last.AtMs {
			b.grantName(&record)
			name, _ := record.Name()
			b.putRecord(tenancy.Record{Tenant: id, Identity: record.Identity, Facts: []tenancy.Fact{name}})
		}
	}
}

func (b *clusterBatch) repeatRevocations(w *Withdrawals) {
	for _, id := range slices.Sorted(maps.Keys(w.graces)) { // a record may have a key that is otherwise unknown, and would restore it without an end
		_, restored := b.state.keys.Get(id)
		if _, later := w.laterKeys[id]; !restored && !later {
			w.revokeKeys(id)
		}
	}
	revocations := slices.SortedFunc(maps.Values(w.revoked), func(a, b command.Revocation) int { return tenancy.CompareRoutes(a.Key, b.Key) })
	for _, id := range w.renewed {
		for _, route := range b.readRecord(id).Keys {
			revocations = append(revocations, command.Revocation{Key: route, Final: true})
		}
	}
	for _, key := range b.state.registry().Keys() {
		switch later := w.Key(key, b.state.clock.logTimeMs); {
		case later.AuthVersion == key.AuthVersion:
		case revokedForGood(&later):
			b.keys.revoke(&command.RevokeKey{KeyID: key.ID}) // a derived key may have gone with its parent
		default:
			b.must(b.keys.set(&later))
		}
	}
	for _, r := range revocations {
		if b.state.cells.Self <= tenancy.HomeCell {
			(&directoryBatch{b.batchContext}).addRevocation(r)
		} else {
			b.keys.keepRevocation(r)
		}
	}
}

// repeatDeletions also deletes the tenants that have left the home after the moment, and were deleted in another cell.
func (b *clusterBatch) repeatDeletions(w *Withdrawals) {
	for _, id := range w.deleted {
		b.tenants.delete(&command.DeleteTenant{Tenant: id})
	}
	for _, id := range slices.SortedFunc(maps.Keys(w.deletions), tenancy.ID.Compare) {
		news := w.deletions[id]
		if t, exists := b.tenants.find(id); exists && t.phase().Owns() && t.residenceOrZero().Epoch < news.Epoch {
			b.tenants.drop(t)
		}
		if b.state.cells.Self == tenancy.HomeCell {
			(&directoryBatch{b.batchContext}).publishTenant(&news, &command.TenantFacts{})
		}
	}
}

// repeatStatuses repeats the last suspension or resumption of each tenant. The record keeps it for one that the state lacks.
func (b *clusterBatch) repeatStatuses(w *Withdrawals, changes map[tenancy.ID]statusChange) {
	for _, change := range w.statuses { // a file may have a suspension that was both begun and ended after the state
		if last := changes[change.tenant]; change.status == tenancy.StatusSuspended && last.status == tenancy.StatusActive && change.position < last.position {
			hold := holdOf(tenancy.FactSuspension, &change.header)
			hold.Ended = true
			stamp := tenancy.Fact{Kind: tenancy.FactSuspension, AtMs: last.header.TimeMs, Ended: true}
			b.putRecord(tenancy.Record{Tenant: change.tenant, Facts: []tenancy.Fact{hold, stamp}})
		}
	}
	for _, id := range slices.SortedFunc(maps.Keys(changes), tenancy.ID.Compare) {
		change := changes[id]
		c := &command.ChangeTenant{Header: change.header, Tenant: id, Status: &change.status}
		b.tenants.change(c)
		if t, exists := b.tenants.find(id); !exists {
			b.tenants.recordChange(b.readRecord(id), c, &tenancy.Account{})
		} else if resumed := w.userActive[t.account.UserID]; resumed != 0 && resumed < change.position {
			b.cells.stamp(id, tenancy.StatusActive, 0, true) // so the hub's resumption, which is read again, does not undo it
			b.tenants.recordChange(b.readRecord(id), c, &tenancy.Account{Name: t.account.Name})
		}
	}
	for _, user := range slices.Sorted(maps.Keys(w.userEnded)) { // until the hub is read again, which decides
		id := b.state.registry().TenantOfUser(user)
		if w.userActive[user] == 0 && changes[id].status != tenancy.StatusActive {
			b.cells.suspendUser(id)
		}
	}
}
