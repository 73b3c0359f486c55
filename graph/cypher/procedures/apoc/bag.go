package apoc

import (
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// bag counts equivalent values, in the order in which they first came.
type bag struct {
	context *fn.Context
	entries []entry
	// newest maps a hash to 1 plus the index of its newest entry.
	newest map[uint64]int32
}

type entry struct {
	item  value.Value
	count int64
	// older is 1 plus the index of the next entry with the same hash, or 0.
	older int32
}

// entryBytes is the estimated size of an entry, with its place in the map.
const entryBytes = 96

// bagOf returns a bag with the items of a list.
func bagOf(c *fn.Context, items []value.Value) (*bag, error) {
	b := &bag{context: c, newest: map[uint64]int32{}}
	for _, item := range items {
		if _, err := b.add(item); err != nil {
			return nil, err
		}
	}
	return b, nil
}

// add counts an item and reports whether it was new.
func (b *bag) add(item value.Value) (bool, error) {
	hash := value.Hash(item, 0)
	if known := b.lookup(item, hash); known != nil {
		known.count++
		return false, b.context.Charge(0)
	}
	if err := b.context.Charge(entryBytes); err != nil {
		return false, err
	}
	b.entries = value.Append(b.entries, entry{item: item, count: 1, older: b.newest[hash]})
	b.newest[hash] = int32(len(b.entries))
	return true, nil
}

func (b *bag) lookup(item value.Value, hash uint64) *entry {
	for at := b.newest[hash]; at > 0; at = b.entries[at-1].older {
		if value.Equivalent(b.entries[at-1].item, item) {
			return &b.entries[at-1]
		}
	}
	return nil
}

// count returns how often an item occurs.
func (b *bag) count(item value.Value) int64 {
	if known := b.lookup(item, value.Hash(item, 0)); known != nil {
		return known.count
	}
	return 0
}

// list returns the items that meet a condition, once each.
func (b *bag) list(keep func(e *entry) bool) (value.Value, error) {
	out := items{context: b.context}
	for i := range b.entries {
		if keep(&b.entries[i]) {
			if err := out.add(b.entries[i].item); err != nil {
				return value.Null, err
			}
		}
	}
	return out.value(), nil
}

func always(*entry) bool { return true }

// items collects a list of unknown length.
type items struct {
	context *fn.Context
	list    []value.Value
}

// grownBytes is the estimated size of an item, with what growing the list leaves behind.
const grownBytes = 72

func (l *items) add(v value.Value) error {
	if err := l.context.Charge(grownBytes); err != nil {
		return err
	}
	l.list = value.Append(l.list, v)
	return nil
}

func (l *items) value() value.Value { return value.List(l.list) }
