package ledger

import (
	"cmp"
	"iter"
	"slices"

	"github.com/tidwall/btree/v2"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// maxRateStates is the maximum number of tenants whose demand and token pool the planner keeps in memory.
	maxRateStates = 1 << 16
	// sweepBatch is the number of tenants that one sweep examines for eviction from the planner's memory.
	sweepBatch = 64
	// minChangeDivisor suppresses small adjustments: a share is changed only if it is off by more than 1/50 of the rate
	// being divided.
	minChangeDivisor = 50
	// idleGrace is how long an idle node keeps its part of the burst when the tenant's burst is smaller than the number
	// of nodes. Burst that moves to another node starts without tokens, so if it moved immediately, a client that
	// alternates between nodes would never be admitted.
	idleGrace = 3 * int64(TickInterval)
)

// rateTable holds the leader's in-memory rate state of the tenants that have had recent traffic.
type rateTable struct {
	tenants rateStates
	cursor  uint64
	// since is the time from which the token pool of a tenant that is not in the table has certainly been refilling.
	since int64
}

// rateState is the leader's in-memory state of one tenant's rate limit.
type rateState struct {
	nodes []nodeDemand
	// pool is the token bucket for the part of the limit that no node holds, and pace its parameters.
	pool Bucket
	pace Pace
	// free is the rate that no node's share or minimum share reserves. suspended is the sum of the minimum shares that
	// nodes are not using. updatedAt is when both were computed, or 0 if they never were.
	free      Rate
	suspended suspension
	updatedAt int64
	// advances records the tokens lent to each node in advance. inherited is the number that an earlier leader may have
	// lent.
	advances  []advance
	inherited uint64
	// local is the rate that was set aside for the nodes' local tokens at updatedAt. lent counts the tokens lent since
	// the last recall, which was at recalledAt.
	local      localReserve
	recalls    []recallState
	lent       uint64
	recalledAt int64
	// reference is a full-size token bucket that is charged only for requests known to have happened. It decides
	// whether a request that finds the pool empty may wait.
	reference Bucket
	// queue orders the statements that wait for tokens; nil if none has for a while.
	queue *tokenQueue
}

// nodeDemand is the request rate that a node last reported for a tenant.
type nodeDemand struct {
	node    NodeNumber
	demand  uint64
	starved bool
	at      int64
}

func newRateTable(now int64) *rateTable {
	return &rateTable{tenants: &btree.Map[uint64, *rateState]{}, since: now}
}

// getOrCreate returns a tenant's rate state, creating it if necessary. A new pool counts as having refilled since
// w.since, unless some node had a share, in which case it starts empty. If the table is full, the state is not stored
// and its pool is empty.
func (w *rateTable) getOrCreate(id tenancy.ID, free Rate, shared bool, now int64) *rateState {
	if old, ok := w.tenants.Lookup(id.Number()); ok {
		return old
	}
	pace := PaceOf(free)
	next := &rateState{pool: pace.Empty(w.since), pace: pace, free: free}
	if shared {
		next.pool = pace.Empty(now)
	}
	if w.tenants.Len() >= maxRateStates {
		w.since, next.pool = now, pace.Empty(now)
		return next
	}
	w.tenants.Set(id.Number(), next)
	return next
}

// emptyPools removes all tokens from every tenant's pool.
func (w *rateTable) emptyPools(now int64) {
	w.since = now
	for x := range w.tenants.Values() {
		x.pool = x.pace.Empty(now)
		x.updatedAt = now
	}
}

// sweep examines the next batch of tenants and evicts those that have a full pool and no recent demand, advances or
// recalls.
func (w *rateTable) sweep(now int64) {
	var stale []uint64
	seen := 0
	for number, x := range w.tenants.Ascend(w.cursor) {
		w.cursor = number + 1
		seen++
		quiet := !slices.ContainsFunc(x.nodes, func(n nodeDemand) bool { return now-n.at < int64(LeaseWait) })
		lent := slices.ContainsFunc(x.advances, func(l advance) bool { return now < l.until })
		// After a recall ends, the pool refills more slowly than its Bucket value suggests, so keep the tenant longer.
		recalled := slices.ContainsFunc(x.recalls, func(r recallState) bool { return now < max(r.until, int64(x.pool)+2*x.pace.tolerance) })
		if quiet && !lent && !recalled && x.pool <= Bucket(now) {
			stale = append(stale, number)
		}
		if seen == sweepBatch {
			break
		}
	}
	if seen < sweepBatch {
		w.cursor = 0
	}
	for _, number := range stale {
		w.tenants.Delete(number)
	}
}

// record stores a node's reported demand, which stays valid for LeaseDuration. If the burst is too small for all nodes
// (scarce), a node that has gone idle keeps its previous demand for idleGrace.
func (x *rateState) record(e reportedEntry, scarce bool, now int64) {
	keepIdle := scarce && e.Demand == 0 && !e.Starved
	x.nodes = slices.DeleteFunc(x.nodes, func(n nodeDemand) bool {
		return n.node == e.node && !(keepIdle && now-n.at < idleGrace) || now-n.at >= int64(LeaseDuration)
	})
	if e.Demand > 0 || e.Starved {
		x.nodes = append(x.nodes, nodeDemand{e.node, max(1, e.Demand), e.Starved, now})
	}
	slices.SortFunc(x.nodes, func(a, b nodeDemand) int { return cmp.Compare(a.node, b.node) })
}

// shares adds to a tick the changes of per-node rate shares for the tenants named in the usage reports.
func (p *Planner) shares(view *overlay, tick *Tick, entries []reportedEntry, now int64) {
	pending := map[tenancy.ID]Rate{}
	for i := 0; i < len(entries); {
		id, first := entries[i].Tenant, i
		for i < len(entries) && entries[i].Tenant == id {
			i++
		}
		account, ok := view.Account(id)
		book := view.Book(id)
		if !ok || book == nil {
			continue
		}
		bucket, limited := RateOf(account.EnforcedLimits())
		if !limited {
			continue
		}
		before := view.View.Book(id)
		shared := before != nil && len(before.Shares) > 0
		if !shared && p.CanLend(now) {
			continue
		}
		x := p.pool(view.Cluster(), book, account, shared, now)
		if account.Status != tenancy.StatusActive || len(tick.Shares)+MaxNodes > MaxTickItems {
			continue
		}
		for _, e := range entries[first:i] {
			n, ok := view.Cluster().Node(e.node)
			if ok && n.Incarnation == e.incarnation && e.Entry.Incarnation == e.incarnation {
				x.record(e, bucket.Burst < view.Cluster().Size(), now)
			}
		}
		// Nodes that borrow tokens from the leader need no share.
		x.nodes = slices.DeleteFunc(x.nodes, func(n nodeDemand) bool {
			node, _ := view.Cluster().Node(n.node)
			return p.HasConsent(node.ID, now)
		})
		if now < p.sharesFrom() {
			continue
		}
		d := shareSplit{cluster: view.Cluster(), book: book, bucket: bucket, demand: x, tenant: id}
		changes, moved := d.changes(now)
		tick.Shares = append(tick.Shares, changes...)
		if moved != (Rate{}) {
			pending[id] = moved
		}
	}
	p.pendingShares = pending
	p.rates.sweep(now)
}

// sharesFrom returns the earliest time at which rate limits may be divided into per-node shares: when no leader can
// still be lending and no node can still be using local tokens.
func (p *Planner) sharesFrom() int64 {
	from := max(p.sharesDeferredUntil, p.consents.until+int64(ConsentWait))
	if p.holders.enabled {
		from += int64(LeaseWait)
	}
	return from
}

// shareSplit computes how one tenant's rate limit is divided among the nodes.
type shareSplit struct {
	cluster *Cluster
	book    *Book
	bucket  Rate
	demand  *rateState
	tenant  tenancy.ID
}

// changes returns the share changes to propose, and the amount of unreserved rate that they assign. It returns no
// changes unless some node is short of tokens.
func (d shareSplit) changes(now int64) (changes []SetShare, moved Rate) {
	if !slices.ContainsFunc(d.demand.nodes, func(n nodeDemand) bool { return n.starved }) {
		return nil, Rate{}
	}
	minShare := d.cluster.effectiveMinShare(d.book, d.bucket)
	nodes := d.cluster.Size()
	shared := d.bucket.minus(d.cluster.totalMinShares(d.bucket, minShare))
	free := d.bucket.minus(d.cluster.reserved(d.book, d.bucket, minShare))
	free.Burst = minus(free.Burst, d.demand.advanced(now))
	before := free
	for _, n := range d.cluster.Nodes {
		if n.Departed {
			continue
		}
		have := d.share(n.Number)
		target := d.capFirstShare(d.target(n.Number, shared), have, shared, nodes)
		if d.closeEnough(have, target, shared) {
			continue
		}
		set := d.adjust(n.Number, have, target, &free, now)
		if set.Rate != have {
			changes = append(changes, set)
		}
	}
	moved = before.minus(free)
	d.demand.free = d.demand.free.minus(moved)
	d.demand.resize(now)
	return changes, moved
}

func (d shareSplit) share(node NodeNumber) Rate {
	share, ok := d.book.Share(node)
	if !ok {
		return Rate{}
	}
	return d.cluster.usableShare(share)
}

// adjust moves a node's share towards its target. A reduction is made in full; an increase is limited to the free rate.
func (d shareSplit) adjust(node NodeNumber, have, target Rate, free *Rate, now int64) SetShare {
	rate := have.min(target)
	share, _ := d.book.Share(node)
	force := d.cluster.inForce(share).max(have)
	gain := target.minus(rate).min(free.plus(force.minus(rate)))
	if rate.Burst+gain.Burst == 0 && d.bucket.Burst < 2*d.cluster.Size() {
		gain = Rate{} // a share without any burst could admit no request
	}
	rate = rate.plus(gain)
	grows := rate.max(force).minus(force)
	*free = free.minus(grows)
	set := SetShare{Tenant: d.tenant, Node: node, Rate: rate}
	d.demand.pool, set.Fill = d.demand.pace.Take(d.demand.pool, now, grows.Burst)
	return set
}

// capFirstShare caps a node's first share at an equal part of the rate, so that some is left for nodes that ask shortly
// afterwards.
func (d shareSplit) capFirstShare(target, have, shared Rate, nodes uint64) Rate {
	if have != (Rate{}) {
		return target
	}
	return target.min(Rate{shared.PerSecond / nodes, max(1, shared.Burst/nodes)})
}

// closeEnough reports whether a share is so close to its target that changing it is not worthwhile.
func (d shareSplit) closeEnough(have, target, shared Rate) bool {
	if have == (Rate{}) || target == (Rate{}) || have.Burst != target.Burst && shared.Burst < minChangeDivisor {
		return have == target
	}
	far := func(a, b, whole uint64) bool { return max(a, b)-min(a, b) > whole/minChangeDivisor }
	return !far(have.PerSecond, target.PerSecond, shared.PerSecond) && !far(have.Burst, target.Burst, shared.Burst)
}

// target returns the share that a node should have, in proportion to its demand. If the burst is smaller than the
// number of nodes with demand, it goes to the nodes with the greatest demand.
func (d shareSplit) target(node NodeNumber, shared Rate) Rate {
	i := slices.IndexFunc(d.demand.nodes, func(n nodeDemand) bool { return n.node == node })
	if i < 0 {
		return Rate{}
	}
	bursts, rates := d.parts(shared)
	return Rate{rates[i], bursts[i]}
}

// parts divides a rate and its burst among the nodes in proportion to their demand. The results are in the order of
// d.demand.nodes.
func (d shareSplit) parts(shared Rate) (bursts, rates []uint64) {
	asking := d.demand.nodes
	var whole uint64
	for _, n := range asking {
		whole = plus(whole, n.demand)
	}
	bursts = make([]uint64, len(asking))
	rates = make([]uint64, len(asking))
	rest := shared.Burst
	for i, n := range asking {
		bursts[i] = mulDiv(shared.Burst, n.demand, whole)
		rest -= bursts[i]
	}
	order := make([]int, len(asking))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Or(cmp.Compare(min(bursts[a], 1), min(bursts[b], 1)), -cmp.Compare(asking[a].demand, asking[b].demand))
	})
	for _, i := range order {
		if rest > 0 {
			bursts[i]++
			rest--
		}
	}
	hasMinShare := d.bucket.Burst >= 2*d.cluster.Size()
	var served uint64
	for i, n := range asking {
		if bursts[i] > 0 || hasMinShare {
			served = plus(served, n.demand)
		}
	}
	for i, n := range asking {
		if bursts[i] > 0 || hasMinShare {
			rates[i] = mulDiv(shared.PerSecond, n.demand, served)
		}
	}
	return bursts, rates
}

// rateStates is a B-tree by tenant number. The interface keeps it from being compiled again in every package above this one.
type rateStates interface {
	Lookup(tenant uint64) (*rateState, bool)
	Set(tenant uint64, state *rateState) (*rateState, bool)
	Delete(tenant uint64) (*rateState, bool)
	Len() int
	Values() iter.Seq[*rateState]
	Ascend(from uint64) iter.Seq2[uint64, *rateState]
}
