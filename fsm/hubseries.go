package fsm

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Usage reports are cumulative, and the hub keeps the newest one for each cluster id, user and period: a series. After a
// restore or a recovery the hub may hold reports that this state knows nothing of, and no call returns them. So the series
// is closed and another begins under a new id, which reports only what is used from then on. The closed series gets one
// last report, with the sequence number that it had reached. The hub takes it if it had less, and ignores it otherwise.

// tenantMonth identifies a month of a book.
type tenantMonth struct {
	tenant uint64
	period ledger.Period
}

// closedSeries is where a month stood when a series was closed.
type closedSeries struct {
	tenantMonth
	billedAs string
	seq      uint64
	// totals are the month's, so they include those of earlier series.
	totals ledger.Totals
}

// beginSeries closes the series of all months that the hub bills, and reports later usage under id.
func (b *batch) beginSeries(id string) {
	sys, closed := b.records.System(), map[tenantMonth][]closedSeries{}
	sys.DropPrefix(store.Hub, []byte(hubSeriesPrefix)) // those of months that are gone are not written again
	b.state.ledger.books.Scan(func(number uint64, book *ledger.Book) bool {
		if t, ok := b.state.tenants.Get(number); !ok || t.account.UserID == "" {
			return true
		}
		for _, m := range book.Months {
			month := tenantMonth{number, m.Period}
			list := slices.Clone(b.state.hub.closed[month])
			if len(list) == 0 || list[len(list)-1].seq < m.Seq {
				list = append(list, closedSeries{month, b.state.cluster.billedAs(), m.Seq, m.Totals})
			}
			for len(list) > 1 && list[1].seq <= m.Acked { // only the last acknowledged one is subtracted
				list = list[1:]
			}
			for _, s := range list {
				sys.Set(store.Hub, s.suffix(), encodeRecord(closedSeriesFields, s.fields))
			}
			closed[month] = list
		}
		return true
	})
	b.state.hub.closed, b.hubChanged = closed, true
	b.state.cluster.origin, b.clusterChanged = id, true
	sys.Set(store.Cluster, originSuffix, []byte(id))
}

// leaveInheritedSeries begins a series in a cluster that was restored or recovered below LevelBounds. Such a cluster has
// continued the series of the lost history, and the hub refuses its totals while they are lower.
func (b *batch) leaveInheritedSeries() {
	if c := b.state.cluster; c.epoch > 0 {
		b.beginSeries(seriesID(fmt.Sprint(c.id, " ", c.epoch, " ", b.entry, " ", b.state.clock.logTimeMs)))
	}
}

// seriesID derives an id that has the form of a cluster's: a UUID.
func seriesID(seed string) string {
	h := sha256.Sum256([]byte(seed))
	h[6], h[8] = h[6]&0x0f|0x40, h[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", h[:4], h[4:6], h[6:8], h[8:10], h[10:16])
}

// unreported returns the first series of a month that the hub has not acknowledged, with only its own totals.
func (p *published) unreported(tenant uint64, m *ledger.Month) (billedAs string, seq uint64, totals ledger.Totals, closed bool) {
	var before ledger.Totals
	for _, s := range p.hub.closed[tenantMonth{tenant, m.Period}] {
		if s.seq > m.Acked {
			return s.billedAs, s.seq, s.totals.Minus(before), true
		}
		before = s.totals
	}
	return p.cluster.billedAs(), m.Seq, m.Totals.Minus(before), false
}

// suffix orders the records of a month by sequence number.
func (s *closedSeries) suffix() []byte {
	suffix := binary.BigEndian.AppendUint64([]byte(hubSeriesPrefix), s.tenant)
	suffix = binary.BigEndian.AppendUint32(suffix, uint32(s.period))
	return binary.BigEndian.AppendUint64(suffix, s.seq)
}

const closedSeriesFields = 11

func (s *closedSeries) fields(f *fields.Codec) {
	f.Uint(&s.tenant)
	f.Uint32((*uint32)(&s.period))
	fields.Text(f, &s.billedAs, command.MaxClusterID)
	t := &s.totals
	for _, count := range []*uint64{&s.seq, &t.Requests, &t.Writes, &t.Reads, &t.RowsOut, &t.BytesIn, &t.BytesOut, &t.ComputeMs} {
		f.Uint(count)
	}
}

// loadSeries must get the records in the order of their keys.
func (h *hubState) loadSeries(raw []byte) error {
	var s closedSeries
	if err := decodeRecord(raw, closedSeriesFields, s.fields); err != nil {
		return err
	}
	h.closed[s.tenantMonth] = append(h.closed[s.tenantMonth], s)
	return nil
}
