package ledger

import "sync/atomic"

// Each node keeps a few local tokens per tenant, which refill on a timer, so that it can admit a low-traffic tenant's
// requests without contacting the leader before or after. The local tokens of all nodes together are at most half of
// the tenant's bucket. The leader holds the rest, and recalls the local tokens for a while when the tenant needs more.
const (
	// MaxLocalTokens is the maximum number of local tokens that a node keeps for one tenant.
	MaxLocalTokens = 8
	// LocalRenewInterval is how often a node renews its lease on local tokens, which lasts LeaseDuration.
	LocalRenewInterval = LeaseDuration / 5
)

// LocalSize describes the tokens of a tenant that one node may use without asking the leader. The zero value means no
// tokens.
type LocalSize struct {
	Tokens int
	// ReturnNs is the time after which a used token becomes available again.
	ReturnNs int64
}

// localSizeOf returns the local tokens that each of N nodes gets: 1/(2N) of the rate and of the burst, but no more than
// MaxLocalTokens or than refill within localGrace. A tenant with a burst below 2N, or with a very low rate, gets none.
func localSizeOf(bucket Rate, nodes uint64) LocalSize {
	part := localRate(bucket, nodes)
	if part.Burst == 0 {
		return LocalSize{}
	}
	return LocalSize{Tokens: int(part.Burst), ReturnNs: PaceOf(part).tolerance}
}

// localRate returns the rate and burst that one node's local tokens can use up at most.
func localRate(bucket Rate, nodes uint64) Rate {
	parts := 2 * max(nodes, 1)
	tokens := min(bucket.Burst/parts, MaxLocalTokens, refillPerNode(bucket, localGrace, nodes))
	if tokens == 0 {
		return Rate{}
	}
	return Rate{PerSecond: bucket.PerSecond / parts, Burst: tokens}
}

// LocalTokens are the tokens of one tenant that a node may use without asking the leader. The methods are safe for
// concurrent use. Times are nanoseconds of the node's monotonic clock. The parameter since is when the node's local
// lease began; all tokens count as used at that time, because the leader or an earlier process had them before.
type LocalTokens struct {
	// ready holds the time at which each token next becomes available.
	ready [MaxLocalTokens]atomic.Int64
}

// Take takes a local token and reports whether one was available. It does not allocate.
func (t *LocalTokens) Take(l LocalSize, since, now int64) bool {
	if now < since+l.ReturnNs {
		return false
	}
	for i := range t.ready[:l.Tokens] {
		if ready := t.ready[i].Load(); ready <= now && t.ready[i].CompareAndSwap(ready, now+l.ReturnNs) {
			return true
		}
	}
	return false
}

// Resize adapts the tokens to a new count or refill time, and must be called before the new size is used. Added tokens
// start out as just used.
func (t *LocalTokens) Resize(from, to LocalSize, now int64) {
	for i := range t.ready[:to.Tokens] {
		t.update(i, func(ready int64) int64 {
			if i >= from.Tokens {
				return max(ready, now) + to.ReturnNs
			}
			return ready + max(0, to.ReturnNs-from.ReturnNs)
		})
	}
}

// Recall disables all tokens for forNs plus 10%, a margin for the leader's different clock; after that they count as
// just used. It returns the amount that was available, including partly refilled tokens, in millionths of a token.
func (t *LocalTokens) Recall(l LocalSize, forNs, since, now int64) (micro uint64) {
	for i := range t.ready {
		was := t.update(i, func(ready int64) int64 { return max(ready, now+forNs+forNs/10+l.ReturnNs) })
		if missing := max(was, since+l.ReturnNs, now) - now; i < l.Tokens && missing < l.ReturnNs {
			micro += mulDiv(Micro, uint64(l.ReturnNs-missing), uint64(l.ReturnNs))
		}
	}
	return micro
}

// update atomically changes the time at which token i becomes available, and returns the previous time.
func (t *LocalTokens) update(i int, change func(int64) int64) int64 {
	for {
		if ready := t.ready[i].Load(); t.ready[i].CompareAndSwap(ready, change(ready)) {
			return ready
		}
	}
}

// LocalLease is a node's time-limited permission to use its local tokens, for all tenants. The zero value grants no
// permission.
type LocalLease struct {
	// SinceNs and EndsNs delimit the period for which the node holds the lease without interruption, on its monotonic
	// clock.
	SinceNs, EndsNs int64
}

// Renewed returns the lease as extended by a successful renewal request that was sent at the time sent.
func (l LocalLease) Renewed(sent, now int64) LocalLease {
	if now >= l.EndsNs {
		l.SinceNs = now
	}
	l.EndsNs = max(l.EndsNs, sent+int64(LeaseDuration))
	return l
}
