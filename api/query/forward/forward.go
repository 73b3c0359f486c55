// Package forward carries a request to the node that runs it, and the answer back, as frames over the peer channel.
//
//	caller                         node that runs it
//	Do(request)       ──open──▶    Serve → run
//	sink.Columns      ◀──c──
//	sink.Row          ◀──r──       once per row
//	end               ◀──s──       the summary, opaque here
//	*Failure          ◀──e──       or the refusal, opaque here
//
// Each of these is an item: kind, length, content. Items are packed into frames of about 32 KiB, and the last frame travels
// with the end of the exchange, so a small answer is a single frame. A large item is sent in parts
// (p), the last of which has the item's own kind.
//
// Invariants: an error that is peer.ErrNotTaken means that the other node did not begin; a *Failure is the other node's own
// answer; any other error leaves the outcome open, and the caller must find it out (R10).
//
// It never looks into a request, a row, a summary or a refusal.
package forward

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
)

// Kinds of items.
const (
	itemColumns byte = 'c'
	itemRow     byte = 'r'
	itemEnd     byte = 's'
	itemFailure byte = 'e'
	itemPart    byte = 'p' // the beginning of the next item that is not a part
)

const (
	// MaxItemBytes bounds a row or any other item, because the other node holds it whole.
	MaxItemBytes = 64 << 20
	// partBytes is the length of a part. It keeps small what the caller receives before it can reserve memory.
	partBytes = 256 << 10
	// The caller reserves itemCopies times the largest item above uncountedBytes: for its parts as they grow, and for the sink's copy.
	itemCopies, uncountedBytes = 3, 16 << 10
)

// packBytes is the size at which a frame is sent. A single item may be larger.
const packBytes = 32 << 10

// firstFrameBytes is enough for most answers.
const firstFrameBytes = 512

// Sink receives the columns once, then the rows. A row is valid during the call only.
type Sink interface {
	Columns(names []string) error
	Row(encoded []byte) error
}

// Failure is the refusal of the other node, in encoded form.
type Failure struct {
	Encoded []byte
	// TooLarge is set if the request was too large for the other node; then Encoded is empty.
	TooLarge string
}

// Error implements error.
func (f *Failure) Error() string { return "refused by the other node" }

// Do sends a request to a node and passes the answer to the sink. end is the encoded summary. If an item of the answer
// exceeds MaxItemBytes, the error is peer.ErrTooLarge. A slow client keeps a row on this node after the other one has let go of it, so
// grow is asked for the memory of large items, as running.Load.Grow. It may be nil if the sink never waits.
func Do(ctx context.Context, node *raft.Node, to, method string, request []byte, sink Sink, grow func(bytes int64) error) (end []byte, err error) {
	stream, err := node.Stream(ctx, to, method, request)
	if err != nil {
		return nil, refusedForSize(err)
	}
	defer stream.Close()
	end, err = receive(stream, &unpacker{sink: sink, grow: grow})
	return end, refusedForSize(err)
}

// refusedForSize turns the error for a request that is too large into a Failure: no other node would accept it.
func refusedForSize(err error) error {
	if errors.Is(err, peer.ErrTooLarge) && errors.Is(err, peer.ErrNotTaken) {
		return &Failure{TooLarge: peer.TextOf(err)}
	}
	return err
}

// receive passes a whole answer to the sink.
func receive(stream *peer.Stream, in *unpacker) (end []byte, err error) {
	for {
		frame, err := stream.Receive()
		if errors.Is(err, io.EOF) {
			return nil, errors.New("the answer ended without a summary")
		}
		if err != nil {
			return nil, err
		}
		end, done, err := in.takeFrame(frame)
		if done || err != nil {
			return end, err
		}
	}
}

// unpacker extracts items from frames.
type unpacker struct {
	sink  Sink
	parts []byte // of an incomplete item
	// grow has reserved the memory for items of up to reserved bytes.
	grow     func(bytes int64) error
	reserved int
}

// takeFrame handles the items of a frame. done reports that the answer is complete.
func (u *unpacker) takeFrame(frame []byte) (end []byte, done bool, err error) {
	for len(frame) > 0 {
		kind := frame[0]
		size, n := binary.Uvarint(frame[1:])
		if n <= 0 || uint64(len(frame)-1-n) < size {
			return nil, false, errors.New("the answer contains a malformed frame")
		}
		body := frame[1+n : 1+n+int(size)]
		frame = frame[1+n+int(size):]
		end, done, err := u.takeItem(kind, body)
		if done || err != nil {
			return end, done, err
		}
	}
	return nil, false, nil
}

func (u *unpacker) takeItem(kind byte, body []byte) (end []byte, done bool, err error) {
	size := len(u.parts) + len(body)
	if size > MaxItemBytes {
		return nil, false, errors.New("the answer contains an item that is too large")
	}
	if isRow := kind == itemRow || kind == itemPart; isRow && size > max(u.reserved, uncountedBytes) && u.grow != nil {
		if err := u.grow(itemCopies * int64(size-u.reserved)); err != nil {
			return nil, false, err
		}
		u.reserved = size
	}
	if kind == itemPart {
		u.parts = append(u.parts, body...)
		return nil, false, nil
	}
	if u.parts != nil && kind != itemFailure { // a failure replaces an incomplete item
		body = append(u.parts, body...)
		u.parts = nil
	}
	switch kind {
	case itemColumns:
		var names []string
		if err := peer.Unmarshal(body, &names); err != nil {
			return nil, false, fmt.Errorf("decode columns: %w", err)
		}
		return nil, false, u.sink.Columns(names)
	case itemRow:
		return nil, false, u.sink.Row(body)
	case itemEnd:
		return body, true, nil
	case itemFailure:
		return nil, true, &Failure{Encoded: body}
	}
	return nil, false, fmt.Errorf("the answer contains an item of unknown kind %q", kind)
}

// Serve answers one request. run gets the request and a sink, and returns the encoded summary or the encoded refusal. An
// error of run itself (peer.Refuse, or a broken stream) ends the exchange as it is.
func Serve(stream *peer.ServerStream, run func(request []byte, sink Sink) (end, failure []byte, err error)) error {
	out := &packer{stream: stream}
	end, failure, err := run(stream.Request(), out)
	switch {
	case out.tooLarge != nil: // whatever run returned: its effects remain, but the answer cannot be sent
		return out.tooLarge
	case err != nil:
		return err
	case failure != nil:
		out.frame = out.frame[:0] // rows that were not sent yet are of no use
		err = out.add(itemFailure, failure)
	default:
		err = out.add(itemEnd, end)
	}
	if err != nil {
		return err
	}
	return stream.Last(out.frame)
}

// packer packs items into frames.
type packer struct {
	stream   *peer.ServerStream
	frame    []byte
	tooLarge error // set once an item exceeded MaxItemBytes
	// await marks a send, which blocks while the other node's client is slow; nil for nothing.
	await func() (resume func())
}

// MarkSends makes the sink that Serve has passed on call await around each send.
func MarkSends(sink Sink, await func() (resume func())) {
	if p, ok := sink.(*packer); ok {
		p.await = await
	}
}

// Columns implements Sink.
func (p *packer) Columns(names []string) error {
	encoded, err := peer.Marshal(names)
	if err != nil {
		return fmt.Errorf("encode columns: %w", err)
	}
	return p.add(itemColumns, encoded)
}

// Row implements Sink.
func (p *packer) Row(encoded []byte) error { return p.add(itemRow, encoded) }

// add packs one item, in parts if it is large. A failure is sent whole, since it replaces the parts before it.
func (p *packer) add(kind byte, body []byte) error {
	if len(body) > MaxItemBytes {
		p.tooLarge = peer.Fail(peer.CodeTooLarge, "the answer contains a row of %d bytes, and nodes forward at most %d: return less per row, or send the query to the leader",
			len(body), MaxItemBytes)
		return p.tooLarge
	}
	for ; len(body) > partBytes && kind != itemFailure; body = body[partBytes:] {
		if err := p.pack(itemPart, body[:partBytes]); err != nil {
			return err
		}
	}
	return p.pack(kind, body)
}

// pack adds one item to the frame. If the frame would become too large, it is sent first.
func (p *packer) pack(kind byte, body []byte) error {
	if p.frame == nil {
		p.frame = make([]byte, 0, max(firstFrameBytes, len(body)+1+binary.MaxVarintLen64))
	}
	if len(p.frame) > 0 && len(p.frame)+len(body) > packBytes {
		if p.await != nil {
			defer p.await()()
		}
		if err := p.stream.Send(p.frame); err != nil {
			return err
		}
		p.frame = p.frame[:0]
	}
	p.frame = append(p.frame, kind)
	p.frame = binary.AppendUvarint(p.frame, uint64(len(body)))
	p.frame = append(p.frame, body...)
	return nil
}
