package fsm

import (
	"bytes"
	"encoding/binary"
	"errors"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// The record of a command.RecordRequest shares the keys, limits and expiry of the records of writes. While its request runs, Stats holds
// the attempt and the record's expiry time. Afterwards Stats is empty, and Rows holds the response unless there was no room for it.

// RequestRuns reports whether the record of a command.RecordRequest is a claim, whose request has not ended.
func RequestRuns(record *IdempotencyRecord) bool { return len(record.Stats) > 0 }

func (b *idempotencyBatch) recordRequest(c *command.RecordRequest, tenants *tenantBatch) Result {
	t := &tenant{idempotency: &b.state.operatorRecords}
	if !c.Tenant.IsZero() {
		var found bool
		if t, found = tenants.find(c.Tenant); !found {
			return Result{Err: ErrTenantUnknown}
		}
	}
	if err := checkKey(c.Idempotency.Key); err != nil {
		return Result{Err: err}
	}
	known, err := getIdempotency(b.records.System().System, c.Tenant, &c.Idempotency)
	b.must(err)
	claimed := known != nil && len(known.Stats) == len(c.Attempt)+8 && bytes.HasPrefix(known.Stats, c.Attempt[:])
	write := &command.GraphWrite{Header: c.Header, Tenant: c.Tenant, Idempotency: &c.Idempotency}
	record := IdempotencyRecord{Hash: c.Idempotency.Hash, Index: b.entry, ArrivedMs: c.Idempotency.ArrivedMs}
	switch {
	case c.Step > command.StepRelease:
		return Result{Err: &command.InvalidError{Err: errors.New("an unknown step of a request")}}
	case c.Step == command.StepClaim && claimed:
	case c.Step == command.StepClaim:
		if answer := b.check(t, write); answer != nil {
			return *answer
		}
		record.Stats = binary.BigEndian.AppendUint64(bytes.Clone(c.Attempt[:]), uint64(b.expiry(write)))
		b.put(t, write, record)
	default:
		free := known == nil // the claim has expired while the request ran
		if claimed {
			expiresMs := int64(binary.BigEndian.Uint64(known.Stats[len(c.Attempt):]))
			free, err = deleteIdempotencyClaim(b.records.System(), c.Tenant, t.idempotency, &c.Idempotency, expiresMs)
			b.must(err)
		}
		if free && c.Step == command.StepFinish && t.idempotency.Count < MaxKeys {
			record.Rows = c.Response
			record.Refusal = c.Refusal
			b.put(t, write, record)
		}
	}
	return Result{}
}

func (st *state) loadOperatorRecords(sys store.System) error {
	raw, found, err := sys.Read(store.IdempotencyRecords, tenantSuffix(tenancy.ID{}))
	if err == nil && found {
		st.operatorRecords, err = decodeIdempotencyTotals(raw)
	}
	return err
}
