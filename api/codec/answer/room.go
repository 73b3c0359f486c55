package answer

import "github.com/hivellm/nexus/graph/cypher"

// smallRowBytes is the size up to which a row needs no reservation.
const smallRowBytes = 64 << 10

// room is the part of a buffer that a row may fill. It doubles up to MaxRowBytes, as long as its memory is granted.
type room struct {
	start, end int
	grow       func(rowBytes int) bool
	exhausted  bool
}

func newRoom(dst []byte, g source) room {
	return room{start: len(dst), end: len(dst) + smallRowBytes, grow: g.grow}
}

// has reports whether the buffer may reach a length. Once it has said no, the row must be discarded.
func (r *room) has(length int) bool { return length <= r.end || r.extend(length) }

func (r *room) extend(length int) bool {
	rowBytes := min(max(length-r.start, 2*(r.end-r.start)), MaxRowBytes)
	if r.exhausted || length-r.start > rowBytes || r.grow != nil && !r.grow(rowBytes) {
		r.exhaust()
		return false
	}
	r.end = r.start + rowBytes
	return true
}

func (r *room) exhaust() { r.exhausted, r.end = true, -1 }

// result returns the buffer with the row, or the one before it if the row does not fit.
func (r *room) result(before, after []byte) ([]byte, error) {
	if !r.has(len(after)) {
		return before, &cypher.LimitError{Limit: "row bytes", Value: MaxRowBytes}
	}
	return after, nil
}
