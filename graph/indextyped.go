package graph

import (
	"iter"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// holds reports whether an encoded property, nil if absent, belongs in the index.
func (x *Index) holds(raw []byte) bool {
	switch {
	case raw == nil:
		return false
	case x.definition.Kind == TextIndex:
		return decodeProperty(raw).Kind() == value.KindString
	case x.definition.Kind == PointIndex:
		return decodeProperty(raw).Kind() == value.KindPoint
	}
	return true
}

// Sieve yields the id of each entry that it looks at and whether the entry passes, so that its user can pause between any
// two. It compares keys alone, and reads no entity.
type Sieve = iter.Seq2[uint64, bool]

// Equal sieves for the entries of a text or point index with a value.
func (x *Index) Equal(v value.Value) Sieve {
	key := string(value.AppendOrdered(nil, v))
	return x.sieve(key, key+"\xff", nil)
}

// Beginning sieves a text index for the strings that begin with a text.
func (x *Index) Beginning(text string) Sieve {
	low, high := prefixBounds(nil, text)
	return x.sieve(low, high, nil)
}

// Containing sieves a text index for the strings that contain a text, or end with it.
func (x *Index) Containing(text string, atEnd bool) Sieve {
	inside := func(key string) string { return key[1 : len(key)-orderedEnd] }
	part, has := inside(string(value.AppendOrdered(nil, value.String(text)))), strings.Contains
	if atEnd {
		has = strings.HasSuffix
	}
	return x.sieve("", "\xff", func(key string) bool { return has(inside(key), part) })
}

// Within sieves a point index for the points whose x and y are between those of two corners, in the system of the first.
func (x *Index) Within(low, high value.Point) Sieve {
	high.SRID = low.SRID
	from, to := string(value.AppendOrdered(nil, value.PointOf(low))), string(value.AppendOrdered(nil, value.PointOf(high)))
	coordinate := len(value.AppendOrdered(nil, value.Float(0))) - 1
	y, z := len(from)-2*coordinate, len(from)-coordinate
	return x.sieve(from[:y], successor([]byte(to[:y])), func(key string) bool { return from[y:z] <= key[y:z] && key[y:z] <= to[y:z] })
}

// sieve looks at the keys in [low, high). Without a test all pass.
func (x *Index) sieve(low, high string, test func(values string) bool) Sieve {
	if x.reads != nil && low < high {
		x.reads.span(x, low, high)
	}
	return func(yield func(uint64, bool) bool) {
		walk := x.entries.From(low)
		for key, _, ok := walk.Next(); ok && key < high; key, _, ok = walk.Next() {
			if !yield(entryID(key), test == nil || test(entryValues(key))) {
				return
			}
		}
	}
}
