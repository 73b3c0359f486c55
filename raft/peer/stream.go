package peer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"time"
)

// Stream is the caller's end of an exchange. Only one goroutine may use it. The context that it was opened with covers
// all of it: once that ends, Receive and Send return its cause, and Close cancels the handler on the other node.
type Stream struct {
	exchange
	ctx       context.Context
	link      *link // nil if the stream has its own connection
	place     uint64
	bodyBytes int
	sendEnded bool
	heard     bool // a frame from the handler was received
	ended     bool // the handler's closing frame was received
	done      bool // Close was called
}

// begin sends a request over a connection. After an error no byte of it has left this node.
func begin(ctx context.Context, over *conn, l *link, method string, body []byte, noMore bool) (*Stream, error) {
	if len(body) > MaxFrameBytes {
		return beginParts(ctx, over, l, method, body, noMore)
	}
	if len(method) > maxMethodBytes {
		return nil, fmt.Errorf("peer method of %d bytes", len(method))
	}
	s := &Stream{ctx: ctx, link: l, bodyBytes: len(body), sendEnded: noMore}
	if !over.join(&s.exchange) {
		return nil, errConnectionLost
	}
	head := encodeRequestHead(noMore, remainingMs(ctx), method)
	place, err := over.out.put(ctx, outgoing{kind: kindRequest, id: s.id, head: head, body: body, flush: true})
	if err != nil {
		over.leave(&s.exchange)
		return nil, err
	}
	s.place = place
	over.asked()
	return s, nil
}

// remainingMs returns the time to the context's deadline as it is sent: at least 1 ms, or 0 without a deadline.
func remainingMs(ctx context.Context) uint32 {
	deadline, bounded := ctx.Deadline()
	if !bounded {
		return 0
	}
	left := time.Until(deadline).Milliseconds()
	return uint32(min(max(left, 1), math.MaxUint32))
}

// Node is the id of the node at the other end.
func (s *Stream) Node() string { return s.conn.node }

// Receive waits for the next frame. It returns io.EOF after the handler succeeded, and an [Error] if it failed. An
// error that wraps ErrNotTaken means that the handler did not run; after any other the outcome is unknown.
func (s *Stream) Receive() ([]byte, error) {
	if s.ended {
		return nil, io.EOF
	}
	next, err := s.next()
	if err != nil {
		return nil, err
	}
	if next.kind == kindEnd && len(next.payload) == 0 {
		return nil, io.EOF
	}
	return next.payload, nil
}

// Send sends a frame to the handler. It waits until the handler has read enough of the earlier ones. After the handler
// has ended, frames are dropped, and Receive returns the result.
func (s *Stream) Send(payload []byte) error {
	if s.sendEnded || s.done {
		return fmt.Errorf("send on a peer stream: %w", ErrClosed)
	}
	return s.send(s.ctx, payload, true)
}

// CloseSend tells the handler that no more frames follow.
func (s *Stream) CloseSend() error {
	if s.sendEnded || s.done {
		return nil
	}
	s.sendEnded = true
	if s.ended {
		return nil
	}
	return s.conn.out.putNow(outgoing{kind: kindSendEnd, id: s.id, flush: true})
}

// Close ends the exchange. It cancels a handler that is still running.
func (s *Stream) Close() {
	if s.done {
		return
	}
	s.done = true
	s.conn.leave(&s.exchange)
	if !s.ended && !s.answered() {
		_ = s.conn.out.putNow(outgoing{kind: kindCancel, id: s.id, flush: true}) // a broken connection cancels by itself
	}
	if s.link != nil {
		s.link.exit(s.bodyBytes)
	}
}

// answered reports whether the handler's closing frame has arrived, received or not.
func (s *Stream) answered() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed
}

// next receives a frame and turns closing frames with errors into errors.
func (s *Stream) next() (frame, error) {
	if s.done {
		return frame{}, fmt.Errorf("receive on a peer stream: %w", ErrClosed)
	}
	next, err := s.take(s.ctx)
	if err != nil {
		return frame{}, s.lost(err)
	}
	s.heard = true
	switch next.kind {
	case kindData:
		if s.ctx.Err() != nil { // a closing frame still counts, data without one does not
			return frame{}, s.lost(context.Cause(s.ctx))
		}
		return next, nil
	case kindEnd:
		s.ended = true
		return next, nil
	case kindRefused, kindFailed:
		s.ended = true
		return frame{}, decodeError(next.payload, next.kind == kindRefused)
	}
	return frame{}, fmt.Errorf("peer %s sent a frame of kind %d", s.conn.node, next.kind)
}

// lost returns the error of a request whose connection or context ended.
func (s *Stream) lost(err error) error {
	if !errors.Is(err, errConnectionLost) {
		if s.link != nil {
			s.link.doubt(s.conn)
		}
		return fmt.Errorf("peer %s: %w", s.conn.node, err)
	}
	if !s.heard && s.conn.out.neverLeft(s.place) {
		return notTaken("peer "+s.conn.node, err)
	}
	if cause := context.Cause(s.ctx); cause != nil {
		err = cause
	}
	return fmt.Errorf("peer %s: %w", s.conn.node, err)
}

// result waits for the closing frame of a call and ends the exchange.
func (s *Stream) result() ([]byte, error) {
	defer s.Close()
	next, err := s.next()
	if err != nil {
		return nil, err
	}
	if next.kind != kindEnd {
		return nil, fmt.Errorf("peer %s sent a stream in response to a call", s.conn.node)
	}
	return next.payload, nil
}
