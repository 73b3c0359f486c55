package peer

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxServed bounds the handlers of one connection. It is higher than the caller's limit, maxStreams, because a
	// handler outlives its exchange until it notices that it was cancelled.
	maxServed = 2 * maxStreams
	// maxIdleWorkers is how many goroutines of a connection wait for the next request, to reuse their grown stacks.
	maxIdleWorkers = 32
)

// serving is one accepted connection with its handlers.
type serving struct {
	listener *Listener
	conn     *conn
	ctx      context.Context // ends with the connection
	work     chan *ServerStream
	idle     atomic.Int32 // idle workers
	handlers atomic.Int64 // running
	bytes    atomic.Int64 // total size of their requests
	workers  sync.WaitGroup
}

// serve handles the exchanges of a connection until it ends, which cancels the handlers.
func (l *Listener) serve(c *conn) {
	ctx, cancel := context.WithCancel(l.ctx)
	s := &serving{listener: l, conn: c, ctx: ctx, work: make(chan *ServerStream)}
	c.accept = s.accept
	c.run()
	cancel()
	s.workers.Wait()
}

// accept starts the exchange of a request. The connection's reader calls it, so it must not wait.
func (s *serving) accept(f frame) error {
	call, err := decodeRequest(f.payload)
	if err != nil {
		return err
	}
	if !s.reserve(len(call.body)) {
		refusal := &Error{Code: CodeOverloaded, Message: "too many peer requests in progress", Refused: true}
		return s.conn.out.putNow(outgoing{kind: kindRefused, id: f.id, body: encodeError(refusal), flush: true})
	}
	stream := &ServerStream{call: call, sendEnded: call.noMore}
	stream.call.method, stream.parts = strings.CutPrefix(call.method, partsPrefix)
	if call.deadlineMs != 0 {
		stream.ctx, stream.cancel = context.WithTimeout(s.ctx, time.Duration(call.deadlineMs)*time.Millisecond)
	} else {
		stream.ctx, stream.cancel = context.WithCancel(s.ctx)
	}
	if err := s.conn.adopt(&stream.exchange, f.id); err != nil {
		stream.cancel()
		s.release(len(call.body))
		return err
	}
	s.start(stream)
	return nil
}

// reserve counts a request, or returns false at a limit. Only the reader calls it.
func (s *serving) reserve(bytes int) bool {
	handlers := s.listener.handlers.Add(1)
	own := s.handlers.Add(1)
	held := s.bytes.Add(int64(bytes))
	if handlers > maxHandlers || own > maxServed || held > maxRequestBytes {
		s.release(bytes)
		return false
	}
	return true
}

func (s *serving) release(bytes int) {
	s.bytes.Add(-int64(bytes))
	s.handlers.Add(-1)
	s.listener.handlers.Add(-1)
}

// start passes a request to an idle worker, or to a new one.
func (s *serving) start(stream *ServerStream) {
	select {
	case s.work <- stream:
	default:
		s.workers.Go(func() { s.worker(stream) })
	}
}

func (s *serving) worker(stream *ServerStream) {
	for {
		s.answer(stream)
		if s.idle.Add(1) > maxIdleWorkers {
			s.idle.Add(-1)
			return
		}
		select {
		case stream = <-s.work:
			s.idle.Add(-1)
		case <-s.ctx.Done():
			return
		}
	}
}

// answer runs a handler and sends the closing frame.
func (s *serving) answer(stream *ServerStream) {
	defer s.release(len(stream.call.body))
	defer s.conn.leave(&stream.exchange)
	defer stream.cancel()
	result, err := s.listener.dispatch(stream.ctx, s.conn.node, stream)
	if err == nil && len(result) > MaxFrameBytes {
		err = Fail(CodeFailed, "%v", ErrFrameTooLarge)
	}
	if stream.failed() != nil {
		return // the caller is gone
	}
	closing := outgoing{kind: kindEnd, id: stream.id, body: result, flush: true}
	if err != nil {
		answer := toError(err)
		closing.kind, closing.body = kindFailed, encodeError(answer)
		if answer.Refused {
			closing.kind = kindRefused
		}
	}
	_, _ = s.conn.out.put(s.ctx, closing) // the caller notices a broken connection itself
}

func (l *Listener) dispatch(ctx context.Context, from string, stream *ServerStream) ([]byte, error) {
	if l.config.Gate != nil {
		if err := l.config.Gate(from); err != nil {
			return nil, Refuse(CodeRemoved, "%v", err)
		}
	}
	method, found := l.methods.find(stream.call.method)
	if !found {
		return nil, Refuse(CodeUnknownMethod, "unknown peer method %q", stream.call.method)
	}
	if method.Admission == Member && (l.config.Member == nil || !l.config.Member(from)) {
		return nil, Refuse(CodeNotMember, "node %s is not a member in this node's Raft configuration", from)
	}
	release, err := l.collect(ctx, stream)
	if err != nil {
		return nil, err
	}
	defer release()
	if method.call != nil {
		return method.call(ctx, from, stream.call.body)
	}
	err = method.stream(ctx, from, stream)
	return stream.last, err
}

// ServerStream is the handler's end of a stream. It belongs to the handler's goroutine.
type ServerStream struct {
	exchange
	ctx       context.Context // the handler's
	call      request
	parts     bool   // the request follows after the first frame
	last      []byte // sent with the closing frame
	sendEnded bool
}

// Request returns the request that the caller opened the stream with.
func (s *ServerStream) Request() []byte { return s.call.body }

// Send sends a frame at once. It waits while the caller has too much unread data, and fails once the caller is gone.
func (s *ServerStream) Send(payload []byte) error { return s.send(s.ctx, payload, true) }

// Queue is Send without a flush: the frame may be sent with the next one, when the buffer is full, or at the end.
func (s *ServerStream) Queue(payload []byte) error { return s.send(s.ctx, payload, false) }

// Last sets the last frame, which is sent with the end of the stream if the handler returns no error. The caller must
// not change payload afterwards. An empty payload means no last frame.
func (s *ServerStream) Last(payload []byte) error {
	if len(payload) > MaxFrameBytes {
		return ErrFrameTooLarge
	}
	s.last = payload
	return nil
}

// Receive waits for the caller's next frame. It returns io.EOF after the last one.
func (s *ServerStream) Receive(ctx context.Context) ([]byte, error) {
	if s.sendEnded {
		return nil, io.EOF
	}
	next, err := s.take(ctx)
	if err != nil {
		return nil, err
	}
	switch next.kind {
	case kindData:
		return next.payload, nil
	case kindSendEnd:
		s.sendEnded = true
		return nil, io.EOF
	}
	return nil, fmt.Errorf("peer frame of kind %d inside a stream", next.kind)
}
