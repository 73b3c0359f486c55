package ledger

import (
	"cmp"
	"slices"

	"github.com/tidwall/btree"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// maxDemands bounds the tenants whose demand and unused tokens a planner remembers.
	maxDemands = 1 << 16
	// sweepEach is how many of them are checked for removal with each plan.
	sweepEach = 64
	// minChangePart is the divisor for the smallest change of a share that is worth making: a fiftieth of the shared rate.
	minChangePart = 50
	// idleGrace is how long a node without requests keeps its burst when there are fewer bursts than nodes. A burst that moves
	// starts empty: if it moved at once, a client that alternates between the nodes would never be admitted.
	idleGrace = 3 * int64(TickEvery)
)

// demandTable is what a leader remembers, apart from the machine, of tenants whose rate is in demand.
type demandTable struct {
	tenants *btree.Map[uint64, *tenantDemand]
	cursor  uint64
	// since is the time since which the unused part of any other tenant has certainly been filling.
	since int64
}

// tenantDemand is the entry of one tenant.
type tenantDemand struct {
	nodes []nodeDemand
	// pool is the bucket of what the nodes do not hold; pace belongs to it.
	pool Bucket
	pace Pace
	// free is what neither floors nor shares reserve, suspended the suspended floors; seen is when both were determined, 0 for
	// never.
	free      Rate
	suspended suspended
	seen      int64
	// loans are held by nodes in advance; unknown is what an earlier leader may have lent them.
	loans   []loan
	unknown uint64
	// local is what the nodes' local tokens took at the time seen. lent counts the requests since recalledAt, the last recall.
	local      localReserve
	recalls    []recall
	lent       uint64
	recalledAt int64
	// known is the whole bucket, less the requests that are known for certain.
	known Bucket
}

// nodeDemand is the demand of a node.
type nodeDemand struct {
	node    NodeNumber
	demand  uint64
	starved bool
	at      int64
}

func newDemandTable(now int64) *demandTable {
	return &demandTable{tenants: &btree.Map[uint64, *tenantDemand]{}, since: now}
}

// of returns a tenant's entry, creating it if necessary. If nobody had a share, the free part has been filling unused;
// otherwise it is only known to be free now. If there are too many tenants, the entry is not kept, and its free part counts
// as empty.
func (w *demandTable) of(id tenancy.ID, free Rate, shared bool, now int64) *tenantDemand {
	if old, ok := w.tenants.Get(id.Number()); ok {
		return old
	}
	pace := PaceOf(free)
	next := &tenantDemand{pool: pace.Empty(w.since), pace: pace, free: free}
	if shared {
		next.pool = pace.Empty(now)
	}
	if w.tenants.Len() >= maxDemands {
		w.since, next.pool = now, pace.Empty(now)
		return next
	}
	w.tenants.Set(id.Number(), next)
	return next
}

// empty empties all pools.
func (w *demandTable) empty(now int64) {
	w.since = now
	w.tenants.Scan(func(_ uint64, x *tenantDemand) bool {
		x.pool, x.seen = x.pace.Empty(now), now
		return true
	})
}

// sweep removes tenants without recent demand or loans whose pool is full.
func (w *demandTable) sweep(now int64) {
	var over []uint64
	seen := 0
	w.tenants.Ascend(w.cursor, func(number uint64, x *tenantDemand) bool {
		w.cursor = number + 1
		seen++
		quiet := !slices.ContainsFunc(x.nodes, func(n nodeDemand) bool { return now-n.at < int64(LeaseWait) })
		lent := slices.ContainsFunc(x.loans, func(l loan) bool { return now < l.until })
		// After a recall has ended, the pool fills more slowly than its word says.
		recalled := slices.ContainsFunc(x.recalls, func(r recall) bool { return now < max(r.until, int64(x.pool)+2*x.pace.tolerance) })
		if quiet && !lent && !recalled && x.pool <= Bucket(now) {
			over = append(over, number)
		}
		return seen < sweepEach
	})
	if seen < sweepEach {
		w.cursor = 0
	}
	for _, number := range over {
		w.tenants.Delete(number)
	}
}

// reportedEntry records a node's demand, for at most a lease's duration. If bursts are scarce, the demand of a node that has
// become idle is kept for a while.
func (x *tenantDemand) record(e reportedEntry, scarce bool, now int64) {
	rests := scarce && e.Demand == 0 && !e.Starved
	x.nodes = slices.DeleteFunc(x.nodes, func(n nodeDemand) bool {
		return n.node == e.node && !(rests && now-n.at < idleGrace) || now-n.at >= int64(LeaseDuration)
	})
	if e.Demand > 0 || e.Starved {
		x.nodes = append(x.nodes, nodeDemand{e.node, max(1, e.Demand), e.Starved, now})
	}
	slices.SortFunc(x.nodes, func(a, b nodeDemand) int { return cmp.Compare(a.node, b.node) })
}

// shares decides on shares for the tenants in the reports.
func (p *Planner) shares(view *overlay, tick *Tick, entries []reportedEntry, now int64) {
	leaving := map[tenancy.ID]Rate{}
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
		bucket, limited := RateOf(account.Limits)
		if !limited {
			continue
		}
		before := view.View.Book(id)
		shared := before != nil && len(before.Shares) > 0
		if !shared && p.Lends(now) {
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
		x.nodes = slices.DeleteFunc(x.nodes, func(wish nodeDemand) bool { // nodes that borrow need no share
			n, _ := view.Cluster().Node(wish.node)
			return p.Has(n.ID, now)
		})
		if now < p.sharesFrom() {
			continue
		}
		d := division{cluster: view.Cluster(), book: book, bucket: bucket, demand: x, tenant: id}
		steps, gone := d.steps(now)
		tick.Shares = append(tick.Shares, steps...)
		if gone != (Rate{}) {
			leaving[id] = gone
		}
	}
	p.leaving = leaving
	p.demands.sweep(now)
}

// sharesFrom returns when rates may be divided into shares: when nobody lends any more, and no node uses local tokens.
func (p *Planner) sharesFrom() int64 {
	from := max(p.hopesUntil, p.consents.until+int64(RestWait))
	if p.holders.enabled {
		from += int64(LeaseWait)
	}
	return from
}

// division computes how one tenant's bucket is divided.
type division struct {
	cluster *Cluster
	book    *Book
	bucket  Rate
	demand  *tenantDemand
	tenant  tenancy.ID
}

// steps returns the shares to set, and how much of the unused part goes into them. It returns none while no node lacks
// tokens.
func (d division) steps(now int64) (steps []SetShare, gone Rate) {
	if !slices.ContainsFunc(d.demand.nodes, func(n nodeDemand) bool { return n.starved }) {
		return nil, Rate{}
	}
	floor := d.cluster.checkedFloor(d.book, d.bucket)
	nodes := d.cluster.Size()
	shared := d.bucket.minus(d.cluster.floors(d.bucket, floor))
	free := d.bucket.minus(d.cluster.reserved(d.book, d.bucket, floor))
	free.Burst = minus(free.Burst, d.demand.out(now))
	before := free
	for _, n := range d.cluster.Nodes {
		if n.Departed {
			continue
		}
		have := d.share(n.Number)
		target := d.limitFirst(d.target(n.Number, shared), have, shared, nodes)
		if d.closeEnough(have, target, shared) {
			continue
		}
		set := d.step(n.Number, have, target, &free, now)
		if set.Rate != have {
			steps = append(steps, set)
		}
	}
	gone = before.minus(free)
	d.demand.free = d.demand.free.minus(gone)
	d.demand.resize(now)
	return steps, gone
}

func (d division) share(node NodeNumber) Rate {
	share, ok := d.book.Share(node)
	if !ok {
		return Rate{}
	}
	return d.cluster.live(share)
}

// step moves a share towards its target: down at once, up as far as there is free rate.
func (d division) step(node NodeNumber, have, target Rate, free *Rate, now int64) SetShare {
	rate := have.min(target)
	share, _ := d.book.Share(node)
	force := d.cluster.inForce(share).max(have)
	gain := target.minus(rate).min(free.plus(force.minus(rate)))
	if rate.Burst+gain.Burst == 0 && d.bucket.Burst < 2*d.cluster.Size() {
		gain = Rate{} // a rate without a burst admits nothing
	}
	rate = rate.plus(gain)
	grows := rate.max(force).minus(force)
	*free = free.minus(grows)
	set := SetShare{Tenant: d.tenant, Node: node, Rate: rate}
	d.demand.pool, set.Fill = d.demand.pace.Take(d.demand.pool, now, grows.Burst)
	return set
}

// limitFirst keeps a node's first share small, so that something is left for nodes that ask a moment later.
func (d division) limitFirst(target, have, shared Rate, nodes uint64) Rate {
	if have != (Rate{}) {
		return target
	}
	return target.min(Rate{shared.PerSecond / nodes, max(1, shared.Burst/nodes)})
}

// closeEnough reports whether a share is close enough to its target.
func (d division) closeEnough(have, target, shared Rate) bool {
	if have == (Rate{}) || target == (Rate{}) || have.Burst != target.Burst && shared.Burst < minChangePart {
		return have == target
	}
	far := func(a, b, whole uint64) bool { return max(a, b)-min(a, b) > whole/minChangePart }
	return !far(have.PerSecond, target.PerSecond, shared.PerSecond) && !far(have.Burst, target.Burst, shared.Burst)
}

// target returns a node's part of the shared rate, by demand. If there are fewer bursts than nodes that ask, the nodes with
// the greatest demand get them.
func (d division) target(node NodeNumber, shared Rate) Rate {
	i := slices.IndexFunc(d.demand.nodes, func(n nodeDemand) bool { return n.node == node })
	if i < 0 {
		return Rate{}
	}
	bursts, rates := d.parts(shared)
	return Rate{rates[i], bursts[i]}
}

// parts divides the shared rate among the nodes that ask, in their order.
func (d division) parts(shared Rate) (bursts, rates []uint64) {
	asking := d.demand.nodes
	var whole uint64
	for _, n := range asking {
		whole = plus(whole, n.demand)
	}
	bursts, rates = make([]uint64, len(asking)), make([]uint64, len(asking))
	rest := shared.Burst
	for i, n := range asking {
		bursts[i] = part(shared.Burst, n.demand, whole)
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
	floors := d.bucket.Burst >= 2*d.cluster.Size()
	var served uint64
	for i, n := range asking {
		if bursts[i] > 0 || floors {
			served = plus(served, n.demand)
		}
	}
	for i, n := range asking {
		if bursts[i] > 0 || floors {
			rates[i] = part(shared.PerSecond, n.demand, served)
		}
	}
	return bursts, rates
}
