package graph

import (
	"iter"
	"slices"
)

// nameUses finds the indexes, or the requirements, that use a label, type or property key. Its slices are parallel, and sorted by
// name and then by position.
type nameUses struct {
	names     []uint32
	positions []int
}

func (n nameID) useKey() uint32 { return uint32(n.kind)*MaxNames + n.id }

// usesOf lists the names of count positions.
func usesOf(count int, names func(position int) iter.Seq[nameID]) nameUses {
	var pairs []uint64
	for i := range count {
		for name := range names(i) {
			pairs = append(pairs, uint64(name.useKey())<<32|uint64(i))
		}
	}
	pairs = unique(pairs)
	u := nameUses{make([]uint32, len(pairs)), make([]int, len(pairs))}
	for i, pair := range pairs {
		u.names[i], u.positions[i] = uint32(pair>>32), int(uint32(pair))
	}
	return u
}

func (u *nameUses) clone() nameUses {
	return nameUses{slices.Clone(u.names), slices.Clone(u.positions)}
}

// add lists the names of a position that is above all others.
func (u *nameUses) add(position int, names iter.Seq[nameID]) {
	for name := range names {
		if list := u.of(name); len(list) == 0 || list[len(list)-1] != position {
			at, _ := slices.BinarySearch(u.names, name.useKey()+1)
			u.names, u.positions = slices.Insert(u.names, at, name.useKey()), slices.Insert(u.positions, at, position)
		}
	}
}

func (u *nameUses) remove(position int) {
	kept := u.names[:0]
	for i, name := range u.names {
		if u.positions[i] != position {
			kept = append(kept, name)
		}
	}
	u.names, u.positions = kept, closeGap(u.positions, position)
}

// closeGap removes a position from a list, and lowers those above it.
func closeGap(list []int, position int) []int {
	list = slices.DeleteFunc(list, func(i int) bool { return i == position })
	for at, i := range list {
		if i > position {
			list[at]--
		}
	}
	return list
}

// of returns the positions that use a name.
func (u *nameUses) of(name nameID) []int {
	from, found := slices.BinarySearch(u.names, name.useKey())
	if !found {
		return nil
	}
	count, _ := slices.BinarySearch(u.names[from:], name.useKey()+1)
	return u.positions[from : from+count]
}

// addLabels returns the union of a list and the positions that use a label of a node's record, which may be nil. It changes no list.
func (u *nameUses) addLabels(list []int, record []byte) []int {
	if len(record) == 0 || len(u.names) == 0 {
		return list
	}
	labels, shared := scanLabels(record), true
	for l, ok := labels.next(); ok; l, ok = labels.next() {
		switch more := u.of(nameID{labelNames, uint32(l)}); {
		case len(list) == 0:
			list = more
		case len(more) == 0 || &more[0] == &list[0]:
		case shared:
			list, shared = slices.Concat(list, more), false
		default:
			list = append(list, more...)
		}
	}
	if shared {
		return list
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// withKeys returns the positions of a list that use a key of one of two sets of properties.
func (u *nameUses) withKeys(list []int, had, has []byte) (found []int) {
	for _, properties := range [...][]byte{had, has} {
		scan := scanProperties(properties)
		for p, ok := scan.next(); ok; p, ok = scan.next() {
			short, long := u.of(nameID{keyNames, uint32(p.key)}), list
			if len(short) > len(long) {
				short, long = long, short
			}
			for _, i := range short {
				if _, both := slices.BinarySearch(long, i); both {
					found = append(found, i)
				}
			}
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}
