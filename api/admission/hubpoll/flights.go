package hubpoll

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/hivehub"
)

// outcome is the result of work that others wait for.
type outcome struct {
	done chan struct{}
	err  error // set before done is closed
}

func newOutcome() *outcome { return &outcome{done: make(chan struct{})} }

// settled returns an outcome that is known already.
func settled(err error) *outcome {
	o := newOutcome()
	o.settle(err)
	return o
}

func (o *outcome) settle(err error) {
	o.err = err
	close(o.done)
}

// wait returns the outcome. If ctx ends first, the work goes on.
func (o *outcome) wait(ctx context.Context) error {
	select {
	case <-o.done:
		return o.err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// flights runs lookups in the background, one for each id however many ask. Safe for concurrent use.
type flights struct {
	ctx     context.Context // of the term
	timeout time.Duration
	// limit bounds all lookups, ownerLimit those of one owner.
	limit, ownerLimit int

	mu      sync.Mutex
	running map[string]*outcome // guarded by mu
	owners  map[string]int      // guarded by mu
	work    sync.WaitGroup
}

func newFlights(ctx context.Context, timeout time.Duration, limit, ownerLimit int) *flights {
	return &flights{ctx: ctx, timeout: timeout, limit: limit, ownerLimit: ownerLimit, running: map[string]*outcome{}, owners: map[string]int{}}
}

// join returns the running lookup of an id, or starts one if the bounds permit it.
func (f *flights) join(id, owner string, lookUp func(context.Context) error) *outcome {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case f.ctx.Err() != nil:
		return settled(hivehub.ErrNotRunning)
	case f.running[id] != nil:
		return f.running[id]
	case len(f.running) >= f.limit, f.owners[owner] >= f.ownerLimit:
		return settled(hivehub.ErrTooManyQuestions)
	}
	o := newOutcome()
	f.running[id] = o
	f.owners[owner]++
	f.work.Go(func() {
		ctx, cancel := context.WithTimeout(f.ctx, f.timeout)
		defer cancel()
		err := lookUp(ctx)
		f.mu.Lock()
		defer f.mu.Unlock()
		delete(f.running, id)
		f.owners[owner]--
		if f.owners[owner] == 0 {
			delete(f.owners, owner)
		}
		o.settle(err)
	})
	return o
}

// close waits for the lookups. The term must have ended.
func (f *flights) close() {
	f.mu.Lock() // waits for a join that saw the term alive
	f.limit = 0
	f.mu.Unlock()
	f.work.Wait()
}

// forEach calls do for the numbers below count, a few at a time and in their order, until ctx ends. A failure stops none of the others:
// it may concern one user or key alone. The result is the first error.
func forEach(ctx context.Context, workers, count int, do func(i int) error) error {
	var group errgroup.Group
	group.SetLimit(workers)
	for i := range count {
		group.Go(func() error {
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			return do(i)
		})
	}
	return group.Wait()
}

// maxHolds bounds each set of holds. It is above what the highest rate can add while a hold lasts, by default.
const maxHolds = 1 << 17

// holds remembers ids that must not be asked about again for a while. The zero value is ready. Safe for concurrent use.
type holds struct {
	mu    sync.Mutex
	until map[string]time.Time // guarded by mu
}

func (h *holds) has(id string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return time.Now().Before(h.until[id])
}

// claim holds an id that is not held, and reports whether it did.
func (h *holds) claim(id string, d time.Duration) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return !time.Now().Before(h.until[id]) && h.setLocked(id, d)
}

// set holds an id for d from now; 0 ends its hold.
func (h *holds) set(id string, d time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.setLocked(id, d)
}

func (h *holds) setLocked(id string, d time.Duration) bool {
	if _, known := h.until[id]; !known && len(h.until) >= maxHolds {
		return false
	}
	if h.until == nil {
		h.until = map[string]time.Time{}
	}
	h.until[id] = time.Now().Add(d)
	return true
}

// sweep frees the holds that have ended.
func (h *holds) sweep() {
	h.mu.Lock()
	defer h.mu.Unlock()
	now := time.Now()
	maps.DeleteFunc(h.until, func(_ string, until time.Time) bool { return !now.Before(until) })
}

// idSet collects the ids of users or keys that the cluster knows, which bounds it. The zero value is ready. Safe for concurrent use.
type idSet struct {
	mu  sync.Mutex
	ids map[string]bool // guarded by mu
}

func (s *idSet) add(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ids == nil {
		s.ids = map[string]bool{}
	}
	s.ids[id] = true
}

// take empties the set, and returns what it held in order.
func (s *idSet) take() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	ids := slices.Sorted(maps.Keys(s.ids))
	s.ids = nil
	return ids
}
