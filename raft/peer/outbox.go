package peer

import (
	"context"
	"runtime"
	"sync"
)

const (
	// maxPendingBytes is how much may be queued before senders have to wait.
	maxPendingBytes = 512 << 10
	// maxOverrunBytes bounds the frames that never wait (refusals, windows, cancels) if the peer reads nothing.
	maxOverrunBytes = 16 << 20
	// flushBytes is how much may be queued before it is written without a flush.
	flushBytes = 32 << 10
	// keptBufferBytes is the largest buffer that is reused.
	keptBufferBytes = 1 << 20
)

// outbox is the queue of frames to one peer. Any goroutine may add frames. The connection's writer takes all of them at
// once, so that many exchanges share one TLS record and one system call.
type outbox struct {
	wake chan struct{} // capacity one: there is something to write
	done chan struct{} // closed by close

	mu      sync.Mutex
	pending []byte        // guarded by mu: encoded frames, in order
	spare   []byte        // guarded by mu: an empty buffer
	taken   uint64        // guarded by mu: bytes that the writer has taken since the start
	woken   bool          // guarded by mu: the writer was woken but has not taken anything yet
	room    chan struct{} // guarded by mu: closed by the next take; nil while nobody waits
	closed  bool          // guarded by mu: the writer takes nothing more
}

func newOutbox() *outbox {
	return &outbox{wake: make(chan struct{}, 1), done: make(chan struct{})}
}

// outgoing is a frame to send.
type outgoing struct {
	kind       kind
	id         uint64
	head, body []byte // copied
	flush      bool   // false: it may wait for the next frame
}

// put queues a frame. It waits for room until the context ends. It returns the frame's offset in everything that is
// ever written. After an error the frame was not queued.
func (o *outbox) put(ctx context.Context, f outgoing) (place uint64, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for !o.closed && len(o.pending) >= maxPendingBytes {
		if err := o.awaitRoom(ctx); err != nil {
			return 0, err
		}
	}
	return o.add(f)
}

// putNow queues a small frame without waiting for room.
func (o *outbox) putNow(f outgoing) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.pending) >= maxOverrunBytes {
		return errNotRead
	}
	_, err := o.add(f)
	return err
}

// awaitRoom waits, with mu released, until the writer takes what is pending. The caller holds mu.
func (o *outbox) awaitRoom(ctx context.Context) error {
	if o.room == nil {
		o.room = make(chan struct{})
	}
	room := o.room
	o.wakeWriter()
	o.mu.Unlock()
	defer o.mu.Lock()
	select {
	case <-room:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// add appends a frame. The caller holds mu.
func (o *outbox) add(f outgoing) (place uint64, err error) {
	if o.closed {
		return 0, errConnectionLost
	}
	place = o.taken + uint64(len(o.pending))
	o.pending = appendFrame(o.pending, f.kind, f.id, f.head, f.body)
	if f.flush || len(o.pending) >= flushBytes {
		o.wakeWriter()
	}
	return place, nil
}

// wakeWriter wakes the writer, once per take. The caller holds mu.
func (o *outbox) wakeWriter() {
	if o.woken || len(o.pending) == 0 {
		return
	}
	o.woken = true
	select {
	case o.wake <- struct{}{}:
	default: // already woken
	}
}

// flush has the queued frames written now.
func (o *outbox) flush() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.closed {
		o.wakeWriter()
	}
}

// run calls write with everything pending, until close or the first error. Only one goroutine may call it.
func (o *outbox) run(write func(batch []byte) error) error {
	for {
		select {
		case <-o.wake:
		case <-o.done:
			return nil
		}
		runtime.Gosched() // lets other goroutines add their frames first, which saves many system calls
		batch := o.take()
		if len(batch) == 0 {
			return nil // closed
		}
		if err := write(batch); err != nil {
			return err
		}
		o.giveBack(batch)
	}
}

// take removes and returns what is pending, or nothing if the outbox is closed.
func (o *outbox) take() []byte {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.woken = false
	if o.closed {
		return nil
	}
	batch := o.pending
	o.pending = o.spare
	o.spare = nil
	o.taken += uint64(len(batch))
	o.admit()
	return batch
}

func (o *outbox) giveBack(batch []byte) {
	if cap(batch) > keptBufferBytes {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.spare = batch[:0]
}

// admit wakes the senders that wait for room. The caller holds mu.
func (o *outbox) admit() {
	if o.room != nil {
		close(o.room)
		o.room = nil
	}
}

// close ends the outbox: whatever the writer has not taken by now is never written.
func (o *outbox) close() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.closed {
		return
	}
	o.closed = true
	o.admit()
	close(o.done)
}

// neverLeft reports whether the outbox was closed before the frame at an offset was taken. If so, no byte of it was
// sent.
func (o *outbox) neverLeft(place uint64) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.closed && place >= o.taken
}
