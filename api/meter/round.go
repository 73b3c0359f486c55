package meter

import (
	"context"
	"time"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	// roundEvery is the interval of the control path without a signal, roundSoon its interval while work is left over.
	roundEvery = ledger.TickEvery
	roundSoon  = time.Duration(atOnceWaiting)
	// sweepPerRound is how many tenants a round follows because of something that concerns all of them.
	sweepPerRound = 512
)

// shape is what concerns all tenants at once. When it changes, each follows at its next request or when the sweep reaches
// it, whichever comes first.
type shape struct {
	period ledger.Period
	nodes  uint64
	// opened means that the ledger knows this process, renewed that it has had a lease.
	opened, renewed, floored, departed bool
	standby, draining                  bool
}

func (m *Meter) shapeOf(view View) shape {
	node, _ := view.Cluster().NodeByID(m.header.node)
	s := shape{
		nodes: view.Cluster().Size(), opened: node.Incarnation == m.header.incarnation, floored: node.FlooredSeq != 0, departed: node.Departed,
		standby: m.config.Standby.allowed(), draining: m.config.Draining(),
	}
	s.renewed = s.opened && node.Renewed != 0
	if c := view.Cluster(); c != nil {
		s.period = c.Period
	}
	return s
}

func (m *Meter) wake() { signal(m.asked) }

// signal wakes the goroutine that waits on a channel with room for one signal.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default: // a signal is pending already
	}
}

// run is the control path.
func (m *Meter) run(ctx context.Context) {
	every := time.NewTicker(roundEvery)
	defer every.Stop()
	var soon <-chan time.Time
	for {
		regular := false
		select {
		case <-ctx.Done():
			return
		case <-m.config.News:
		case <-m.asked:
		case <-soon:
			soon = nil
		case <-every.C:
			regular = true
		}
		reports, more := m.round(regular)
		if len(reports) > 0 {
			m.owned.Go(func() { m.send(ctx, reports) })
		}
		if more && soon == nil {
			soon = time.After(roundSoon)
		}
	}
}

// round runs the control path once: it follows what has changed in the machine, then returns the reports that are due.
// regular includes those that need not be sent at once. more means that work is left over.
func (m *Meter) round(regular bool) (reports [][]byte, more bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	view, changed, all := m.changes()
	now := m.now()
	m.clock.Saw(view.Cluster(), m.header.node, m.header.incarnation, now)
	renewed := m.endsNs.Swap(m.clock.EndsNs()) != m.clock.EndsNs()
	m.reshape(view, all, now)
	for _, id := range changed {
		if t := m.visit(id, view, now); t != nil && renewed && t.waits.count.Load() > 0 {
			t.waits.wake()
		}
	}
	for _, id := range takeFirst(&m.sweep, sweepPerRound) {
		m.visit(id, view, now)
	}
	if regular {
		for t := range m.watched {
			m.follow(t, view, now)
		}
	}
	if c := view.Cluster(); c != nil {
		m.followedSeq.Store(c.Seq)
	}
	m.removeSettledPasts()
	reports = m.gather(view, now, regular)
	return reports, len(m.sweep) > 0 || !m.sending && m.due.hasUrgent()
}

// changes returns the machine's state, and the tenants that have changed since the last call.
func (m *Meter) changes() (view View, changed []tenancy.ID, all bool) {
	if m.config.Changes != nil {
		return m.config.Changes()
	}
	return m.config.View(), m.ids(), false
}

// ids returns the tenants that are counted here.
func (m *Meter) ids() []tenancy.ID {
	ids := make([]tenancy.ID, 0, m.count)
	m.tenants.Range(func(id, _ any) bool {
		ids = append(ids, id.(tenancy.ID))
		return true
	})
	return ids
}

// reshape starts a sweep over all tenants if something has changed that concerns them all. all means that any of them may
// have changed.
func (m *Meter) reshape(view View, all bool, now int64) {
	old, next := m.shape, m.shapeOf(view)
	if next == old && !all {
		return
	}
	if next.nodes < old.nodes {
		m.restartLocal(now) // the others' parts have grown, by tokens that the lender had
	}
	if next.standby != old.standby || next.draining != old.draining || next.floored != old.floored || next.opened != old.opened {
		signal(m.local.woken)
	}
	m.shape = next
	m.epoch.Add(1)
	m.sweep = m.ids()
	if !next.opened {
		return
	}
	node, _ := view.Cluster().NodeByID(m.header.node)
	if !old.opened { // from now on the machine opens no leases of earlier processes by itself
		m.findPasts(view, node)
	}
	for id := range m.unsettled {
		m.sweep = append(m.sweep, id)
	}
	if next.standby { // it may have been granted units of tenants that it does not count yet
		view.Books(func(b *ledger.Book) bool {
			if m.find(b.Tenant) == nil && m.holdsLease(b, node) {
				m.sweep = append(m.sweep, b.Tenant)
			}
			return true
		})
	}
}

// visit follows a tenant that may have changed. One that is not counted here yet is added if this node has a lease of it,
// or must settle what an earlier process spent.
func (m *Meter) visit(id tenancy.ID, view View, now int64) *Tenant {
	if t := m.find(id); t != nil {
		m.follow(t, view, now)
		return t
	}
	m.counts.visits.Add(1)
	delete(m.homeless, id)
	node, _ := view.Cluster().NodeByID(m.header.node)
	_, past := m.unsettled[id]
	if _, living := view.Account(id); !living {
		delete(m.unsettled, id)
		return nil
	}
	if !past && !m.holdsLease(view.Book(id), node) {
		return nil
	}
	t, err := m.add(id, view, now)
	if err != nil {
		m.homeless[id] = struct{}{}
		return nil
	}
	return t
}

// holdsLease reports whether a book has an open lease of this process.
func (m *Meter) holdsLease(book *ledger.Book, node ledger.Node) bool {
	if book == nil {
		return false
	}
	for _, month := range book.Months {
		if l, ok := month.Lease(node.Number); ok && l.Incarnation == m.header.incarnation && !l.Closed {
			return true
		}
	}
	return false
}

// current makes sure that a tenant has followed what concerns all tenants.
func (t *Tenant) current() {
	if m := t.meter; t.epoch.Load() != m.epoch.Load() {
		m.mu.Lock()
		defer m.mu.Unlock()
		if !m.closed && t.epoch.Load() != m.epoch.Load() {
			m.follow(t, m.config.View(), m.now())
		}
	}
}
