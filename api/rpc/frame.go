package rpc

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/tagged"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// prefixBytes is the size of the length before each message, which is little-endian.
	prefixBytes = 4
	// stepBytes is how much of a message is read or written at once. A length is believed no further.
	stepBytes = 256 << 10
	// uncountedBytes is how much of a request its load does not count. The connection counts it while it arrives.
	uncountedBytes = 32 << 10
	// messageTimeout is how long a request may take to arrive once it has begun.
	messageTimeout = 60 * time.Second
	// deliveryTimeout is how long a client may take to read one step of a response.
	deliveryTimeout = 30 * time.Second
)

// read reads the next request, whose first byte has arrived. One that is too large is passed over, and returned with its
// refusal. After an error the connection cannot go on: without an id there is nothing to answer.
func (s *session) read() (*call, error) {
	_ = s.conn.SetReadDeadline(time.Now().Add(messageTimeout))
	var prefix [prefixBytes]byte
	if _, err := io.ReadFull(s.reader, prefix[:]); err != nil {
		return nil, err
	}
	size := int(binary.LittleEndian.Uint32(prefix[:]))
	first, _ := s.reader.Peek(min(size, 1))
	if len(first) == 0 || first[0] < 0x80 { // text, such as HTTP, whose sender waits for an answer
		return nil, fmt.Errorf("%w: it is not MessagePack", tagged.ErrMalformed)
	}
	first, err := s.reader.Peek(min(size, tagged.MaxHeadBytes))
	if err != nil {
		return nil, err
	}
	head, err := tagged.ReadHead(first)
	if err != nil {
		return nil, err
	}
	_, _ = s.reader.Discard(head.Size) // it is in the buffer
	c := &call{session: s, service: s.server.config.Service, id: head.ID, name: strings.ToUpper(head.Command), size: size}
	switch tooLarge := s.server.checkSize(s.tenant, size); {
	case !s.loggedIn && size > socket.MaxLoginMessage:
		c.err = apierror.New(apierror.PayloadTooLarge, "Before AUTH has succeeded, a request may have at most %d bytes", socket.MaxLoginMessage)
	case tooLarge != nil:
		c.err = tooLarge
	case s.loggedIn:
		c.load = c.service.LoadOf(s.context, s.tenant)
	}
	if err := s.readBody(c, size-head.Size); err != nil {
		c.load.Release()
		return nil, err
	}
	return c, nil
}

// checkSize refuses a request that is larger than its tenant may send.
func (s *Server) checkSize(tenant tenancy.ID, size int) error {
	if int64(size) <= s.config.MaxMessageBytes {
		return nil
	}
	if limit := s.config.Service.MessageLimit(tenant, s.config.MaxMessageBytes); int64(size) > limit.Bytes {
		return limit.Refusal()
	}
	return nil
}

// readBody reads the arguments of a request as far as its tenant has memory for them.
func (s *session) readBody(c *call, left int) error {
	if arriving := int64(min(left, uncountedBytes)); c.err == nil && left > s.reader.Size() {
		if c.err = s.conn.Reserve(arriving); c.err == nil {
			defer s.conn.Keep(-arriving)
		}
	}
	if left > uncountedBytes/2 {
		c.load.Waits(func() { _ = s.conn.SetReadDeadline(time.Now()) }) // which ends the connection
		defer func() { c.err = cmp.Or(c.err, c.load.Settle()) }()
	}
	for left > 0 && c.err == nil {
		at := len(c.body)
		step := min(left, stepBytes)
		if c.err = c.load.Grow(2 * int64(step)); c.err != nil { // decoding copies texts
			break
		}
		if c.body, c.err = c.load.Enlarge(c.body, step); c.err != nil {
			break
		}
		c.body = c.body[:at+step]
		if _, err := io.ReadFull(s.reader, c.body[at:]); err != nil {
			return err
		}
		left -= step
		if left > 0 {
			c.err = c.load.Arrived(step)
		}
	}
	if c.err != nil {
		c.body = nil
		c.load.Release()
	}
	_, err := s.reader.Discard(left)
	return err
}

// write sends a response that has room for its length at the front. If that fails, the session ends.
func (s *session) write(frame []byte) {
	binary.LittleEndian.PutUint32(frame, uint32(len(frame)-prefixBytes))
	s.writing.Lock()
	defer s.writing.Unlock()
	for step := range slices.Chunk(frame, stepBytes) {
		_ = s.conn.SetWriteDeadline(time.Now().Add(deliveryTimeout)) // fails only if Write does
		if _, err := s.conn.Write(step); err != nil {
			s.close()
			return
		}
	}
}

// close ends the session with all its calls. Any goroutine may call it.
func (s *session) close() {
	s.cancel()
	_ = s.conn.Close()
}
