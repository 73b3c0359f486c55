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
	// borrowTimeout is the timeout of one request for tokens. After a failure, the node does not ask again for
	// retryDelay.
	borrowTimeout = 500 * time.Millisecond
	retryDelay    = 25 * time.Millisecond
)

// borrower batches the token requests of all tenants into calls to the leader. One call is in flight at a time;
// requests that arrive meanwhile go into the next.
type borrower struct {
	wakeup chan struct{}
	// retryAtNs is the earliest time for the next call to the leader after a failed one.
	retryAtNs atomic.Int64
	// warmupEndsNs is the end of the warm-up that follows when a leader starts or resumes lending.
	warmupEndsNs atomic.Int64
	mu           sync.Mutex
	due          []*Tenant // tenants for the next call, without duplicates; guarded by mu
}

// borrowQueue holds a tenant's requests that are waiting for tokens from the leader.
type borrowQueue struct {
	due atomic.Bool // set while the tenant is queued for the next call to the leader
	mu  sync.Mutex
	// inGrace holds the requests that the leader has told to keep waiting; they are served before those in waiting. mu
	// guards both lists.
	inGrace, waiting []chan loanAnswer
}

// loanAnswer is the leader's decision on one request that is waiting for a token.
type loanAnswer struct {
	admitted bool
	// inGrace means that the request is within the tenant's rate limit and should wait for a token. retry means that it
	// should ask again, because recalled tokens are about to arrive.
	inGrace, retry bool
	next           time.Duration // time until the next token is available
	err            error         // set if the call to the leader failed
}

// drain empties the queue. It returns the waiting requests in the order in which to serve them, and how many at the
// front the leader has already told to wait.
func (l *borrowQueue) drain() (waiting []chan loanAnswer, inGrace int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	waiting = append(l.inGrace, l.waiting...)
	inGrace = len(l.inGrace)
	l.inGrace, l.waiting = nil, nil
	return waiting, inGrace
}

// canBorrow reports whether this node may ask the leader for tokens now: borrowing is configured and is not backing off
// after a failure.
func (m *Meter) canBorrow(now int64) bool {
	return m.config.Borrow != nil && now >= m.borrower.retryAtNs.Load()
}

// enqueue adds a tenant to the next batched request for tokens.
func (m *Meter) enqueue(t *Tenant) {
	if t.queue.due.Swap(true) {
		return
	}
	b := &m.borrower
	b.mu.Lock()
	b.due = append(b.due, t)
	b.mu.Unlock()
	signal(b.wakeup)
}

func (b *borrower) next() []*Tenant {
	b.mu.Lock()
	defer b.mu.Unlock()
	n := min(len(b.due), ledger.MaxTenantsPerCall)
	next := b.due[:n:n]
	b.due = b.due[n:]
	return next
}

// borrow queues one request for a token from the leader and waits for the answer.
func (t *Tenant) borrow(ctx context.Context, inGrace bool) loanAnswer {
	answer := make(chan loanAnswer, 1)
	t.queue.mu.Lock()
	if inGrace {
		t.queue.inGrace = append(t.queue.inGrace, answer)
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

// borrowLoop requests tokens from the leader whenever tenants are queued, until ctx is done.
func (m *Meter) borrowLoop(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-m.borrower.wakeup:
		}
		for tenants := m.borrower.next(); len(tenants) > 0; tenants = m.borrower.next() {
			m.borrow(ctx, tenants)
		}
	}
}

// borrow requests tokens for a batch of tenants in one call to the leader, and passes the answers to their waiting
// requests.
func (m *Meter) borrow(ctx context.Context, tenants []*Tenant) {
	ctx, cancel := context.WithTimeout(ctx, borrowTimeout)
	defer cancel()
	asks := make([]ledger.TokenRequest, len(tenants))
	queues := make([][]chan loanAnswer, len(tenants))
	statements := make([]*turns, len(tenants))
	sent := m.now()
	for i, t := range tenants {
		t.queue.due.Store(false) // clear before draining, so that a later request queues the tenant again
		waiters, inGrace := t.queue.drain()
		statements[i] = t.turns.Load()
		queued := statements[i].queued()
		queues[i], asks[i] = waiters, ledger.TokenRequest{
			Tenant: t.id.Number(), Spent: t.advance.spent.Load(), Waiting: uint64(len(waiters)) + queued.Total(), Queued: queued,
			InGrace: uint64(inGrace), DebtNs: t.takeDebt(sent),
		}
	}
	loans, err := m.config.Borrow(ctx, m.header.incarnation, asks)
	if err == nil && len(loans) != len(asks) {
		err = errors.New("the number of loans does not match the number of token requests")
	}
	if err != nil {
		m.failWaiting(tenants, queues, err)
		return
	}
	for i, t := range tenants {
		loan := loans[i]
		loan.Now = minus(loan.Now, loan.Served.Total())
		t.distribute(queues[i], asks[i].InGrace, loan, sent)
		if statements[i] != nil {
			t.serveLoan(statements[i], asks[i].Queued, loan, minus(loan.Now, uint64(len(queues[i]))), sent)
		}
	}
}

// failWaiting fails the requests that were waiting for a call to the leader, and backs off from further calls.
func (m *Meter) failWaiting(tenants []*Tenant, queues [][]chan loanAnswer, err error) {
	retryAt := m.now() + int64(retryDelay)
	m.borrower.retryAtNs.Store(retryAt)
	for i, t := range tenants {
		t.advance.postpone(retryAt)
		t.turns.Load().askAt(0)
		for _, answer := range queues[i] {
			answer <- loanAnswer{err: err}
		}
	}
}

// distribute hands the tokens of a loan to a tenant's waiting requests, in order, and stores the tokens lent in
// advance.
func (t *Tenant) distribute(waiting []chan loanAnswer, inGrace uint64, loan ledger.Loan, sent int64) {
	t.advance.update(loan.Ahead, sent)
	now := t.meter.now()
	p := t.limiter.Load()
	t.lenderBucket.Store(int64(p.wholeAllowance.BucketWith(loan.Left+t.advance.left(now), now)))
	// Reject requests locally while the leader's pool is empty. They may ask again maxBucketWait before it has a token,
	// or as soon as the leader would let them wait for one.
	empty := min(loan.NextNs-max(0, loan.GraceLeadNs-int64(t.meter.maxBucketWait(p.whole, now))), int64(shortWait))
	if loan.Retry {
		empty = 0
	}
	t.emptyNs.Store(sent + empty) // counted from the send time, because the answer may have been slow
	for i, answer := range waiting {
		answer <- loanAnswer{
			admitted: uint64(i) < loan.Now, inGrace: uint64(i) < max(loan.Now, inGrace)+loan.InGrace, retry: loan.Retry, next: time.Duration(loan.NextNs),
		}
	}
}

// GiveConsent answers a leader's request for consent to lend rate tokens. While the consent lasts, this node does not
// use its minimum shares. former is a lender that is known to have stopped. leads reports whether this node is the
// leader; if not, any consent that it gave to itself no longer binds it.
func (m *Meter) GiveConsent(to, former ledger.Lender, leads func() bool) ledger.ConsentReply {
	m.consentMu.Lock()
	defer m.consentMu.Unlock()
	if m.consent.Holder().Node == m.header.node && !leads() {
		former = m.consent.Holder()
	}
	now := m.now()
	lapsed := now >= m.consent.EndsNs()
	reply := m.consent.Give(to, former, now)
	if lapsed || !reply.Again { // start the warm-up before the store below sends requests to the leader
		m.borrower.warmupEndsNs.Store(now + int64(lenderWarmup))
	}
	m.consentEndsNs.Store(m.consent.EndsNs())
	return reply
}
