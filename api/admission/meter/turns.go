package meter

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	// maxTurns bounds the statements of one tenant that wait for a token on this node.
	maxTurns = 4096
	// longestTurn bounds the wait of one.
	longestTurn = time.Minute
)

// turns is this node's part of a tenant's queue for tokens (tenancy/ledger/queue.go). It exists while statements wait, and so does
// the goroutine that runs serveTurns.
type turns struct {
	// dueNs is when to ask for tokens again. changed signals a change of that, or of the lines.
	dueNs   atomic.Int64
	changed chan struct{}

	mu     sync.Mutex // guards all below
	closed bool
	lines  [len(ledger.Turns{})][]*turnWaiter
	// elsewhere are the statements at other nodes. short means that tokens are known to be lacking: before that, nobody is refused.
	elsewhere  ledger.Turns
	short      bool
	arrivals   uint64
	sinceOther int
}

type turnWaiter struct {
	arrival    uint64
	deadlineNs int64
	done       chan error // has room for the outcome
}

// AdmitInTurn is Admit for a client that does not retry. Above the rate, the statement waits for a token, for at most a minute and
// until the context from within ends. If it cannot get one in that time, it is refused at once. within is called only for a wait.
func (t *Tenant) AdmitInTurn(turn ledger.TurnKind, within func() (context.Context, context.CancelFunc)) error {
	if t.turns.Load() == nil && t.takeOwn() {
		return nil
	}
	request, done := within()
	defer done()
	ctx, cancel := context.WithTimeout(request, longestTurn)
	defer cancel()
	deadline, _ := ctx.Deadline()
	w := &turnWaiter{deadlineNs: t.meter.now() + int64(time.Until(deadline)), done: make(chan error, 1)}
	q := t.join(turn, w)
	select {
	case err := <-w.done:
		return t.countRefusal(err)
	case <-ctx.Done():
		q.leave(turn, w)
		return t.countRefusal(<-w.done)
	}
}

// join puts a statement at the end of the queue, or refuses it.
func (t *Tenant) join(turn ledger.TurnKind, w *turnWaiter) *turns {
	q, first := t.lockTurns()
	defer q.mu.Unlock()
	if first {
		go t.serveTurns(q)
	}
	now := t.meter.now()
	if own := q.count(); own.Total() >= maxTurns || q.short && t.comesLate(q.with(own), turn, w, now) {
		w.done <- ErrRate
		return q
	}
	q.arrivals++
	w.arrival = q.arrivals
	q.lines[turn] = append(q.lines[turn], w)
	if !first && t.meter.canBorrow(now) {
		t.meter.enqueue(t) // so that it has its place at the leader
	}
	return q
}

// lockTurns returns the tenant's queue, locked, and whether it is new.
func (t *Tenant) lockTurns() (q *turns, first bool) {
	for {
		if q = t.turns.Load(); q == nil {
			q = &turns{changed: make(chan struct{}, 1)}
			first = true
		}
		q.mu.Lock()
		if first && t.turns.CompareAndSwap(nil, q) || !first && !q.closed {
			return q, first
		}
		q.mu.Unlock()
		first = false
	}
}

// comesLate reports whether a statement behind those in a queue cannot get a token in its time.
func (t *Tenant) comesLate(queue ledger.Turns, turn ledger.TurnKind, w *turnWaiter, now int64) bool {
	intervalNs := t.limiter.Load().intervalNs
	return int64(queue.Before(turn, intervalNs))*intervalNs > w.deadlineNs-now
}

// count needs mu.
func (q *turns) count() (own ledger.Turns) {
	for turn, line := range q.lines {
		own[turn] = uint64(len(line))
	}
	return own
}

// with adds the statements at other nodes. It needs mu.
func (q *turns) with(own ledger.Turns) ledger.Turns {
	for turn := range own {
		own[turn] += q.elsewhere[turn]
	}
	return own
}

// queued returns the statements that wait; none for a nil queue.
func (q *turns) queued() ledger.Turns {
	if q == nil {
		return ledger.Turns{}
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.count()
}

// leave refuses a statement, unless it has its outcome.
func (q *turns) leave(turn ledger.TurnKind, w *turnWaiter) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if i := slices.Index(q.lines[turn], w); i >= 0 {
		q.end(turn, i, ErrRate)
	}
}

// end gives a statement its outcome. It needs mu.
func (q *turns) end(turn ledger.TurnKind, i int, err error) {
	q.lines[turn][i].done <- err
	q.lines[turn] = slices.Delete(q.lines[turn], i, i+1)
	if len(q.lines[turn]) == 0 {
		signal(q.changed)
	}
}

// endNext ends the wait of the next statement by this node's own order, and reports whether there was one. It needs mu.
func (q *turns) endNext(err error) bool {
	next := ledger.TurnAfterWrite
	if len(q.lines[next]) == 0 || q.sinceOther >= ledger.WritersInARow {
		for turn := range ledger.TurnAfterWrite {
			if len(q.lines[turn]) > 0 && (next == ledger.TurnAfterWrite || q.lines[turn][0].arrival < q.lines[next][0].arrival) {
				next = turn
			}
		}
	}
	if len(q.lines[next]) == 0 {
		return false
	}
	q.sinceOther++
	if next != ledger.TurnAfterWrite {
		q.sinceOther = 0
	}
	q.end(next, 0, err)
	return true
}

func (q *turns) admitNext() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.endNext(nil)
}

func (q *turns) refuseAll(err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for q.endNext(err) {
	}
}

// askAt sets when to ask for tokens again. It does nothing for a nil queue.
func (q *turns) askAt(ns int64) {
	if q != nil {
		q.dueNs.Store(ns)
		signal(q.changed)
	}
}

// serveLoan hands the tokens of a loan to the statements.
func (t *Tenant) serveLoan(q *turns, asked ledger.Turns, loan ledger.Loan, unassigned uint64, sent int64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	unserved := minus(asked.Total(), loan.Served.Total()+unassigned)
	for turn, tokens := range loan.Served {
		q.elsewhere[turn] = minus(loan.Queue[turn], minus(asked[turn], tokens))
		for ; tokens > 0 && len(q.lines[turn]) > 0; tokens-- {
			q.end(ledger.TurnKind(turn), 0, nil)
		}
		unassigned += tokens // their statements have left
	}
	for ; unassigned > 0 && q.endNext(nil); unassigned-- {
	}
	t.noteShortage(q, unserved > 0 && !loan.Retry)
	wait := loan.NextNs
	if loan.Queue.Total() > 0 {
		wait = loan.TurnNs
	}
	q.askAt(sent + min(max(wait, int64(time.Millisecond)), int64(askInterval))) // from the send time, so that the call arrives when the token does
}

// noteShortage refuses, when tokens begin to be lacking, the statements that will get none in their time. It needs mu.
func (t *Tenant) noteShortage(q *turns, short bool) {
	if short && !q.short {
		before, now := q.elsewhere, t.meter.now()
		for turn := range ledger.TurnKind(len(q.lines)) {
			for i := 0; i < len(q.lines[turn]); {
				if t.comesLate(before, turn, q.lines[turn][i], now) {
					q.end(turn, i, ErrRate)
				} else {
					before[turn]++
					i++
				}
			}
		}
	}
	q.short = short
}

// closeIfEmpty ends the queue if no statement waits.
func (t *Tenant) closeIfEmpty(q *turns) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = q.count().Total() == 0
	if q.closed {
		t.turns.Store(nil)
	}
	return q.closed
}

// serveTurns finds tokens for a queue until it is empty.
func (t *Tenant) serveTurns(q *turns) {
	m := t.meter
	hadLeader := m.now()
	for !t.closeIfEmpty(q) {
		now := m.now()
		m.lastTurnNs.Store(now)
		if m.config.HasLeader() {
			hadLeader = now
		}
		switch wait := time.Duration(q.dueNs.Load() - now); {
		case m.life.Err() != nil:
			q.refuseAll(ErrClosed)
		case wait > 0:
			pause(m.life, q.changed, wait)
		case t.takeOwn():
			q.admitNext()
		case t.getsNoTokens(), now-hadLeader > int64(longWait): // without a leader, the client does better to try another node
			q.refuseAll(ErrRate)
		case m.canBorrow(now):
			q.dueNs.Store(now + int64(askInterval)) // the answer replaces it
			m.enqueue(t)
		default:
			t.serveFromShare(q)
		}
	}
}

// serveFromShare finds one token while the leader does not lend.
func (t *Tenant) serveFromShare(q *turns) {
	if t.admit(func() (context.Context, context.CancelFunc) { return t.meter.life, func() {} }) == nil {
		q.admitNext()
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	t.noteShortage(q, true)
	q.dueNs.Store(t.meter.now() + min(max(t.QuotaStatus().NextInNs, int64(time.Millisecond)), int64(askInterval)))
}

// getsNoTokens reports whether the tenant's rate is zero, or the tenant was deleted or has moved to another cell.
func (t *Tenant) getsNoTokens() bool {
	account, exists := t.meter.config.View().Account(t.id)
	p := t.limiter.Load()
	return !exists || account.Status == tenancy.StatusDeleted || p.limited && p.intervalNs == 0
}

// returnsQuota reports whether this node is being drained, and the statements that waited for their turn have had time to be charged.
func (m *Meter) returnsQuota() bool {
	last := m.lastTurnNs.Load()
	return m.config.Draining() && (last == 0 || m.now()-last > int64(shortWait))
}
