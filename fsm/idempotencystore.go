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

// This file stores the outcomes of writes under their clients' idempotency keys, and expires them (R10).
//
// Invariants: every record has exactly one entry in the expiry index. A tenant's totals equal the number and the row
// bytes of its records, and are written in the same store batch. Time is elapsed time, passed in by the caller, so all
// nodes delete the same records at the same command (LAW 4).

// Limits of idempotency records (R10).
const (
	// WindowMs is the maximum age of a request with an idempotency key when its command is applied.
	WindowMs = 10 * 60 * 1000
	// LifeMs is how long a key is remembered.
	LifeMs = 20 * 60 * 1000
	// ImportLifeMs is how long the steps of an import are remembered.
	ImportLifeMs = 7 * 24 * 60 * 60 * 1000
	// MaxKeys bounds the remembered keys of a tenant.
	MaxKeys = 100_000
	// MaxRowsBytes bounds the rows stored for one key, MaxTenantRowsBytes those of all keys of a tenant.
	MaxRowsBytes       = 16 << 10
	MaxTenantRowsBytes = 16 << 20
	// ExpireSlackMs lets expired keys accumulate, so that one scan removes many. MaxExpire bounds how many one command
	// removes.
	ExpireSlackMs = 1000
	MaxExpire     = 64
	// maxQuotaName bounds the name of a quota.
	maxQuotaName = 64
)

// idempotencyTotals counts a tenant's idempotency records and their cached result bytes, to enforce the per-tenant
// limits.
type idempotencyTotals struct{ Count, RowsBytes uint64 }

func encodeIdempotencyTotals(f idempotencyTotals) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, f.Count), f.RowsBytes)
}

// decodeIdempotencyTotals decodes the record of a tenant's totals.
func decodeIdempotencyTotals(raw []byte) (idempotencyTotals, error) {
	if len(raw) != 16 {
		return idempotencyTotals{}, fields.Malformed("idempotency totals of %d bytes", len(raw))
	}
	return idempotencyTotals{binary.BigEndian.Uint64(raw), binary.BigEndian.Uint64(raw[8:])}, nil
}

// checkKey returns an error for an invalid key.
func checkKey(key string) error {
	if len(key) == 0 || len(key) > command.MaxIdempotencyKey {
		return &command.InvalidError{Err: fmt.Errorf("an idempotency key of %d bytes: it must have 1 to %d", len(key), command.MaxIdempotencyKey)}
	}
	for i := range len(key) {
		if c := key[i]; c < 0x21 || c > 0x7e {
			return &command.InvalidError{Err: errors.New("an idempotency key may contain only visible ASCII characters")}
		}
	}
	return nil
}

// idempotencyName returns the name under which an idempotency key's record is stored. In a multi-step request, each
// step before the last has its own record.
func idempotencyName(k *command.IdempotencyKey) []byte {
	if k.Last {
		return []byte(k.Key)
	}
	return binary.BigEndian.AppendUint32(append([]byte(k.Key), 0), k.Part)
}

// idempotencyKeyNamed returns the key with a idempotencyName.
func idempotencyKeyNamed(name []byte) (*command.IdempotencyKey, error) {
	key, part, stepwise := bytes.Cut(name, []byte{0})
	k := &command.IdempotencyKey{Key: string(key), Last: !stepwise}
	if stepwise && len(part) != 4 {
		return nil, errors.New("the name of an idempotency record has no valid step")
	} else if stepwise {
		k.Part = binary.BigEndian.Uint32(part)
	}
	return k, checkKey(k.Key)
}

// idempotencySuffix is the store suffix of an idempotency record.
func idempotencySuffix(t tenancy.ID, name []byte) []byte {
	return append(tenantSuffix(t), name...)
}

// orderSuffix is the store suffix of an expiry record, which sorts by time.
func orderSuffix(expiresMs int64, t tenancy.ID, name []byte) []byte {
	suffix := binary.BigEndian.AppendUint64(nil, uint64(expiresMs))
	suffix = binary.BigEndian.AppendUint64(suffix, t.Number())
	return append(suffix, name...)
}

// expired is the expiry record of a key whose time has passed.
type expired struct {
	suffix    []byte
	rowsBytes uint32
}

// describeIdempotency defines the encoding of an idempotency record. quota holds the quota error, with an empty name if there is
// none.
func describeIdempotency(k *IdempotencyRecord, f *fields.Codec, quota *tenancy.QuotaError) {
	f.Fixed(k.Hash[:])
	f.Uint(&k.Index)
	command.Stamp(f, &k.Stamp)
	f.Int(&k.ArrivedMs)
	f.Bytes(&k.Stats, command.MaxBytes)
	f.Bytes(&k.Rows, command.MaxBytes)
	f.Bytes(&k.Refusal, command.MaxBytes)
	fields.Text(f, &quota.Quota, maxQuotaName)
	f.Uint(&quota.Limit)
	f.Uint(&quota.Used)
	f.Uint(&quota.Wanted)
}

// idempotencyFields is the number of fields of a record.
const idempotencyFields = 12

// encodeIdempotency encodes a record for the store.
func encodeIdempotency(k *IdempotencyRecord) []byte {
	var quota tenancy.QuotaError
	if refused := (*tenancy.QuotaError)(nil); errors.As(k.Err, &refused) {
		quota = *refused
	}
	return encodeSystemRecord(idempotencyFields, func(f *fields.Codec) { describeIdempotency(k, f, &quota) })
}

// decodeIdempotency decodes a stored record. Errors wrap fields.ErrMalformed.
func decodeIdempotency(raw []byte) (*IdempotencyRecord, error) {
	k := &IdempotencyRecord{}
	quota := &tenancy.QuotaError{}
	err := decodeSystemRecord(raw, idempotencyFields, func(f *fields.Codec) { describeIdempotency(k, f, quota) })
	if quota.Quota != "" {
		k.Err = quota
	}
	return k, err
}

// idempotencyExpiry stores records and deletes them when they expire. It is not safe for concurrent use.
type idempotencyExpiry struct {
	nextMs int64 // the earliest expiry time of any record, or math.MaxInt64 if there is none
}

// newIdempotencyExpiry returns the state for a store without records.
func newIdempotencyExpiry() idempotencyExpiry { return idempotencyExpiry{nextMs: math.MaxInt64} }

// Load reads the time at which the next record expires.
func (x *idempotencyExpiry) Load(sys store.System) error {
	suffix, _, err := firstSystemRecord(sys, store.IdempotencyExpiry, nil)
	if err != nil || suffix == nil {
		return err
	}
	if len(suffix) < 16 {
		return fields.Malformed("an expiry key of %d bytes", len(suffix))
	}
	x.nextMs = int64(binary.BigEndian.Uint64(suffix))
	return nil
}

// Put stores a record until expiresMs and adds it to the tenant's totals. Rows that exceed a limit are not stored.
func (x *idempotencyExpiry) Put(sys store.BatchSystem, t tenancy.ID, totals *idempotencyTotals, key *command.IdempotencyKey, record IdempotencyRecord, expiresMs int64) {
	if len(record.Rows) > MaxRowsBytes || totals.RowsBytes+uint64(len(record.Rows)) > MaxTenantRowsBytes {
		record.Rows = nil
	}
	name := idempotencyName(key)
	sys.Set(store.IdempotencyRecords, idempotencySuffix(t, name), encodeIdempotency(&record))
	sys.Set(store.IdempotencyExpiry, orderSuffix(expiresMs, t, name), binary.BigEndian.AppendUint32(nil, uint32(len(record.Rows))))
	totals.Count++
	totals.RowsBytes += uint64(len(record.Rows))
	sys.Set(store.IdempotencyRecords, tenantSuffix(t), encodeIdempotencyTotals(*totals))
	x.nextMs = min(x.nextMs, expiresMs)
}

// deleteIdempotencyClaim deletes a record without rows that expires at expiresMs, and reports whether it did. It keeps a record that has another
// expiry time, which it got when its tenant moved.
func deleteIdempotencyClaim(sys store.BatchSystem, t tenancy.ID, totals *idempotencyTotals, key *command.IdempotencyKey, expiresMs int64) (bool, error) {
	name := idempotencyName(key)
	if _, found, err := sys.Read(store.IdempotencyExpiry, orderSuffix(expiresMs, t, name)); err != nil || !found {
		return false, err
	}
	sys.Delete(store.IdempotencyExpiry, orderSuffix(expiresMs, t, name))
	sys.Delete(store.IdempotencyRecords, idempotencySuffix(t, name))
	totals.Count--
	sys.Set(store.IdempotencyRecords, tenantSuffix(t), encodeIdempotencyTotals(*totals))
	return true, nil
}

// Due reports whether Expire has records to delete at a time.
func (x *idempotencyExpiry) Due(nowMs int64) bool {
	return nowMs >= x.nextMs && nowMs-x.nextMs >= ExpireSlackMs
}

// Expire deletes a bounded number of expired records. totalsOf returns a tenant's totals, or nil if it was dropped, and
// whether the tenant may have left this cell and come back. Its earlier stay has then left entries for the same records.
func (x *idempotencyExpiry) Expire(sys store.BatchSystem, nowMs int64, totalsOf func(tenant uint64) (totals *idempotencyTotals, returned bool)) error {
	var due []expired
	earliest := int64(math.MaxInt64)
	err := sys.Scan(store.IdempotencyExpiry, nil, func(suffix, value []byte) error {
		if len(suffix) < 16 || len(value) != 4 {
			return fields.Malformed("an expiry record with %d bytes of key and %d of value", len(suffix), len(value))
		}
		at := int64(binary.BigEndian.Uint64(suffix))
		if at > nowMs || len(due) == MaxExpire {
			earliest = at
			return errStopLoading
		}
		due = append(due, expired{bytes.Clone(suffix), binary.BigEndian.Uint32(value)})
		return nil
	})
	if err != nil && !errors.Is(err, errStopLoading) {
		return err
	}
	for _, e := range due {
		sys.Delete(store.IdempotencyExpiry, e.suffix)
		totals, returned := totalsOf(binary.BigEndian.Uint64(e.suffix[8:]))
		if totals == nil {
			continue // the record was deleted with its tenant
		}
		if returned {
			raw, found, err := sys.Read(store.IdempotencyRecords, e.suffix[8:])
			if err != nil {
				return err
			} else if !found {
				continue
			}
			record, err := decodeIdempotency(raw)
			if err != nil {
				return err
			}
			e.rowsBytes = uint32(len(record.Rows))
		}
		sys.Delete(store.IdempotencyRecords, e.suffix[8:])
		totals.Count--
		totals.RowsBytes -= uint64(e.rowsBytes)
		sys.Set(store.IdempotencyRecords, e.suffix[8:16], encodeIdempotencyTotals(*totals))
	}
	x.nextMs = earliest
	return nil
}

// getIdempotency returns the record of a tenant's key, or nil if there is none. With a decoding error it returns a partial record.
func getIdempotency(sys store.System, t tenancy.ID, key *command.IdempotencyKey) (*IdempotencyRecord, error) {
	raw, found, err := sys.Read(store.IdempotencyRecords, idempotencySuffix(t, idempotencyName(key)))
	if err != nil || !found {
		return nil, err
	}
	return decodeIdempotency(raw)
}
