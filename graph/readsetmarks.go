package graph

import (
	"slices"
	"strings"
)

// readToken owns every page of a read set, since pages are never shared between sets.
const readToken = 1

// idReads is a set of ids. The first few are listed, so that a statement that reads little allocates nothing; the others are bits.
type idReads struct {
	few    [3]uint64
	listed int
	set    idSet
	last   *bitPage // of the id that was last added to set; a scan adds its neighbours next
}

// mark adds an id and returns how many bytes that took.
func (s *idReads) mark(id uint64) int {
	if slices.Contains(s.few[:s.listed], id) {
		return 0
	}
	if p := s.last; p != nil && id-p.first < setSize && p.dense() {
		word := &p.words[(id-p.first)>>6]
		s.set.count += ^*word >> (id & 63) & 1
		*word |= 1 << (id & 63)
		return 0
	}
	if s.set.has(id) {
		return 0
	}
	if s.listed < len(s.few) {
		s.few[s.listed] = id
		s.listed++
		return 0
	}
	before := s.set.pages.bytes
	s.set.add(id, readToken)
	s.last = pageAt(&s.set.pages, id>>setBits)
	return int(s.set.pages.bytes - before)
}

// each calls fn for the ids until it returns false. It returns whether all calls returned true.
func (s *idReads) each(fn func(id uint64) bool) bool {
	for _, id := range s.few[:s.listed] {
		if !fn(id) {
			return false
		}
	}
	if s.set.count == 0 {
		return true
	}
	c := setCursor{set: &s.set}
	for id, ok := c.next(); ok; id, ok = c.next() {
		if !fn(id) {
			return false
		}
	}
	return true
}

// distinct is a list without duplicates. It gets a map only once it is long.
type distinct[T comparable] struct {
	list []T
	seen map[T]struct{} // looked up only
}

// shortList is the length up to which a distinct is searched.
const shortList = 12

func hasDistinct[T comparable](d *distinct[T], item T) bool {
	if d.seen == nil {
		return slices.Contains(d.list, item)
	}
	_, found := d.seen[item]
	return found
}

// addDistinct adds an item that the list does not have.
func addDistinct[T comparable](d *distinct[T], item T) {
	if len(d.list) == shortList {
		d.seen = map[T]struct{}{}
		for _, old := range d.list {
			d.seen[old] = struct{}{}
		}
	}
	d.list = append(d.list, item)
	if d.seen != nil {
		d.seen[item] = struct{}{}
	}
}

// nameRef refers to a name by its id in the base, or by its text if the base does not know it.
type nameRef struct {
	id   uint32
	name string
}

// nameReads is a set of names.
type nameReads struct {
	known idReads
	fresh []string // sorted
}

func (s *nameReads) add(name nameRef) int {
	if name.name == "" {
		return s.known.mark(uint64(name.id))
	}
	i, found := slices.BinarySearch(s.fresh, name.name)
	if found || len(s.fresh) > maxReadNames {
		return 0
	}
	s.fresh = slices.Insert(s.fresh, i, strings.Clone(name.name))
	return 16 + len(name.name)
}

// each calls fn for the names until it returns false. It returns whether all calls returned true.
func (s *nameReads) each(fn func(nameRef) bool) bool {
	if !s.known.each(func(id uint64) bool { return fn(nameRef{id: uint32(id)}) }) {
		return false
	}
	for _, name := range s.fresh {
		if !fn(nameRef{name: name}) {
			return false
		}
	}
	return true
}

// keyedReads has a set of ids for each property key or type.
type keyedReads struct {
	known  []*idReads // by id
	fresh  []freshReads
	byName map[string]*idReads // those of fresh; looked up only
}

type freshReads struct {
	name string
	ids  *idReads
}

// set returns the set for a name.
func (k *keyedReads) set(name nameRef) *idReads {
	if name.name != "" {
		ids := k.byName[name.name]
		if ids == nil {
			if k.byName == nil {
				k.byName = map[string]*idReads{}
			}
			added := freshReads{strings.Clone(name.name), &idReads{}}
			k.fresh = append(k.fresh, added)
			k.byName[added.name] = added.ids
			ids = added.ids
		}
		return ids
	}
	if missing := int(name.id) + 1 - len(k.known); missing > 0 {
		k.known = append(k.known, make([]*idReads, missing)...)
	}
	if k.known[name.id] == nil {
		k.known[name.id] = &idReads{}
	}
	return k.known[name.id]
}

// each calls fn for the sets until it returns false. It returns whether all calls returned true.
func (k *keyedReads) each(fn func(nameRef, *idReads) bool) bool {
	for id, ids := range k.known {
		if ids != nil && !fn(nameRef{id: uint32(id)}, ids) {
			return false
		}
	}
	for _, f := range k.fresh {
		if !fn(nameRef{name: f.name}, f.ids) {
			return false
		}
	}
	return true
}
