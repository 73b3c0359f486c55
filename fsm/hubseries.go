package fsm

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Usage reports are cumulative, and HiveHub keeps the newest one for each cluster id, user and period. The reports with
// one such key form a series. After a restore or a recovery, HiveHub may hold newer reports than the restored state,
// and it has no API to read them. The series is therefore closed, and a new one starts under a new id and reports only
// later usage. The closed series gets one final report with the last known sequence number, which HiveHub ignores
// unless it is newer than its own.

// tenantMonth identifies one billing month of one tenant.
type tenantMonth struct {
	tenant uint64
	period ledger.Period
}

func (m tenantMonth) key() string {
	return string(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(nil, m.tenant), uint32(m.period)))
}

// closedSeries records a month's sequence number and usage totals at the time its report series was closed.
type closedSeries struct {
	tenantMonth
	billedAs string
	seq      uint64
	// totals are cumulative for the month, so they include the usage of earlier series.
	totals ledger.Totals
}

// beginSeries closes the series of all months that the hub bills, and reports later usage under id.
func (b *billingBatch) beginSeries(id string) {
	sys := b.records.System()
	closed := ordered.NewMap[string, []closedSeries]()
	sys.DropPrefix(store.Hub, []byte(hubSeriesPrefix)) // series of months that no longer exist are not rewritten
	b.state.ledger.books.Scan(func(number uint64, book *ledger.Book) bool {
		if t, ok := b.state.tenants.Get(number); !ok || t.account.UserID == "" {
			return true
		}
		for _, m := range book.Months {
			month := tenantMonth{number, m.Period}
			list, _ := b.state.hub.closed.Get(month.key())
			list = slices.Clone(list)
			if len(list) == 0 || list[len(list)-1].seq < m.Seq {
				list = append(list, closedSeries{month, b.state.cluster.billedAs(), m.Seq, m.Totals})
			}
			for len(list) > 1 && list[1].seq <= m.Acked { // only the last acknowledged one is subtracted
				list = list[1:]
			}
			for _, s := range list {
				sys.Set(store.Hub, s.suffix(), encodeSystemRecord(closedSeriesFields, s.fields))
			}
			closed.Set(month.key(), list)
		}
		return true
	})
	b.state.hub.closed = closed
	b.changed = true
	b.state.cluster.origin = id
	b.cluster.changed = true
	sys.Set(store.Cluster, originSuffix, []byte(id))
}

// leaveInheritedSeries starts a new report series if the cluster was restored or recovered below LevelBounds. Such a
// cluster kept using its old series, and HiveHub rejects its reports while their totals are lower than those sent
// before the restore.
func (b *billingBatch) leaveInheritedSeries() {
	if c := b.state.cluster; c.epoch > 0 {
		b.beginSeries(seriesID(fmt.Sprint(c.id, " ", c.epoch, " ", b.entry, " ", b.state.clock.logTimeMs)))
	}
}

// seriesID derives a deterministic id from seed, formatted as a UUID like a cluster id.
func seriesID(seed string) string {
	h := sha256.Sum256([]byte(seed))
	h[6], h[8] = h[6]&0x0f|0x40, h[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", h[:4], h[4:6], h[6:8], h[8:10], h[10:16])
}

// unreported returns the first series of a month that the hub has not acknowledged, with only its own totals.
func (p *published) unreported(tenant uint64, m *ledger.Month) (billedAs string, seq uint64, totals ledger.Totals, closed bool) {
	var before ledger.Totals
	list, _ := p.hub.closed.Get(tenantMonth{tenant, m.Period}.key())
	for _, s := range list {
		if s.seq > m.Acked {
			return s.billedAs, s.seq, s.totals.Minus(before), true
		}
		before = s.totals
	}
	return p.cluster.billedAs(), m.Seq, m.Totals.Minus(before), false
}

// suffix returns the store key suffix of a closed series. The records of one month sort by sequence number.
func (s *closedSeries) suffix() []byte {
	return binary.BigEndian.AppendUint64([]byte(hubSeriesPrefix+s.key()), s.seq)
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

// loadSeries decodes one closed series. It must be called in key order.
func (h *hubState) loadSeries(raw []byte) error {
	var s closedSeries
	if err := decodeSystemRecord(raw, closedSeriesFields, s.fields); err != nil {
		return err
	}
	list, _ := h.closed.Get(s.key())
	h.closed.Set(s.key(), append(list, s))
	return nil
}

// carryUsage makes a month's usage in other cells count against the limits. For HiveHub that usage is like a closed series that was
// acknowledged, so this cell reports only what comes on top.
func (b *billingBatch) carryUsage(account *tenancy.Account, carry ledger.Carry) {
	book, ok := b.state.ledger.books.Get(account.ID.Number())
	if !ok {
		book = ledger.NewBook(account)
	}
	book, elsewhere := book.Carried(carry)
	b.ledger.setBook(book)
	if account.UserID == "" {
		return
	}
	month := tenantMonth{account.ID.Number(), carry.Period}
	list, _ := b.state.hub.closed.Get(month.key())
	list = slices.Clone(list)
	if len(list) == 0 || list[0].seq > 0 {
		list = slices.Insert(list, 0, closedSeries{tenantMonth: month})
	}
	for i := range list {
		list[i].totals = list[i].totals.Plus(elsewhere)
		b.records.System().Set(store.Hub, list[i].suffix(), encodeSystemRecord(closedSeriesFields, list[i].fields))
	}
	b.state.hub.closed.Set(month.key(), list)
	b.changed = true
}

// inheritUsage gives a new tenant the book of its user's earlier tenant, which has left this cell. HiveHub has one cumulative
// series for a cluster, user and month.
func (b *billingBatch) inheritUsage(account *tenancy.Account) {
	if _, has := b.state.ledger.books.Get(account.ID.Number()); has || !b.atLevel(command.LevelOneService) {
		return
	}
	for _, number := range slices.Backward(valuesOf(b.state.userTenants, account.UserID)) {
		old, _ := b.state.tenants.Get(number)
		book, has := b.state.ledger.books.Get(number)
		if !has || old.phase() != tenancy.PhaseGone {
			continue
		}
		book = book.WithoutLeases()
		book.Tenant = account.ID
		b.ledger.dropBook(old.account.ID)
		b.ledger.putBook(book)
		for _, m := range book.Months {
			b.moveSeries(tenantMonth{number, m.Period}, tenantMonth{account.ID.Number(), m.Period})
		}
		return
	}
}

func (b *billingBatch) moveSeries(from, to tenantMonth) {
	list, found := b.state.hub.closed.Delete(from.key())
	if !found {
		return
	}
	list = slices.Clone(list)
	for i := range list {
		b.records.System().Delete(store.Hub, list[i].suffix())
		list[i].tenantMonth = to
		b.records.System().Set(store.Hub, list[i].suffix(), encodeSystemRecord(closedSeriesFields, list[i].fields))
	}
	b.state.hub.closed.Set(to.key(), list)
	b.changed = true
}
