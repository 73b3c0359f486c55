package fsm

import (
	"errors"

	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// setKey writes a key's record to the store and the state.
func (b *batch) setKey(record *tenancy.KeyRecord) error {
	encoded, err := tenancy.EncodeKeyRecord(record)
	if err != nil {
		return &InvalidError{Err: err}
	}
	b.records.System().Set(store.Keys, []byte(record.ID), encoded)
	if _, known := b.state.keys.Get(record.ID); !known {
		b.markUnpublished(record.Tenant)
	}
	b.state.putKey(record)
	b.registryChanged = true
	return nil
}

func (b *batch) createKey(c *CreateKey) Result {
	record := c.Record
	if _, ok := b.living(record.Tenant); !record.Tenant.IsZero() && !ok {
		return Result{Err: ErrTenantUnknown}
	}
	if _, taken := b.state.keys.Get(record.ID); taken {
		return Result{Err: ErrKeyExists}
	}
	var old *tenancy.KeyRecord
	if c.Rotation != nil {
		found, ok := b.state.keys.Get(c.Rotation.KeyID)
		if !ok || found.Tenant != record.Tenant {
			return Result{Err: ErrKeyUnknown}
		}
		rotated := found.Rotated(b.nowMs, c.Rotation.GraceMs)
		old = &rotated
	}
	ended, err := b.checkDerived(&record)
	if err != nil {
		return Result{Err: err}
	}
	if err := b.setKey(&record); err != nil {
		return Result{Err: err}
	}
	if old != nil {
		b.must(b.setKey(old))
	}
	for _, id := range ended {
		b.records.System().Delete(store.Keys, []byte(id))
		b.state.deleteKey(record.Tenant, id)
	}
	return Result{Value: &record}
}

// checkDerived checks the parent of a new derived key and the number of its tenant's derived keys. It returns those that have
// ended, which the new one displaces, so that no tenant stores more than tenancy.MaxDerivedKeys.
func (b *batch) checkDerived(record *tenancy.KeyRecord) (ended []string, err error) {
	if record.Narrowing.Parent == "" {
		return nil, nil
	}
	ahead := record.CreatedAtMs - b.notAhead(record.CreatedAtMs) // a jump was withdrawn while the command waited
	record.CreatedAtMs, record.ExpiresAtMs = record.CreatedAtMs-ahead, record.ExpiresAtMs-ahead
	parent, ok := b.state.keys.Get(record.Narrowing.Parent)
	if !ok || parent.Tenant != record.Tenant || parent.Narrowing.Parent != "" || !parent.Live(b.nowMs) {
		return nil, ErrKeyUnknown
	}
	if narrowed, err := parent.Narrowing.Binding.Narrow(record.Narrowing.Binding); err != nil || narrowed != record.Narrowing.Binding {
		return nil, &InvalidError{Err: errors.New("the derived key reaches past its parent's binding")}
	}
	live := 0
	for _, id := range valuesOf(b.state.tenantKeys, record.Tenant.Number()) {
		key, _ := b.state.keys.Get(id)
		if key.Narrowing.Parent == "" {
			continue
		}
		now := b.state.clock.settledSince(key.CreatedAtMs)
		if above, ok := b.state.keys.Get(key.Narrowing.Parent); ok && above.Live(now) && key.Live(now) {
			live++
		} else {
			ended = append(ended, id)
		}
	}
	if live >= tenancy.MaxDerivedKeys {
		return nil, ErrTooManyDerivedKeys
	}
	return ended, nil
}

func (b *batch) revokeKey(c *RevokeKey) Result {
	found, ok := b.state.keys.Get(c.KeyID)
	if !ok {
		return Result{Err: ErrKeyUnknown}
	}
	revoked := found.Revoked(b.state.clock.logTimeMs)
	b.must(b.setKey(&revoked))
	return Result{Value: &revoked}
}
