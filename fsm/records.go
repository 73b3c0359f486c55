package fsm

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// Each cluster stores a tenancy.Record for its present and former tenants, and the home for all. One merge repairs them after any
// restore (docs/specs/cells.md#the-record).
//
// Invariants:
//
//   - A stored record only grows. It changes only through putRecord.
//   - A tenant from before feature level 24 needs no stored record: reading derives one (recordconversion.go).
//   - A command that changes a tenant's name or status reads the record before the account changes, and stores it afterwards.

// Prefixes of the records of kind store.Directory: a tenant's record, the ids of an identity, and the last tenant that has had a key.
const (
	recordPrefix     = "p"
	identityIDPrefix = "q"
	keyHolderPrefix  = "b"
)

func keyHolderSuffix(key tenancy.Route) []byte { return append([]byte(keyHolderPrefix), key[:]...) }

func recordCodec(r *tenancy.Record) func(*fields.Codec) {
	return func(f *fields.Codec) { command.Record(f, r) }
}

func (r *roster) storedRecord(id tenancy.ID) tenancy.Record {
	record := tenancy.Record{Tenant: id}
	raw, found, err := r.sys.Read(store.Directory, tenantKeyed(recordPrefix, id))
	r.note(err)
	if found {
		r.note(decodeSystemRecord(bytes.Clone(raw), command.RecordFields, recordCodec(&record)))
	}
	return record
}

// facts returns all that the cluster knows of a tenant, but only the stored ones of its keys.
func (r *roster) facts(id tenancy.ID) tenancy.Record {
	record := r.storedRecord(id)
	if record.Complete || id.IsZero() {
		return record
	}
	return record.Merged(r.converted(id))
}

// newestKeys bounds the keys of a tenant that become facts at one time, and so outlive the loss of its cell. As many ended keys do.
const newestKeys = 256

// record is facts with all keys, and with their endings.
func (r *roster) record(id tenancy.ID) tenancy.Record {
	var keys []*tenancy.KeyRecord
	for _, keyID := range valuesOf(r.tenantKeys, id.Number()) {
		if key, _ := r.keys.Get(keyID); !id.IsZero() && isLasting(key) {
			keys = append(keys, key)
		}
	}
	slices.SortStableFunc(keys, func(a, b *tenancy.KeyRecord) int {
		return cmp.Compare(max(b.CreatedAtMs, b.RevokedAtMs), max(a.CreatedAtMs, a.RevokedAtMs))
	})
	var news tenancy.Record
	if t, known := r.tenants.Get(id.Number()); known && t.account.UserID != "" {
		news.Facts = append(news.Facts, tenancy.CreationFact(t.account))
	}
	record := r.facts(id)
	taken := map[bool]int{}
	for _, key := range keys {
		route := tenancy.RouteOfKey(key.ID)
		ended := key.RevokedAtMs != 0
		news.Keys = append(news.Keys, route)
		taken[ended]++
		if taken[ended] > newestKeys {
			continue
		}
		if known, found := record.Find(tenancy.FactKey, route); !found || known.Epoch != key.AuthVersion || known.Ended != ended || known.Key == "" {
			news.Facts = append(news.Facts, tenancy.KeyFact(key))
		}
	}
	record = record.Merged(news)
	for i, fact := range record.Facts {
		if fact.Kind == tenancy.FactKey && !fact.Ended {
			revoked, _, err := readAnyRevocation(r.sys, fact.ID)
			r.note(err)
			record.Facts[i].Ended = revoked
		}
	}
	return record
}

// isLasting is false for derived and temporary keys, which are in no record.
func isLasting(key *tenancy.KeyRecord) bool { return key.Narrowing.Parent == "" && !key.Temporary() }

// Record returns all that this cluster knows of a tenant.
func (d Directory) Record(id tenancy.ID) (tenancy.Record, error) {
	return consult(d, func(r *roster) tenancy.Record { return r.record(id) })
}

// RevokedKeys returns the keys of a tenant whose end no key record shows, as after a restore from a file that is older than they are.
// A file must carry them, since the service that imports it may know them as working keys.
func (d Directory) RevokedKeys(id tenancy.ID) ([]tenancy.Route, error) {
	return consult(d, func(r *roster) []tenancy.Route {
		record := r.record(id)
		own := map[tenancy.Route]*tenancy.KeyRecord{}
		ended := map[tenancy.Route]bool{}
		for _, keyID := range valuesOf(r.tenantKeys, id.Number()) {
			own[tenancy.RouteOfKey(keyID)], _ = r.keys.Get(keyID)
		}
		for _, fact := range record.Facts {
			ended[fact.ID] = fact.Kind == tenancy.FactKey && fact.Ended
		}
		return slices.DeleteFunc(record.Keys, func(route tenancy.Route) bool {
			revoked, final, err := readAnyRevocation(r.sys, route)
			r.note(err)
			if key := own[route]; key != nil && key.RevokedAtMs != 0 {
				return revokedForGood(key) || !final
			}
			return !revoked && !ended[route]
		})
	})
}

// Verdict is Record with what the records of other tenants decide. At the home, all cells must have reported.
func (d Directory) Verdict(id tenancy.ID) (tenancy.Record, error) {
	return consult(d, func(r *roster) tenancy.Record { return r.verdict(id) })
}

// verdict ends a name that another tenant has taken later. From the other tenants of its identity it adds HiveHub's ended keys, and
// the holds of the later ones, which a restored home has made because it had forgotten this tenant.
func (r *roster) verdict(id tenancy.ID) tenancy.Record {
	record := r.record(id)
	if name, named := record.Name(); named && !r.stands(&record, name) {
		name.Ended = true
		record.Add(name)
	}
	for _, other := range r.storedIDs(record.Identity) {
		if other == id {
			continue
		}
		theirs := r.record(other)
		for _, hold := range operatorHolds(theirs) {
			if other.Compare(id) > 0 {
				record.Add(inheritHold(other, hold))
			}
		}
		for _, fact := range theirs.Facts {
			fact.Key = ""
			if fact.Kind == tenancy.FactKey && fact.Name != "" && fact.Ended {
				record.Add(fact)
			}
		}
	}
	return record
}

// Barred reports whether the operator has suspended the last tenant that a HiveHub user has had before another id.
func (d Directory) Barred(user string, next tenancy.ID) (bool, error) {
	return consult(d, func(r *roster) bool { return !r.suspendedBefore(user, next).IsZero() })
}

// suspendedBefore returns that tenant, or zero if it is not suspended.
func (r *roster) suspendedBefore(user string, next tenancy.ID) tenancy.ID {
	earlier := slices.DeleteFunc(r.storedIDs(tenancy.IdentityOf(&tenancy.Account{UserID: user})), func(id tenancy.ID) bool {
		return id.Compare(next) >= 0 || r.isOnlyGranted(id)
	})
	if len(earlier) == 0 || !r.facts(earlier[len(earlier)-1]).Held(tenancy.FactSuspension) {
		return tenancy.ID{}
	}
	return earlier[len(earlier)-1]
}

// Lacks reports whether merging a record would change the stored one. It returns the record without the keys that are stored already,
// which has the same effect, and keeps a log entry small however many keys the tenant has.
func (d Directory) Lacks(news tenancy.Record) (rest tenancy.Record, lacks bool, err error) {
	rest, err = consult(d, func(r *roster) tenancy.Record {
		stored := r.storedRecord(news.Tenant)
		rest := news.WithoutKeysOf(stored)
		lacks = !stored.Merged(rest).Equal(stored)
		return rest
	})
	return rest, lacks, err
}

// formerHolder returns the last tenant that has got a key, or zero.
func (r *roster) formerHolder(key tenancy.Route) tenancy.ID {
	raw, _, err := r.sys.Read(store.Directory, keyHolderSuffix(key))
	r.note(err)
	if len(raw) != 8 {
		return tenancy.ID{}
	}
	return tenancy.IDFromNumber(binary.BigEndian.Uint64(raw))
}

// FormerKey is what the records say of a key.
type FormerKey struct {
	// Tenant has had the key; zero if no record has it.
	Tenant tenancy.ID
	// HubID is "" unless HiveHub has generated the key. Reaches is then the present tenant of its user, if a cell has one.
	HubID   string
	Reaches tenancy.Location
}

// FormerKey describes a key that its tenant's cell no longer has.
func (d Directory) FormerKey(id string) (FormerKey, error) {
	route := tenancy.RouteOfKey(id)
	return consult(d, func(r *roster) FormerKey {
		former := FormerKey{Tenant: r.formerHolder(route)}
		record := r.storedRecord(former.Tenant)
		if at := slices.IndexFunc(record.Facts, func(f tenancy.Fact) bool { return f.Kind == tenancy.FactKey && f.ID == route && f.Name != "" }); at >= 0 {
			former.HubID = record.Facts[at].Name
			if present := r.find(&tenancy.Account{Identity: record.Identity}); present.State == StatePlaced {
				former.Reaches = present.Location
			}
		}
		return former
	})
}

// EndedAmong returns those of the keys that the service has revoked or rotated.
func (d Directory) EndedAmong(ids []string) ([]string, error) {
	return consult(d, func(r *roster) []string {
		return slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
			revoked, _, err := readAnyRevocation(r.sys, tenancy.RouteOfKey(id))
			r.note(err)
			key, known := r.keys.Get(id)
			return !revoked && !(known && key.RevokedAtMs != 0)
		})
	})
}

// TenantKey names a key of a tenant.
type TenantKey struct {
	ID     string
	Tenant tenancy.ID
}

// SharedKeys reports for each key whether a tenant of another identity has it too. Only earlier releases have made such pairs. A key
// without a tenant is not shared.
func (d Directory) SharedKeys(keys []TenantKey) ([]bool, error) {
	return consult(d, func(r *roster) []bool {
		shared := make([]bool, len(keys))
		for i, key := range keys {
			isRival := func(other tenancy.ID) bool {
				return !other.IsZero() && other != key.Tenant && r.standing(other).State == StatePlaced && r.standing(other).Identity != r.standing(key.Tenant).Identity
			}
			shared[i] = !key.Tenant.IsZero() && (isRival(r.keyHolder(key.ID)) || isRival(r.route(tenancy.RouteOfKey(key.ID))))
		}
		return shared
	})
}

// readRecord is roster.record for Apply. Below command.LevelIdentities it returns an empty record.
func (b *batchContext) readRecord(id tenancy.ID) tenancy.Record {
	if !b.atLevel(command.LevelIdentities) {
		return tenancy.Record{}
	}
	return readRoster(b, func(r *roster) tenancy.Record { return r.record(id) })
}

// keepVerdict stores and returns a tenant's verdict.
func (b *batchContext) keepVerdict(id tenancy.ID) tenancy.Record {
	record := readRoster(b, func(r *roster) tenancy.Record { return r.verdict(id) })
	b.putRecord(record)
	return record
}

// putRecord merges a record into the stored one, and keeps the indexes current.
func (b *batchContext) putRecord(news tenancy.Record) {
	if !b.atLevel(command.LevelIdentities) || news.Tenant.IsZero() {
		return
	}
	r := b.roster()
	sys := b.records.System()
	id := news.Tenant
	before := r.storedRecord(id)
	record := before.Merged(news)
	b.must(r.err)
	if record.Equal(before) {
		return
	}
	sys.Set(store.Directory, tenantKeyed(recordPrefix, id), encodeSystemRecord(command.RecordFields, recordCodec(&record)))
	b.state.clock.nextTenant = max(b.state.clock.nextTenant, id.Number()+1)
	if record.Identity != before.Identity {
		sys.Set(store.Directory, tenantKeyed(identityIDPrefix+string(record.Identity), id), []byte{systemRecordFormat})
	}
	for _, key := range record.Keys {
		if _, known := slices.BinarySearchFunc(before.Keys, key, tenancy.CompareRoutes); !known {
			sys.Set(store.Directory, keyHolderSuffix(key), tenantSuffix(id))
		}
	}
	for _, fact := range record.Facts {
		switch known, _ := before.Find(fact.Kind, fact.ID); {
		case known == fact:
		case fact.Kind == tenancy.FactName:
			b.indexName(id, fact.Name)
		case fact.Kind == tenancy.FactKey && fact.Name != "" && fact.Ended:
			b.gateway.endAtGateway(fact.Name)
		}
	}
}

// keepRecord stores what only a tenant's account and keys say, before they are deleted or become outdated.
func (b *batchContext) keepRecord(id tenancy.ID) { b.putRecord(b.readRecord(id)) }

// revokeLost revokes a key of which the cluster has no record. Storing its tenant's record ends a key of HiveHub at the gateway.
func (b *keyBatch) revokeLost(key tenancy.Route) Result {
	b.keepRevocation(command.Revocation{Key: key, Final: true})
	b.keepRecord(readRoster(b.batchContext, func(r *roster) tenancy.ID { return r.formerHolder(key) }))
	return Result{}
}

func (b *tenantBatch) mergeRecords(c *command.MergeRecords) Result {
	if !b.state.cells.Member() && (c.Settle || c.Current) {
		return Result{Err: ErrNotPlaced}
	}
	for _, news := range c.Records {
		if c.Current {
			b.grantClaimedName(&news)
		}
		if !c.Settle || !news.Complete { // otherwise it has the conversion, and a second one would seem newer
			news = b.readRecord(news.Tenant).Merged(news)
		}
		b.putRecord(news)
		if c.Settle {
			b.settle(news.Tenant)
			b.keys.regainKeys(news.Tenant)
		}
	}
	return Result{}
}
