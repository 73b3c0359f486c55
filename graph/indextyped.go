package graph

import (
	"iter"
	"strings"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/value"
)

// The types of the values in text and point indexes.
var stringType, pointType = typeOf(value.String("")), typeOf(value.PointOf(value.Point{}))

// holds reports whether a property belongs in the index. raw is its encoding, nil if the entity lacks it.
func (x *Index) holds(properties fields, key PropertyKey, raw []byte) bool {
	switch {
	case raw == nil:
		return false
	case x.definition.Kind == TextIndex:
		return properties.typesOf(key, raw) == stringType
	case x.definition.Kind == PointIndex:
		return properties.typesOf(key, raw) == pointType
	}
	return true
}

// EntryScan yields the id of each entry that it looks at and whether the entry passes, so that its user can pause between any
// two. It compares keys alone, and reads no entity.
type EntryScan = iter.Seq2[uint64, bool]

// Equal scans for the entries of a text or point index with a value.
func (x *Index) Equal(v value.Value) EntryScan {
	key := string(value.AppendOrdered(nil, v))
	return x.scanEntries(key, key+"\xff", nil)
}

// Beginning scans a text index for the strings that begin with a text.
func (x *Index) Beginning(text string) EntryScan {
	low, high := prefixBounds(nil, text)
	return x.scanEntries(low, high, nil)
}

// Containing scans a text index for the strings that contain a text, or end with it.
func (x *Index) Containing(text string, atEnd bool) EntryScan {
	inside := func(key string) string { return key[1 : len(key)-orderedEnd] }
	part := inside(string(value.AppendOrdered(nil, value.String(text))))
	has := strings.Contains
	if atEnd {
		has = strings.HasSuffix
	}
	return x.scanEntries("", "\xff", func(key string) bool { return has(inside(key), part) })
}

// Within scans a point index for the points whose x and y are between those of two corners, in the system of the first.
func (x *Index) Within(low, high value.Point) EntryScan {
	high.SRID = low.SRID
	from := string(value.AppendOrdered(nil, value.PointOf(low)))
	to := string(value.AppendOrdered(nil, value.PointOf(high)))
	coordinate := len(value.AppendOrdered(nil, value.Float(0))) - 1
	y := len(from) - 2*coordinate
	z := len(from) - coordinate
	return x.scanEntries(from[:y], successor([]byte(to[:y])), func(key string) bool { return from[y:z] <= key[y:z] && key[y:z] <= to[y:z] })
}

// scanEntries looks at the keys in [low, high). Without a test all pass.
func (x *Index) scanEntries(low, high string, test func(values string) bool) EntryScan {
	if x.reads != nil && low < high {
		x.reads.span(x, low, high)
	}
	return func(yield func(uint64, bool) bool) {
		walk := btree.From(&x.entries, low)
		for key, _, ok := btree.Next(&walk); ok && key < high; key, _, ok = btree.Next(&walk) {
			if !yield(entryID(key), test == nil || test(entryValues(key))) {
				return
			}
		}
	}
}
