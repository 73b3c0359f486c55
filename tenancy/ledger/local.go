package ledger

import "sync/atomic"

// A node admits the requests of a quiet tenant from a few tokens of its own, which return by themselves, so that neither the
// request nor anything after it involves the leader. The local tokens of all nodes are at most half of a tenant's bucket.
// The lender holds the rest, and recalls them for a while when the tenant needs more.
const (
	// MaxLocalTokens bounds the local tokens of a tenant on a node.
	MaxLocalTokens = 8
	// LocalRenewEvery is how often a node renews its right to use local tokens. That right lasts LeaseDuration.
	LocalRenewEvery = LeaseDuration / 5
)

// Local is the size of a node's local part of a bucket. The zero value has no tokens.
type Local struct {
	Tokens int
	// ReturnNs is how long after its use a token can be used again.
	ReturnNs int64
}

// LocalOf returns the local part of each of N nodes: a 2N-th of the rate, and of the burst up to MaxLocalTokens and to what
// grows back in localGrace. That leaves none of a burst below 2N, or of a very low rate.
func LocalOf(bucket Rate, nodes uint64) Local {
	part := localRate(bucket, nodes)
	if part.Burst == 0 {
		return Local{}
	}
	return Local{Tokens: int(part.Burst), ReturnNs: PaceOf(part).tolerance}
}

// localRate returns the part of a bucket that LocalOf's tokens stay within.
func localRate(bucket Rate, nodes uint64) Rate {
	parts := 2 * max(nodes, 1)
	tokens := min(bucket.Burst/parts, MaxLocalTokens, grown(bucket, localGrace, nodes))
	if tokens == 0 {
		return Rate{}
	}
	return Rate{PerSecond: bucket.PerSecond / parts, Burst: tokens}
}

// LocalTokens are a tenant's local tokens on a node. Its methods are safe for concurrent use. Times are nanoseconds of the
// node's monotonic clock; since is when the node's right to use local tokens began. All tokens count as used at that time,
// because the lender or an earlier process had them before.
type LocalTokens struct {
	// ready is when each token can be used next.
	ready [MaxLocalTokens]atomic.Int64
}

// Take takes a token and reports whether there was one. It does not allocate.
func (t *LocalTokens) Take(l Local, since, now int64) bool {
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

// Resize prepares the tokens for another size; call it before that size is used. Added tokens count as used now.
func (t *LocalTokens) Resize(from, to Local, now int64) {
	for i := range t.ready[:to.Tokens] {
		t.update(i, func(ready int64) int64 {
			if i >= from.Tokens {
				return max(ready, now) + to.ReturnNs
			}
			return ready + max(0, to.ReturnNs-from.ReturnNs)
		})
	}
}

// Recall suspends all tokens for the duration of a recall and a tenth more, since the lender counts it by another clock.
// Afterwards they count as just used. It returns how much of them had returned, in millionths of a token.
func (t *LocalTokens) Recall(l Local, forNs, since, now int64) (micro uint64) {
	for i := range t.ready {
		was := t.update(i, func(ready int64) int64 { return max(ready, now+forNs+forNs/10+l.ReturnNs) })
		if missing := max(was, since+l.ReturnNs, now) - now; i < l.Tokens && missing < l.ReturnNs {
			micro += part(Micro, uint64(l.ReturnNs-missing), uint64(l.ReturnNs))
		}
	}
	return micro
}

// update changes a token's time and returns the one before.
func (t *LocalTokens) update(i int, change func(int64) int64) int64 {
	for {
		if ready := t.ready[i].Load(); t.ready[i].CompareAndSwap(ready, change(ready)) {
			return ready
		}
	}
}

// LocalLease is a node's right to use local tokens, for all tenants. The zero value is none.
type LocalLease struct {
	// SinceNs and EndsNs bound the time in which the node has had it without a gap, on its monotonic clock.
	SinceNs, EndsNs int64
}

// Renewed returns the lease after the lender has granted a request that was sent at the given time.
func (l LocalLease) Renewed(sent, now int64) LocalLease {
	if now >= l.EndsNs {
		l.SinceNs = now
	}
	l.EndsNs = max(l.EndsNs, sent+int64(LeaseDuration))
	return l
}
