package fsm

import (
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// Release 0.23.0 could give a key to a second tenant once the first was deleted, and noted who had issued each such key. Only feature
// level 23 writes these records: from then on, a key belongs to one identity.

// originPrefix begins the keys of the records of kind store.Directory which say, by a key's route, whether the service has issued it.
const originPrefix = "i"

func keyOriginSuffix(key tenancy.Route) []byte { return append([]byte(originPrefix), key[:]...) }

// KeyOrigin is what the service remembers of a key that a cell has imported, or that a deleted tenant had.
type KeyOrigin struct {
	IssuedHere bool
	// RetiredBelow is above the numbers of all deleted tenants that had the key. Numbers only grow, so a tenant that has the key under
	// this number or a higher one has got it after those deletions, by a return from another service.
	RetiredBelow uint64
}

const keyOriginFields = 2

func (o *KeyOrigin) fields(f *fields.Codec) {
	f.Bool(&o.IssuedHere)
	f.Uint(&o.RetiredBelow)
}

func readKeyOrigin(sys store.System, key tenancy.Route) (origin KeyOrigin, known bool, err error) {
	raw, known, err := sys.Read(store.Directory, keyOriginSuffix(key))
	if err == nil && known {
		err = decodeSystemRecord(raw, keyOriginFields, origin.fields)
	}
	return origin, known, err
}

func (b *directoryBatch) noteKeyOrigins(c *command.NoteKeyOrigins) Result {
	if b.state.cells.Self != tenancy.HomeCell {
		return Result{Err: errNotHome}
	}
	for _, origin := range c.Origins {
		b.noteKeyOrigin(origin.Key, KeyOrigin{IssuedHere: origin.IssuedHere, RetiredBelow: origin.RetiredBelow})
	}
	return Result{}
}

// noteKeyOrigin stores a key's origin. The first note decides who has issued the key.
func (b *batchContext) noteKeyOrigin(key tenancy.Route, origin KeyOrigin) {
	if !b.atLevel(command.LevelKeyOrigins) || b.atLevel(command.LevelIdentities) {
		return
	}
	sys := b.records.System()
	before, known, err := readKeyOrigin(sys.System, key)
	b.must(err)
	if known {
		origin = KeyOrigin{IssuedHere: before.IssuedHere, RetiredBelow: max(origin.RetiredBelow, before.RetiredBelow)}
	}
	sys.Set(store.Directory, keyOriginSuffix(key), encodeSystemRecord(keyOriginFields, origin.fields))
}

// retireKey notes that a deleted tenant had a key. An import can fill an old tenant, so the deletion counts against all tenants so
// far. A fork or a restored home only repeats a deletion, and does not know which tenants existed at its time.
func (b *batchContext) retireKey(key tenancy.Route, holder tenancy.ID, issuedHere bool) {
	below := holder.Number() + 1
	if !b.state.cells.Unconfirmed && b.term > b.state.cluster.history.Term {
		below = max(below, b.state.clock.nextTenant)
	}
	b.noteKeyOrigin(key, KeyOrigin{IssuedHere: issuedHere, RetiredBelow: below})
}

// retirePredecessor frees the routes of a given-up tenant whose successor is deleted. A restored home does not know that the
// successor had taken them, and would give the keys to the next import. It may not even know yet that the predecessor's cell was removed.
func (b *directoryBatch) retirePredecessor(predecessor, successor tenancy.ID) {
	if !b.state.cells.Unconfirmed {
		return
	}
	for _, route := range b.placement(predecessor).Routes {
		b.deleteRoute(route, predecessor)
		b.retireKey(route, successor, true)
	}
}

// retire notes the keys of a tenant that is being deleted. The home has noted the imported keys of tenants with routes at their claims.
// Elsewhere a key counts as imported if it is older than its tenant, and that tenant has not taken the place of another.
func (b *keyBatch) retire(t *tenant) {
	self, id := b.state.cells.Self, t.account.ID
	issuedAll := t.published(self)
	if self > tenancy.HomeCell {
		if !t.phase().Owns() { // the owner may still have the keys
			return
		}
		issuedAll = !b.cells.status(id).Predecessor.IsZero()
	}
	for _, keyID := range valuesOf(b.state.tenantKeys, id.Number()) {
		if key, _ := b.state.keys.Get(keyID); key.Narrowing.Parent == "" {
			b.retireKey(tenancy.RouteOfKey(keyID), id, issuedAll || key.CreatedAtMs >= t.account.CreatedAtMs)
		}
	}
}

func (b *keyBatch) reassign(c *command.ReassignKey, directory *directoryBatch) Result {
	if !b.state.cells.Member() {
		return Result{Err: ErrNotPlaced}
	}
	if b.state.cells.Self == tenancy.HomeCell && directory.placement(c.To).Cell != 0 { // its first tenants have no routes
		directory.setRoute(tenancy.RouteOfKey(c.KeyID), c.To)
	}
	key, known := b.state.keys.Get(c.KeyID)
	if !known || key.Tenant.IsZero() || key.Tenant == c.To {
		return Result{}
	}
	for _, id := range valuesOf(b.state.tenantKeys, key.Tenant.Number()) {
		if other, _ := b.state.keys.Get(id); id == key.ID || other.Narrowing.Parent == key.ID {
			b.records.System().Delete(store.Keys, []byte(id))
			b.state.deleteKey(key.Tenant, id)
		}
	}
	b.cells.markUnpublished(key.Tenant)
	b.registryChanged = true
	return Result{}
}
