package meter

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	// longestBucketWait bounds a request's wait for an empty bucket.
	longestBucketWait = 100 * time.Millisecond
	// lenderYouth is how long a lender counts as new.
	lenderYouth = time.Second
	// askEvery is how often a waiting request asks for more of a rate or quota.
	askEvery = 250 * time.Millisecond
)

var (
	// ErrRate means that the tenant's rate, or this node's part of it, is used up for now.
	ErrRate = errors.New("the tenant's request rate is used up for now")
	// ErrDry means that this node has no units of the period left, although other nodes may have some.
	ErrDry = errors.New("this node has no units of the tenant's monthly quota left for now")
	// ErrNoLeader means that there is no leader to grant more units.
	ErrNoLeader = errors.New("this node has no units of the tenant's monthly quota left, and there is no leader to grant more")
	// ErrClosed means that the node is stopping.
	ErrClosed = errors.New("this node is stopping")
)

// Names of quotas, as in the tenant's limits.
const (
	QuotaRate     = "requests_per_second"
	QuotaRequests = "requests_per_month"
	QuotaWrites   = "writes_per_month"
)

// ExhaustedError means that a period's limit is reached.
type ExhaustedError struct {
	Quota       string
	Limit, Used uint64
	// ResetsAtMs is the end of the period in Unix milliseconds.
	ResetsAtMs int64
}

// Error implements error.
func (e *ExhaustedError) Error() string {
	return fmt.Sprintf("the quota %s is used up: limit %d, used %d", e.Quota, e.Limit, e.Used)
}

// Rate admits one request under the tenant's rate, or refuses it with ErrRate. If this node holds nothing of the rate, it
// asks the leader (R31). A request that is admitted at once costs no call or log entry.
func (t *Tenant) Rate(ctx context.Context) error {
	t.current()
	p := t.pace.Load()
	if !p.limited {
		return nil
	}
	now := t.meter.now()
	t.lastNs.Store(now)
	if t.takeLocal(p, now) {
		t.owe(p, now)
		return nil
	}
	t.arrived.Add(1)
	if now >= t.meter.restsNs.Load() {
		defer t.touch() // the leader divides the rate by demand
	}
	taken, ask := t.advance.take(now)
	if taken {
		t.owe(p, now)
	}
	if ask && t.meter.lends(now) {
		t.advance.asked(now + int64(time.Second))
		t.meter.enqueue(t)
	}
	if taken {
		return nil
	}
	lends := t.meter.lends(now) && p.whole != ledger.Rate{}
	if now >= t.meter.restsNs.Load() {
		var verdict ledger.Verdict
		if verdict, p = t.take(now); verdict == ledger.Admitted {
			return nil
		}
	}
	err := ErrRate
	if lends && t.emptyNs.Load()-now > int64(t.meter.maxBucketWait(p.whole, now)) {
		t.meter.counts.rateRefused.Add(1) // no need to ask
		return err
	}
	if room := headroom(p.whole.Burst); (lends || p.mayGrow) && t.waits.enter(room) {
		defer t.waits.leave()
		err = t.awaitRate(ctx, room)
	} else {
		t.starved.Add(1)
	}
	if err != nil {
		t.meter.counts.rateRefused.Add(1)
	}
	return err
}

// figuresRate is a node's separate rate of requests for the tenant's own figures.
var figuresRate = ledger.PaceOf(ledger.Rate{PerSecond: ledger.Micro, Burst: 10})

// Look admits a request for the tenant's own figures. A few of them are always answered; beyond that they count like any
// other request.
func (t *Tenant) Look(ctx context.Context) error {
	now := t.meter.now()
	for {
		word := t.figuresBucket.Load()
		next, ok := figuresRate.Admit(ledger.Bucket(word), now)
		if !ok {
			return t.Rate(ctx)
		}
		if t.figuresBucket.CompareAndSwap(word, int64(next)) {
			t.lastNs.Store(now)
			return nil
		}
	}
}

// maxBucketWait is how long a request waits for an empty bucket. A tenant that stays below its rate and is a little early
// gets in; one that sends as fast as it can is refused. A new lender's bucket is empty whatever the tenant has sent.
func (m *Meter) maxBucketWait(whole ledger.Rate, now int64) time.Duration {
	switch {
	case whole.PerSecond == 0:
		return 0
	case now < m.borrower.youngNs.Load():
		return longestBucketWait
	}
	return min(longestBucketWait, time.Duration(uint64(time.Second)*ledger.Micro/whole.PerSecond/2))
}

// awaitRate asks the lender. If nobody lends, it waits until this node has a share of its own.
func (t *Tenant) awaitRate(request context.Context, room headroom) error {
	ctx, cancel := context.WithTimeout(request, room.patience())
	defer cancel()
	var spare, waited time.Duration // what it may wait for the bucket in any case, and what it has
	patient := false                // the lender has found it within the tenant's rate
	for first := true; ; first = false {
		if asked := t.meter.now(); t.meter.lends(asked) {
			got := t.borrow(ctx, patient)
			if first { // requests that met in one call did not arrive at one moment
				spare = min(time.Duration(t.meter.now()-asked), longestBucketWait)
			}
			if got.patient && !patient {
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(request, ledger.GraceWait+patience)
				defer cancel()
				patient = true
			}
			most := max(spare, t.meter.maxBucketWait(t.pace.Load().whole, t.meter.now())) // the lender may have begun just now
			switch {
			case got.admitted:
				return nil
			case got.err != nil: // nobody is lending now
			case !patient && !got.again && got.next > most-waited || !pause(ctx, nil, min(got.next, patience)+time.Microsecond):
				return ErrRate
			default:
				if !got.again {
					waited += min(got.next, patience)
				}
				continue
			}
		}
		spare, waited = patience, 0 // a new lender starts with an empty bucket
		changed := t.waits.next()
		verdict, p := t.take(t.meter.now())
		wait := askEvery
		switch {
		case verdict == ledger.Admitted, t.takeLocal(p, t.meter.now()):
			return nil
		case p.mayGrow:
			t.starved.Add(1)
			t.meter.ask(t)
			if again := time.Duration(t.meter.borrower.againNs.Load() - t.meter.now()); t.meter.config.Borrow != nil {
				wait = min(wait, max(again, time.Millisecond))
			}
		default: // the node has a share, whose bucket is filling
			if wait = p.waitForToken(t.meter.now()); wait > patience {
				return ErrRate
			}
		}
		if !pause(ctx, changed, wait) {
			return ErrRate
		}
	}
}

// waitForToken returns how long until the bucket admits a request; more than patience if that takes long or never happens.
func (p *pace) waitForToken(now int64) time.Duration {
	word := ledger.Bucket(p.word.Load())
	if word == ledger.BucketClosed {
		return time.Millisecond // it is being replaced
	}
	return time.Duration(min(p.allowance.Wait(word, now), int64(patience))) + time.Microsecond
}

// pause waits for a change, but no longer than wait. It returns false if the context has ended.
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

// Spend charges one request, and one write if write is set. The error is an *ExhaustedError, ErrDry or ErrNoLeader. A node
// that has run out asks for more at once and waits a moment (R30). A request that is charged at once costs no call
// or log entry.
func (t *Tenant) Spend(ctx context.Context, write bool) error {
	t.current()
	var now int64
	if t.limited.Load() != 0 {
		now = t.meter.now()
		t.lastNs.Store(now)
	}
	if t.spend(write, now) == ledger.Admitted {
		return nil
	}
	err := ErrDry
	if room := t.unitsLeft(write); t.waits.enter(room) {
		defer t.waits.leave()
		err = t.awaitUnits(ctx, write, room)
	}
	if err != nil {
		t.meter.counts.periodRefused.Add(1)
	}
	return err
}

func (t *Tenant) awaitUnits(request context.Context, write bool, room headroom) error {
	ctx, cancel := context.WithTimeout(request, room.patience())
	defer cancel()
	for {
		changed := t.waits.next()
		t.current()
		verdict := t.spend(write, t.meter.now())
		if verdict == ledger.Admitted {
			return nil
		}
		if refused := t.meter.exhausted(t, write); refused != nil {
			return refused
		}
		if write && ledger.Rooms(t.month.Load().rooms.Load()).Units().Writes == 0 {
			t.dryWrites.Add(1)
		}
		if verdict != ledger.WritesDry {
			t.dryRequests.Add(1)
		}
		t.meter.ask(t)
		if !pause(ctx, changed, askEvery) {
			if request.Err() == nil {
				t.futileNs.Store(t.meter.now() + int64(ledger.LeaseDuration))
			}
			if !t.meter.config.HasLeader() {
				return ErrNoLeader
			}
			return ErrDry
		}
	}
}

// exhausted returns the error for a request if the leader has no more units to grant, and nil if asking may help. Other nodes'
// units are recalled for it. If that has been in vain, or they cannot be recalled, it lets a request ask once in a while.
func (m *Meter) exhausted(t *Tenant, write bool) error {
	view := m.config.View()
	account, ok := view.Account(t.id)
	if !ok {
		return ErrDry // the gate will refuse the next request
	}
	book := view.Book(t.id)
	var used, left ledger.Units
	period := ledger.PeriodOf(view.LogTimeMs())
	if book != nil {
		period = book.Running(view.Cluster(), account)
		running, _ := book.Month(period)
		if t.month.Load().period == period { // otherwise it has just begun
			used = t.used()
		}
		left = running.Left(account.Limits)
	} else {
		left = ledger.Month{}.Left(account.Limits)
	}
	dry, recalls := false, m.config.Standby.allowed() && m.now() >= t.futileNs.Load()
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
			dry = true
		}
	}
	if dry {
		return ErrDry
	}
	return nil
}

// used returns what the period has used: elsewhere according to the machine, here according to the file.
func (t *Tenant) used() ledger.Units {
	m := t.enter()
	defer m.leave()
	return ledger.Units{
		Requests: t.elsewhereRequests.Load() + m.slot.requests.Load(), Writes: t.elsewhereWrites.Load() + m.slot.writes.Load(),
	}
}

// mayAskAgain returns true at most once a second, for requests that the leader will probably have to refuse.
func (t *Tenant) mayAskAgain(now int64) bool {
	last := t.askedAgainNs.Load()
	return now-last >= int64(ledger.TickEvery) && t.askedAgainNs.CompareAndSwap(last, now)
}
