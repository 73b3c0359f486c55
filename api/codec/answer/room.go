package answer

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

// Account is the running query for which rows are encoded. Each method is also a checkpoint, whose error ends the row.
type Account interface {
	// Adjust changes the memory of what is being decoded.
	Adjust(bytes int64) error
	// ReserveOutput raises the memory of the encoded rows to at least so many bytes.
	ReserveOutput(bytes int64) error
	Checkpoint() error
}

const (
	// smallRowBytes is the size up to which a row needs no reservation.
	smallRowBytes = 64 << 10
	// A step is one item that is visited, or bytesPerStep of a record that is read. The bytes that are written say nothing about
	// that work: a node with 60 000 labels can be written as {}.
	stepsPerCheckpoint, bytesPerStep = 16 << 10, 8
)

// room is the memory and the time that encoding a row may take. The part of the buffer that the row may fill doubles up to MaxRowBytes,
// as long as its memory is granted. After any refusal the room is exhausted, and every loop of a writer ends at its next item.
type room struct {
	account    Account // nil for no accounting
	start, end int
	steps      int   // since the last checkpoint, in this row or earlier ones
	reserved   int64 // for the decoded properties of the current entity
	err        error // why the room is exhausted
}

// begin starts a row at the end of a buffer.
func (r *room) begin(dst []byte) {
	r.start = len(dst)
	r.end = r.start + smallRowBytes
	r.err = nil
}

// has counts a step, and reports whether the buffer may reach a length. Once it has said no, the row must be discarded.
func (r *room) has(length int) bool {
	r.steps++
	return length <= r.end && r.steps < stepsPerCheckpoint || r.extend(length)
}

func (r *room) extend(length int) bool {
	if !r.work(0) || length <= r.end {
		return r.err == nil
	}
	rowBytes := min(max(length-r.start, 2*(r.end-r.start)), MaxRowBytes)
	if length-r.start > rowBytes {
		r.exhaust()
		return false
	}
	r.end = r.start + rowBytes
	// While the buffer grows, its old copy is there too.
	return r.account == nil || r.granted(r.account.ReserveOutput(2*int64(rowBytes)))
}

// work counts steps, and reports whether the row may go on.
func (r *room) work(steps int) bool {
	r.steps += steps
	if r.steps < stepsPerCheckpoint || r.err != nil {
		return r.err == nil
	}
	r.steps = 0
	return r.account == nil || r.granted(r.account.Checkpoint())
}

// mayDecode reports whether the properties of an entity may be decoded. Their memory replaces that of the entity before.
func (r *room) mayDecode(g *graph.Graph, entity graph.EntityKind, id uint64) bool {
	if r.account == nil {
		return r.err == nil
	}
	if !r.work(graph.RecordBytes(g, entity, id) / bytesPerStep) {
		return false
	}
	bytes := graph.DecodedBytes(g, entity, id)
	return bytes == 0 || r.reserve(int64(bytes))
}

func (r *room) reserve(bytes int64) bool {
	change := bytes - r.reserved
	r.reserved = bytes
	return r.granted(r.account.Adjust(change))
}

// granted exhausts the room if there is an error.
func (r *room) granted(err error) bool {
	if err != nil && r.err == nil {
		r.err = err
		r.end = -1
	}
	return r.err == nil
}

// exhaust notes that the row exceeds MaxRowBytes.
func (r *room) exhaust() { r.granted(&cypher.LimitError{Limit: "row bytes", Value: MaxRowBytes}) }

// result returns the buffer with the row, or the one before it and the reason why the row has failed.
func (r *room) result(before, after []byte) ([]byte, error) {
	if r.reserved > 0 {
		r.reserve(0)
	}
	if !r.has(len(after)) {
		return before, r.err
	}
	return after, nil
}
