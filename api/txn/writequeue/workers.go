package writequeue

import (
	"sync"
	"sync/atomic"
)

// maxIdleWorkers limits the number of idle goroutines in the worker pool.
const maxIdleWorkers = 256

// workers is the pool of goroutines that process the write queues of one term. When many tenants write occasionally, nearly
// every write finds its write queue idle. Reusing goroutines avoids growing a new stack to the depth of a query each time.
type workers struct {
	goroutines *sync.WaitGroup
	next       chan func() // unbuffered: idle workers receive from it
	idle       atomic.Int32
}

func newWorkers(owned *sync.WaitGroup) *workers {
	return &workers{goroutines: owned, next: make(chan func())}
}

// start runs work on an idle worker, or on a new one. It never waits, and must not be called during or after close.
func (w *workers) start(work func()) {
	select {
	case w.next <- work:
	default:
		w.goroutines.Go(func() { w.run(work) })
	}
}

func (w *workers) run(work func()) {
	for work != nil {
		work()
		work = nil
		if w.idle.Add(1) <= maxIdleWorkers {
			work = <-w.next
		}
		w.idle.Add(-1)
	}
}

// close stops the idle workers immediately, and the busy ones when they finish their work.
func (w *workers) close() { close(w.next) }
