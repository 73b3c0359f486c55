package fsm

import (
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// keyBatch creates, rotates and revokes API keys.
type keyBatch struct {
	*batchContext
	tenants *tenantBatch
	cells   *cellBatch
	clock   *clockBatch
}

// set writes a key's record to the store and the state.
func (b *keyBatch) set(record *tenancy.KeyRecord) error {
	encoded, err := tenancy.EncodeKeyRecord(record)
	if err != nil {
		return &command.InvalidError{Err: err}
	}
	b.records.System().Set(store.Keys, []byte(record.ID), encoded)
	before, known := b.state.keys.Get(record.ID)
	revoked := record.RevokedAtMs != 0 && (!known || before.RevokedAtMs == 0 || before.GraceUntilMs != record.GraceUntilMs)
	if !known && !b.state.routedByFamily(record) || revoked && b.atLevel(command.LevelRestores) {
		b.cells.markUnpublished(record.Tenant)
	}
	b.state.putKey(record)
	b.registryChanged = true
	return nil
}

func (b *keyBatch) create(c *command.CreateKey) Result {
	record := c.Record
	if _, ok := b.tenants.find(record.Tenant); !record.Tenant.IsZero() && !ok {
		return Result{Err: ErrTenantUnknown}
	}
	if _, taken := b.state.keys.Get(record.ID); taken {
		return Result{Err: ErrKeyExists}
	}
	if _, taken := b.state.hubKeys.Get(record.Narrowing.HubID); taken {
		return Result{Err: ErrKeyExists}
	}
	var old *tenancy.KeyRecord
	if c.Rotation != nil {
		found, ok := b.state.keys.Get(c.Rotation.KeyID)
		if !ok || found.Tenant != record.Tenant {
			return Result{Err: ErrKeyUnknown}
		}
		rotated := found.Rotated(b.clock.nowMs, c.Rotation.GraceMs)
		old = &rotated
	}
	ended, err := b.checkDerived(&record)
	if err != nil {
		return Result{Err: err}
	}
	if b.deletes(&record) {
		ended = b.state.endedTemporaryKeys(record.Tenant)
	}
	if err := b.set(&record); err != nil {
		return Result{Err: err}
	}
	if t, ok := b.tenants.find(record.Tenant); ok && record.Narrowing.Parent == "" && record.CreatedAtMs < t.account.CreatedAtMs && !t.published(b.state.cells.Self) {
		b.noteKeyOrigin(tenancy.RouteOfKey(record.ID), KeyOrigin{}) // no claim tells of this import
	}
	if old != nil {
		b.must(b.set(old))
	}
	for _, id := range ended {
		b.delete(record.Tenant, id)
	}
	return Result{Value: &record}
}

// deletes reports whether a key's record goes when it has ended: at its revocation, or after its expiry with the tenant's next such key.
func (b *keyBatch) deletes(record *tenancy.KeyRecord) bool {
	return record.Temporary() && b.atLevel(command.LevelTemporaryKeys)
}

func (b *keyBatch) delete(tenant tenancy.ID, id string) {
	b.addTombstone(id)
	b.records.System().Delete(store.Keys, []byte(id))
	b.state.deleteKey(tenant, id)
}

// endedTemporaryKeys returns a tenant's temporary keys that have ended by settled time.
func (st *state) endedTemporaryKeys(tenant tenancy.ID) []string {
	return slices.DeleteFunc(valuesOf(st.tenantKeys, tenant.Number()), func(id string) bool {
		key, _ := st.keys.Get(id)
		return !key.Temporary() || key.Live(st.clock.settledSince(key.CreatedAtMs))
	})
}

func (b *keyBatch) revoke(c *command.RevokeKey) Result {
	found, ok := b.state.keys.Get(c.KeyID)
	if !ok {
		return Result{Err: ErrKeyUnknown}
	}
	revoked := found.Revoked(b.state.clock.logTimeMs)
	b.must(b.set(&revoked))
	if b.deletes(&revoked) {
		b.delete(revoked.Tenant, revoked.ID)
	}
	return Result{Value: &revoked}
}

func (b *keyBatch) deleteAll(tenant tenancy.ID) {
	b.keepRecord(tenant)
	for _, id := range valuesOf(b.state.tenantKeys, tenant.Number()) {
		b.addTombstone(id)
	}
	for _, id := range b.state.deleteKeys(tenant) {
		b.records.System().Delete(store.Keys, []byte(id))
	}
}
