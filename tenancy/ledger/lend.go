package ledger

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// Only the leader knows the unused part of a bucket. With the nodes' consent ([Rest]) that is nearly all of it. The leader
// lends it, request by request, to whichever node is asked: for requests that are waiting, and while there is plenty, some
// in advance, so that the next ones need not wait. None of this is in the log.

// ErrNotLending means that this leader does not have the consent of enough nodes.
var ErrNotLending = errors.New("not enough nodes have consented to lending by this leader")

// MaxAsks bounds the tenants in one request.
const MaxAsks = 1024

// plentyBurst is plenty, however large the burst: a pool with a huge one would take minutes to be half full.
const plentyBurst = 10_000

// Ask is a node's request for one tenant.
type Ask struct {
	// Tenant is the tenant's number.
	Tenant uint64
	// Spent counts what the process has spent of what it was lent in advance, since its start. Waiting is the number of
	// waiting requests.
	Spent, Waiting uint64
	// Patient is how many of them, the first ones, an earlier Loan has told to wait. Like DebtNs it is not a field of the
	// message, but of its extension.
	Patient uint64 `msgpack:"-"`
	// DebtNs is how long the whole bucket would take to regain what the node has admitted by itself since it last said so.
	DebtNs int64 `msgpack:"-"`
}

// Loan is the answer to an Ask.
type Loan struct {
	// Now is how many of the waiting requests are admitted. They count from the moment of the answer.
	Now uint64
	// Ahead is the value that Ask.Spent may reach without asking again, until a lease's duration after the request was sent.
	Ahead uint64
	// Left is the level of the bucket in requests, and NextNs how long until it admits another one; math.MaxInt64 for never.
	Left   uint64
	NextNs int64
	// Patient is how many more of the waiting requests are within the tenant's rate, and should wait up to GraceWait for the
	// bucket. Like the fields below it is not a field of the message, but of its extension.
	Patient uint64 `msgpack:"-"`
	// SoonerNs is how long before NextNs another request may be told so.
	SoonerNs int64 `msgpack:"-"`
	// Again means that recalled tokens are on their way: all waiting requests should ask again after NextNs.
	Again bool `msgpack:"-"`
}

// loan is what a node was lent in advance.
type loan struct {
	node         string
	incarnation  uint64
	ahead, spent uint64
	until        int64
}

// ahead returns the most that each of N nodes is lent in advance: together a quarter of the burst.
func ahead(bucket Rate, nodes uint64) uint64 { return bucket.Burst / (4 * max(nodes, 1)) }

// Hope prevents the planner from dividing rates into shares for a while, because it expects the nodes' consent, or because
// another leader may still be lending.
func (p *Planner) Hope(now int64) { p.hopesUntil = now + int64(RestWait) }

// Heard records a node's consent, which was requested at the given time.
func (p *Planner) Heard(node string, word Word, asked int64) { p.consents.heard(node, word, asked) }

// Has reports whether a node's consent is valid.
func (p *Planner) Has(node string, now int64) bool { return now < p.consents.of(node).until }

// Entrust determines whether the node self may lend. After a gap another leader may have lent, and what nodes hold is
// unknown, unless enough of them confirm that they consented to nobody else.
func (p *Planner) Entrust(self string, voters, members []string, now int64) {
	until := p.consents.lasts(self, voters, members, forever)
	if until > now && p.consents.until <= now && p.consents.lasts(self, voters, members, p.consents.until) <= now {
		p.consents.since = now
		p.demands.empty(now)
	}
	p.consents.until = until
}

// Lends reports whether the planner may lend.
func (p *Planner) Lends(now int64) bool { return now < p.consents.until }

// Lend answers the requests of a node, in order. view is the current state of the leader's machine.
func (p *Planner) Lend(view View, node string, incarnation uint64, asks []Ask, now int64) ([]Loan, error) {
	if view.Cluster() == nil || !p.Lends(now) {
		return nil, ErrNotLending
	}
	loans := make([]Loan, len(asks))
	for i, ask := range asks {
		x, bucket := p.poolOf(view, tenancy.IDFromNumber(ask.Tenant), now)
		if x == nil {
			if _, ok := view.Account(tenancy.IDFromNumber(ask.Tenant)); !ok {
				loans[i].NextNs = forever
			}
			continue
		}
		most := min(ahead(bucket, view.Cluster().Size()), grown(bucket, advanceGrace, view.Cluster().Size()))
		loans[i] = x.lend(x.borrower(node, incarnation, ask.Spent, now), ask, bucket, most, now)
		expected := p.recallTokens(view.Cluster(), x, ask.Tenant, bucket, loans[i].Now < ask.Waiting, now)
		x.grace(&loans[i], ask, PaceOf(bucket), expected, now)
	}
	p.demands.sweep(now)
	return loans, nil
}

// poolOf returns a tenant's entry and bucket; nil if it does not exist or has no rate limit. Nodes refuse the requests of
// suspended tenants themselves.
func (p *Planner) poolOf(view View, id tenancy.ID, now int64) (*tenantDemand, Rate) {
	account, ok := view.Account(id)
	if !ok {
		return nil, Rate{}
	}
	bucket, limited := RateOf(account.Limits)
	if !limited {
		return nil, Rate{}
	}
	book := view.Book(id)
	if book == nil {
		book = &Book{}
	}
	return p.pool(view.Cluster(), book, account, len(book.Shares) > 0, now), bucket
}

// lend takes the waiting requests from the pool, then some in advance: only while half of the burst or plentyBurst requests remain,
// at most most, and no more than a few times what the node has spent since its last request.
func (x *tenantDemand) lend(l *loan, ask Ask, bucket Rate, most uint64, now int64) (answer Loan) {
	spent := minus(ask.Spent, l.spent)
	l.spent, l.ahead, l.until = max(l.spent, ask.Spent), max(l.ahead, ask.Spent), now+int64(LeaseWait)
	x.resize(now)
	x.pool, answer.Now = x.pace.Take(x.pool, now, ask.Waiting)
	x.lent = plus(x.lent, spent+answer.Now)
	plenty := minus(x.pace.level(x.pool, now)/Micro, min(bucket.Burst/2, plentyBurst))
	if wanted := minus(min(most, 4*(spent+answer.Now)), l.ahead-l.spent); wanted > 0 && plenty > 0 {
		var more uint64
		x.pool, more = x.pace.Take(x.pool, now, min(wanted, plenty))
		l.ahead += more
		x.resize(now)
	}
	answer.Ahead, answer.Left, answer.NextNs = l.ahead, x.pace.level(x.pool, now)/Micro, x.pace.Wait(x.pool, now)
	return answer
}

// borrower returns a node's loan, creating it if necessary. A new process ends the loan of the one before it.
func (x *tenantDemand) borrower(node string, incarnation, spent uint64, now int64) *loan {
	x.loans = slices.DeleteFunc(x.loans, func(l loan) bool { return now >= l.until || l.node == node && l.incarnation < incarnation })
	for i := range x.loans {
		if l := &x.loans[i]; l.node == node && l.incarnation == incarnation {
			return l
		}
	}
	x.loans = append(x.loans, loan{node: node, incarnation: incarnation, ahead: spent, spent: spent})
	return &x.loans[len(x.loans)-1]
}

// pool returns a tenant's entry with its pool at the current size. shared means that a node has a share, or had one until
// now.
func (p *Planner) pool(cluster *Cluster, book *Book, account *tenancy.Account, shared bool, now int64) *tenantDemand {
	bucket, _ := RateOf(account.Limits)
	free := cluster.Free(book, bucket)
	resting := p.suspendedFloors(cluster, book, bucket, now)
	part, floored := p.localPart(cluster, bucket), cluster.Size()-cluster.newcomers()
	allLocal := Rate{part.PerSecond * floored, part.Burst * floored}
	x := p.demands.of(account.ID, free.minus(allLocal), shared, now)
	if x.seen == 0 && resting.all && !shared { // the floors were suspended too, and have filled like the rest
		whole := PaceOf(free.plus(resting.Rate).minus(allLocal))
		if pool := whole.Empty(max(resting.since, p.demands.since)); whole.level(pool, now) > x.pace.level(x.pool, now) {
			x.pool, x.pace = pool, whole
		}
	}
	local, shrank := p.localReserve(cluster, x, bucket, now), forever
	if x.suspended.Rate != (Rate{}) && x.suspended.ends <= now && (x.suspended.Rate != resting.Rate || resting.since > x.seen) { // some floors have been in use since
		x.suspended.Rate, shrank = Rate{}, x.suspended.ends
	}
	if x.seen != 0 && (x.local.grows <= now || p.holders.changed >= x.seen && allLocal != (Rate{}) || !local.within(x.local.Rate)) { // and so have local tokens
		if shrank = min(shrank, x.local.grows); x.local.grows > now || p.holders.changed >= x.seen {
			shrank = x.seen
		}
		x.local.Rate = allLocal
	}
	if shrank != forever {
		x.resize(max(x.seen, shrank))
	}
	x.free, x.suspended, x.local, x.seen, x.unknown = free.minus(p.leaving[account.ID]), resting, local, now, 0
	if now < p.consents.since+int64(LeaseWait) {
		x.unknown = cluster.Size() * ahead(bucket, cluster.Size())
	}
	x.resize(now)
	return x
}

// suspended are the floors that are suspended.
type suspended struct {
	Rate
	// since is when the last of them was suspended, ends when the first may be used again.
	since, ends int64
	// all means that no node uses its floor.
	all bool
}

func (p *Planner) suspendedFloors(c *Cluster, book *Book, bucket Rate, now int64) suspended {
	found, count := suspended{ends: forever}, uint64(0)
	for _, n := range c.Nodes {
		if word := p.consents.of(n.ID); now < word.until {
			count++
			found.since, found.ends = max(found.since, word.since), min(found.ends, word.until)
		}
	}
	floor := c.checkedFloor(book, bucket)
	switch found.all = count == c.Size(); {
	case found.all:
		found.Rate = c.floors(bucket, floor)
	case c.newcomers() == 0:
		found.Rate = Rate{floor.PerSecond * count, floor.Burst * count}
	}
	return found
}

// size returns what is unreserved, plus suspended floors, minus what nodes hold in advance and as local tokens.
func (x *tenantDemand) size(now int64) Rate {
	size := x.free.plus(x.suspended.Rate).minus(x.local.Rate)
	size.Burst = minus(size.Burst, x.out(now))
	return size
}

// resize adapts the pool to its size.
func (x *tenantDemand) resize(now int64) {
	if pace := PaceOf(x.size(now)); pace != x.pace {
		x.pool, x.pace = x.pace.Switch(x.pool, now, pace, 0), pace
	}
}

// out returns how much of the burst nodes hold in advance, including what an earlier leader may have lent.
func (x *tenantDemand) out(now int64) uint64 {
	out := x.unknown
	for _, l := range x.loans {
		if now < l.until {
			out += l.ahead - l.spent
		}
	}
	return out
}
