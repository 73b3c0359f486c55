package fsm

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// From command.LevelRestores on, the directory remembers each tenant's name, and the keys that were revoked. A cell that is restored
// from an earlier backup takes them from there (docs/specs/cells.md#names-deletions-and-revocations).

// Prefixes of the records of kind store.Directory: a tenant's facts, a revoked key by its route, and those keys by their expiry.
const (
	factsPrefix         = "f"
	revokedPrefix       = "k"
	revokedExpiryPrefix = "e"
)

// maxForgotten bounds the expired revocations that one command deletes.
const maxForgotten = 64

// PlacementFacts is what the directory has of a tenant besides its Placement.
type PlacementFacts struct {
	// Name is the one that the tenant had at its last publication with facts. It is outdated unless its route leads to the tenant.
	Name string
	// Term is that in which the directory has learnt the name.
	Term uint64
	// Revoked counts the revocations of that publication.
	Revoked uint64
}

const factsFields = 3

func (p *PlacementFacts) fields(f *fields.Codec) {
	fields.Text(f, &p.Name, tenancy.MaxAccountName)
	f.Uint(&p.Term)
	f.Uint(&p.Revoked)
}

func readFacts(sys store.System, id tenancy.ID) (facts PlacementFacts, err error) {
	raw, found, err := sys.Read(store.Directory, tenantKeyed(factsPrefix, id))
	if err == nil && found {
		err = decodeSystemRecord(bytes.Clone(raw), factsFields, facts.fields)
	}
	return facts, err
}

func revokedSuffix(key tenancy.Route) []byte { return append([]byte(revokedPrefix), key[:]...) }

func readRevocation(sys store.System, key tenancy.Route) (revoked, final bool, err error) {
	raw, revoked, err := sys.Read(store.Directory, revokedSuffix(key))
	if err == nil && revoked {
		err = decodeFinal(raw, &final)
	}
	return revoked, final, err
}

func decodeFinal(raw []byte, final *bool) error {
	return decodeSystemRecord(raw, 1, func(f *fields.Codec) { f.Bool(final) })
}

// Facts returns the facts of a tenant; zero if there are none.
func (d Directory) Facts(id tenancy.ID) (facts PlacementFacts, err error) {
	err = d.read(func(sys store.System) error {
		facts, err = readFacts(sys, id)
		return err
	})
	return facts, err
}

// Revocation reports whether any cell has revoked or rotated a key, and whether the key has no grace period. A cluster that is not
// the home knows only of its own tombstones.
func (d Directory) Revocation(key tenancy.Route) (revoked, final bool, err error) {
	err = d.read(func(sys store.System) error {
		revoked, final, err = readAnyRevocation(sys, key)
		return err
	})
	return revoked, final, err
}

func readAnyRevocation(sys store.System, key tenancy.Route) (revoked, final bool, err error) {
	if revoked, final, err = readRevocation(sys, key); err != nil || final {
		return revoked, final, err
	}
	t, found, err := readTombstone(sys, tombstoneSuffix(key))
	return revoked || found, t.Final, err
}

// setFacts stores the facts of a publication that the directory has accepted.
func (b *directoryBatch) setFacts(id tenancy.ID, news *command.TenantFacts) {
	before, err := readFacts(b.records.System().System, id)
	b.must(err)
	facts := PlacementFacts{Name: news.Name, Term: b.term, Revoked: uint64(len(news.Revoked))}
	if before.Name == facts.Name {
		facts.Term = before.Term
	}
	if facts != before {
		b.records.System().Set(store.Directory, tenantKeyed(factsPrefix, id), encodeSystemRecord(factsFields, facts.fields))
	}
}

// addRevocation notes a revocation. No publication takes it back, and it outlives its tenant, which may be imported again.
func (b *directoryBatch) addRevocation(r command.Revocation) {
	sys := b.records.System()
	revoked, final, err := readRevocation(sys.System, r.Key)
	b.must(err)
	if revoked && (final || !r.Final) {
		return
	}
	sys.Set(store.Directory, revokedSuffix(r.Key), encodeSystemRecord(1, func(f *fields.Codec) { f.Bool(&r.Final) }))
	if r.ExpiresAtMs > 0 {
		suffix := binary.BigEndian.AppendUint64([]byte(revokedExpiryPrefix), uint64(r.ExpiresAtMs))
		sys.Set(store.Directory, append(suffix, r.Key[:]...), []byte{systemRecordFormat})
	}
}

// forgetExpired deletes revocations of keys that have expired by settled time.
func (b *directoryBatch) forgetExpired() {
	const keyAt = len(revokedExpiryPrefix) + 8
	sys := b.records.System()
	end := binary.BigEndian.AppendUint64([]byte(revokedExpiryPrefix), uint64(b.state.clock.settledMs()))
	var expired [][]byte
	err := sys.Scan(store.Directory, []byte(revokedExpiryPrefix), func(suffix, _ []byte) error {
		if len(expired) == maxForgotten || bytes.Compare(suffix, end) >= 0 {
			return errStopLoading
		} else if len(suffix) != keyAt+len(tenancy.Route{}) {
			return fields.Malformed("the expiry of a revocation in %d bytes", len(suffix))
		}
		expired = append(expired, bytes.Clone(suffix))
		return nil
	})
	if !errors.Is(err, errStopLoading) {
		b.must(err)
	}
	for _, suffix := range expired {
		sys.Delete(store.Directory, suffix)
		sys.Delete(store.Directory, revokedSuffix(tenancy.Route(suffix[keyAt:])))
	}
}

// Facts returns what the directory should remember of a tenant, beside its Publication. It leaves out the keys that have expired at
// settledMs. Of more than command.MaxRoutes revocations it has those that expire last.
func (r *Registry) Facts(id tenancy.ID, settledMs int64) (facts command.TenantFacts) {
	t, ok := r.tenants.Get(id.Number())
	if !ok || t.dropped() || !t.phase().Owns() || r.cells.LostAt(id) != 0 {
		return facts
	}
	facts.Name = t.account.Name
	for _, keyID := range valuesOf(r.tenantKeys, id.Number()) {
		if key, _ := r.keys.Get(keyID); key.RevokedAtMs != 0 && (key.ExpiresAtMs == 0 || key.ExpiresAtMs > settledMs) {
			facts.Revoked = append(facts.Revoked, RevocationOf(key))
		}
	}
	if len(facts.Revoked) > command.MaxRoutes {
		slices.SortFunc(facts.Revoked, func(a, b command.Revocation) int {
			return cmp.Compare(cmp.Or(b.ExpiresAtMs, math.MaxInt64), cmp.Or(a.ExpiresAtMs, math.MaxInt64))
		})
		facts.Revoked = facts.Revoked[:command.MaxRoutes]
	}
	return facts
}
