package ledger

import "time"

// The lender's pool is cautious: it lacks what nodes hold, and starts empty where its history is unknown. So it can be empty
// although the tenant is below its rate. The lender therefore keeps a second bucket that is never lower than the true one,
// because it counts only requests that are known for certain. It admits nothing. But a request for which it has a token
// waits for the pool instead of being refused.
const (
	// GraceWait bounds how long such a request is expected to wait.
	GraceWait = 2 * time.Second
	// What the pool lacks must grow back in that time: the local tokens of all nodes, what is lent in advance, and what was
	// taken from it while it had only half the rate, before the local tokens were recalled.
	localGrace   = GraceWait / 2
	advanceGrace = GraceWait * 3 / 10
	drainGrace   = GraceWait - localGrace - advanceGrace
	// recallPoll is when requests ask again while recalled tokens are on their way.
	recallPoll = int64(time.Millisecond)
)

// grown returns each of N nodes' part of the requests that grow back in a bucket during a span.
func grown(bucket Rate, span time.Duration, nodes uint64) uint64 {
	return bucket.PerSecond * uint64(span.Milliseconds()) / (1000 * Micro * max(nodes, 1))
}

// owe takes requests from the second bucket: admitted ones, and a debt in the time that it takes to grow back.
func (x *tenantDemand) owe(whole Pace, debtNs int64, admitted uint64, now int64) {
	empty := int64(whole.Empty(now))
	x.known = Bucket(min(max(int64(x.known), now)+min(max(debtNs, 0), whole.tolerance), empty))
	if next, taken := whole.Take(x.known, now, admitted); taken < admitted {
		x.known = Bucket(empty)
	} else {
		x.known = next
	}
	x.known = min(x.known, whole.at(x.pace.level(x.pool, now), now))
}

// grace completes a loan with what the requests that got no token should do. expected means that recalled tokens are on
// their way. A request that waits is counted now and again when it is admitted. Otherwise a client that sends one request
// after another would be slowed down for ever and never learn that it exceeds its rate.
func (x *tenantDemand) grace(loan *Loan, ask Ask, whole Pace, expected bool, now int64) {
	x.owe(whole, ask.DebtNs, loan.Now, now)
	if x.local.Burst > 0 {
		loan.Left = max(loan.Left, min(loan.Left+x.local.Burst, minus(whole.level(x.known, now)/Micro, minus(loan.Ahead, ask.Spent))))
	}
	if expected && whole.Wait(x.known, now) == 0 {
		loan.Again, loan.NextNs = true, min(loan.NextNs, recallPoll)
		return
	}
	if x.pace.tolerance == 0 || x.pace.interval > int64(GraceWait) {
		return
	}
	patient := minus(ask.Patient, loan.Now)
	room := minus(uint64(int64(GraceWait)/x.pace.interval), patient)
	x.known, loan.Patient = whole.Take(x.known, now, min(room, minus(ask.Waiting-loan.Now, patient)))
	loan.SoonerNs = max(0, loan.NextNs-whole.Wait(x.known, now))
}
