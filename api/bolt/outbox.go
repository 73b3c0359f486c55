package bolt

import (
	"encoding/binary"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/txn/running"
)

const (
	maxChunk = 0xFFFF
	// flushBytes is how many bytes of messages are buffered before they are sent.
	flushBytes = 32 << 10
	// deliveryTimeout is how long a client may take to receive a buffer, at least; twice as long at most.
	deliveryTimeout = 60 * time.Second
)

// outbox buffers whole messages and sends them in chunks. Its methods may be called by any goroutine.
type outbox struct {
	conn net.Conn

	mu     sync.Mutex // guards all below
	buffer []byte
	last   time.Time // when something was sent
	renew  time.Time // when the deadline for writing must be set again
	bytes  uint64    // sent in all
	err    error     // of the first write that failed
}

// add appends a message. It sends the buffer when that is large.
func (o *outbox) add(message []byte) error { return o.addFor(nil, message) }

// addFor is add for the row of a running query, whose request is told of waits for the client.
func (o *outbox) addFor(request *running.Load, message []byte) error {
	if !o.mu.TryLock() { // another goroutine may be sending
		defer request.AwaitClient()()
		o.mu.Lock()
	}
	defer o.mu.Unlock()
	if o.buffer == nil {
		o.buffer = *buffers.Get().(*[]byte)
	}
	for ; len(message) > maxChunk; message = message[maxChunk:] {
		o.buffer = append(binary.BigEndian.AppendUint16(o.buffer, maxChunk), message[:maxChunk]...)
		resume := request.AwaitClient()
		err := o.send() // so that a large message is not copied whole
		resume()
		if err != nil {
			return err
		}
	}
	o.buffer = append(binary.BigEndian.AppendUint16(o.buffer, uint16(len(message))), message...)
	o.buffer = append(o.buffer, 0, 0)
	if len(o.buffer) < flushBytes {
		return o.err
	}
	defer request.AwaitClient()()
	return o.send()
}

// flush sends what is buffered.
func (o *outbox) flush() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.send()
}

// buffers holds the large buffers of outboxes that wait for their clients.
var buffers = sync.Pool{New: func() any { return new([]byte) }}

// shrink gives up an empty buffer that is too large for an idle connection.
func (o *outbox) shrink() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.buffer) == 0 && cap(o.buffer) > maxIdleBuffer {
		spare := o.buffer
		o.buffer = nil
		buffers.Put(&spare)
	}
}

// send needs mu.
func (o *outbox) send() error {
	if o.err != nil || len(o.buffer) == 0 {
		return o.err
	}
	o.last = time.Now()
	if o.last.After(o.renew) { // rarely, since each new deadline costs a timer
		o.renew = o.last.Add(deliveryTimeout)
		if err := o.conn.SetWriteDeadline(o.renew.Add(deliveryTimeout)); err != nil {
			o.err = fmt.Errorf("send to the client: %w", err)
			return o.err
		}
	}
	if _, err := o.conn.Write(o.buffer); err != nil {
		o.err = fmt.Errorf("send to the client: %w", err)
	}
	o.bytes += uint64(len(o.buffer))
	o.buffer = o.buffer[:0]
	if cap(o.buffer) > 4*flushBytes { // after a large row
		o.buffer = nil
	}
	return o.err
}

// sent returns the number of bytes so far, with those that are buffered.
func (o *outbox) sent() uint64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.bytes + uint64(len(o.buffer))
}

// live shows a waiting client that its query still runs: it sends what is buffered, or an empty chunk if nothing was sent for
// a while.
func (o *outbox) live(quiet time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.buffer) == 0 && time.Since(o.last) >= quiet {
		o.buffer = append(o.buffer, 0, 0)
	}
	_ = o.send() // the session finds the error at its next message
}
