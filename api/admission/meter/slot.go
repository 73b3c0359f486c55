package meter

import (
	"encoding/binary"
	"hash/crc32"
	"sync/atomic"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	// slotWords and slotBytes are the size of a slot: two cache lines, so that two tenants never share a cache line.
	slotWords = 16
	slotBytes = slotWords * 8
)

// slot is a record in the spending file that holds one tenant's usage counters for one billing period. The counters are
// updated atomically. The identifying fields are written first, ending with the tenant, so a slot whose tenant is 0 is
// unused.
type slot struct {
	tenant   atomic.Uint64
	period   atomic.Uint64
	checksum atomic.Uint64

	drawnRequests, drawnWrites atomic.Uint64
	requests, writes, reads    atomic.Uint64
	rowsOut, bytesIn, bytesOut atomic.Uint64
	computeUs                  atomic.Uint64
	spare                      [slotWords - 12]atomic.Uint64
}

// assign resets the slot and labels it with a tenant, billing period and process.
func (s *slot) assign(id tenancy.ID, period ledger.Period, incarnation uint64) {
	s.clear()
	s.period.Store(uint64(period))
	s.checksum.Store(slotChecksum(id.Number(), uint64(period), incarnation))
	s.tenant.Store(id.Number())
}

// clear marks the slot as unused.
func (s *slot) clear() {
	s.tenant.Store(0)
	for _, word := range []*atomic.Uint64{
		&s.period, &s.checksum, &s.drawnRequests, &s.drawnWrites, &s.requests, &s.writes, &s.reads, &s.rowsOut, &s.bytesIn, &s.bytesOut, &s.computeUs,
	} {
		word.Store(0)
	}
}

// intact reports whether the slot's tenant and period match its checksum, and so were written completely.
func (s *slot) intact(incarnation uint64) bool {
	return s.checksum.Load() == slotChecksum(s.tenant.Load(), s.period.Load(), incarnation)
}

func slotChecksum(tenant, period, incarnation uint64) uint64 {
	var raw [24]byte
	binary.LittleEndian.PutUint64(raw[0:], tenant)
	binary.LittleEndian.PutUint64(raw[8:], period)
	binary.LittleEndian.PutUint64(raw[16:], incarnation)
	return uint64(crc32.ChecksumIEEE(raw[:])) | 1<<32 // bit 32 keeps the checksum from being 0
}

// count adds one request to the slot's counters. The units drawn from the quota are added last, so that a reader never
// sees a drawn unit that is not also counted as spent.
func (s *slot) count(write bool, drawn ledger.Units) {
	s.requests.Add(1)
	if write {
		s.writes.Add(1)
	} else {
		s.reads.Add(1)
	}
	if drawn.Requests != 0 {
		s.drawnRequests.Add(drawn.Requests)
	}
	if drawn.Writes != 0 {
		s.drawnWrites.Add(drawn.Writes)
	}
}

// drawn returns the units taken from granted quota. Call it before spent, so that spent includes every drawn unit.
func (s *slot) drawn() ledger.Units {
	return ledger.Units{Requests: s.drawnRequests.Load(), Writes: s.drawnWrites.Load()}
}

func (s *slot) spent() ledger.Totals {
	return ledger.Totals{
		Requests: s.requests.Load(), Writes: s.writes.Load(), Reads: s.reads.Load(), RowsOut: s.rowsOut.Load(),
		BytesIn: s.bytesIn.Load(), BytesOut: s.bytesOut.Load(), ComputeMs: s.computeUs.Load() / 1000,
	}
}
