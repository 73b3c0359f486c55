package graph

import (
	"bytes"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// Span is a part of the values that a property may have: what one step through an index would find. The zero Span is empty.
type Span struct{ low, high string }

// SpanOf returns the values that equal v.
func SpanOf(v value.Value) Span {
	key, ok := appendSought(nil, []value.Value{v})
	if !ok {
		return Span{}
	}
	return Span{string(key), string(key) + "\xff"}
}

// SpanBetween returns the values within bounds, of which one may be nil.
func SpanBetween(from, to *Bound) Span {
	low, high, ok := bounds(nil, from, to)
	if !ok {
		return Span{}
	}
	return Span{low, high}
}

// SpanStartingWith returns the strings that begin with text.
func SpanStartingWith(text string) Span {
	low, high := prefixBounds(nil, text)
	return Span{low, high}
}

// Has reports whether a value is in the span. Null never is.
func (s Span) Has(v value.Value) bool {
	if v.IsNull() {
		return false
	}
	var buffer [64]byte
	return s.has(value.AppendOrdered(buffer[:0], v))
}

func (s Span) has(key []byte) bool { return string(key) >= s.low && string(key) < s.high }

// Tracked reports whether what is read from the version is recorded.
func (g *Graph) Tracked() bool { return g.reads != nil }

// Look records that somebody looks for the nodes with a label whose property is in a span. It returns the same version for
// that look, which records nothing: nodes beyond the span decide nothing.
func (g *Graph) Look(l Label, k PropertyKey, s Span) *Graph {
	if g.reads != nil && s != (Span{}) {
		g.reads.look(g, l, k, s)
	}
	return g.Untracked()
}

// looks are the parts of a label's nodes that were looked for by one property.
type looks struct {
	label, key nameRef
	spans      []Span
}

// oneLook identifies a look.
type oneLook struct {
	label, key nameRef
	span       Span
}

func (r *ReadSet) look(g *Graph, l Label, k PropertyKey, s Span) {
	label, _ := r.ref(g, labelNames, uint32(l))
	key, _ := r.ref(g, keyNames, uint32(k))
	r.addLook(r.searches(), oneLook{label, key, s})
}

// addLook records a look. Beyond maxReadSpans it records a look for all values of the property.
func (r *ReadSet) addLook(to *searchReads, one oneLook) {
	if _, seen := to.seenLooks[one]; !seen && len(to.seenLooks) >= maxReadSpans {
		one.span = Span{"", "\xff"}
	}
	if _, seen := to.seenLooks[one]; seen {
		return
	}
	if to.seenLooks == nil {
		to.seenLooks = map[oneLook]struct{}{}
	}
	to.seenLooks[one] = struct{}{}
	r.bytes += lookBytes + len(one.span.low) + len(one.span.high)
	i := slices.IndexFunc(to.looks, func(of looks) bool { return of.label == one.label && of.key == one.key })
	if i < 0 {
		i = len(to.looks)
		to.looks = append(to.looks, looks{label: one.label, key: one.key})
	}
	to.looks[i].spans = append(to.looks[i].spans, one.span)
}

// lookBytes is the memory of a look in its list and in the map, without its values.
const lookBytes = 144

// looked compares what looks could have found: a node counts if its property was or is in one of the spans, and has changed.
func (c *comparison) looked(r *searchReads) bool {
	for i := range r.looks {
		if !c.sameFound(&r.looks[i]) {
			return c.differs("the nodes with the label %s by their property %s", c.text(labelNames, r.looks[i].label), c.text(keyNames, r.looks[i].key))
		}
	}
	return true
}

func (c *comparison) sameFound(of *looks) bool {
	var was, is found
	was.label, is.label = c.resolve(labelNames, of.label)
	was.key, is.key = c.resolve(keyNames, of.key)
	spans := merged(of.spans)
	return c.eachUnshared(c.base, c.current, NodeEntity, func(node uint64) bool {
		id := NodeID(node)
		a := c.base.nodeRecord(id)
		b := c.current.nodeRecord(id)
		if was.label == is.label && was.key == is.key && bytes.Equal(a, b) {
			return true
		}
		a, b = was.value(a), is.value(b)
		return bytes.Equal(a, b) || !among(spans, a) && !among(spans, b) || c.ignoresNode(id)
	})
}

// found finds the values of a label's nodes in one version.
type found struct {
	label, key uint32
	buffer     []byte
}

// value returns the ordered key of a node's property, or nil if the node lacks the label or the property. It is valid until the
// next call.
func (f *found) value(record []byte) []byte {
	if record == nil || !recordHasLabel(record, Label(f.label)) {
		return nil
	}
	raw := findProperty(nodeProperties(record), PropertyKey(f.key))
	if raw == nil {
		return nil
	}
	f.buffer = value.AppendOrdered(f.buffer[:0], decodeProperty(raw))
	return f.buffer
}

// merged returns spans that cover the same values, sorted and apart.
func merged(spans []Span) []Span {
	sorted := slices.Clone(spans)
	slices.SortFunc(sorted, func(a, b Span) int { return strings.Compare(a.low, b.low) })
	apart := sorted[:0]
	for _, s := range sorted {
		if last := len(apart) - 1; last >= 0 && s.low <= apart[last].high {
			apart[last].high = max(apart[last].high, s.high)
			continue
		}
		apart = append(apart, s)
	}
	return apart
}

// among reports whether a key is in one of the spans, which are sorted and apart.
func among(spans []Span, key []byte) bool {
	if key == nil {
		return false
	}
	i, exact := slices.BinarySearchFunc(spans, key, func(s Span, key []byte) int { return strings.Compare(s.low, string(key)) })
	return exact || i > 0 && spans[i-1].has(key)
}
