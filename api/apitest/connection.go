package apitest

import (
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// end is one end of a connection, a net.Conn.
type end struct {
	in, out     *flow
	here, other place
}

func (e *end) Read(into []byte) (int, error)       { return e.in.read(into) }
func (e *end) Write(data []byte) (int, error)      { return e.out.write(data) }
func (e *end) LocalAddr() net.Addr                 { return e.here }
func (e *end) RemoteAddr() net.Addr                { return e.other }
func (e *end) SetReadDeadline(at time.Time) error  { return e.in.readBefore(at) }
func (e *end) SetWriteDeadline(at time.Time) error { return nil } // a write never blocks
func (e *end) SetDeadline(at time.Time) error      { return e.in.readBefore(at) }

// Close ends both directions. The other end can still read what was sent.
func (e *end) Close() error {
	e.in.change(func(f *flow) { f.unread = true })
	e.out.change(func(f *flow) { f.over = true })
	return nil
}

// flow is one direction of a connection. It is unbounded: its users limit what they have in flight.
type flow struct {
	delay func() time.Duration

	mu      sync.Mutex
	changed sync.Cond // of mu
	parcels []parcel  // guarded by mu, in order
	over    bool      // guarded by mu: the sender has closed
	unread  bool      // guarded by mu: the receiver has closed
	before  time.Time // guarded by mu: the read deadline; zero for none
	alarm   *time.Timer
}

type parcel struct {
	arrives time.Time
	data    []byte
}

func newFlow(delay func() time.Duration) *flow {
	f := &flow{delay: delay}
	f.changed.L = &f.mu
	return f
}

func (f *flow) change(how func(*flow)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	how(f)
	f.changed.Broadcast()
}

// look wakes the readers, because time has passed.
func (f *flow) look() { f.change(func(*flow) {}) }

func (f *flow) write(data []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case f.over:
		return 0, net.ErrClosed
	case f.unread:
		return 0, syscall.EPIPE
	}
	sent := parcel{time.Now(), append([]byte(nil), data...)}
	if f.delay != nil {
		sent.arrives = sent.arrives.Add(f.delay())
		if last := len(f.parcels) - 1; last >= 0 && sent.arrives.Before(f.parcels[last].arrives) {
			sent.arrives = f.parcels[last].arrives
		}
		time.AfterFunc(time.Until(sent.arrives), f.look)
	}
	f.parcels = append(f.parcels, sent)
	f.changed.Broadcast()
	return len(data), nil
}

func (f *flow) read(into []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for {
		now := time.Now()
		switch {
		case f.unread:
			return 0, net.ErrClosed
		case !f.before.IsZero() && !now.Before(f.before):
			return 0, os.ErrDeadlineExceeded
		case len(f.parcels) == 0 && f.over:
			return 0, io.EOF
		case len(f.parcels) > 0 && !now.Before(f.parcels[0].arrives):
			return f.take(into), nil
		}
		f.changed.Wait()
	}
}

// take reads from the first parcel. The caller holds mu.
func (f *flow) take(into []byte) int {
	first := &f.parcels[0]
	n := copy(into, first.data)
	first.data = first.data[n:]
	if len(first.data) == 0 {
		f.parcels = f.parcels[1:]
	}
	return n
}

func (f *flow) readBefore(at time.Time) error {
	f.change(func(f *flow) {
		f.before = at
		if f.alarm != nil {
			f.alarm.Stop()
		}
		if !at.IsZero() {
			f.alarm = time.AfterFunc(time.Until(at), f.look)
		}
	})
	return nil
}
