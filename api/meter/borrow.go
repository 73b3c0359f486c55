package meter

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	// borrowTimeout bounds one call to the lender. After a failure no call is made for retryDelay, and for foreignLeaderDelay if
	// the leader's release does not lend.
	borrowTimeout      = 500 * time.Millisecond
	retryDelay         = 25 * time.Millisecond
	foreignLeaderDelay = 5 * time.Second
)

// ErrForeignLeader means that the leader's release does not lend.
var ErrForeignLeader = errors.New("the leader's release does not support lending")

// borrower calls the lender for all tenants at once. One call is in flight; requests that arrive meanwhile wait for the
// next.
type borrower struct {
	woken chan struct{}
	// againNs is when the next call may be made after a failure.
	againNs atomic.Int64
	// youngNs is until when the lender is new, or back after a lapse.
	youngNs atomic.Int64
	mu      sync.Mutex
	due     []*Tenant // guarded by mu; no duplicates
}

// queue is the queue of a tenant's requests that wait for the next answer.
type queue struct {
	due atomic.Bool // the tenant is in borrower.due
	mu  sync.Mutex
	// patient are those that the lender has told to wait; they are served first. Both lists are guarded by mu.
	patient, waiting []chan loanAnswer
}

// loanAnswer is the answer for one request.
type loanAnswer struct {
	admitted bool
	// patient means that the request is within the tenant's rate and should wait for the bucket; again, that it should ask again.
	patient, again bool
	next           time.Duration // until the bucket admits one more
	err            error         // there was no answer
}

// leave empties the queue. It returns the requests in order, and how many of them are patient.
func (l *queue) leave() (waiting []chan loanAnswer, patient int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	waiting, patient = append(l.patient, l.waiting...), len(l.patient)
	l.patient, l.waiting = nil, nil
	return waiting, patient
}

// lends reports whether a lender can be called now.
func (m *Meter) lends(now int64) bool {
	return m.config.Borrow != nil && now >= m.borrower.againNs.Load()
}

// enqueue adds a tenant to the next call.
func (m *Meter) enqueue(t *Tenant) {
	if t.queue.due.Swap(true) {
		return
	}
	b := &m.borrower
	b.mu.Lock()
	b.due = append(b.due, t)
	b.mu.Unlock()
	signal(b.woken)
}

func (b *borrower) next() []*Tenant {
	b.mu.Lock()
	defer b.mu.Unlock()
	n := min(len(b.due), ledger.MaxAsks)
	next := b.due[:n:n]
	b.due = b.due[n:]
	return next
}

// borrow waits for the lender's answer for one request.
func (t *Tenant) borrow(ctx context.Context, patient bool) loanAnswer {
	answer := make(chan loanAnswer, 1)
	t.queue.mu.Lock()
	if patient {
		t.queue.patient = append(t.queue.patient, answer)
	} else {
		t.queue.waiting = append(t.queue.waiting, answer)
	}
	t.queue.mu.Unlock()
	t.meter.enqueue(t)
	select {
	case got := <-answer:
		return got
	case <-ctx.Done():
		return loanAnswer{err: ctx.Err()}
	}
}

// borrowAll calls the lender whenever tenants are due, until ctx ends.
func (m *Meter) borrowAll(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-m.borrower.woken:
		}
		for tenants := m.borrower.next(); len(tenants) > 0; tenants = m.borrower.next() {
			m.borrow(ctx, tenants)
		}
	}
}

// borrow makes one call for some tenants.
func (m *Meter) borrow(ctx context.Context, tenants []*Tenant) {
	ctx, cancel := context.WithTimeout(ctx, borrowTimeout)
	defer cancel()
	asks, lines := make([]ledger.Ask, len(tenants)), make([][]chan loanAnswer, len(tenants))
	sent := m.now()
	for i, t := range tenants {
		t.queue.due.Store(false) // before the queue is emptied, so that later requests make it due again
		line, patient := t.queue.leave()
		lines[i], asks[i] = line, ledger.Ask{
			Tenant: t.id.Number(), Spent: t.advance.spent.Load(), Waiting: uint64(len(line)), Patient: uint64(patient), DebtNs: t.takeDebt(sent),
		}
	}
	loans, err := m.config.Borrow(ctx, m.header.incarnation, asks)
	if err == nil && len(loans) != len(asks) {
		err = errors.New("the answer does not match the request")
	}
	if err != nil {
		m.failWaiting(tenants, lines, err)
		return
	}
	for i, t := range tenants {
		t.distribute(lines[i], asks[i].Patient, loans[i], sent)
	}
}

// failWaiting tells the waiting requests that nobody is lending.
func (m *Meter) failWaiting(tenants []*Tenant, lines [][]chan loanAnswer, err error) {
	again := m.now() + int64(retryDelay)
	if errors.Is(err, ErrForeignLeader) {
		again = m.now() + int64(foreignLeaderDelay)
	}
	m.borrower.againNs.Store(again)
	for i, t := range tenants {
		t.advance.asked(again)
		for _, answer := range lines[i] {
			answer <- loanAnswer{err: err}
		}
	}
}

// distribute distributes what a tenant was lent, in order of arrival.
func (t *Tenant) distribute(waiting []chan loanAnswer, patient uint64, loan ledger.Loan, sent int64) {
	t.advance.fill(loan.Ahead, sent)
	now, p := t.meter.now(), t.pace.Load()
	t.lenderBucket.Store(int64(p.known.Told(loan.Left+t.advance.left(now), now)))
	// Requests ask maxBucketWait before the bucket has a token, or as soon as the lender would tell them to wait.
	empty := min(loan.NextNs-max(0, loan.SoonerNs-int64(t.meter.maxBucketWait(p.whole, now))), int64(patience))
	if loan.Again {
		empty = 0
	}
	t.emptyNs.Store(sent + empty) // counted from the request, since the answer may have taken long
	for i, answer := range waiting {
		answer <- loanAnswer{
			admitted: uint64(i) < loan.Now, patient: uint64(i) < max(loan.Now, patient)+loan.Patient, again: loan.Again, next: time.Duration(loan.NextNs),
		}
	}
}

// Rest gives this node's consent to a leader that wants to lend, and suspends the node's floors. leads reports whether this
// node leads the ledger itself; if it no longer does, its consent to itself is free.
func (m *Meter) Rest(to, over ledger.Lender, leads func() bool) ledger.Word {
	m.restMu.Lock()
	defer m.restMu.Unlock()
	if m.rest.To().Node == m.header.node && !leads() {
		over = m.rest.To()
	}
	now := m.now()
	lapsed := now >= m.rest.EndsNs()
	word := m.rest.Give(to, over, now)
	if lapsed || !word.Again { // before the floors are suspended, which sends requests to the lender
		m.borrower.youngNs.Store(now + int64(lenderYouth))
	}
	m.restsNs.Store(m.rest.EndsNs())
	return word
}
