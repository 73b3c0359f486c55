package graph

import (
	"iter"
	"maps"
	"slices"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// nameUses finds the indexes, or the requirements, that use a label, type or property key. Each list of positions is sorted, and not empty.
type nameUses struct {
	lists btree.Tree[uint32, appendOnly[int]]
	// copiedBy is the token that shares no list with another version, or 0.
	copiedBy uint64
}

func (n nameID) useKey() uint32 { return uint32(n.kind)*MaxNames + n.id }

// add lists the names of a position that is above all others.
func (u *nameUses) add(position int, names iter.Seq[nameID], token uint64) {
	for name := range names {
		list, _ := btree.Get(&u.lists, name.useKey())
		if len(list.items) == 0 || list.items[len(list.items)-1] != position {
			btree.Set(&u.lists, name.useKey(), appended(list, position), token)
		}
	}
}

// remove removes a position, and lowers those above it. Only the first call of a token copies the lists, so many drops in one write stay cheap.
func (u *nameUses) remove(position int, token uint64) {
	if u.copiedBy != token {
		var copies btree.Tree[uint32, appendOnly[int]]
		all := btree.From(&u.lists, 0)
		for key, list, ok := btree.Next(&all); ok; key, list, ok = btree.Next(&all) {
			btree.Set(&copies, key, appendOnly[int]{items: slices.Clone(list.items)}, token)
		}
		u.lists = copies
		u.copiedBy = token
	}
	shortened := map[uint32][]int{}
	all := btree.From(&u.lists, 0)
	for key, list, ok := btree.Next(&all); ok; key, list, ok = btree.Next(&all) {
		if left := closeGap(list.items, position); len(left) < len(list.items) {
			shortened[key] = left
		}
	}
	for _, key := range slices.Sorted(maps.Keys(shortened)) {
		if left := shortened[key]; len(left) > 0 {
			btree.Set(&u.lists, key, appendOnly[int]{items: left}, token)
		} else {
			btree.Remove(&u.lists, key, token)
		}
	}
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
	list, _ := btree.Get(&u.lists, name.useKey())
	return list.items
}

// addLabels returns the union of a list and the positions that use a label of a node's record, which may be nil. It changes no list.
func (u *nameUses) addLabels(list []int, record []byte) []int {
	if len(record) == 0 || btree.Len(&u.lists) == 0 {
		return list
	}
	labels := scanLabels(record)
	shared := true
	for l, ok := labels.next(); ok; l, ok = labels.next() {
		switch more := u.of(nameID{labelNames, uint32(l)}); {
		case len(list) == 0:
			list = more
		case len(more) == 0 || &more[0] == &list[0]:
		case shared:
			list = slices.Concat(list, more)
			shared = false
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
			short := u.of(nameID{keyNames, uint32(p.key)})
			long := list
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
