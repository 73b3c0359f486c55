package running

import (
	"context"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxSlice is the length of the longest time slice, and the quantum that a tenant earns in each round.
	maxSlice = time.Millisecond
	// shortSlice is the length of an evaluation's first time slice, and of all slices while a processor is reserved for
	// short queries. Other goroutines get to run whenever a slice ends, so short slices reduce their latency, but they
	// slow long queries too much to be used always.
	shortSlice = maxSlice / 4
	// idleAfter is how long an evaluation may hold a time slice without reaching a checkpoint. After that it is assumed
	// to be blocked, for example on a slow client, and the slice is revoked.
	idleAfter = 50 * time.Millisecond
	// reserveFor is how long one processor stays reserved for short queries after one ran while other tenants were
	// running long queries.
	reserveFor = time.Second
)

// scheduler shares the processors among evaluations by granting one time slice per processor. Waiting tenants are
// served by deficit round robin (Shreedhar and Varghese, 1995): each earns maxSlice per round and is charged for the
// time that its queries actually ran. All tenants therefore get equal processor time, regardless of how many queries
// they run and how far these overrun their slices.
type scheduler struct {
	processors int
	recent     *Recent     // receives the time that evaluations have run; may be nil
	busy       atomic.Bool // at least one time slice is held

	mu           sync.Mutex // guards the fields below and each tenant's share
	holders      []holder
	round        []*share // tenants with waiting evaluations, in the order in which they are served
	reserveUntil time.Time
	watching     bool // a call of revokeIdle is scheduled
}

// holder is an evaluation that holds a time slice.
type holder struct {
	*evaluation
	since time.Time
}

// share is the scheduler's state for one tenant.
type share struct {
	deficit time.Duration // processor time that the tenant may still use in this round
	held    time.Duration // total time that the tenant's evaluations have spent in time slices
	holding int
	waiting []waiter // sorted by due; at most one for each request in progress
}

// waiter is an evaluation that waits for a time slice.
type waiter struct {
	*evaluation
	due time.Duration // virtual deadline, on the clock of share.held
}

// push queues an evaluation behind the tenant's other ones. Its virtual deadline leaves each of them two slices of its
// own length. As a result a short query overtakes long ones, a query that started late catches up, and a long query
// still gets about half of an equal share.
func (h *share) push(e *evaluation) {
	due := h.held + 2*time.Duration(len(h.waiting))*e.nextSlice()
	at := sort.Search(len(h.waiting), func(i int) bool { return h.waiting[i].due > due })
	h.waiting = slices.Insert(h.waiting, at, waiter{e, due})
}

func (h *share) pop() *evaluation {
	next := h.waiting[0].evaluation
	h.waiting = slices.Delete(h.waiting, 0, 1)
	return next
}

// acquire ends the evaluation's current time slice, if any, waits for the next one and returns its length. If ctx ends
// first, it returns the context's cause.
func (s *scheduler) acquire(ctx context.Context, e *evaluation, now time.Time) (time.Duration, error) {
	s.mu.Lock()
	s.endSlice(e, now)
	own := &e.tenant.share
	if len(own.waiting) == 0 {
		s.round = append(s.round, own)
	}
	own.push(e)
	s.grant(now)
	s.mu.Unlock()
	select {
	case length := <-e.granted:
		return length, nil
	case <-ctx.Done():
		s.release(e, time.Now())
		return 0, context.Cause(ctx)
	}
}

// release ends the evaluation's time slice, or removes the evaluation from the queue if it is waiting for one.
func (s *scheduler) release(e *evaluation, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if own := &e.tenant.share; !s.endSlice(e, now) {
		own.waiting = slices.DeleteFunc(own.waiting, func(w waiter) bool { return w.evaluation == e })
		s.round = slices.DeleteFunc(s.round, func(h *share) bool { return len(h.waiting) == 0 })
	}
	s.grant(now)
}

// noteShortQuery records that an evaluation finished within its head start. If only other tenants are using time
// slices, one processor is reserved for a while, because receiving and answering further short queries needs processor
// time too.
func (s *scheduler) noteShortQuery(own *share, now time.Time) {
	if !s.busy.Load() {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.holders) > 0 && own.holding+len(own.waiting) == 0 {
		s.reserveUntil = now.Add(reserveFor)
	}
}

// grant hands the free time slices to waiting tenants. The caller holds mu.
func (s *scheduler) grant(now time.Time) {
	limit, length := s.processors, maxSlice
	if now.Before(s.reserveUntil) {
		limit = max(1, limit-1)
		length = shortSlice
	}
	for len(s.holders) < limit && len(s.round) > 0 {
		first := s.round[0]
		if first.deficit <= 0 {
			first.deficit += maxSlice
		}
		if first.deficit > 0 {
			next := first.pop()
			first.deficit -= maxSlice // charged in advance; endSlice corrects it to the time actually used
			first.holding++
			s.holders = append(s.holders, holder{next, now})
			next.granted <- min(length, next.nextSlice())
		}
		s.round = slices.Delete(s.round, 0, 1)
		if len(first.waiting) > 0 {
			s.round = append(s.round, first)
		}
	}
	s.busy.Store(len(s.holders) > 0)
	if len(s.round) > 0 && !s.watching {
		s.watching = true
		time.AfterFunc(idleAfter/2, s.revokeIdle)
	}
}

// endSlice ends the evaluation's time slice and charges the tenant for the time used. It returns false if the
// evaluation holds no slice. The caller holds mu.
func (s *scheduler) endSlice(e *evaluation, now time.Time) bool {
	i := slices.IndexFunc(s.holders, func(h holder) bool { return h.evaluation == e })
	if i < 0 {
		return false
	}
	own := &e.tenant.share
	held := now.Sub(s.holders[i].since)
	e.count(now, max(0, held-e.wait.take(now)))
	e.held += held
	own.held += held
	own.holding--
	own.deficit = max(-maxDebt, min(maxSlice, own.deficit+maxSlice-held))
	s.holders = slices.Delete(s.holders, i, i+1)
	if at := slices.Index(s.round, own); at > 0 && own.deficit > 0 { // the tenant has some of its quantum left, so it is served next
		s.round = slices.Insert(slices.Delete(s.round, at, at+1), 0, own)
	}
	return true
}

// maxDebt caps the negative deficit that a tenant can accumulate by overrunning its time slices.
const maxDebt = 2 * idleAfter

// revokeIdle ends the time slices of evaluations that have not reached a checkpoint for idleAfter.
func (s *scheduler) revokeIdle() {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	for _, h := range slices.Clone(s.holders) {
		if now.Sub(h.since) > idleAfter && !h.neverWaits {
			s.endSlice(h.evaluation, now)
		}
	}
	s.watching = false
	s.grant(now)
}

func (s *scheduler) figures() (holding, waiting int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, h := range s.round {
		waiting += len(h.waiting)
	}
	return len(s.holders), waiting
}
