package fsm

import (
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/sysrecord"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// A deleted tenant's routes go, but its keys stay in backups. From command.LevelKeyOrigins on, the directory remembers which of
// them the service has issued, so that no copy gets them (docs/specs/cells.md#keys-of-copies). A key that was imported may be
// imported again.

// originPrefix is that of the records of kind store.Directory which say, by a key's route, whether the service has issued it.
const originPrefix = "i"

func keyOriginSuffix(key tenancy.Route) []byte { return append([]byte(originPrefix), key[:]...) }

// KeyOrigin reports whether the service has issued a key. It knows those of deleted tenants, and those that a cell has imported.
func (d Directory) KeyOrigin(key tenancy.Route) (issuedHere, known bool, err error) {
	err = d.read(func(sys store.System) (err error) {
		var raw []byte
		if raw, known, err = sys.Read(store.Directory, keyOriginSuffix(key)); err == nil && known {
			err = sysrecord.Decode(raw, 1, func(f *fields.Codec) { f.Bool(&issuedHere) })
		}
		return err
	})
	return issuedHere, known, err
}

// noteKeyOrigin stores a key's origin at the home or in a single cluster, unless it is known already.
func (b *batchContext) noteKeyOrigin(key tenancy.Route, issuedHere bool) {
	if b.state.cells.Self > tenancy.HomeCell || !b.atLevel(command.LevelKeyOrigins) {
		return
	}
	sys := b.records.System()
	_, known, err := sys.Read(store.Directory, keyOriginSuffix(key))
	if b.must(err); !known {
		sys.Set(store.Directory, keyOriginSuffix(key), sysrecord.Encode(1, func(f *fields.Codec) { f.Bool(&issuedHere) }))
	}
}

// retire notes the keys of a tenant that is being deleted. A single cluster and the home's first tenants have no routes that would
// tell them, and no claims that would tell an import, so there a key counts as imported if it is older than its tenant.
func (b *keyBatch) retire(t *tenant) {
	for _, id := range valuesOf(b.state.tenantKeys, t.account.ID.Number()) {
		if key, _ := b.state.keys.Get(id); key.Narrowing.Parent == "" {
			b.noteKeyOrigin(tenancy.RouteOfKey(id), t.published(b.state.cells.Self) || key.CreatedAtMs >= t.account.CreatedAtMs)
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
