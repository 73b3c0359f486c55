package graph

import (
	"strings"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/value"
)

// Bound is one end of a range.
type Bound struct {
	Value     value.Value
	Inclusive bool
}

// Seek returns the nodes whose first properties equal values, which may be fewer than the index has. They are sorted by
// id if all are given, otherwise by the remaining values. Null and NaN equal nothing.
func (x *Index) Seek(values []value.Value) NodeCursor { return NodeCursor{x.seek(values)} }

// SeekRelationships is Seek for an index of relationships.
func (x *Index) SeekRelationships(values []value.Value) RelationshipCursor {
	return RelationshipCursor{x.seek(values)}
}

// Range returns the nodes whose first properties equal prefix and whose next one is within the bounds. They are sorted
// by the values of all properties, backwards if descending; nodes with equal values are always sorted by id. With a
// bound, only values that can be compared with it are found; without bounds, all are.
func (x *Index) Range(prefix []value.Value, from, to *Bound, descending bool) NodeCursor {
	return NodeCursor{x.span(prefix, from, to, descending)}
}

// RangeRelationships is Range for an index of relationships.
func (x *Index) RangeRelationships(prefix []value.Value, from, to *Bound, descending bool) RelationshipCursor {
	return RelationshipCursor{x.span(prefix, from, to, descending)}
}

// StartsWith returns the nodes whose first properties equal prefix and whose next one is a string that begins with
// text, in the same order as Range.
func (x *Index) StartsWith(prefix []value.Value, text string, descending bool) NodeCursor {
	return NodeCursor{x.texts(prefix, text, descending)}
}

// StartsWithRelationships is StartsWith for an index of relationships.
func (x *Index) StartsWithRelationships(prefix []value.Value, text string, descending bool) RelationshipCursor {
	return RelationshipCursor{x.texts(prefix, text, descending)}
}

// appendSought appends the key prefix of entries with these values. It returns false if one of them equals nothing.
func appendSought(key []byte, values []value.Value) ([]byte, bool) {
	for _, v := range values {
		if value.Equal(v, v) != value.True {
			return nil, false
		}
		key = value.AppendOrdered(key, v)
	}
	return key, true
}

func (x *Index) seek(values []value.Value) idCursor {
	var buffer [64]byte
	key, ok := appendSought(buffer[:0], values)
	if !ok {
		return idCursor{}
	}
	prefix := string(key)
	walk := btree.From(&x.entries, prefix)
	first, found := btree.Peek(&walk)
	found = found && strings.HasPrefix(first, prefix)
	if x.reads != nil {
		x.reads.span(x, prefix, prefix+"\xff")
	}
	if !found {
		return idCursor{}
	}
	return idCursor{entries: &entryCursor{walk: walk, prefix: prefix}}
}

func (x *Index) span(prefix []value.Value, from, to *Bound, descending bool) idCursor {
	base, ok := appendSought(nil, prefix)
	if !ok {
		return idCursor{}
	}
	low, high, ok := bounds(base, from, to)
	if !ok {
		return idCursor{}
	}
	return x.between(low, high, descending)
}

func (x *Index) texts(prefix []value.Value, text string, descending bool) idCursor {
	base, ok := appendSought(nil, prefix)
	if !ok {
		return idCursor{}
	}
	low, high := prefixBounds(base, text)
	return x.between(low, high, descending)
}

// prefixBounds returns the half-open range of the keys of strings that begin with text.
func prefixBounds(base []byte, text string) (low, high string) {
	key := value.AppendOrdered(base, value.String(text))
	key = key[:len(key)-orderedEnd]
	return string(key), successor(key)
}

// orderedEnd is the length of the terminator of a string's ordered key. Without it, the key is a prefix of the keys of
// all strings that begin with the same text.
const orderedEnd = 2

// successor returns the lowest key above all those that begin with key. It increments the last byte that is not 0xff.
// There always is one, since the first byte is a kind.
func successor(key []byte) string {
	for i := len(key) - 1; ; i-- {
		if key[i] != 0xff {
			return string(key[:i]) + string([]byte{key[i] + 1})
		}
	}
}

// between returns the entries whose keys are in [low, high).
func (x *Index) between(low, high string, descending bool) idCursor {
	if x.reads != nil {
		x.reads.span(x, low, high)
	}
	c := &entryCursor{from: low, to: high, descending: descending}
	if descending {
		c.walk = btree.Below(&x.entries, high)
	} else {
		c.walk = btree.From(&x.entries, low)
	}
	return idCursor{entries: c}
}

// above sorts after every entry that begins with the key to which it is appended, because neither ids nor values begin
// with it.
const above = 0xff

// bounds returns the half-open range of entry keys, or false if it is always empty.
func bounds(base []byte, from, to *Bound) (low, high string, ok bool) {
	low = string(base)
	high = string(base) + "\xff"
	if from == nil && to == nil {
		return low, high, true
	}
	class := byte(0)
	if from != nil {
		if value.Equal(from.Value, from.Value) != value.True {
			return "", "", false
		}
		key := value.AppendOrdered(base[:len(base):len(base)], from.Value)
		class = key[len(base)]
		if !from.Inclusive {
			key = append(key, above)
		}
		low = string(key)
		high = string(append(base[:len(base):len(base)], class+1))
	}
	if to != nil {
		if value.Equal(to.Value, to.Value) != value.True {
			return "", "", false
		}
		key := value.AppendOrdered(base[:len(base):len(base)], to.Value)
		if from != nil && key[len(base)] != class {
			return "", "", false
		}
		if from == nil {
			low = string(key[:len(base)+1])
		}
		if to.Inclusive {
			key = append(key, above)
		}
		high = string(key)
	}
	return low, high, low < high
}
