package meter

import (
	"context"
	"time"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	// roundInterval is how often the control path runs when nothing wakes it. busyRoundInterval applies while it has a
	// backlog.
	roundInterval     = ledger.TickInterval
	busyRoundInterval = time.Duration(expeditedReportGap)
	// sweepPerRound is the number of tenants that one run of the control path syncs after a change that affects all
	// tenants.
	sweepPerRound = 512
)

// globalState is the part of the cluster's state that affects all tenants. When it changes, each tenant is synced at
// its next request or by a background sweep, whichever comes first.
type globalState struct {
	period ledger.Period
	nodes  uint64
	// opened means that this process is registered in the ledger, and renewed that its lease has been renewed at least
	// once.
	opened, renewed, hasMinShare, departed bool
	standby, draining                      bool
}

func (m *Meter) globalStateOf(view View) globalState {
	node, _ := view.Cluster().NodeByID(m.header.node)
	s := globalState{
		nodes: view.Cluster().Size(), opened: node.Incarnation == m.header.incarnation, hasMinShare: node.FlooredSeq != 0, departed: node.Departed,
		standby: m.config.Standby.allowed(), draining: m.returnsQuota(),
	}
	s.renewed = s.opened && node.Renewed != 0
	if c := view.Cluster(); c != nil {
		s.period = c.Period
	}
	return s
}

func (m *Meter) wake() { signal(m.wakeup) }

// signal wakes the goroutine that waits on c, a channel with a buffer of one. It never blocks.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default: // a signal is already pending
	}
}

// run is the control path: the goroutine that syncs tenants with the state machine and sends usage reports, until ctx
// is done.
func (m *Meter) run(ctx context.Context) {
	every := time.NewTicker(roundInterval)
	defer every.Stop()
	var soon <-chan time.Time
	for {
		regular := false
		select {
		case <-ctx.Done():
			return
		case <-m.config.News:
		case <-m.wakeup:
		case <-soon:
			soon = nil
		case <-every.C:
			regular = true
		}
		reports, more := m.round(regular)
		if len(reports) > 0 {
			m.goroutines.Go(func() { m.send(ctx, reports) })
		}
		if more && soon == nil {
			soon = time.After(busyRoundInterval)
		}
	}
}

// round runs the control path once: it syncs the tenants that have changed in the state machine, and returns the usage
// reports that are due. If regular is set, these include non-urgent usage. more means that a backlog remains.
func (m *Meter) round(regular bool) (reports [][]byte, more bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	view, changed, all := m.changes()
	now := m.now()
	m.clock.Observe(view.Cluster(), m.header.node, m.header.incarnation, now)
	renewed := m.endsNs.Swap(m.clock.EndsNs()) != m.clock.EndsNs()
	m.syncGlobalState(view, all, now)
	for _, id := range changed {
		if t := m.visit(id, view, now); t != nil && renewed && t.waiters.count.Load() > 0 {
			t.waiters.wake()
		}
	}
	for _, id := range takeFirst(&m.sweep, sweepPerRound) {
		m.visit(id, view, now)
	}
	if regular {
		for t := range m.watched {
			m.syncTenant(t, view, now)
		}
	}
	if c := view.Cluster(); c != nil {
		m.followedSeq.Store(c.Seq)
	}
	m.removeSettledFiles()
	reports = m.buildReports(view, now, regular)
	return reports, len(m.sweep) > 0 || !m.sending && m.queue.hasUrgent()
}

// changes returns the latest ledger state and the tenants that have changed since the previous call.
func (m *Meter) changes() (view View, changed []tenancy.ID, all bool) {
	if m.config.Changes != nil {
		return m.config.Changes()
	}
	return m.config.View(), m.ids(), false
}

// ids returns the ids of all tenants that this node tracks.
func (m *Meter) ids() []tenancy.ID {
	ids := make([]tenancy.ID, 0, m.count)
	m.tenants.Range(func(id, _ any) bool {
		ids = append(ids, id.(tenancy.ID))
		return true
	})
	return ids
}

// syncGlobalState starts a sweep over all tenants if the state that affects all of them has changed, or if all says
// that any tenant may have changed.
func (m *Meter) syncGlobalState(view View, all bool, now int64) {
	old, next := m.global, m.globalStateOf(view)
	if next == old && !all {
		return
	}
	if next.nodes < old.nodes {
		m.restartLocal(now) // with fewer nodes, each gets more local tokens, which the leader held until now
	}
	if next.standby != old.standby || next.draining != old.draining || next.hasMinShare != old.hasMinShare || next.opened != old.opened {
		signal(m.local.wakeup)
	}
	m.global = next
	m.epoch.Add(1)
	m.sweep = m.ids()
	if !next.opened {
		return
	}
	node, _ := view.Cluster().NodeByID(m.header.node)
	if !old.opened { // once this process is registered, no new quota leases appear for earlier ones
		m.findUnsettled(view, node)
	}
	for id := range m.unsettled {
		m.sweep = append(m.sweep, id)
	}
	if next.standby { // this node may have been granted quota for tenants that it does not track yet
		view.Books(func(b *ledger.Book) bool {
			if m.find(b.Tenant) == nil && m.holdsLease(b, node) {
				m.sweep = append(m.sweep, b.Tenant)
			}
			return true
		})
	}
}

// visit syncs a tenant that may have changed. A tenant that this node does not track yet is added if the node holds a
// quota lease for it, or must report an earlier process's usage for it.
func (m *Meter) visit(id tenancy.ID, view View, now int64) *Tenant {
	if t := m.find(id); t != nil {
		m.syncTenant(t, view, now)
		return t
	}
	m.counts.visits.Add(1)
	delete(m.awaitingSlot, id)
	node, _ := view.Cluster().NodeByID(m.header.node)
	_, unsettled := m.unsettled[id]
	if _, exists := view.Account(id); !exists {
		delete(m.unsettled, id)
		return nil
	}
	if !unsettled && !m.holdsLease(view.Book(id), node) {
		return nil
	}
	t, err := m.add(id, view, now)
	if err != nil {
		m.awaitingSlot[id] = struct{}{}
		return nil
	}
	return t
}

// holdsLease reports whether this process has an open quota lease in a tenant's ledger record.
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

// ensureSynced syncs the tenant now if it has missed a change that affects all tenants.
func (t *Tenant) ensureSynced() {
	if m := t.meter; t.epoch.Load() != m.epoch.Load() {
		m.mu.Lock()
		defer m.mu.Unlock()
		if !m.closed && t.epoch.Load() != m.epoch.Load() {
			m.syncTenant(t, m.config.View(), m.now())
		}
	}
}
