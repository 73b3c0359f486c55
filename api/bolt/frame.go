package bolt

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/running"
)

const (
	// messageTimeout is how long a message may take from its first byte to its last one.
	messageTimeout = 60 * time.Second
	// smallMessage is the size up to which a message counts for its tenant only while it arrives.
	smallMessage = 64 << 10
	// messageCopies is how often a larger one counts: its buffer is copied as it grows, and again to decode or relay it.
	messageCopies = 2
	// Reading a message pauses for tinyChunksPause after each tinyChunksPerPause chunks of less than tinyChunkBytes, empty ones too.
	// Framing takes no time slices, so a client that sent little else could otherwise use all processors.
	tinyChunkBytes, tinyChunksPerPause, tinyChunksPause = 64, 1024, 100 * time.Millisecond
)

// message is a request as it arrived.
type message struct {
	body []byte
	// load counts the memory of a large message; nil for others.
	load *running.Load
	// reserved is what counts for a small message while it arrives.
	reserved int64
	// refused is why the body was not kept.
	refused error
	err     error // of the connection: there is no message
	// interrupts is true for a RESET that has ended what ran when it arrived.
	interrupts bool
}

// tag returns the kind of the request, 0 if it has none.
func (m message) tag() byte {
	if len(m.body) < 2 {
		return 0
	}
	return m.body[1]
}

// errTooLong says that a message exceeds the limit before the login.
var errTooLong = errors.New("the message is too large")

// read reads one message from the connection.
func (in *inbox) read() message {
	in.tinyChunks = 0
	size, err := in.chunk()
	for err == nil && size == 0 { // a sign of life
		size, err = in.chunk()
	}
	if err != nil {
		return message{err: err}
	}
	buffered, _ := in.reader.Peek(min(in.reader.Buffered(), size+2))
	whole := len(buffered) == size+2 && buffered[size]|buffered[size+1] == 0
	if !whole {
		if err := in.conn.SetReadDeadline(time.Now().Add(messageTimeout)); err != nil {
			return message{err: err}
		}
	}
	m := in.body(size)
	if !whole && m.err == nil {
		m.err = in.conn.SetReadDeadline(time.Time{})
	}
	return m
}

// body reads the chunks of a message; size is that of the first one.
func (in *inbox) body(size int) (m message) {
	for ; size > 0 && m.err == nil; size, m.err = in.chunk() {
		if m.refused == nil {
			m.refused = in.admit(&m, size)
		}
		if m.refused == nil {
			m.body, m.refused = m.load.Enlarge(m.body, size)
		}
		if m.refused != nil { // the rest is read, since other messages follow
			m.body = slices.Clone(m.body[:min(len(m.body), 2)])
			m.load.Release()
			_, m.err = in.reader.Discard(size)
			continue
		}
		at := len(m.body)
		m.body = m.body[:at+size]
		_, m.err = io.ReadFull(in.reader, m.body[at:])
	}
	in.client.Keep(-m.reserved)
	if m.load != nil { // passing the method allocates
		m.load.Waits(in.abortWait)
	}
	if m.err != nil {
		m.load.Release()
		m.err = fmt.Errorf("read a message: %w", m.err)
	}
	in.mu.Lock()
	in.bytes += uint64(len(m.body))
	in.mu.Unlock()
	return m
}

// abortRead frees the memory of a message that is still arriving. That ends the connection.
func (in *inbox) abortRead() { _ = in.conn.SetReadDeadline(time.Now()) } // fails only if reading does

// abortWait frees the memory of the messages that have arrived: the first fails, and those behind it are ignored.
func (in *inbox) abortWait() {
	if load := in.statement.Load(); load != nil {
		go load.Evict()
	}
	if cancel := in.endWait.Load(); cancel != nil {
		(*cancel)(errEvicted)
	}
}

var errEvicted = apierror.New(apierror.Overloaded, "memory: the tenant's requests that wait for a token hold more than its share of this node's memory")

// admit counts the memory for another chunk of a message.
func (in *inbox) admit(m *message, size int) error {
	total := len(m.body) + size
	if err := in.checkSize(total); err != nil {
		return err
	}
	switch {
	case total <= readerBytes:
		return nil
	case total <= smallMessage:
		err := in.client.Reserve(int64(total) - m.reserved)
		if err == nil {
			m.reserved = int64(total)
		}
		return err
	case m.load == nil:
		m.load = in.counter()
		m.load.Waits(in.abortRead)
		return m.load.Grow(messageCopies * int64(total))
	}
	return m.load.Grow(messageCopies * int64(size))
}

func (in *inbox) checkSize(size int) error {
	in.mu.Lock()
	most, raised := in.most, in.raised
	in.mu.Unlock()
	switch {
	case size <= most:
		return nil
	case raised == nil:
		return errTooLong
	}
	if limit := raised(); int64(size) > limit.Bytes {
		return limit.Refusal()
	}
	return nil
}

func (in *inbox) counter() *running.Load {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.count == nil {
		return nil
	}
	return in.count()
}

// admitted says who counts the memory of large messages from now on, and how large they may be.
func (in *inbox) admitted(count func() *running.Load, most int, raised func() admission.SizeLimit) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.count = count
	in.most = most
	in.raised = raised
}

// chunk reads the size of the next chunk.
func (in *inbox) chunk() (int, error) {
	head, err := in.reader.Peek(2)
	if err != nil {
		return 0, err
	}
	size := int(binary.BigEndian.Uint16(head))
	if size < tinyChunkBytes {
		in.tinyChunks++
		if in.tinyChunks%tinyChunksPerPause == 0 {
			time.Sleep(tinyChunksPause)
		}
	}
	_, err = in.reader.Discard(2)
	return size, err
}

// received returns the number of bytes of messages so far.
func (in *inbox) received() uint64 {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.bytes
}
