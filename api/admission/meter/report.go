package meter

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// The minimum time between two urgent usage reports for the same tenant. The shorter gap applies while a request is
// waiting for the leader's answer, or when the report is expedited.
const (
	expeditedReportGap = int64(ledger.TickInterval / 50)
	urgentReportGap    = int64(ledger.TickInterval / 2)
)

// buildReports returns the encoded usage reports that are due, or none if earlier reports are still being sent. The
// caller holds mu.
func (m *Meter) buildReports(view View, now int64, regular bool) (encoded [][]byte) {
	m.regularDue = m.regularDue || regular
	if m.sending {
		return nil
	}
	regular = m.regularDue
	m.regularDue = false
	node, _ := view.Cluster().NodeByID(m.header.node)
	var tenants []*Tenant
	if regular {
		m.recheck(view, node, now)
		tenants = m.queue.takeRegular(m.global.draining)
	}
	for _, t := range m.queue.takeUrgent() {
		if now-t.control.sentNs < m.reportGap(t) {
			m.queue.addUrgent(t) // reported too recently; keep it queued
		} else {
			tenants = append(tenants, t)
		}
	}
	var entries []ledger.Entry
	for _, t := range tenants {
		entries = m.appendEntries(entries, t, view, node, now)
	}
	if len(entries) == 0 && !(regular && view.Cluster().NeedsReport(m.header.node, m.header.incarnation)) {
		return nil
	}
	slices.SortFunc(entries, func(a, b ledger.Entry) int {
		return cmp.Or(a.Tenant.Compare(b.Tenant), cmp.Compare(a.Period, b.Period), cmp.Compare(a.Incarnation, b.Incarnation))
	})
	for first := true; first || len(entries) > 0; first = false {
		n := reportLength(entries)
		if raw := m.encode(view, entries[:n], now); raw != nil {
			encoded = append(encoded, raw)
		}
		entries = entries[n:]
	}
	m.sending = len(encoded) > 0
	return encoded
}

// reportLength returns how many of the entries go into the next usage report. It keeps the entries of one tenant in the
// same report if they fit.
func reportLength(entries []ledger.Entry) int {
	if len(entries) <= ledger.MaxReportEntries {
		return len(entries)
	}
	n := ledger.MaxReportEntries
	for n > 1 && entries[n-1].Tenant == entries[n].Tenant {
		n--
	}
	return n
}

// recheck queues recently reported tenants again if the state machine does not show all their usage yet, since a report
// may have been lost. It also retries tenants that are waiting for a slot in the spending file.
func (m *Meter) recheck(view View, node ledger.Node, now int64) {
	for _, t := range m.reported {
		t.control.awaitsRecheck = false
		if !t.dirty.Load() && m.hasUnreported(t, view.Book(t.id), node) {
			t.markDirty()
		}
	}
	m.reported = nil
	tried := 0
	for id := range m.awaitingSlot {
		tried++
		if tried > sweepPerRound || m.visit(id, view, now) == nil {
			break
		}
	}
}

// trackers iterates over a tenant's closed billing periods and its current one, yielding the tracker and counters of
// each.
func (t *Tenant) trackers(visit func(*ledger.Tracker, ledger.Counters) bool) {
	for _, closed := range t.control.closing {
		var counters ledger.Counters
		if closed.slot != nil {
			counters = ledger.Counters{Drawn: closed.slot.drawn(), Spent: closed.slot.spent()}
		}
		if !visit(closed.tracker, counters) {
			return
		}
	}
	if !t.control.deleted {
		visit(t.control.tracker, t.counters(t.month.Load().slot))
	}
}

// hasUnreported reports whether this node has usage or requests for a tenant that the state machine does not reflect
// yet.
func (m *Meter) hasUnreported(t *Tenant, book *ledger.Book, node ledger.Node) bool {
	m.counts.visits.Add(1)
	if t.control.removed {
		return false
	}
	for s, counters := range t.trackers {
		if s.Urgency(counters, t.control.holding, book.LeaseOf(node.Number, m.header.incarnation, s.Period)) != ledger.NotDue {
			return true
		}
	}
	_, unsettled := m.unsettled[t.id]
	return unsettled
}

// appendEntries appends the report entries that are due for a tenant. It always includes the unsettled usage of earlier
// processes, because an entry of a later process supersedes their quota leases.
func (m *Meter) appendEntries(entries []ledger.Entry, t *Tenant, view View, node ledger.Node, now int64) []ledger.Entry {
	m.counts.visits.Add(1)
	c := &t.control
	book := view.Book(t.id)
	before := len(entries)
	if c.removed || c.lastReport == m.seq+1 { // the tenant may be in both the regular and the urgent queue
		return entries
	}
	t.expedite.Store(false)
	if !node.Departed {
		entries = append(entries, m.unsettledEntries(t.id, book, node)...)
	}
	if len(entries) > before && !c.deleted {
		m.requestStandby(t) // replace the standby units that the previous process held
	}
	for s, counters := range t.trackers {
		if s.Urgency(counters, c.holding, book.LeaseOf(node.Number, m.header.incarnation, s.Period)) == ledger.NotDue {
			continue
		}
		e := s.Report(counters, c.holding, now)
		if m.global.standby && (e.AskRequests || e.AskWrites) {
			e.Demand = max(e.Demand, t.demand(counters.Spent.Requests, now))
		}
		entries = append(entries, e)
	}
	for i := before; i < len(entries); i++ {
		entries[i].Admission = c.admission
	}
	if len(entries) > before {
		c.sentNs = now
		c.lastReport = m.seq + 1
		if !c.awaitsRecheck {
			c.awaitsRecheck = true
			m.reported = append(m.reported, t)
		}
	}
	return entries
}

func (m *Meter) reportGap(t *Tenant) int64 {
	if t.waiters.count.Load() > 0 || t.expedite.Load() {
		return expeditedReportGap
	}
	return urgentReportGap
}

// encode numbers and encodes a usage report, and records its send time, from which a lease renewal is counted.
func (m *Meter) encode(view View, entries []ledger.Entry, now int64) []byte {
	r := &ledger.Report{Node: m.header.node, Incarnation: m.header.incarnation, Seq: m.seq + 1, Entries: entries}
	if c := view.Cluster(); c != nil {
		r.Applied = c.Seq
	}
	raw, err := ledger.EncodeReport(r)
	if err != nil {
		m.config.Logger.Error("encoding a usage report failed", "error", err)
		return nil
	}
	m.seq++
	m.clock.Sent(m.seq, now)
	return raw
}
