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
	// slice is the length of the longest turns, and what a tenant earns in each round.
	slice = time.Millisecond
	// briefSlice is the length of a first turn, and the most while a processor is kept free. Each change of turns lets in what
	// woke up on the same processor; always changing so often would cost long queries too much.
	briefSlice = slice / 4
	// idleAfter is how long a turn may last without a checkpoint. Then its holder counts as waiting, as for a slow client,
	// and loses it.
	idleAfter = 50 * time.Millisecond
	// spareFor is how long a processor is kept free after a short query ran beside the long ones of other tenants.
	spareFor = time.Second
)

// scheduler shares the processors among evaluations. There is one turn for each processor. Tenants that wait are served in
// deficit round robin (Shreedhar and Varghese, 1995): each earns a slice per round and pays for the time that its queries
// held a turn, so all get the same time, however many queries they have and however late these come to a checkpoint.
type scheduler struct {
	processors int
	busy       atomic.Bool // a turn is held

	mu         sync.Mutex // guards all below, and each tenant's share
	holders    []holder
	round      []*share // the tenants that wait; the first one is served
	spareUntil time.Time
	watching   bool // takeBackIdle is due
}

// holder is an evaluation with a turn.
type holder struct {
	*evaluation
	since time.Time
}

// share is what the scheduler knows of a tenant.
type share struct {
	deficit time.Duration // the time that it may still use in this round
	held    time.Duration // how long its evaluations have held turns
	holding int
	waiting []waiter // by due; bounded by the requests
}

// waiter is an evaluation without a turn.
type waiter struct {
	*evaluation
	due time.Duration // by its tenant's held
}

// push queues an evaluation. It lets the others have two rounds of turns as long as its own: so a short query passes long
// ones, a late one catches up, and a long one keeps about half of an equal share.
func (h *share) push(e *evaluation) {
	due := h.held + 2*time.Duration(len(h.waiting))*e.nextTurn()
	at := sort.Search(len(h.waiting), func(i int) bool { return h.waiting[i].due > due })
	h.waiting = slices.Insert(h.waiting, at, waiter{e, due})
}

func (h *share) pop() *evaluation {
	next := h.waiting[0].evaluation
	h.waiting = slices.Delete(h.waiting, 0, 1)
	return next
}

// turn gives up the evaluation's turn, if it has one, and waits for the next, whose length it returns. The error is the
// cause of ctx.
func (s *scheduler) turn(ctx context.Context, e *evaluation, now time.Time) (time.Duration, error) {
	s.mu.Lock()
	s.takeBack(e, now)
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
		s.leave(e, time.Now())
		return 0, context.Cause(ctx)
	}
}

// leave takes an evaluation's turn back, or takes it out of its queue.
func (s *scheduler) leave(e *evaluation, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if own := &e.tenant.share; !s.takeBack(e, now) {
		own.waiting = slices.DeleteFunc(own.waiting, func(w waiter) bool { return w.evaluation == e })
		s.round = slices.DeleteFunc(s.round, func(h *share) bool { return len(h.waiting) == 0 })
	}
	s.grant(now)
}

// passed notes that a tenant's evaluation needed no turn. If only other tenants use turns, they leave a processor free for
// its next ones: a request takes a processor to arrive and to be answered, too.
func (s *scheduler) passed(own *share, now time.Time) {
	if !s.busy.Load() {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.holders) > 0 && own.holding+len(own.waiting) == 0 {
		s.spareUntil = now.Add(spareFor)
	}
}

// grant gives the free turns away. The caller holds mu.
func (s *scheduler) grant(now time.Time) {
	turns, length := s.processors, slice
	if now.Before(s.spareUntil) {
		turns, length = max(1, turns-1), briefSlice
	}
	for len(s.holders) < turns && len(s.round) > 0 {
		first := s.round[0]
		if first.deficit <= 0 {
			first.deficit += slice
		}
		if first.deficit > 0 {
			next := first.pop()
			first.deficit -= slice // in advance
			first.holding++
			s.holders = append(s.holders, holder{next, now})
			next.granted <- min(length, next.nextTurn())
		}
		s.round = slices.Delete(s.round, 0, 1)
		if len(first.waiting) > 0 {
			s.round = append(s.round, first)
		}
	}
	s.busy.Store(len(s.holders) > 0)
	if len(s.round) > 0 && !s.watching {
		s.watching = true
		time.AfterFunc(idleAfter/2, s.takeBackIdle)
	}
}

// takeBack ends a turn and settles its price. It returns false if the evaluation has none. The caller holds mu.
func (s *scheduler) takeBack(e *evaluation, now time.Time) bool {
	i := slices.IndexFunc(s.holders, func(h holder) bool { return h.evaluation == e })
	if i < 0 {
		return false
	}
	own := &e.tenant.share
	held := now.Sub(s.holders[i].since)
	e.held += held
	own.held += held
	own.holding--
	own.deficit = max(-maxDebt, min(slice, own.deficit+slice-held))
	s.holders = slices.Delete(s.holders, i, i+1)
	if at := slices.Index(s.round, own); at > 0 && own.deficit > 0 { // its visit goes on with what is left
		s.round = slices.Insert(slices.Delete(s.round, at, at+1), 0, own)
	}
	return true
}

// maxDebt bounds what a tenant pays for turns that lasted too long.
const maxDebt = 2 * idleAfter

// takeBackIdle ends the turns of evaluations that are not running.
func (s *scheduler) takeBackIdle() {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	for _, h := range slices.Clone(s.holders) {
		if now.Sub(h.since) > idleAfter && !h.neverWaits {
			s.takeBack(h.evaluation, now)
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
