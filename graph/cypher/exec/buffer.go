package exec

import "github.com/hivellm/nexus/graph/value"

// buffer keeps some slots of each row.
type buffer struct {
	slots  []int
	values []value.Value
	count  int
	held   int64
	sizes  holdings
}

// rowOverhead is the estimated size of a kept row without its slots.
const rowOverhead = 16

// add keeps the current row.
func (b *buffer) add(r *run) error {
	if err := r.step(); err != nil {
		return err
	}
	for _, slot := range b.slots {
		b.values = value.Append(b.values, r.row[slot])
	}
	own, nested := b.sizes.add(r, b.values[len(b.values)-len(b.slots):])
	size := rowOverhead + own + nested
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
	*b = buffer{slots: b.slots}
	return next.finish(r)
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
		return valueBytes * int64(1+v.Len())
	case value.KindMap:
		return valueBytes * int64(1+2*v.Map().Len())
	case value.KindPath:
		return valueBytes + 16*int64(len(v.Path().Nodes))
	}
	return valueBytes
}
