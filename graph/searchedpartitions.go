package graph

import (
	"strings"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/value"
)

// partitions is the content of a full-text index with settingPartitioned: a separate index, with statistics of its own, for each
// string that the last property has. An entity without such a string is in none.
type partitions struct {
	empty        searched
	parts        btree.Tree[string, searched]
	count, bytes uint64 // of all parts
}

// clone implements searched.
func (p *partitions) clone() searched { return new(*p) }

// move implements searched.
func (p *partitions) move(in searchedIn, id uint64, had, has fields, token uint64) error {
	key := in.x.keys[len(in.x.keys)-1]
	within := func(partition value.Value, had, has fields) error {
		if partition.Kind() != value.KindString {
			return nil
		}
		name := strings.Clone(partition.Str())
		part, found := btree.Get(&p.parts, name)
		if found {
			p.count, p.bytes = p.count-part.entries(), p.bytes-part.memory()-uint64(len(name))
		} else {
			part = p.empty
		}
		part = part.clone()
		if err := part.move(in, id, had, has, token); err != nil {
			return err
		}
		if part.entries() == 0 {
			btree.Remove(&p.parts, name, token)
			return nil
		}
		p.count, p.bytes = p.count+part.entries(), p.bytes+part.memory()+uint64(len(name))
		btree.Set(&p.parts, name, part, token)
		return nil
	}
	from := decodeProperty(had.find(key))
	to := decodeProperty(has.find(key))
	if value.Equivalent(from, to) {
		return within(to, had, has)
	}
	if err := within(from, had, fields{}); err != nil {
		return err
	}
	return within(to, fields{}, has)
}

// same implements searched.
func (p *partitions) same(other searched) bool {
	return btree.SameSpan(&p.parts, &other.(*partitions).parts, "", "\xff")
}

// entries implements searched.
func (p *partitions) entries() uint64 { return p.count }

// memory implements searched.
func (p *partitions) memory() uint64 { return p.bytes + btree.Bytes(&p.parts, nil) }

// Partition narrows a partitioned full-text index to one of its partitions, which may be empty.
func (s Search) Partition(name string) (Search, error) {
	p, ok := s.content.(*partitions)
	if !ok {
		return Search{}, s.unsupported("a partition")
	}
	if s.content, ok = btree.Get(&p.parts, name); !ok {
		s.content = p.empty
	}
	return s, nil
}
