package ledger

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// A tenant has one token bucket, but its requests arrive at any node. Fixed parts of the bucket would refuse a client that uses only one
// node far below its rate, and a log entry for each request would cost more than the request. So the leader keeps, in memory, the part
// of the bucket that no node holds, called the pool. It lends tokens from it to any node: for requests that are waiting and, while the
// pool is well filled, a few in advance so that the next requests need not wait.
//
// The rate holds because each token is in one place:
//
//   - A token that a node holds in advance also takes up its room in the bucket ([rateState.size]), until it is reported as spent or
//     has expired. Otherwise the pool would refill beside it, and both together would exceed the burst.
//   - Only one leader lends at a time. It needs the consent of a majority ([Consent]), and a node consents to one leader.
//   - What a leader does not know, it assumes to be spent or held. After another leader its pools begin empty, and for one lease it
//     sets aside all that the nodes might hold in advance.
//
// An example, with a burst of 200 and without local tokens: a follower asks for one waiting request. The leader admits that and lends
// four more, so the pool has 195 tokens and room for 196. The follower admits four requests by itself, and reports them with its next
// call, which frees their room. If it dies instead, the room is free after LeaseWait. At no moment could more than 200 be admitted.

// ErrNotLending means that the leader cannot lend rate tokens, because too few nodes have consented to it.
var ErrNotLending = errors.New("not enough nodes have consented to lending by this leader")

// MaxTenantsPerCall is the maximum number of tenants in one request for tokens, and in each list of a recall.
const MaxTenantsPerCall = 1024

// advanceThreshold is the pool level above which tokens are lent in advance even if the pool is less than half full. A
// pool with a huge burst would take minutes to reach half.
const advanceThreshold = 10_000

// TokenRequest asks the leader for rate tokens of one tenant.
type TokenRequest struct {
	// Tenant is the tenant's id as a number.
	Tenant uint64
	// Spent is the total number of tokens lent in advance that this process has used since it started. Waiting is the
	// number of client requests that are waiting for a token.
	Spent, Waiting uint64
	// InGrace is how many of the waiting requests, counted from the front, an earlier Loan has told to keep waiting.
	// Like DebtNs, it is sent in the message's extension, which older releases ignore.
	InGrace uint64 `msgpack:"-"`
	// DebtNs measures the requests that the node has admitted locally since it last told the leader, as the time that
	// the tenant's bucket needs to refill their tokens.
	DebtNs int64 `msgpack:"-"`
	// Queued are those of the waiting requests that keep their place in the tenant's queue. It is sent in the extension too.
	Queued Turns `msgpack:"-"`
}

// Loan is the leader's answer to a TokenRequest.
type Loan struct {
	// Now is the number of waiting requests that are admitted. Their tokens are charged at the time of the answer.
	Now uint64
	// Ahead grants tokens in advance: the node may admit requests without asking until TokenRequest.Spent reaches this
	// value, for up to LeaseDuration after it sent the request.
	Ahead uint64
	// Left is the number of tokens left in the tenant's bucket. NextNs is the time until the next token is available,
	// or math.MaxInt64 if there will never be one.
	Left   uint64
	NextNs int64
	// InGrace is the number of additional waiting requests that are within the tenant's rate limit and should wait up
	// to GraceWait for a token. Like the fields below, it is sent in the message's extension, which older releases
	// ignore.
	InGrace uint64 `msgpack:"-"`
	// GraceLeadNs is how long before NextNs the leader would let a new request wait for a token instead of rejecting
	// it.
	GraceLeadNs int64 `msgpack:"-"`
	// Retry means that the leader expects recalled tokens shortly, so all waiting requests should ask again after
	// NextNs.
	Retry bool `msgpack:"-"`
	// Served are the tokens of Now that are for queued statements. Queue are the statements that still wait, on all nodes. If there
	// are any, TurnNs is the least time until the node's next one has a token.
	Served, Queue Turns `msgpack:"-"`
	TurnNs        int64 `msgpack:"-"`
}

// advance is the leader's record of the tokens that it has lent to one node in advance.
type advance struct {
	node         string
	incarnation  uint64
	ahead, spent uint64
	until        int64
}

// maxAdvance returns the most tokens that one node may be lent in advance. All nodes together get at most a quarter of
// the burst.
func maxAdvance(bucket Rate, nodes uint64) uint64 { return bucket.Burst / (4 * max(nodes, 1)) }

// DeferShares stops the planner from dividing rate limits into per-node shares for the next ConsentWait. The leader
// calls it when it expects to start lending soon, or when another leader may still be lending.
func (p *Planner) DeferShares(now int64) { p.sharesDeferredUntil = now + int64(ConsentWait) }

// RecordConsent records that a node has consented to lending by this leader. asked is when the request for consent was
// sent.
func (p *Planner) RecordConsent(node string, reply ConsentReply, asked int64) {
	p.consents.record(node, reply, asked)
}

// HasConsent reports whether the leader holds an unexpired consent from a node.
func (p *Planner) HasConsent(node string, now int64) bool { return now < p.consents.of(node).until }

// UpdateLending recomputes from the recorded consents until when this leader, self, may lend tokens. When lending
// resumes after a gap, another leader may have lent in the meantime, so all pools restart empty, unless a quorum of
// nodes confirms that it consented to no other leader.
func (p *Planner) UpdateLending(self string, voters, members []string, now int64) {
	until := p.consents.quorumUntil(self, voters, members, forever)
	if until > now && p.consents.until <= now && p.consents.quorumUntil(self, voters, members, p.consents.until) <= now {
		p.consents.since = now
		p.rates.emptyPools(now)
	}
	p.consents.until = until
}

// CanLend reports whether enough nodes currently consent for this leader to lend tokens.
func (p *Planner) CanLend(now int64) bool { return now < p.consents.until }

// Lend answers a node's token requests with one Loan each, in order. view is the current state of the leader's state
// machine.
func (p *Planner) Lend(view View, node string, incarnation uint64, asks []TokenRequest, now int64) ([]Loan, error) {
	if view.Cluster() == nil || !p.CanLend(now) {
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
		most := min(maxAdvance(bucket, view.Cluster().Size()), refillPerNode(bucket, advanceGrace, view.Cluster().Size()))
		loans[i] = x.lend(x.advanceOf(node, incarnation, ask.Spent, now), ask, bucket, most, now)
		expected := p.recallTokens(view.Cluster(), x, ask.Tenant, bucket, loans[i].Now < ask.Waiting, now)
		x.applyGrace(&loans[i], ask, PaceOf(bucket), expected, now)
	}
	p.rates.sweep(now)
	return loans, nil
}

// poolOf returns the leader's rate state for a tenant and the tenant's rate limit, or nil if the tenant does not exist
// or has no rate limit. It does not check for suspended tenants, because nodes reject their requests themselves.
func (p *Planner) poolOf(view View, id tenancy.ID, now int64) (*rateState, Rate) {
	account, ok := view.Account(id)
	if !ok {
		return nil, Rate{}
	}
	bucket, limited := RateOf(account.EnforcedLimits())
	if !limited {
		return nil, Rate{}
	}
	book := view.Book(id)
	if book == nil {
		book = &Book{}
	}
	return p.pool(view.Cluster(), book, account, len(book.Shares) > 0, now), bucket
}

// lend takes tokens from the pool for a node's waiting requests, and then some more in advance. It lends in advance
// only while half of the burst or advanceThreshold tokens remain, and no more than most, or than four times what the
// node has used since its last call.
func (x *rateState) lend(l *advance, ask TokenRequest, bucket Rate, most uint64, now int64) (answer Loan) {
	spent := minus(ask.Spent, l.spent)
	l.spent = max(l.spent, ask.Spent)
	l.ahead = max(l.ahead, ask.Spent)
	l.until = now + int64(LeaseWait)
	if l.ahead-l.spent > maxAdvance(bucket, 1) { // lent before the burst was lowered; this answer would renew their lease
		l.ahead = l.spent + most
	}
	x.resize(now)
	x.pool, answer.Now = x.pace.Take(x.pool, now, x.divide(l.node, ask, &answer, now))
	x.lent = plus(x.lent, spent+answer.Now)
	surplus := minus(x.pace.level(x.pool, now)/Micro, min(bucket.Burst/2, advanceThreshold))
	if wanted := minus(min(most, 4*(spent+answer.Now)), l.ahead-l.spent); wanted > 0 && surplus > 0 && answer.Queue.Total() == 0 {
		var more uint64
		x.pool, more = x.pace.Take(x.pool, now, min(wanted, surplus))
		l.ahead += more
		x.resize(now)
	}
	answer.Ahead = l.ahead
	answer.Left = x.pace.level(x.pool, now) / Micro
	answer.NextNs = x.pace.Wait(x.pool, now)
	x.schedule(l.node, &answer, now)
	return answer
}

// advanceOf returns the record of the tokens lent to a node in advance, creating it if necessary. It first drops
// expired records and those of the node's earlier processes.
func (x *rateState) advanceOf(node string, incarnation, spent uint64, now int64) *advance {
	x.advances = slices.DeleteFunc(x.advances, func(l advance) bool { return now >= l.until || l.node == node && l.incarnation < incarnation })
	for i := range x.advances {
		if l := &x.advances[i]; l.node == node && l.incarnation == incarnation {
			return l
		}
	}
	x.advances = append(x.advances, advance{node: node, incarnation: incarnation, ahead: spent, spent: spent})
	return &x.advances[len(x.advances)-1]
}

// pool returns a tenant's rate state after resizing its token pool to the part of the limit that no node currently
// holds. shared means that some node has a share of the rate, or had one until now.
func (p *Planner) pool(cluster *Cluster, book *Book, account *tenancy.Account, shared bool, now int64) *rateState {
	bucket, _ := RateOf(account.EnforcedLimits())
	free := cluster.Free(book, bucket)
	suspended := p.suspendedMinShares(cluster, book, bucket, now)
	part := p.localPart(cluster, bucket)
	withMinShare := cluster.Size() - cluster.joiningNodes()
	allLocal := Rate{part.PerSecond * withMinShare, part.Burst * withMinShare}
	x := p.rates.getOrCreate(account.ID, free.minus(allLocal), shared, now)
	// No node was using its minimum share, so that rate has refilled the pool too.
	if x.updatedAt == 0 && suspended.all && !shared {
		whole := PaceOf(free.plus(suspended.Rate).minus(allLocal))
		if pool := whole.Empty(max(suspended.since, p.rates.since)); whole.level(pool, now) > x.pace.level(x.pool, now) {
			x.pool, x.pace = pool, whole
		}
	}
	local := p.localReserve(cluster, x, bucket, now)
	shrank := forever
	// Some nodes have used their minimum share since the last update.
	if x.suspended.Rate != (Rate{}) && x.suspended.ends <= now && (x.suspended.Rate != suspended.Rate || suspended.since > x.updatedAt) {
		x.suspended.Rate = Rate{}
		shrank = x.suspended.ends
	}
	// Some nodes may have used local tokens since the last update.
	if x.updatedAt != 0 && (x.local.nextRecallEnd <= now || p.holders.changed >= x.updatedAt && allLocal != (Rate{}) || !local.within(x.local.Rate)) {
		shrank = min(shrank, x.local.nextRecallEnd)
		if x.local.nextRecallEnd > now || p.holders.changed >= x.updatedAt {
			shrank = x.updatedAt
		}
		x.local.Rate = allLocal
	}
	if shrank != forever {
		x.resize(max(x.updatedAt, shrank))
	}
	x.free = free.minus(p.pendingShares[account.ID])
	x.suspended = suspended
	x.local = local
	x.updatedAt = now
	x.inherited = 0
	if now < p.consents.since+int64(LeaseWait) {
		x.inherited = cluster.Size() * maxAdvance(bucket, cluster.Size())
	}
	x.resize(now)
	return x
}

// suspension is the sum of the minimum shares that nodes have stopped using while they consent to lending. The leader
// adds it to its pool.
type suspension struct {
	Rate
	// since is when the last of these nodes stopped using its minimum share, and ends is when the first may use it
	// again.
	since, ends int64
	// all means that no node is using its minimum share.
	all bool
}

func (p *Planner) suspendedMinShares(c *Cluster, book *Book, bucket Rate, now int64) suspension {
	found := suspension{ends: forever}
	count := uint64(0)
	for _, n := range c.Nodes {
		if consent := p.consents.of(n.ID); now < consent.until {
			count++
			found.since = max(found.since, consent.since)
			found.ends = min(found.ends, consent.until)
		}
	}
	minShare := c.effectiveMinShare(book, bucket)
	found.all = count == c.Size()
	switch {
	case found.all:
		found.Rate = c.totalMinShares(bucket, minShare)
	case c.joiningNodes() == 0:
		found.Rate = Rate{minShare.PerSecond * count, minShare.Burst * count}
	}
	return found
}

// size returns the rate and burst of the leader's pool: the unreserved part of the limit, plus the suspended minimum
// shares, minus the tokens that nodes hold in advance or as local tokens.
func (x *rateState) size(now int64) Rate {
	size := x.free.plus(x.suspended.Rate).minus(x.local.Rate)
	size.Burst = minus(size.Burst, x.advanced(now))
	return size
}

// resize converts the token pool to its current rate and burst, keeping the tokens that fit.
func (x *rateState) resize(now int64) {
	if pace := PaceOf(x.size(now)); pace != x.pace {
		x.pool = x.pace.Switch(x.pool, now, pace, 0)
		x.pace = pace
	}
}

// advanced returns the number of unused tokens that nodes hold in advance, including those that an earlier leader may
// have lent.
func (x *rateState) advanced(now int64) uint64 {
	out := x.inherited
	for _, l := range x.advances {
		if now < l.until {
			out += l.ahead - l.spent
		}
	}
	return out
}
