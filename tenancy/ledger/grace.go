package ledger

import "time"

// The pool from which the leader lends tokens is conservative: it excludes tokens that nodes hold, and starts empty
// when its history is unknown. It can therefore be empty while the tenant is below its rate limit. To avoid rejecting
// such a tenant, the leader also keeps a reference bucket, which is charged only for requests that are known to have
// happened and so is never lower than an exact bucket. The reference bucket admits nothing, but a request for which it
// has a token is "in grace": it waits for the pool to refill instead of being rejected.
const (
	// GraceWait is the longest expected wait of a request that is within its tenant's rate limit but finds the leader's
	// pool empty.
	GraceWait = 2 * time.Second
	// The pool must be able to refill its whole deficit within GraceWait, so that time is divided among the three
	// causes of a deficit: the nodes' local tokens, tokens lent in advance, and tokens taken before local tokens were
	// recalled, while the pool refilled at only half the rate.
	localGrace   = GraceWait / 2
	advanceGrace = GraceWait * 3 / 10
	drainGrace   = GraceWait - localGrace - advanceGrace
	// recallPoll is how soon waiting requests retry while the leader is waiting for recalled tokens.
	recallPoll = int64(time.Millisecond)
)

// refillPerNode returns the number of tokens that a bucket refills during span, divided by the number of nodes.
func refillPerNode(bucket Rate, span time.Duration, nodes uint64) uint64 {
	return bucket.PerSecond * uint64(span.Milliseconds()) / (1000 * Micro * max(nodes, 1))
}

// chargeReference takes tokens from the reference bucket, which tracks a tenant's known requests: one for each request
// that the leader admitted, plus debtNs of refill time for the requests that a node admitted locally.
func (x *rateState) chargeReference(whole Pace, debtNs int64, admitted uint64, now int64) {
	empty := int64(whole.Empty(now))
	x.reference = Bucket(min(max(int64(x.reference), now)+min(max(debtNs, 0), whole.tolerance), empty))
	if next, taken := whole.Take(x.reference, now, admitted); taken < admitted {
		x.reference = Bucket(empty)
	} else {
		x.reference = next
	}
	x.reference = min(x.reference, whole.withLevel(x.pace.level(x.pool, now), now))
}

// applyGrace completes a loan by saying whether the requests that got no token should wait, retry or be rejected.
// expected means that recalled tokens are about to arrive. A request that waits is charged to the reference bucket
// twice, now and when it is admitted; otherwise a sequential client above its rate limit would be slowed down forever
// and never get an error.
func (x *rateState) applyGrace(loan *Loan, ask TokenRequest, whole Pace, expected bool, now int64) {
	x.chargeReference(whole, ask.DebtNs, loan.Now, now)
	if x.local.Burst > 0 {
		loan.Left = max(loan.Left, min(loan.Left+x.local.Burst, minus(whole.level(x.reference, now)/Micro, minus(loan.Ahead, ask.Spent))))
	}
	if expected && whole.Wait(x.reference, now) == 0 {
		loan.Retry = true
		loan.NextNs = min(loan.NextNs, recallPoll)
		loan.TurnNs = min(loan.TurnNs, recallPoll)
		return
	}
	if x.pace.tolerance == 0 || x.pace.interval > int64(GraceWait) {
		return
	}
	// Queued statements need no grace, but have the first claim to the reference bucket's tokens.
	admitted, queued := loan.Now-loan.Served.Total(), loan.Queue.Total()
	inGrace := minus(ask.InGrace, admitted)
	unclaimed := minus(whole.level(x.reference, now)/Micro, queued)
	capacity := min(minus(uint64(int64(GraceWait)/x.pace.interval), inGrace), unclaimed)
	x.reference, loan.InGrace = whole.Take(x.reference, now, min(capacity, minus(ask.Waiting, ask.Queued.Total()+admitted+inGrace)))
	if queued == 0 || unclaimed > 0 {
		loan.GraceLeadNs = max(0, loan.NextNs-whole.Wait(x.reference, now))
	}
}
