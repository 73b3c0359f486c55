package bolt

import (
	"bufio"
	"context"
	"encoding/binary"
	"net"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/api/txn/running"
)

// maxAhead is how many messages are read while a query runs, and maxAheadBytes how many bytes of those that no load counts. A
// client that has sent more cannot interrupt the query.
const (
	maxAhead      = 64
	maxAheadBytes = 32 << 10
)

// inbox reads messages. Its methods are for the session's goroutine; another one reads ahead while the session is busy.
type inbox struct {
	client *socket.Conn
	conn   net.Conn // client, within TLS and WebSocket
	reader *bufio.Reader
	// tinyChunks counts those of the message that is being read. It belongs to the goroutine that uses reader.
	tinyChunks int
	// interrupt is called when a RESET arrives or the connection is lost while the session is busy.
	interrupt func(lost bool)
	// endWait ends the session's wait for a token; nil outside of one.
	endWait atomic.Pointer[context.CancelCauseFunc]
	// statement is the load of the statement that runs; nil if none does.
	statement atomic.Pointer[running.Load]

	mu      sync.Mutex // guards all below
	arrived *sync.Cond
	queue   []message
	reading bool // a goroutine uses the reader: no other one may
	busy    bool // the session runs a query
	seen    bool // ahead has found that query
	closed  bool // the session has ended
	bytes   uint64
	most    int // bounds a message, unless raised allows more
	// raised returns the limit of the tenant; nil before the login.
	raised func() admission.SizeLimit
	// count returns a counter for the memory of a large message; nil before the login.
	count func() *running.Load
}

func newInbox(client *socket.Conn, conn net.Conn, reader *bufio.Reader, most int) *inbox {
	in := &inbox{client: client, conn: conn, reader: reader, most: most}
	in.arrived = sync.NewCond(&in.mu)
	return in
}

// next waits for the next message.
func (in *inbox) next() message {
	in.mu.Lock()
	for in.reading && len(in.queue) == 0 {
		in.arrived.Wait()
	}
	if len(in.queue) > 0 {
		defer in.mu.Unlock()
		return in.pop()
	}
	in.reading = true
	in.mu.Unlock()
	m := in.read()
	in.mu.Lock()
	defer in.mu.Unlock()
	in.reading = false
	in.queue = append(in.queue, m)
	return in.pop()
}

// await returns when next would not wait, or with the cause of ctx. The session must be busy.
func (in *inbox) await(ctx context.Context) error {
	defer context.AfterFunc(ctx, func() {
		in.mu.Lock()
		defer in.mu.Unlock()
		in.arrived.Broadcast()
	})()
	in.mu.Lock()
	defer in.mu.Unlock()
	for len(in.queue) == 0 {
		if err := context.Cause(ctx); err != nil {
			return err
		}
		if !in.reading {
			in.reading = true
			go in.readAhead()
		}
		in.arrived.Wait()
	}
	return nil
}

// pop needs mu and a message.
func (in *inbox) pop() message {
	m := in.queue[0]
	in.queue = slices.Delete(in.queue, 0, 1)
	in.arrived.Broadcast() // there is room
	return m
}

// ready returns a message that has arrived already, without waiting.
func (in *inbox) ready() (m message, ok bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	switch {
	case len(in.queue) > 0:
		return in.pop(), true
	case in.reading || !in.buffered(): // the reader is another goroutine's, or would wait
		return message{}, false
	}
	in.reading = true
	in.mu.Unlock()
	m = in.read()
	in.mu.Lock()
	in.reading = false
	in.queue = append(in.queue, m)
	return in.pop(), true
}

// buffered reports whether the buffer holds a whole message of one chunk. It skips the signs of life before it.
func (in *inbox) buffered() bool {
	for in.reader.Buffered() >= 2 {
		head, _ := in.reader.Peek(2)
		if size := int(binary.BigEndian.Uint16(head)); size > 0 {
			return in.reader.Buffered() >= 2+size+2
		}
		_, _ = in.reader.Discard(2) // they are buffered
	}
	return false
}

// giveBack puts a message back: it is the next one.
func (in *inbox) giveBack(m message) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.queue = append([]message{m}, in.queue...)
}

// work says whether the session runs a query.
func (in *inbox) work(busy bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.busy, in.seen = busy, false
	in.arrived.Broadcast()
}

// ahead reports whether the session runs the same query as at the last call, and if so reads on meanwhile.
func (in *inbox) ahead() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	if !in.seen {
		in.seen = in.busy
		return false
	}
	in.startReading()
	if in.busy && in.full() && in.client.ClientGone() {
		in.interrupt(true)
	}
	return true
}

// keepReading reads the next message in another goroutine, unless one is being read. Any goroutine may call it.
func (in *inbox) keepReading() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.startReading()
}

// startReading needs mu.
func (in *inbox) startReading() {
	if !in.reading && !in.full() {
		in.reading = true
		go in.readAhead()
	}
}

// unused reports whether no message waits, and none is being read.
func (in *inbox) unused() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return !in.reading && len(in.queue) == 0
}

// working reports whether the session runs a query.
func (in *inbox) working() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.busy
}

// full reports whether enough was read ahead. It needs mu.
func (in *inbox) full() bool {
	bytes := 0
	for _, m := range in.queue {
		if m.load == nil {
			bytes += len(m.body)
		}
	}
	return len(in.queue) >= maxAhead || bytes >= maxAheadBytes
}

// discard releases the memory counted for messages that will not be answered, since the session has ended.
func (in *inbox) discard() {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, m := range in.queue {
		m.load.Release()
	}
	in.queue, in.closed = nil, true
}

// readAhead reads at least one message, and goes on as long as the session is busy.
func (in *inbox) readAhead() {
	for {
		m := in.read()
		in.mu.Lock()
		if in.closed {
			in.mu.Unlock()
			m.load.Release()
			return
		}
		if in.busy && (m.err != nil || m.tag() == tagReset) {
			m.interrupts = m.err == nil
			in.interrupt(m.err != nil)
		}
		in.queue = append(in.queue, m)
		in.arrived.Broadcast()
		for in.busy && in.full() {
			in.arrived.Wait()
		}
		if !in.busy || m.err != nil {
			in.reading = false
			in.mu.Unlock()
			return
		}
		in.mu.Unlock()
	}
}
