package gds

import (
	"cmp"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/algorithm"
)

const (
	// checkpointEvery is the work between two checkpoints, in visited edges: about a tenth of a time slice.
	checkpointEvery = 1 << 14
	// recordUnits is the work of reading or hashing one property.
	recordUnits = 32
	// maxReserved is more than any machine has. It keeps sums of charges from overflowing.
	maxReserved = 1 << 44
)

// worker implements algorithm.Worker.
type worker struct {
	checkpoint func() error
	pending    int
}

// Step implements algorithm.Worker.
func (w *worker) Step(units int) error {
	w.pending += units
	if w.pending < checkpointEvery {
		return nil
	}
	w.pending = 0
	return w.checkpoint()
}

// runner implements algorithm.Runner within the limits of a statement.
type runner struct {
	worker
	*fn.Context
	scheduler fn.Scheduler // nil if there is none
	workers   int
	reserved  int64 // bytes so far
}

func newRunner(c *fn.Context, concurrency int) *runner {
	r := &runner{Context: c, workers: 1}
	r.checkpoint = func() error { return c.Charge(0) }
	if s, ok := c.Budget.(fn.Scheduler); ok {
		r.scheduler = s
		r.checkpoint = s.Checkpoint
		r.workers = min(concurrency, s.Processors())
	}
	return r
}

// Reserve implements algorithm.Runner.
func (r *runner) Reserve(bytes int64) error {
	r.reserved += min(bytes, maxReserved)
	if r.Budget != nil {
		if err := r.Budget.Charge(min(bytes, maxReserved)); err != nil {
			return err
		}
	}
	if bytes >= maxReserved {
		return invalid("these options would need more than %d TiB of memory", maxReserved>>40)
	}
	return nil
}

// Workers implements algorithm.Runner.
func (r *runner) Workers() int { return r.workers }

// Parallel implements algorithm.Runner. Each goroutine needs time slices of its own, so it gets only processors that no other tenant asks for.
func (r *runner) Parallel(tasks int, work func(w algorithm.Worker, worker, task int) error) error {
	if min(r.workers, tasks) <= 1 {
		for task := range tasks {
			if err := work(r, 0, task); err != nil {
				return err
			}
		}
		return nil
	}
	t := &team{tasks: int64(tasks), work: work}
	var assistants sync.WaitGroup
	for number := 1; number < min(r.workers, tasks); number++ {
		checkpoint, over := r.scheduler.Assist()
		assistants.Go(func() {
			defer over()
			t.run(number, checkpoint)
		})
	}
	t.run(0, r.checkpoint)
	r.scheduler.Idle()
	assistants.Wait()
	if err := t.failure.Load(); err != nil {
		if p, ok := errors.AsType[*panicked](*err); ok {
			panic(p) // on the statement's goroutine, where it ends only the request
		}
		return *err
	}
	return r.checkpoint()
}

// team is the goroutines of one call of Parallel.
type team struct {
	tasks   int64
	work    func(w algorithm.Worker, worker, task int) error
	next    atomic.Int64
	failure atomic.Pointer[error] // the first
}

type panicked struct {
	value any
	stack []byte
}

// Error implements error.
func (p *panicked) Error() string { return fmt.Sprintf("%v\n%s", p.value, p.stack) }

func (t *team) run(number int, checkpoint func() error) {
	var err error
	defer func() {
		if p := recover(); p != nil {
			err = &panicked{p, debug.Stack()}
		}
		if err != nil {
			t.failure.CompareAndSwap(nil, &err)
		}
	}()
	w := &worker{checkpoint: func() error {
		if failed := t.failure.Load(); failed != nil {
			return *failed
		}
		return checkpoint()
	}}
	for err = w.checkpoint(); err == nil; {
		task := t.next.Add(1) - 1
		if task >= t.tasks {
			return
		}
		err = t.work(w, number, int(task))
	}
}

// nowMs returns the time for the columns that end in Millis.
func (r *runner) nowMs() int64 {
	now := r.Clock.Statement
	if r.Clock.Realtime != nil {
		now = r.Clock.Realtime()
	}
	return now.EpochSeconds*1000 + int64(now.Nano)/1e6
}

// each calls visit with the numbers below n, as that many units of work each.
func (r *runner) each(n, units int, visit func(i uint32) error) error {
	for i := range uint32(n) {
		if err := visit(i); err != nil {
			return err
		}
		if err := r.Step(units); err != nil {
			return err
		}
	}
	return nil
}

func bytesOf[T any](list []T) int64 { return int64(cap(list)) * int64(unsafe.Sizeof(*new(T))) }

// allocate charges for a slice and makes it.
func allocate[T any](r *runner, n int) ([]T, error) {
	if err := r.Reserve(int64(n) * int64(unsafe.Sizeof(*new(T)))); err != nil {
		return nil, err
	}
	return make([]T, n), nil
}

// grow appends to a slice, and charges for each larger one.
func grow[T any](r *runner, list *[]T, item T) error {
	if len(*list) == cap(*list) {
		larger, err := allocate[T](r, max(16, 2*len(*list)))
		if err != nil {
			return err
		}
		*list = larger[:copy(larger, *list)]
	}
	*list = append(*list, item)
	return nil
}

// sorted returns the elements in ascending order, and leaves the slice itself in any.
func sorted[T cmp.Ordered](r *runner, list []T) ([]T, error) {
	const run = 1 << 11
	for piece := range slices.Chunk(list, run) {
		slices.Sort(piece)
		if err := r.Step(len(piece) * 10); err != nil {
			return nil, err
		}
	}
	merged, err := allocate[T](r, len(list))
	for width := run; width < len(list) && err == nil; width *= 2 {
		for from := 0; from < len(list) && err == nil; from += 2 * width {
			middle := min(from+width, len(list))
			end := min(from+2*width, len(list))
			for at, a, b := from, from, middle; at < end && err == nil; at++ {
				if b == end || a < middle && !cmp.Less(list[b], list[a]) {
					merged[at], a = list[a], a+1
				} else {
					merged[at], b = list[b], b+1
				}
				err = r.Step(2)
			}
		}
		list, merged = merged, list
	}
	return list, err
}
