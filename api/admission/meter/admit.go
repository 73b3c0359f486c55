package meter

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	// longestBucketWait is the longest that a request normally waits for an empty token bucket to refill.
	longestBucketWait = 100 * time.Millisecond
	// lenderWarmup is the time after a leader starts lending during which requests wait longer for tokens, because its
	// pools start empty.
	lenderWarmup = time.Second
	// askInterval is how often a waiting request asks the leader again for more rate or quota.
	askInterval = 250 * time.Millisecond
)

var (
	// ErrRate means that the tenant has exceeded its rate limit, or this node's part of it.
	ErrRate = apierror.Define(errors.New("the tenant's request rate is used up for now"), func(own, _ error) *apierror.Error {
		return &apierror.Error{Code: apierror.RateLimitExceeded, Detail: apierror.Sentence(own.Error()), Quota: QuotaRate}
	})
	// ErrNoUnits means that this node has spent its part of the tenant's monthly quota, although other nodes may still
	// hold some.
	ErrNoUnits = apierror.Define(errors.New("this node has no units of the tenant's monthly quota left for now"), func(own, _ error) *apierror.Error {
		return &apierror.Error{Code: apierror.RateLimitExceeded, Detail: apierror.Sentence(own.Error()), Quota: QuotaRequests}
	})
	// ErrNoLeader means that this node needs more of the tenant's monthly quota, but there is no leader to grant it.
	ErrNoLeader = apierror.Sentinel(apierror.NoLeader, "this node has no units of the tenant's monthly quota left, and there is no leader to grant more")
	// ErrClosed means that the meter is closed because the node is shutting down.
	ErrClosed = apierror.Sentinel(apierror.NotReady, "this node is stopping")
)

// The names by which errors identify a tenant's limits. They match the names in the tenant's configuration.
const (
	QuotaRate     = "requests_per_second"
	QuotaRequests = "requests_per_month"
	QuotaWrites   = "writes_per_month"
)

// ExhaustedError means that a tenant has used up a monthly quota across the whole cluster.
type ExhaustedError struct {
	Quota       string
	Limit, Used uint64
	// ResetsAtMs is the end of the billing period, in Unix milliseconds.
	ResetsAtMs int64
	// Wanted is how many more units the request needs, if some are left.
	Wanted uint64
}

// Error implements error.
func (e *ExhaustedError) Error() string {
	if e.Wanted > 0 {
		return fmt.Sprintf("the quota %s has no room for %d more: limit %d, used %d", e.Quota, e.Wanted, e.Limit, e.Used)
	}
	return fmt.Sprintf("the quota %s is used up: limit %d, used %d", e.Quota, e.Limit, e.Used)
}

// APIError implements apierror.Coded.
func (e *ExhaustedError) APIError() *apierror.Error {
	return &apierror.Error{
		Code: apierror.QuotaExceeded, Detail: apierror.Sentence(e.Error()), Quota: e.Quota, Limit: e.Limit, Used: e.Used, ResetsAtMs: e.ResetsAtMs,
		RetryAfterSeconds: int(max(1, (e.ResetsAtMs-time.Now().UnixMilli()+999)/1000)),
	}
}

// Admit checks one request against the tenant's rate limit, and returns ErrRate if the limit is exceeded. If this node
// has no token, it asks the leader for one (R31). A request that finds a token on this node needs no network call or
// log entry.
func (t *Tenant) Admit(ctx context.Context) error {
	return t.AdmitWithin(func() (context.Context, context.CancelFunc) { return ctx, func() {} })
}

// AdmitWithin is Admit for a request whose deadline takes work to find. It calls within only if the request has to wait, and waits
// no longer than the context that it returns.
func (t *Tenant) AdmitWithin(within func() (context.Context, context.CancelFunc)) error {
	return t.countRefusal(t.admit(within))
}

func (t *Tenant) countRefusal(err error) error {
	if err != nil {
		t.meter.counts.rateRefused.Add(1)
	}
	return err
}

// takeOwn takes a token that this node holds: a local one, one lent in advance, or one of its share.
func (t *Tenant) takeOwn() bool {
	t.ensureSynced()
	p := t.limiter.Load()
	if !p.limited {
		return true
	}
	now := t.meter.now()
	t.lastNs.Store(now)
	if t.takeLocal(p, now) {
		t.addDebt(p, now)
		return true
	}
	t.arrived.Add(1)
	taken, ask := t.advance.take(now)
	if taken {
		t.addDebt(p, now)
	}
	if ask && t.meter.canBorrow(now) {
		t.advance.postpone(now + int64(time.Second))
		t.meter.enqueue(t)
	}
	if now < t.meter.consentEndsNs.Load() {
		return taken
	}
	defer t.markDirty() // report the demand, by which the leader divides the rate
	if taken {
		return true
	}
	verdict, _ := t.takeShare(now)
	return verdict == ledger.Admitted
}

func (t *Tenant) admit(within func() (context.Context, context.CancelFunc)) error {
	if t.takeOwn() {
		return nil
	}
	p := t.limiter.Load()
	now := t.meter.now()
	if now >= t.meter.consentEndsNs.Load() {
		defer t.markDirty() // report that the share was too small
	}
	lends := t.meter.canBorrow(now) && p.whole != ledger.Rate{}
	err := ErrRate
	if lends && t.emptyNs.Load()-now > int64(t.meter.maxBucketWait(p.whole, now)) {
		return err // the leader's pool is known to be empty
	}
	if capacity := headroom(p.whole.Burst); (lends || p.mayGrow) && t.waiters.enter(capacity) {
		defer t.waiters.leave()
		ctx, cancel := within()
		defer cancel()
		err = t.awaitRate(ctx, capacity)
	} else {
		t.starved.Add(1)
	}
	return err
}

// usageQueryPace is a separate per-node rate limit for requests in which a tenant reads its own usage.
var usageQueryPace = ledger.PaceOf(ledger.Rate{PerSecond: ledger.Micro, Burst: 10})

// AdmitUsageQuery admits a request in which a tenant reads its own usage. A few such requests are always admitted, even
// above the tenant's rate limit; further ones count against that limit like any other request.
func (t *Tenant) AdmitUsageQuery(ctx context.Context) error {
	now := t.meter.now()
	for {
		bucket := t.usageQueryBucket.Load()
		next, ok := usageQueryPace.Admit(ledger.Bucket(bucket), now)
		if !ok {
			return t.Admit(ctx)
		}
		if t.usageQueryBucket.CompareAndSwap(bucket, int64(next)) {
			t.lastNs.Store(now)
			return nil
		}
	}
}

// maxBucketWait returns how long a request may wait for an empty token bucket: half the time to refill one token. A
// client that stays below its rate but is slightly early is admitted, while one that sends as fast as it can is
// rejected. The wait is longer just after a leader starts lending, because its pools start empty regardless of traffic.
func (m *Meter) maxBucketWait(whole ledger.Rate, now int64) time.Duration {
	switch {
	case whole.PerSecond == 0:
		return 0
	case now < m.borrower.warmupEndsNs.Load():
		return longestBucketWait
	}
	return min(longestBucketWait, time.Duration(uint64(time.Second)*ledger.Micro/whole.PerSecond/2))
}

// awaitRate waits for a token for one request. It borrows one from the leader or, if the leader is not lending, waits
// until this node is assigned a share of the rate.
func (t *Tenant) awaitRate(request context.Context, capacity headroom) error {
	ctx, cancel := context.WithTimeout(request, capacity.timeout())
	defer cancel()
	var spare, waited time.Duration // the least that the request may wait for a token, and its wait so far
	inGrace := false                // the leader has found the request to be within the rate limit
	for first := true; ; first = false {
		if asked := t.meter.now(); t.meter.canBorrow(asked) {
			got := t.borrow(ctx, inGrace)
			if first { // the call batched requests that arrived at different times, so allow for its duration
				spare = min(time.Duration(t.meter.now()-asked), longestBucketWait)
			}
			if got.inGrace && !inGrace {
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(request, ledger.GraceWait+shortWait)
				defer cancel()
				inGrace = true
			}
			// Lending may have just started.
			most := max(spare, t.meter.maxBucketWait(t.limiter.Load().whole, t.meter.now()))
			switch {
			case got.admitted:
				return nil
			case got.err != nil: // the leader is not lending; fall back to this node's share
			case !inGrace && !got.retry && got.next > most-waited || !pause(ctx, nil, min(got.next, shortWait)+time.Microsecond):
				return ErrRate
			default:
				if !got.retry {
					waited += min(got.next, shortWait)
				}
				continue
			}
		}
		spare, waited = shortWait, 0 // a leader that starts lending has an empty pool
		changed := t.waiters.next()
		verdict, p := t.takeShare(t.meter.now())
		wait := askInterval
		switch {
		case verdict == ledger.Admitted, t.takeLocal(p, t.meter.now()):
			return nil
		case p.mayGrow:
			t.starved.Add(1)
			t.meter.reportNow(t)
			if retryIn := time.Duration(t.meter.borrower.retryAtNs.Load() - t.meter.now()); t.meter.config.Borrow != nil {
				wait = min(wait, max(retryIn, time.Millisecond))
			}
		default: // the node has a share of the rate; wait for its bucket to refill
			wait = p.waitForToken(t.meter.now())
			if wait > shortWait {
				return ErrRate
			}
		}
		if !pause(ctx, changed, wait) {
			return ErrRate
		}
	}
}

// waitForToken returns how long until this node's bucket has a token. The result is just above shortWait if that takes
// longer or never happens.
func (p *limiter) waitForToken(now int64) time.Duration {
	bucket := ledger.Bucket(p.bucket.Load())
	if bucket == ledger.BucketClosed {
		return time.Millisecond // the bucket is being replaced; retry shortly
	}
	return time.Duration(min(p.allowance.Wait(bucket, now), int64(shortWait))) + time.Microsecond
}

// pause blocks until changed is signalled or wait has elapsed. It returns false if the context is done.
func pause(ctx context.Context, changed <-chan struct{}, wait time.Duration) bool {
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-changed:
	case <-timer.C:
	case <-ctx.Done():
		return false
	}
	return true
}

// Spend charges one request, and one write if write is set, to the tenant's monthly quota. It fails with an
// *ExhaustedError, ErrNoUnits or ErrNoLeader. If this node has no units left, it asks the leader for more and waits
// briefly (R30). Otherwise it needs no network call or log entry.
func (t *Tenant) Spend(ctx context.Context, write bool) error {
	t.ensureSynced()
	var now int64
	if t.limited.Load() != 0 {
		now = t.meter.now()
		t.lastNs.Store(now)
	}
	if t.spend(write, now) == ledger.Admitted {
		return nil
	}
	err := ErrNoUnits
	if capacity := t.unitsLeft(write); t.waiters.enter(capacity) {
		defer t.waiters.leave()
		err = t.awaitUnits(ctx, write, capacity)
	}
	if err != nil {
		t.meter.counts.periodRefused.Add(1)
	}
	return err
}

func (t *Tenant) awaitUnits(request context.Context, write bool, capacity headroom) error {
	ctx, cancel := context.WithTimeout(request, capacity.timeout())
	defer cancel()
	for {
		changed := t.waiters.next()
		t.ensureSynced()
		verdict := t.spend(write, t.meter.now())
		if verdict == ledger.Admitted {
			return nil
		}
		if refused := t.meter.exhausted(t, write); refused != nil {
			return refused
		}
		if write && ledger.Balance(t.month.Load().balance.Load()).Units().Writes == 0 {
			t.writeAsks.Add(1)
		}
		if verdict != ledger.NoWriteUnits {
			t.requestAsks.Add(1)
		}
		t.meter.reportNow(t)
		if !pause(ctx, changed, askInterval) {
			if request.Err() == nil {
				t.recallBackoffNs.Store(t.meter.now() + int64(ledger.LeaseDuration))
			}
			if !t.meter.config.HasLeader() {
				return ErrNoLeader
			}
			return ErrNoUnits
		}
	}
}

// exhausted decides whether a request that found no quota on this node should fail now. It returns nil if asking the
// leader may help, either with a new grant or by recalling other nodes' units. If recalls are disabled or have recently
// failed, only one request a second is allowed to ask.
func (m *Meter) exhausted(t *Tenant, write bool) error {
	view := m.config.View()
	account, ok := view.Account(t.id)
	if !ok {
		return ErrNoUnits // the tenant was deleted; admission will reject its next request
	}
	book := view.Book(t.id)
	var used, left ledger.Units
	period := ledger.PeriodOf(view.LogTimeMs())
	if book != nil {
		period = book.CurrentPeriod(view.Cluster(), account)
		current, _ := book.Month(period)
		if t.month.Load().period == period { // otherwise a new period has just begun and nothing is used yet
			used = t.used()
		}
		left = current.Left(account.Limits)
	} else {
		left = ledger.Month{}.Left(account.Limits)
	}
	noUnits := false
	recalls := m.config.Standby.allowed() && m.now() >= t.recallBackoffNs.Load()
	for _, one := range []struct {
		quota      string
		limit      tenancy.Limit
		used, left uint64
		asked      bool
	}{
		{QuotaRequests, account.Limits.RequestsPerMonth, used.Requests, left.Requests, true},
		{QuotaWrites, account.Limits.WritesPerMonth, used.Writes, left.Writes, write},
	} {
		number, limited := one.limit.Number()
		switch {
		case !limited || !one.asked:
		case one.used >= number:
			return &ExhaustedError{Quota: one.quota, Limit: number, Used: one.used, ResetsAtMs: period.EndsAtMs()}
		case one.left == 0 && !recalls && !t.mayAskAgain(m.now()):
			noUnits = true
		}
	}
	if noUnits {
		return ErrNoUnits
	}
	return nil
}

// used returns the tenant's usage in the current period: that of other nodes according to the state machine, plus this
// process's own count.
func (t *Tenant) used() ledger.Units {
	m := t.enter()
	defer m.leave()
	return ledger.Units{
		Requests: t.elsewhereRequests.Load() + m.slot.requests.Load(), Writes: t.elsewhereWrites.Load() + m.slot.writes.Load(),
	}
}

// mayAskAgain returns true at most once a second. It throttles requests for quota that the leader will probably deny.
func (t *Tenant) mayAskAgain(now int64) bool {
	last := t.askedAgainNs.Load()
	return now-last >= int64(ledger.TickInterval) && t.askedAgainNs.CompareAndSwap(last, now)
}
