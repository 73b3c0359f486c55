package fsm

import (
	"fmt"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// idempotencyBatch checks, stores and expires idempotency records.
type idempotencyBatch struct{ *batchContext }

// check checks a write's idempotency key. It returns nil if the write should be applied, and otherwise the replayed
// result or an error.
func (b *idempotencyBatch) check(t *tenant, c *command.GraphWrite) *Result {
	if err := checkKey(c.Idempotency.Key); err != nil {
		return &Result{Err: err}
	}
	record, err := getIdempotency(b.records.System().System, c.Tenant, c.Idempotency)
	b.must(err)
	if record != nil {
		if record.Hash != c.Idempotency.Hash {
			return &Result{Err: ErrIdempotencyMismatch}
		}
		return &Result{Replay: record, Stats: record.Stats}
	}
	switch {
	case b.state.clock.elapsedMs()-c.Idempotency.ArrivedMs > WindowMs:
		return &Result{Err: ErrIdempotencyExpired}
	case t.idempotency.Count >= MaxKeys:
		return &Result{Err: ErrIdempotencyFull}
	}
	return nil
}

// expiry returns the elapsed time at which a write's idempotency record expires. Until cluster time begins, that
// may lag by hours and catch up within seconds, so the command's timestamp is used if it is later.
func (b *idempotencyBatch) expiry(c *command.GraphWrite) int64 {
	from := b.state.clock.elapsedMs()
	if b.atLevel(command.LevelSizedWrites) && !b.state.clock.time.Begun() {
		from = max(from, c.TimeMs)
	}
	if b.resumable(c) {
		return from + ImportLifeMs
	}
	return from + LifeMs
}

// resumable reports whether a write with an idempotency key is an intermediate step of an import, which a client may
// retry days later.
func (b *idempotencyBatch) resumable(c *command.GraphWrite) bool {
	return !c.Idempotency.Last && b.atLevel(command.LevelOperations)
}

// IdempotencyRecord returns the record of a tenant's idempotency key, as far as this node has applied the log. Operators have the zero tenant.
func (m *StateMachine) IdempotencyRecord(t tenancy.ID, key string) (*IdempotencyRecord, bool) {
	return m.PartRecord(t, &command.IdempotencyKey{Key: key, Last: true})
}

// PartRecord is like IdempotencyRecord, but looks up one step of a multi-step request.
func (m *StateMachine) PartRecord(t tenancy.ID, key *command.IdempotencyKey) (*IdempotencyRecord, bool) {
	if checkKey(key.Key) != nil {
		return nil, false
	}
	m.handles.RLock()
	defer m.handles.RUnlock()
	if m.store == nil {
		return nil, false
	}
	record, err := getIdempotency(m.store.System(), t, key)
	if err == nil && record == nil {
		return nil, false
	}
	if err != nil { // an unreadable store must not look like an unused key
		m.Recovery().systemFailed(fmt.Errorf("read an idempotency record: %w", err))
	}
	return record, true
}

// IdempotencyKeys returns how many keys of a tenant are remembered. If the store cannot tell, that is MaxKeys.
func (m *StateMachine) IdempotencyKeys(t tenancy.ID) uint64 {
	totals := idempotencyTotals{}
	err := m.Directory().read(func(sys store.System) error {
		raw, found, err := sys.Read(store.IdempotencyRecords, tenantSuffix(t))
		if err == nil && found {
			totals, err = decodeIdempotencyTotals(raw)
		}
		return err
	})
	if err != nil {
		return MaxKeys
	}
	return totals.Count
}

// put stores the outcome of a write under its idempotency key.
func (b *idempotencyBatch) put(t *tenant, c *command.GraphWrite, record IdempotencyRecord) {
	// After a move, only these times order a write and a replacement, and they are of different clocks.
	for _, set := range t.sets() {
		if set.Copy && set.Retained() {
			record.ArrivedMs = max(record.ArrivedMs, set.AsOfMs)
		}
	}
	b.state.expiry.Put(b.records.System(), c.Tenant, t.idempotency, c.Idempotency, record, b.expiry(c))
	b.tap(c, &record)
}

// expire deletes expired idempotency records, a bounded number per command.
func (b *idempotencyBatch) expire() {
	if nowMs := b.state.clock.elapsedMs(); b.state.expiry.Due(nowMs) {
		b.must(b.state.expiry.Expire(b.records.System(), nowMs, b.state.totalsOf))
	}
}

// totalsOf returns the idempotency totals of a tenant, or nil if it does not exist or was dropped, and whether it has moved.
func (st *state) totalsOf(number uint64) (totals *idempotencyTotals, moved bool) {
	if number == 0 {
		return &st.operatorRecords, false
	}
	if t, ok := st.tenants.Get(number); ok && !t.dropped() {
		return t.idempotency, t.residenceOrZero().Move > 1
	}
	return nil, false
}
