package fsm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// Limits of idempotency records (R10).
const (
	// idempotencyWindowMs is the maximum age of a request with an idempotency key when its command is applied.
	idempotencyWindowMs = 10 * 60 * 1000
	// idempotencyLifeMs is how long a key is remembered.
	idempotencyLifeMs = 20 * 60 * 1000
	// ImportLifeMs is how long the steps of an import are remembered.
	ImportLifeMs = 7 * 24 * 60 * 60 * 1000
	// maxIdempotencyKeys bounds the remembered keys of a tenant.
	maxIdempotencyKeys = 100_000
	// maxRecordedRowsBytes bounds the rows stored for one key, maxTenantRowsBytes those of all keys of a tenant.
	maxRecordedRowsBytes = 16 << 10
	maxTenantRowsBytes   = 16 << 20
	// expireSlackMs lets expired keys accumulate, so that one scan removes many. maxExpire bounds how many one command
	// removes.
	expireSlackMs = 1000
	maxExpire     = 64
	// maxQuotaName bounds the name of a quota.
	maxQuotaName = 64
)

// idempotencyFigures are a tenant's exact totals, which enforce the limits.
type idempotencyFigures struct{ count, rowsBytes uint64 }

func encodeIdempotencyFigures(f idempotencyFigures) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, f.count), f.rowsBytes)
}

func decodeIdempotencyFigures(raw []byte) (idempotencyFigures, error) {
	if len(raw) != 16 {
		return idempotencyFigures{}, malformed("idempotency figures of %d bytes", len(raw))
	}
	return idempotencyFigures{binary.BigEndian.Uint64(raw), binary.BigEndian.Uint64(raw[8:])}, nil
}

// checkIdempotencyKey returns an error for an invalid key.
func checkIdempotencyKey(key string) error {
	if len(key) == 0 || len(key) > MaxIdempotencyKey {
		return &InvalidError{Err: fmt.Errorf("an idempotency key of %d bytes: it must have 1 to %d", len(key), MaxIdempotencyKey)}
	}
	for i := range len(key) {
		if c := key[i]; c < 0x21 || c > 0x7e {
			return &InvalidError{Err: errors.New("an idempotency key may contain only visible ASCII characters")}
		}
	}
	return nil
}

// idempotencyName is the name under which a key's record is stored. A part that is not the last has its own record.
func idempotencyName(k *IdempotencyKey) []byte {
	if k.Last {
		return []byte(k.Key)
	}
	return binary.BigEndian.AppendUint32(append([]byte(k.Key), 0), k.Part)
}

// idempotencySuffix is the store suffix of an idempotency record.
func idempotencySuffix(t tenancy.ID, name []byte) []byte { return append(tenantSuffix(t), name...) }

// orderSuffix is the store suffix of an expiry record, which sorts by time.
func orderSuffix(expiresMs int64, t tenancy.ID, name []byte) []byte {
	suffix := binary.BigEndian.AppendUint64(nil, uint64(expiresMs))
	suffix = binary.BigEndian.AppendUint64(suffix, t.Number())
	return append(suffix, name...)
}

// errStop ends a scan early.
var errStop = errors.New("enough seen")

// first returns copies of the first record of a kind whose suffix is at least from, or nil.
func first(sys store.System, kind store.SystemKind, from []byte) (suffix, value []byte, err error) {
	err = sys.Scan(kind, from, func(s, v []byte) error {
		suffix, value = bytes.Clone(s), bytes.Clone(v)
		return errStop
	})
	if errors.Is(err, errStop) {
		err = nil
	}
	return suffix, value, err
}

// loadExpiry finds the time at which the next key expires.
func (st *state) loadExpiry(sys store.System) error {
	suffix, _, err := first(sys, store.IdempotencyExpiry, nil)
	if err != nil || suffix == nil {
		return err
	}
	if len(suffix) < 16 {
		return malformed("an expiry key of %d bytes", len(suffix))
	}
	st.nextExpiryMs = int64(binary.BigEndian.Uint64(suffix))
	return nil
}

// lookUp looks up the record of the command's idempotency key. If the result is not nil, it is the answer.
func (b *batch) lookUp(t *tenant, c *GraphWrite) *Result {
	if err := checkIdempotencyKey(c.Idempotency.Key); err != nil {
		return &Result{Err: err}
	}
	raw, found, err := b.records.System().Read(store.IdempotencyRecords, idempotencySuffix(c.Tenant, idempotencyName(c.Idempotency)))
	b.must(err)
	if found {
		record, err := decodeIdempotency(raw)
		b.must(err)
		if record.Hash != c.Idempotency.Hash {
			return &Result{Err: ErrIdempotencyMismatch}
		}
		return &Result{Replay: record, Stats: record.Stats}
	}
	switch {
	case b.state.clock.logTimeMs-c.Idempotency.ArrivedMs > idempotencyWindowMs:
		return &Result{Err: ErrIdempotencyExpired}
	case t.idempotency.count >= maxIdempotencyKeys:
		return &Result{Err: ErrIdempotencyFull}
	}
	return nil
}

// keep stores the outcome of a command under its idempotency key.
func (b *batch) keep(t *tenant, c *GraphWrite, record IdempotencyRecord) {
	if len(record.Rows) > maxRecordedRowsBytes || t.idempotency.rowsBytes+uint64(len(record.Rows)) > maxTenantRowsBytes {
		record.Rows = nil
	}
	expiresMs := b.idempotencyExpiry(c)
	name := idempotencyName(c.Idempotency)
	sys := b.records.System()
	sys.Set(store.IdempotencyRecords, idempotencySuffix(c.Tenant, name), encodeIdempotency(&record))
	sys.Set(store.IdempotencyExpiry, orderSuffix(expiresMs, c.Tenant, name),
		binary.BigEndian.AppendUint32(nil, uint32(len(record.Rows))))
	t.idempotency.count++
	t.idempotency.rowsBytes += uint64(len(record.Rows))
	sys.Set(store.IdempotencyRecords, tenantSuffix(c.Tenant), encodeIdempotencyFigures(*t.idempotency))
	b.state.nextExpiryMs = min(b.state.nextExpiryMs, expiresMs)
}

// idempotencyExpiry is when a command's key is forgotten. After an outage log time may be hours behind and catch up
// within seconds, so the command's own time counts if it is later.
func (b *batch) idempotencyExpiry(c *GraphWrite) int64 {
	from := b.state.clock.logTimeMs
	if b.since(command.LevelSizedWrites) {
		from = max(from, c.TimeMs)
	}
	if b.resumable(c) {
		return from + ImportLifeMs
	}
	return from + idempotencyLifeMs
}

// resumable reports whether a command with a key is one of several steps of an import, which may be sent again much later.
func (b *batch) resumable(c *GraphWrite) bool {
	return !c.Idempotency.Last && b.since(command.LevelOperations)
}

// expired is the expiry record of a key whose time has passed.
type expired struct {
	suffix    []byte
	rowsBytes uint32
}

// expire removes expired keys, a bounded number per command.
func (b *batch) expire() {
	if b.state.clock.logTimeMs < b.state.nextExpiryMs ||
		b.state.clock.logTimeMs-b.state.nextExpiryMs < expireSlackMs {
		return
	}
	var due []expired
	earliest := int64(math.MaxInt64)
	sys := b.records.System()
	err := sys.Scan(store.IdempotencyExpiry, nil, func(suffix, value []byte) error {
		if len(suffix) < 16 || len(value) != 4 {
			return malformed("an expiry record with %d bytes of key and %d of value", len(suffix), len(value))
		}
		at := int64(binary.BigEndian.Uint64(suffix))
		if at > b.state.clock.logTimeMs || len(due) == maxExpire {
			earliest = at
			return errStop
		}
		due = append(due, expired{append([]byte(nil), suffix...), binary.BigEndian.Uint32(value)})
		return nil
	})
	if !errors.Is(err, errStop) {
		b.must(err)
	}
	for i := range due {
		b.forget(sys, &due[i])
	}
	b.state.nextExpiryMs = earliest
}

func (b *batch) forget(sys store.BatchSystem, e *expired) {
	sys.Delete(store.IdempotencyExpiry, e.suffix)
	t, ok := b.state.tenants.Get(binary.BigEndian.Uint64(e.suffix[8:]))
	if !ok || t.dropped() {
		return // its records were dropped with it
	}
	sys.Delete(store.IdempotencyRecords, e.suffix[8:])
	t.idempotency.count--
	t.idempotency.rowsBytes -= uint64(e.rowsBytes)
	sys.Set(store.IdempotencyRecords, tenantSuffix(t.account.ID), encodeIdempotencyFigures(*t.idempotency))
}

// IdempotencyRecord returns the record of a tenant's idempotency key, as far as this node has applied the log.
func (m *Machine) IdempotencyRecord(t tenancy.ID, key string) (*IdempotencyRecord, bool) {
	return m.PartRecord(t, &IdempotencyKey{Key: key, Last: true})
}

// PartRecord is IdempotencyRecord for any part of a request.
func (m *Machine) PartRecord(t tenancy.ID, key *IdempotencyKey) (*IdempotencyRecord, bool) {
	if checkIdempotencyKey(key.Key) != nil || t.IsZero() {
		return nil, false
	}
	m.handles.RLock()
	defer m.handles.RUnlock()
	if m.store == nil {
		return nil, false
	}
	raw, found, err := m.store.System().Read(store.IdempotencyRecords, idempotencySuffix(t, idempotencyName(key)))
	if err == nil && !found {
		return nil, false
	}
	var record *IdempotencyRecord
	if err == nil {
		record, err = decodeIdempotency(raw)
	}
	if err != nil { // an unreadable store must not look like an unused key
		m.systemFailed(fmt.Errorf("read an idempotency record: %w", err))
	}
	return record, true
}

// fields describes a record. quota is the quota error, with an empty name if there is none.
func (k *IdempotencyRecord) fields(f *fields.Codec, quota *tenancy.QuotaError) {
	f.Fixed(k.Hash[:])
	f.Uint(&k.Index)
	command.Stamp(f, &k.Stamp)
	f.Int(&k.ArrivedMs)
	f.Bytes(&k.Stats, MaxCommandBytes)
	f.Bytes(&k.Rows, MaxCommandBytes)
	f.Bytes(&k.Refusal, MaxCommandBytes)
	fields.Text(f, &quota.Quota, maxQuotaName)
	f.Uint(&quota.Limit)
	f.Uint(&quota.Used)
	f.Uint(&quota.Wanted)
}

// idempotencyFields is the number of fields of a record.
const idempotencyFields = 12

func encodeIdempotency(k *IdempotencyRecord) []byte {
	var quota tenancy.QuotaError
	if refused := (*tenancy.QuotaError)(nil); errors.As(k.Err, &refused) {
		quota = *refused
	}
	return encodeRecord(idempotencyFields, func(f *fields.Codec) { k.fields(f, &quota) })
}

func decodeIdempotency(raw []byte) (*IdempotencyRecord, error) {
	k, quota := &IdempotencyRecord{}, &tenancy.QuotaError{}
	err := decodeRecord(raw, idempotencyFields, func(f *fields.Codec) { k.fields(f, quota) })
	if quota.Quota != "" {
		k.Err = quota
	}
	return k, err
}
