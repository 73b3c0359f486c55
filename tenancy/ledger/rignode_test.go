package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// rigNode is a simulated node that uses the ledger as api/admission/meter does, with a hot path, a control path and a spending
// file.
type rigNode struct {
	world       *world
	id          string
	incarnation uint64
	offset      int64
	percent     int64 // speed of the node's clock, in percent of real time
	applied     int   // index in world.states of the last entry that the node applied
	dead        bool
	removed     bool
	cut         bool
	lossy       uint64 // incarnations up to this one have lost their spending file
	leaseClock  Clock
	seq         uint64
	sentAt      int64
	freshAt     int64
	trackers    []*rigTracker
	file        map[fileKey]Totals // the spending file, which survives a crash of the process
	consent     Consent
	tokens      map[tenancy.ID]*nodeTokens
	lease       LocalLease
	nodes       uint64 // the cluster size that the node last saw
}

type fileKey struct {
	tenant      tenancy.ID
	period      Period
	incarnation uint64
}

// rigTracker is a Tracker together with the counters and token bucket that the hot path would hold.
type rigTracker struct {
	*Tracker
	counters  Counters
	allowance Allowance
	bucket    Bucket
	started   bool
	resumedAt int64
}

func (w *world) addNode() *rigNode {
	n := &rigNode{world: w, id: fmt.Sprintf("node-%02d", len(w.nodes)+1), incarnation: 1, offset: int64(len(w.nodes)) * 7_000_000_000, percent: 100, file: map[fileKey]Totals{}, freshAt: -1 << 60}
	if w.skew {
		n.percent = []int64{100, 104, 96, 103}[len(w.nodes)%4]
	}
	n.consent, n.tokens = NewConsent(n.now()), map[tenancy.ID]*nodeTokens{}
	w.nodes = append(w.nodes, n)
	return n
}

func (n *rigNode) clock(now int64) int64 { return n.offset + now/100*n.percent }

func (n *rigNode) now() int64 { return n.clock(n.world.now) }

func (n *rigNode) state() *machineState { return n.world.states[n.applied] }

// contact simulates a message from the leader, which brings the node's state machine up to date (R5).
func (n *rigNode) contact() {
	w := n.world
	if n.dead || n.cut || n.removed || w.leader == nil || w.leader.dead || w.leader.cut && w.leader != n {
		return
	}
	n.freshAt = n.now()
	n.applied = len(w.states) - 1
}

// catchUp lets a reachable node apply up to the given number of log entries.
func (n *rigNode) catchUp(entries int) {
	if !n.cut && !n.removed && !n.dead {
		n.applied = min(n.applied+entries, len(n.world.states)-1)
	}
}

// control runs the node's control path once: it syncs with the state machine, then sends a usage report if one is due.
func (n *rigNode) control() {
	if n.dead {
		return
	}
	view, now := n.state(), n.now()
	n.leaseClock.Observe(view.cluster, n.id, n.incarnation, now)
	n.syncStandby(view, now)
	urgency := NotDue
	var holdings []Holding
	for _, s := range slices.Clone(n.trackers) {
		h, ok := HoldingOf(view, n.id, n.incarnation, s.Tenant)
		if !ok {
			n.world.fail("no holding")
		}
		n.syncTracker(s, h, now)
	}
	self, _ := view.cluster.NodeByID(n.id)
	for _, s := range n.trackers {
		h, _ := HoldingOf(view, n.id, n.incarnation, s.Tenant)
		holdings = append(holdings, h)
		urgency = max(urgency, s.Urgency(s.counters, h, view.books[s.Tenant].LeaseOf(self.Number, n.incarnation, s.Period)))
	}
	past := n.unsettledEntries(view, self)
	if view.cluster.NeedsReport(n.id, n.incarnation) || len(past) > 0 {
		urgency = max(urgency, NextTick)
	}
	wait := int64(TickInterval)
	if urgency == Immediate {
		wait = int64(TickInterval) / 100
	}
	if urgency == NotDue || now-n.sentAt < wait {
		return
	}
	n.send(view, holdings, past, now)
}

// send sends a usage report. Closed periods and earlier processes are reported repeatedly until the state machine shows
// them as settled.
func (n *rigNode) send(view *machineState, holdings []Holding, past []Entry, now int64) {
	n.seq++
	r := &Report{Node: n.id, Incarnation: n.incarnation, Seq: n.seq, Entries: past}
	if view.cluster != nil {
		r.Applied = view.cluster.Seq
	}
	for i, s := range n.trackers {
		r.Entries = append(r.Entries, s.Report(s.counters, holdings[i], now))
	}
	slices.SortFunc(r.Entries, compareEntries)
	data, err := EncodeReport(r)
	if err != nil {
		n.world.fail("%v", err)
	}
	if r, err = DecodeReport(data); err != nil {
		n.world.fail("%v", err)
	}
	n.leaseClock.Sent(n.seq, now)
	n.sentAt = now
	if node, ok := view.cluster.NodeByID(n.id); ok {
		n.trackers = slices.DeleteFunc(n.trackers, func(s *rigTracker) bool { return s.closed && s.Settled(view.books[s.Tenant], node.Number) })
	}
	if !n.cut && !n.removed {
		n.world.inFlight = append(n.world.inFlight, r)
	}
}

// unsettledEntries returns the report entries for the usage of earlier processes, from their open quota leases and the
// spending file.
func (n *rigNode) unsettledEntries(view *machineState, node Node) []Entry {
	var list []Entry
	for _, t := range n.world.tenants {
		if b := view.books[t.id]; b != nil {
			for _, e := range UnsettledLeases(b, node.Number, n.incarnation) {
				if e.Incarnation > n.lossy {
					e.Unknown, e.Spent = false, n.file[fileKey{e.Tenant, e.Period, e.Incarnation}]
				}
				list = append(list, e)
			}
		}
	}
	for key, spent := range n.file {
		same := func(e Entry) bool {
			return e.Tenant == key.tenant && e.Period == key.period && e.Incarnation == key.incarnation
		}
		if key.incarnation < n.incarnation && !view.books[key.tenant].Closed(node.Number, key.incarnation, key.period) && !slices.ContainsFunc(list, same) {
			list = append(list, Entry{Tenant: key.tenant, Period: key.period, Incarnation: key.incarnation, Spent: spent, Closed: true})
		}
	}
	slices.SortFunc(list, func(a, b Entry) int {
		return cmp.Or(compareEntries(a, b), cmp.Compare(a.Incarnation, b.Incarnation))
	})
	return list
}

// syncTracker updates a tenant's period, quota balance and rate allowance from what the node now holds.
func (n *rigNode) syncTracker(s *rigTracker, h Holding, now int64) {
	take := func() Balance { r := s.counters.Rooms; s.counters.Rooms = 0; return r }
	switch {
	case s.closed:
		return
	case h.Period != s.Period:
		next := &rigTracker{Tracker: s.Rollover(h.Period, take()), allowance: s.allowance, bucket: s.bucket, started: s.started, resumedAt: s.resumedAt}
		next.counters = Counters{Arrived: s.counters.Arrived, Starved: s.counters.Starved, LastNs: s.counters.LastNs}
		s.counters.Arrived, s.counters.Starved, s.counters.Dry = 0, 0, Units{}
		n.trackers = append(n.trackers, next)
		n.syncTracker(next, h, now)
		return
	}
	s.counters.Rooms = s.counters.Rooms.Add(s.Tracker.NewlyGranted(h))
	if recalled := h.Recall(s.counters.Rooms); recalled != 0 {
		s.counters.Rooms -= recalled
		s.ReturnUnits(recalled)
	}
	spare := s.counters.Rooms
	if n.world.standby {
		spare = BalanceOf(h.Excess(spare))
	}
	if s.Idle(s.counters, &n.leaseClock, now) && s.Holds(Counters{Rooms: spare}) {
		s.Release(spare)
		s.counters.Rooms -= spare
	}
	n.tokensOf(s.Tenant).resize(h, now)
	if now < n.consent.EndsNs() {
		s.ReleaseShare()
	}
	n.syncAllowance(s, h, now)
}

func (n *rigNode) syncAllowance(s *rigTracker, h Holding, now int64) {
	next, fill, changed := s.Tracker.Allowance(h, &n.leaseClock, now)
	if !changed {
		return
	}
	if s.started {
		s.bucket = s.allowance.Replace(s.bucket, now, next, fill)
	} else {
		s.bucket = next.Start(n.leaseClock.MinShareSince(h.FloorSeq, now), now)
		s.bucket = next.Replace(s.bucket, now, next, fill)
	}
	s.allowance, s.started = next, true
}

// tracker returns the node's up-to-date tracker for a tenant's current period, creating it if necessary.
func (n *rigNode) tracker(t *tenantLog, now int64) *rigTracker {
	view := n.state()
	n.syncNodeCount(view, now)
	h, _ := HoldingOf(view, n.id, n.incarnation, t.id)
	for _, s := range n.trackers {
		if s.Tenant == t.id && !s.closed {
			n.syncTracker(s, h, now)
		}
	}
	for _, s := range n.trackers {
		if s.Tenant == t.id && !s.closed {
			return s
		}
	}
	s := &rigTracker{Tracker: NewTracker(t.id, h.Period, n.incarnation)}
	s.counters.LastNs = now
	n.trackers = append(n.trackers, s)
	n.syncTracker(s, h, now)
	return s
}

// request sends one request of a tenant to the node, which checks it against the rate limit and the monthly quota.
func (n *rigNode) request(t *tenantLog, write bool) {
	now := n.now()
	if n.dead || now-n.freshAt > int64(LeaseDuration) {
		return // a real node would answer AUTH_STALE
	}
	s := n.tracker(t, now)
	s.counters.LastNs = now
	s.counters.Arrived++
	if !n.admit(t, s, now) {
		t.denied++
		return
	}
	n.world.rate(t)
	limits := n.state().accounts[t.id].Limits
	meter := QuotaCheck{!limits.RequestsPerMonth.None(), !limits.WritesPerMonth.None(), max(n.leaseClock.EndsNs(), n.lease.EndsNs)}
	balance, drawn, verdict := meter.Spend(s.counters.Rooms, write, now)
	switch verdict {
	case Admitted:
	case NoWriteUnits:
		s.counters.Dry.Writes++
		return
	default:
		s.counters.Dry.Requests++
		return
	}
	s.counters.Rooms = balance
	n.spend(s, write)
	s.counters.Drawn = s.counters.Drawn.plus(drawn)
	n.world.admit(t, s.Period, write)
}

// admit checks a request against the rate limit. It tries local tokens, then borrowing from the leader, then the node's
// own share.
func (n *rigNode) admit(t *tenantLog, s *rigTracker, now int64) bool {
	if !s.allowance.unlimited && n.world.lends {
		if p := n.tokensOf(t.id); now < n.lease.EndsNs && p.tokens.Take(p.local, n.lease.SinceNs, now) {
			n.world.local++
			return true
		}
		if admitted, lent := n.borrow(t); lent {
			return admitted
		}
		if now < n.consent.EndsNs() {
			s.counters.Starved++
			return false
		}
		if s.resumedAt != n.consent.EndsNs() {
			s.resumedAt, s.bucket = n.consent.EndsNs(), s.allowance.Empty(n.consent.EndsNs())
		}
	}
	bucket, verdict := s.allowance.Admit(s.bucket, now)
	if verdict == LeaseExpired {
		s.allowance, s.bucket = s.allowance.Expire(s.bucket, now)
		bucket, verdict = s.allowance.Admit(s.bucket, now)
	}
	if verdict != Admitted {
		s.counters.Starved++
		return false
	}
	s.bucket = bucket
	return true
}

// spend counts a request in the simulated spending file.
func (n *rigNode) spend(s *rigTracker, write bool) {
	s.counters.Spent.Requests++
	if write {
		s.counters.Spent.Writes++
	} else {
		s.counters.Spent.Reads++
	}
	s.counters.Spent.BytesOut += 10
	n.file[fileKey{s.Tenant, s.Period, s.Incarnation}] = s.counters.Spent
}

// stop kills the node's process. A power failure also destroys the spending file.
func (n *rigNode) stop(powerLoss bool) {
	n.dead = true
	n.trackers, n.leaseClock, n.lease = nil, Clock{}, LocalLease{}
	if powerLoss {
		n.lossy = n.incarnation
		n.file = map[fileKey]Totals{}
		for _, t := range n.world.tenants {
			t.lossy = true
		}
	}
}

// start restarts the node. Its state machine falls back by lag entries, as if they had not been flushed.
func (n *rigNode) start(lag int) {
	n.dead = false
	n.incarnation++
	n.seq, n.sentAt, n.freshAt = 0, 0, -1<<60
	n.consent, n.tokens = NewConsent(n.now()), map[tenancy.ID]*nodeTokens{}
	n.applied = max(0, n.applied-lag)
}
