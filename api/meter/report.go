package meter

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// The shortest time between two immediate reports about a tenant: shorter while a request waits for the answer.
const (
	atOnceWaiting = int64(ledger.TickEvery / 50)
	atOnceElse    = int64(ledger.TickEvery / 2)
)

// gather returns the reports that are due; none while others are in flight. The caller holds mu.
func (m *Meter) gather(view View, now int64, regular bool) (encoded [][]byte) {
	m.regularDue = m.regularDue || regular
	if m.sending {
		return nil
	}
	regular, m.regularDue = m.regularDue, false
	node, _ := view.Cluster().NodeByID(m.header.node)
	var tenants []*Tenant
	if regular {
		m.recheck(view, node, now)
		tenants = m.due.takeRegular(m.shape.draining)
	}
	for _, t := range m.due.takeUrgent() {
		if now-t.control.sentNs < m.reportGap(t) {
			m.due.urge(t) // for a later round
		} else {
			tenants = append(tenants, t)
		}
	}
	var entries []ledger.Entry
	for _, t := range tenants {
		entries = m.appendEntries(entries, t, view, node, now)
	}
	if len(entries) == 0 && !(regular && view.Cluster().Awaits(m.header.node, m.header.incarnation)) {
		return nil
	}
	slices.SortFunc(entries, func(a, b ledger.Entry) int {
		return cmp.Or(a.Tenant.Compare(b.Tenant), cmp.Compare(a.Period, b.Period), cmp.Compare(a.Incarnation, b.Incarnation))
	})
	for first := true; first || len(entries) > 0; first = false {
		n := fitting(entries)
		if raw := m.encode(view, entries[:n], now); raw != nil {
			encoded = append(encoded, raw)
		}
		entries = entries[n:]
	}
	m.sending = len(encoded) > 0
	return encoded
}

// fitting returns how many entries go into the next report. Entries of one tenant stay together if they fit.
func fitting(entries []ledger.Entry) int {
	if len(entries) <= ledger.MaxReportEntries {
		return len(entries)
	}
	n := ledger.MaxReportEntries
	for n > 1 && entries[n-1].Tenant == entries[n].Tenant {
		n--
	}
	return n
}

// recheck makes the tenants that were reported due again, unless the machine shows all that they had to say.
func (m *Meter) recheck(view View, node ledger.Node, now int64) {
	for _, t := range m.reported {
		if t.control.rechecks = false; !t.touched.Load() && m.hasNews(t, view.Book(t.id), node) {
			t.touch()
		}
	}
	m.reported = nil
	tried := 0
	for id := range m.homeless {
		if tried++; tried > sweepPerRound || m.visit(id, view, now) == nil {
			break
		}
	}
}

// slots visits a tenant's closed slots and the current one.
func (t *Tenant) slots(visit func(*ledger.Slot, ledger.Use) bool) {
	for _, closed := range t.control.closing {
		var use ledger.Use
		if closed.use != nil {
			use = ledger.Use{Drawn: closed.use.drawn(), Spent: closed.use.spent()}
		}
		if !visit(closed.slot, use) {
			return
		}
	}
	if !t.control.over {
		visit(t.control.slot, t.use(t.month.Load().slot))
	}
}

// hasNews reports whether a tenant has something to say that the machine does not show.
func (m *Meter) hasNews(t *Tenant, book *ledger.Book, node ledger.Node) bool {
	m.counts.visits.Add(1)
	if t.control.gone {
		return false
	}
	for s, use := range t.slots {
		if s.Urgency(use, t.control.holding, book.Known(node.Number, m.header.incarnation, s.Period)) != ledger.Quiet {
			return true
		}
	}
	_, past := m.unsettled[t.id]
	return past
}

// appendEntries adds the entries that are due for a tenant. Those about earlier processes always come with them, because a
// report of a later one closes their leases.
func (m *Meter) appendEntries(entries []ledger.Entry, t *Tenant, view View, node ledger.Node, now int64) []ledger.Entry {
	m.counts.visits.Add(1)
	c, book, before := &t.control, view.Book(t.id), len(entries)
	if c.gone || c.lastReport == m.seq+1 { // it may be both regular and urgent
		return entries
	}
	t.prompt.Store(false)
	if !node.Departed {
		entries = append(entries, m.pastEntries(t.id, book, node)...)
	}
	if len(entries) > before && !c.over {
		m.restock(t) // the process before had standby units
	}
	for s, use := range t.slots {
		if s.Urgency(use, c.holding, book.Known(node.Number, m.header.incarnation, s.Period)) == ledger.Quiet {
			continue
		}
		e := s.Report(use, c.holding, now)
		if m.shape.standby && (e.AskRequests || e.AskWrites) {
			e.Demand = max(e.Demand, t.demand(use.Spent.Requests, now))
		}
		entries = append(entries, e)
	}
	if len(entries) > before {
		c.sentNs, c.lastReport = now, m.seq+1
		if !c.rechecks {
			c.rechecks, m.reported = true, append(m.reported, t)
		}
	}
	return entries
}

func (m *Meter) reportGap(t *Tenant) int64 {
	if t.waits.count.Load() > 0 || t.prompt.Load() {
		return atOnceWaiting
	}
	return atOnceElse
}

// encode encodes a report that is sent now.
func (m *Meter) encode(view View, entries []ledger.Entry, now int64) []byte {
	r := &ledger.Report{Node: m.header.node, Incarnation: m.header.incarnation, Seq: m.seq + 1, Entries: entries}
	if c := view.Cluster(); c != nil {
		r.Applied = c.Seq
	}
	raw, err := ledger.EncodeReport(r)
	if err != nil {
		m.config.Logger.Error("encoding a spending report failed", "error", err)
		return nil
	}
	m.seq++
	m.clock.Sent(m.seq, now)
	return raw
}
