package graph

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// edge is a relationship as seen from one of its nodes. Edges sort by group, then by relationship.
type edge struct {
	group        group
	relationship RelationshipID
	other        NodeID
}

// group is a direction and a type, which sort in this order. Types are below 2^16.
type group uint32

const lastType = MaxNames - 1

func groupOf(d Direction, t Type) group { return group(d)<<16 | group(t) }

func (g group) direction() Direction { return Direction(g >> 16) }

func (g group) typ() Type { return Type(g & lastType) }

// edgeList is an immutable, sorted list of up to maxListed edges of one node. It is empty, or has
//
//	a header  the numbers of spans, of edges and of outgoing edges, and the flags: a byte each
//	spans     for each group a word of 4 bytes: the group above the number of edges up to its end
//	edges     the relationship and the other node, each in as many bytes as the list's largest one needs
//
// Numbers are little endian. An id is read with the 8 bytes that end with it; header and spans ensure that there are that many.
type edgeList []byte

const (
	maxListed = 255

	spansAt, edgesAt, outgoingAt, flagsAt = 0, 1, 2, 3
	listHeaderBytes, listSpanBytes        = 4, 4
	// The flags are the two widths in 3 bits each, and mayLoop: an edge has led back to the node.
	mayLoop = 0x80
)

// widths are the bytes of a relationship's id and of a node's.
type widths struct{ relationship, other int }

func (w widths) covering(e edge) widths {
	return widths{max(w.relationship, (bits.Len64(uint64(e.relationship)|1)+7)/8), max(w.other, (bits.Len64(uint64(e.other)|1)+7)/8)}
}

func (w widths) stride() int { return w.relationship + w.other }

func (w widths) append(dst []byte, e edge) []byte {
	var both [16]byte
	binary.LittleEndian.PutUint64(both[:], uint64(e.relationship))
	binary.LittleEndian.PutUint64(both[w.relationship&7:], uint64(e.other))
	return append(dst, both[:w.stride()]...)
}

// appendList appends the list of the sorted edges of the node self, with at least the given widths.
func appendList(dst []byte, edges []edge, self NodeID, w widths) edgeList {
	if len(edges) == 0 {
		return dst
	}
	header := len(dst)
	dst = append(dst, 0, byte(len(edges)), 0, 0)
	var all edge
	for i, e := range edges {
		all.relationship |= e.relationship
		all.other |= e.other
		if e.other == self {
			dst[header+flagsAt] = mayLoop
		}
		if i+1 == len(edges) || edges[i+1].group != e.group {
			dst = binary.LittleEndian.AppendUint32(dst, uint32(e.group)<<8|uint32(i+1))
			dst[header+spansAt]++
			if e.group.direction() == Outgoing {
				dst[header+outgoingAt] = byte(i + 1)
			}
		}
	}
	w = w.covering(all)
	dst[header+flagsAt] |= byte(w.relationship<<3 | w.other)
	for _, e := range edges {
		dst = w.append(dst, e)
	}
	return dst
}

// newList is appendList with memory of its own.
func newList(edges []edge, self NodeID, w widths) edgeList {
	var scratch [512]byte
	return append(edgeList(nil), appendList(scratch[:0], edges, self, w)...)
}

func (l edgeList) header(at int) int {
	if len(l) < listHeaderBytes {
		return 0
	}
	return int(l[at])
}

func (l edgeList) len() int { return l.header(edgesAt) }

func (l edgeList) spans() int { return l.header(spansAt) }

func (l edgeList) mayLoop() bool { return l.header(flagsAt)&mayLoop != 0 }

func (l edgeList) widths() widths {
	flags := l.header(flagsAt)
	return widths{flags >> 3 & 7, flags & 7}
}

// offset returns where edge i begins.
func (l edgeList) offset(i int) int {
	return listHeaderBytes + listSpanBytes*l.spans() + i*l.widths().stride()
}

// span returns the group of span i, and the number of edges up to its end.
func (l edgeList) span(i int) (group, int) {
	word := binary.LittleEndian.Uint32(l[listHeaderBytes+listSpanBytes*i:])
	return group(word >> 8), int(word & 0xff)
}

// find returns the span of a group and its edges. If there are none, span and from say where they would be.
func (l edgeList) find(g group) (span, from, to int) {
	for spans := l.spans(); span < spans; span++ {
		switch found, end := l.span(span); {
		case found == g:
			return span, from, end
		case found > g:
			return span, from, from
		default:
			from = end
		}
	}
	return span, from, from
}

// toward returns the edges of a direction.
func (l edgeList) toward(d Direction) (from, to int) {
	if d == Outgoing {
		return 0, l.header(outgoingAt)
	}
	return l.header(outgoingAt), l.len()
}

// idBefore returns the id that ends at an offset. shift is the result of shiftFor.
func (l edgeList) idBefore(end int, shift uint8) uint64 {
	return binary.LittleEndian.Uint64(l[end-8:end]) >> (shift & 63)
}

func shiftFor(width int) uint8 { return uint8(64 - 8*width) }

func (l edgeList) relationship(i int) RelationshipID {
	w := l.widths().relationship
	return RelationshipID(l.idBefore(l.offset(i)+w, shiftFor(w)))
}

func (l edgeList) other(i int) NodeID {
	return NodeID(l.idBefore(l.offset(i+1), shiftFor(l.widths().other)))
}

// loops counts the edges from one position to another that lead to the node self.
func (l edgeList) loops(from, to int, self NodeID) (n uint64) {
	for i := from; i < to && l.mayLoop(); i++ {
		n += oneIf(l.other(i) == self)
	}
	return n
}

func (l edgeList) appendEdges(dst []edge) []edge {
	dst = slices.Grow(dst, l.len())
	i := 0
	for span := range l.spans() {
		for g, end := l.span(span); i < end; i++ {
			dst = append(dst, edge{g, l.relationship(i), l.other(i)})
		}
	}
	return dst
}

// search returns the first position from one to another with a relationship of at least id.
func (l edgeList) search(from, to int, id RelationshipID) int {
	if from == to || l.relationship(to-1) < id { // a new relationship has the highest id
		return to
	}
	for from < to {
		if middle := (from + to) / 2; l.relationship(middle) < id {
			from = middle + 1
		} else {
			to = middle
		}
	}
	return from
}

// adjoining returns how many of the first edges would stand side by side in the list, in their order: at least one.
func (l edgeList) adjoining(edges []edge) int {
	n, first := 1, edges[0]
	for n < len(edges) && edges[n].group == first.group && edges[n].relationship > edges[n-1].relationship {
		n++
	}
	if n > 1 {
		if _, from, to := l.find(first.group); l.search(from, to, first.relationship) < to {
			return 1
		}
	}
	return n
}

// covering returns the widths that the list needs with more edges.
func (l edgeList) covering(edges []edge) widths {
	var all edge
	for _, e := range edges {
		all.relationship |= e.relationship
		all.other |= e.other
	}
	return l.widths().covering(all)
}

// with returns a copy with more edges of the node self, and the position of the first. They must be adjoining, and fit.
func (l edgeList) with(self NodeID, edges ...edge) (edgeList, int) {
	return l.appendWith(make([]byte, 0, max(len(l), listHeaderBytes)+listSpanBytes+len(edges)*l.covering(edges).stride()), self, edges)
}

// appendWith is with for a copy that is appended to dst.
func (l edgeList) appendWith(dst []byte, self NodeID, edges []edge) ([]byte, int) {
	w := l.covering(edges)
	header := len(dst)
	first := edges[0]
	if len(l) == 0 {
		return appendList(dst, edges, self, w), 0
	} else if w != l.widths() {
		l = l.widened(self, w)
	}
	span, from, to := l.find(first.group)
	at := l.search(from, to, first.relationship)
	spanAt := listHeaderBytes + listSpanBytes*span
	dst = append(dst, l[:spanAt]...)
	if from == to {
		dst = binary.LittleEndian.AppendUint32(dst, uint32(first.group)<<8|uint32(at))
		dst[header+spansAt]++
	}
	cut := l.offset(at)
	dst = append(dst, l[spanAt:cut]...)
	for _, e := range edges {
		dst = w.append(dst, e)
		if e.other == self {
			dst[header+flagsAt] |= mayLoop
		}
	}
	dst = append(dst, l[cut:]...)
	edgeList(dst[header:]).count(span, first.group, len(edges))
	return dst, at
}

// widened returns a copy with greater widths.
func (l edgeList) widened(self NodeID, w widths) edgeList {
	var edges [maxListed]edge
	return newList(l.appendEdges(edges[:0]), self, w)
}

// without returns a copy without an edge.
func (l edgeList) without(e edge) edgeList {
	span, from, to := l.find(e.group)
	at := l.search(from, to, e.relationship)
	spanAt := listHeaderBytes + listSpanBytes*span
	switch {
	case at == to || l.relationship(at) != e.relationship:
		panic("graph: a node does not have the relationship to remove")
	case l.len() == 1:
		return nil
	}
	out := append(make(edgeList, 0, len(l)), l[:spanAt]...)
	if to-from == 1 {
		spanAt += listSpanBytes
		out[spansAt]--
	}
	out = append(append(out, l[spanAt:l.offset(at)]...), l[l.offset(at+1):]...)
	out.count(span, e.group, -1)
	return out
}

// count corrects header and spans of a list that is being made, for more or fewer edges in a span.
func (l edgeList) count(span int, g group, by int) {
	for i := span; i < l.spans(); i++ {
		l[listHeaderBytes+listSpanBytes*i] += byte(by)
	}
	l[edgesAt] += byte(by)
	if g.direction() == Outgoing {
		l[outgoingAt] += byte(by)
	}
}
