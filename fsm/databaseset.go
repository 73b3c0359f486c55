package fsm

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// A database is live unless it belongs to a DatabaseSet. Only live databases have a name that resolves, and only they
// count as usage. Everything that works by number (loading, digests, the scrub, repair, snapshots) treats all alike.

// DatabaseSet is a group of databases that their tenant does not see: those that a restore in place prepares, or those
// that a swap has replaced. It is immutable.
type DatabaseSet struct {
	// ID comes from the counter of the tenant's database numbers, so it is never reused.
	ID uint32
	// Only is the name of the one database that the set replaces, or "" if it replaces all of them. A retained set has
	// no members if that database did not exist.
	Only string
	// ReplacedBy is the id of the set whose swap retained this one, or 0 for a prepared set.
	ReplacedBy uint32
	// AsOfMs is the moment whose data the set holds, and ExpiresAtMs the log time at which it is deleted.
	AsOfMs, ExpiresAtMs int64
	// Members are ordered by number.
	Members []SetMember
	// Copy marks the set of a tenant's own copy (copies.go). It has one member.
	Copy bool `msgpack:"-"`
}

// SetMember is a database of a set.
type SetMember struct {
	Number tenancy.DatabaseID
	// Digest and Bytes are those of the backup that a prepared database is filled from. They are zero in a retained set.
	Digest graph.Digest
	Bytes  uint64
}

// Retained reports whether the set holds databases that were live once.
func (s *DatabaseSet) Retained() bool { return s.ReplacedBy != 0 }

// sinceMs returns the time from which the set's expiry counts.
func (s *DatabaseSet) sinceMs() int64 {
	if s.Retained() {
		return s.AsOfMs
	}
	return s.ExpiresAtMs - PreparedLifeMs
}

func (s *DatabaseSet) member(number tenancy.DatabaseID) *SetMember {
	at, found := slices.BinarySearchFunc(s.Members, number, func(m SetMember, n tenancy.DatabaseID) int {
		return cmp.Compare(m.Number, n)
	})
	if !found {
		return nil
	}
	return &s.Members[at]
}

// replaces reports whether a swap of the set takes the place of a live database.
func (s *DatabaseSet) replaces(d *database) bool { return s.Only == "" || s.Only == d.Name }

// restores is what restores in place have left in a tenant. It is immutable, and stored as one record.
type restores struct {
	sets []DatabaseSet // ordered by id
	// swaps has an entry for each live database that a swap brought in.
	swaps []swapMark
}

// swapMark is the log index at which a database became live.
type swapMark struct {
	number tenancy.DatabaseID
	index  uint64
}

func (t *tenant) sets() []DatabaseSet {
	if t.restores == nil {
		return nil
	}
	return t.restores.sets
}

func (t *tenant) swaps() []swapMark {
	if t.restores == nil {
		return nil
	}
	return t.restores.swaps
}

// findSet returns the tenant's first set that matches, or nil.
func (t *tenant) findSet(match func(*DatabaseSet) bool) *DatabaseSet {
	sets := t.sets()
	for i := range sets {
		if match(&sets[i]) {
			return &sets[i]
		}
	}
	return nil
}

// preparedSet returns the tenant's one prepared set, or nil.
func (t *tenant) preparedSet() *DatabaseSet {
	return t.findSet(func(s *DatabaseSet) bool { return !s.Retained() })
}

// restoreSets counts the sets that restores have made, as opposed to copies.
func (t *tenant) restoreSets() (count int) {
	for _, s := range t.sets() {
		if !s.Copy {
			count++
		}
	}
	return count
}

func (t *tenant) setByID(id uint32) *DatabaseSet {
	return t.findSet(func(s *DatabaseSet) bool { return s.ID == id })
}

// setOf returns the set that a database belongs to, or nil if it is live or unknown.
func (t *tenant) setOf(number tenancy.DatabaseID) *DatabaseSet {
	return t.findSet(func(s *DatabaseSet) bool { return s.member(number) != nil })
}

func (t *tenant) isLive(d *database) bool { return t.setOf(d.Number) == nil }

func (t *tenant) isRetained(number tenancy.DatabaseID) bool {
	s := t.setOf(number)
	return s != nil && s.Retained()
}

func (t *tenant) isPrepared(number tenancy.DatabaseID) bool {
	s := t.setOf(number)
	return s != nil && !s.Retained()
}

// membersOf returns the databases of a set.
func (t *tenant) membersOf(s *DatabaseSet) (list []*database) {
	for _, d := range t.databases {
		if s.member(d.Number) != nil {
			list = append(list, d)
		}
	}
	return list
}

// replacedBy returns the live databases whose place a set would take.
func (t *tenant) replacedBy(s *DatabaseSet) (list []*database) {
	for _, d := range t.databases {
		if s.replaces(d) && t.isLive(d) {
			list = append(list, d)
		}
	}
	return list
}

// DatabaseSets returns a tenant's prepared and retained sets, oldest first. The result must not be modified.
func (r *Registry) DatabaseSets(id tenancy.ID) []DatabaseSet {
	t, ok := r.tenant(id)
	if !ok {
		return nil
	}
	return t.sets()
}

// DatabaseAt describes a database by number, whether it is live or belongs to a set.
func (r *Registry) DatabaseAt(p Place) (Database, bool) {
	d := r.find(place{p.Tenant, p.Database})
	if d == nil {
		return Database{}, false
	}
	return d.Database, true
}

// Retained reports whether a restore has replaced a database. It can still be read, but not written.
func (r *Registry) Retained(p Place) bool {
	t, ok := r.tenant(p.Tenant)
	return ok && t.isRetained(p.Database)
}

// SwappedAt returns the log index of the swap that made a database live, or 0 if there was none.
func (r *Registry) SwappedAt(p Place) uint64 {
	if t, ok := r.tenant(p.Tenant); ok {
		for _, mark := range t.swaps() {
			if mark.number == p.Database {
				return mark.index
			}
		}
	}
	return 0
}

// Restored reports whether a name stands for a database that a swap has made live.
func (r *Registry) Restored(id tenancy.ID, name string) bool {
	d, ok := r.Database(id, name)
	return ok && r.SwappedAt(Place{id, d.Number}) != 0
}

// restoresSuffix is the suffix of a tenant's restores record among the records of its databases. It sorts before them,
// so a reader of a dump knows which databases are live when it meets them.
func restoresSuffix(id tenancy.ID) []byte { return append(tenantSuffix(id), 0) }

// maxStoredItems bounds the lists of a restores record. A tenant cannot have more databases.
const maxStoredItems = 1<<31 - 1

const restoresFields = 2

func (r *restores) fields(f *fields.Codec) {
	fields.List(f, &r.sets, maxStoredItems, func(f *fields.Codec, s *DatabaseSet) {
		f.Uint32(&s.ID)
		fields.Text(f, &s.Only, tenancy.MaxDatabaseName)
		f.Uint32(&s.ReplacedBy)
		f.Int(&s.AsOfMs)
		f.Int(&s.ExpiresAtMs)
		fields.List(f, &s.Members, maxStoredItems, func(f *fields.Codec, m *SetMember) {
			f.Uint32((*uint32)(&m.Number))
			f.Fixed(m.Digest[:])
			f.Uint(&m.Bytes)
		})
	})
	fields.List(f, &r.swaps, maxStoredItems, func(f *fields.Codec, m *swapMark) {
		f.Uint32((*uint32)(&m.number))
		f.Uint(&m.index)
	})
}

// markedFields encodes a record in which some set belongs to a copy: fields, and then the mark of each set.
func (r *restores) markedFields(f *fields.Codec) {
	r.fields(f)
	marks := make([]bool, len(r.sets))
	for i := range marks {
		marks[i] = r.sets[i].Copy
	}
	fields.List(f, &marks, len(r.sets), (*fields.Codec).Bool)
	if f.Reading() {
		for i, mark := range marks {
			r.sets[i].Copy = mark
		}
	}
}

func (r *restores) encode() []byte {
	if slices.ContainsFunc(r.sets, func(s DatabaseSet) bool { return s.Copy }) {
		return encodeSystemRecord(restoresFields+1, r.markedFields)
	}
	return encodeSystemRecord(restoresFields, r.fields)
}

func decodeRestores(raw []byte) (*restores, error) {
	r := &restores{}
	if hasFields(raw, restoresFields+1) {
		return r, decodeSystemRecord(raw, restoresFields+1, r.markedFields)
	}
	return r, decodeSystemRecord(raw, restoresFields, r.fields)
}

// SetsOfDeletedUser is DatabaseSets for the retained data of a deleted user. It returns false for any other tenant.
func (r *Registry) SetsOfDeletedUser(id tenancy.ID) ([]DatabaseSet, bool) {
	t, ok := r.tenants.Get(id.Number())
	if !ok || !t.retained() {
		return nil, false
	}
	return t.sets(), true
}

// retained reports whether this cell keeps the tenant's data although its user was deleted.
func (t *tenant) retained() bool {
	return t.account.Status == tenancy.StatusDeleted && !t.dropped() && t.phase().Owns()
}
