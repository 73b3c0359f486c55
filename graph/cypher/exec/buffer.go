package exec

import "github.com/hivellm/nexus/graph/value"

// buffer keeps some slots of each row.
type buffer struct {
	slots  []int
	values []value.Value
	count  int
	held   int64
	nested nestedBytes
}

// rowOverhead is the estimated size of a kept row without its slots.
const rowOverhead = 16

// add keeps the current row.
func (b *buffer) add(r *run) error {
	if err := r.step(); err != nil {
		return err
	}
	size := int64(rowOverhead)
	for _, slot := range b.slots {
		v := r.row[slot]
		b.values = value.Append(b.values, v)
		size += weight(v)
	}
	size += b.nested.of(r, b.values[len(b.values)-len(b.slots):])
	b.count++
	b.held += size
	return r.hold(size)
}

// restore makes row i the current one again.
func (b *buffer) restore(r *run, i int) {
	base := i * len(b.slots)
	for j, slot := range b.slots {
		r.row[slot] = b.values[base+j]
	}
}

// replay passes all rows on, then finishes.
func (b *buffer) replay(r *run, next operator, p *pipe) error {
	for i := range b.count {
		b.restore(r, i)
		if err := r.pass(next); err != nil {
			if p.absorb(err) == nil {
				break
			}
			r.release(b.held) // the query goes on if a LIMIT after this subquery has ended it
			return err
		}
	}
	r.release(b.held)
	b.values, b.count, b.held = nil, 0, 0
	return next.finish(r)
}

// nestedBytes counts what the rows that an operator keeps hold inside their lists and maps. Such values are often shared, as
// those of a parameter are, so a row counts no more of them than the run has built since the row before.
type nestedBytes struct {
	begun bool
	made  int64 // run.made at the row before
}

// of returns the bytes of a row beyond the weight of its values. The first row has none: it was within the limit when it was built.
func (n *nestedBytes) of(r *run, row []value.Value) (bytes int64) {
	fresh := r.made - n.made
	if n.begun && fresh > 0 {
		for _, v := range row {
			if v.Kind() == value.KindList || v.Kind() == value.KindMap {
				bytes += max(0, v.Spread()-weight(v))
			}
		}
	}
	n.begun, n.made = true, r.made
	return min(bytes, max(fresh, 0))
}

// weight returns the approximate size of a value in bytes, without nested values.
func weight(v value.Value) int64 {
	switch v.Kind() {
	case value.KindString:
		return valueBytes + int64(len(v.Str()))
	case value.KindBytes:
		return valueBytes + int64(len(v.Bytes()))
	case value.KindVector:
		return v.Spread()
	case value.KindList:
		return valueBytes * int64(1+len(v.List()))
	case value.KindMap:
		return valueBytes * int64(1+2*v.Map().Len())
	case value.KindPath:
		return valueBytes + 16*int64(len(v.Path().Nodes))
	}
	return valueBytes
}
