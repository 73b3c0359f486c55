package lane

import (
	"sync"
	"sync/atomic"
)

// maxIdleWorkers bounds the goroutines that wait for a lane to work on.
const maxIdleWorkers = 256

// workers are the goroutines that work on the lanes of one term. When many tenants write now and then, nearly every write
// finds its lane at rest, and a new goroutine would have to grow its stack to the depth of a query each time.
type workers struct {
	owned *sync.WaitGroup
	next  chan func() // unbuffered: idle workers receive from it
	idle  atomic.Int32
}

func newWorkers(owned *sync.WaitGroup) *workers {
	return &workers{owned: owned, next: make(chan func())}
}

// start runs work on an idle worker, or on a new one. It never waits, and must not be called during or after close.
func (w *workers) start(work func()) {
	select {
	case w.next <- work:
	default:
		w.owned.Go(func() { w.run(work) })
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

// close ends the idle workers, and the others when their work is done.
func (w *workers) close() { close(w.next) }
