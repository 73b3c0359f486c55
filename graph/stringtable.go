package graph

import "slices"

// stringTable numbers the strings of changes and caches the interned id of each.
type stringTable struct {
	strings  []string
	refs     map[string]uint32      // never iterated; nil while there are few strings
	ids      [nameKinds][]idPlusOne // by number
	size     int                    // bytes of the strings
	detached int                    // how many of the strings are copies of its own
}

type idPlusOne uint32

// ref returns the number of a string, which it adds if necessary.
func (t *stringTable) ref(s string) uint32 {
	if t.refs == nil {
		if i := slices.Index(t.strings, s); i >= 0 {
			return uint32(i)
		}
	} else if ref, ok := t.refs[s]; ok {
		return ref
	}
	ref := uint32(len(t.strings))
	switch {
	case t.refs != nil:
		t.refs[s] = ref
	case ref == fewStrings:
		t.index(s)
	}
	t.strings = append(t.strings, s)
	t.size += len(s) + stringOverhead
	return ref
}

// fewStrings is the number of strings up to which a table is searched linearly.
const fewStrings = 16

// index creates the map of all strings and the next one.
func (t *stringTable) index(next string) {
	t.refs = make(map[string]uint32, 2*fewStrings)
	for i, s := range t.strings {
		t.refs[s] = uint32(i)
	}
	t.refs[next] = uint32(len(t.strings))
}

// stringOverhead is what each string of the table adds to a command's size in addition to its bytes.
const stringOverhead = 5

// truncate removes the strings from n on, and the cached ids, since some may be of removed names.
func (t *stringTable) truncate(n int) {
	for _, s := range t.strings[n:] {
		delete(t.refs, s) // does nothing for a nil map
		t.size -= len(s) + stringOverhead
	}
	clear(t.strings[n:])
	t.strings = t.strings[:n]
	t.detached = min(t.detached, n)
	for kind := range t.ids {
		t.ids[kind] = t.ids[kind][:0]
	}
}

// resolve returns the interned id of a string, and interns it if necessary.
func (t *stringTable) resolve(m *mutation, kind nameKind, ref uint32) (uint32, error) {
	ids := t.ids[kind]
	if int(ref) < len(ids) && ids[ref] != 0 {
		return uint32(ids[ref] - 1), nil
	}
	id, err := m.intern(kind, t.strings[ref])
	if err != nil {
		return 0, err
	}
	for len(ids) <= int(ref) {
		ids = append(ids, 0)
	}
	ids[ref] = idPlusOne(id + 1)
	t.ids[kind] = ids
	return id, nil
}
