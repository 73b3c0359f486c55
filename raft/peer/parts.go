package peer

import (
	"context"
	"encoding/binary"
	"errors"
)

const (
	// DefaultMaxRequestBytes is the default for ListenerConfig.MaxRequestBytes.
	DefaultMaxRequestBytes = 64 << 20
	// partsPrefix is put before the method of a request that is larger than a frame. The first frame carries only the
	// total length; the request follows as data.
	partsPrefix = "parts/"
	// partBytes is small, so that other exchanges on the connection get their turn.
	partBytes = 64 << 10
	// lengthBytes is the size of the total length, big endian.
	lengthBytes = 8
)

// ErrTooLarge says that a request is larger than the other node accepts. It was not run.
var ErrTooLarge = errors.New("the request is larger than the other node accepts")

// Is makes a refusal with CodeTooLarge match ErrTooLarge.
func (e *Error) Is(target error) bool { return target == ErrTooLarge && e.Code == CodeTooLarge }

// inFrame returns what the first frame of a request carries.
func inFrame(body []byte) []byte {
	if len(body) <= MaxFrameBytes {
		return body
	}
	return binary.BigEndian.AppendUint64(nil, uint64(len(body)))
}

// beginParts sends a request in parts. After an error the other node does not have all of it, and so does not run it.
func beginParts(ctx context.Context, over *conn, l *link, method string, body []byte, noMore bool) (*Stream, error) {
	s, err := begin(ctx, over, l, partsPrefix+method, inFrame(body), noMore)
	if err != nil {
		return nil, err
	}
	for len(body) > 0 {
		part := body[:min(len(body), partBytes)]
		body = body[len(part):]
		wanted, err := s.spend(ctx, costOf(part))
		if err == nil && !wanted {
			break // it was refused: the response says why
		}
		if err == nil {
			s.place, err = over.out.put(ctx, outgoing{kind: kindData, id: s.id, body: part, flush: len(body) == 0})
		}
		if err != nil {
			over.leave(&s.exchange)
			_ = over.out.putNow(outgoing{kind: kindCancel, id: s.id, flush: true}) // a broken connection cancels by itself
			return nil, err
		}
	}
	return s, nil
}

// collect waits for the parts of a request. All such requests to this node together are bounded by the size of the
// largest one.
func (l *Listener) collect(ctx context.Context, stream *ServerStream) (release func(), err error) {
	if !stream.parts {
		return func() {}, nil
	}
	if len(stream.call.body) != lengthBytes {
		return nil, Refuse(CodeRefused, "a request in parts has a length field of %d bytes", len(stream.call.body))
	}
	size := binary.BigEndian.Uint64(stream.call.body)
	if size > uint64(l.config.MaxRequestBytes) {
		return nil, Refuse(CodeTooLarge, "the request has %d bytes, but this node accepts at most %d: send the rows in several requests, or have http.max_body_bytes raised on all nodes", size, l.config.MaxRequestBytes)
	}
	if err := l.large.Acquire(ctx, int64(size)); err != nil {
		return nil, Refuse(CodeOverloaded, "too many large requests in progress: %v", err)
	}
	release = func() { l.large.Release(int64(size)) }
	if l.config.Reserve != nil {
		arrived, err := l.config.Reserve(ctx, int64(size))
		if err != nil {
			release()
			return nil, Refuse(CodeOverloaded, "no memory for a large request: %v", err)
		}
		defer arrived()
	}
	body := make([]byte, 0, size)
	for uint64(len(body)) < size {
		next, err := stream.take(ctx)
		if err == nil && (next.kind != kindData || uint64(len(next.payload)) > size-uint64(len(body))) {
			err = errors.New("its parts do not add up to its length")
		}
		if err != nil {
			release()
			return nil, Refuse(CodeRefused, "a request in parts: %v", err)
		}
		body = append(body, next.payload...)
	}
	stream.call.body = body
	return release, nil
}
