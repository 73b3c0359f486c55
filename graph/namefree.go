package graph

import (
	"slices"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// The write that ends the last use of a name also frees it, with an operation, since a database that is not in memory cannot count
// uses (docs/specs/reclaiming.md).

// nameID is a name of any kind.
type nameID struct {
	kind nameKind
	id   uint32
}

// suspects are the names that a draft may have left unused.
type suspects struct {
	// complete is false if any name may be unused.
	complete bool
	list     []nameID
}

// maxSuspects bounds the list. A write with more does more work than looking at all names takes.
const maxSuspects = 4096

func (s *suspects) add(kind nameKind, id uint32) {
	s.complete = s.complete && len(s.list) < maxSuspects
	if s.complete {
		s.list = append(s.list, nameID{kind, id})
	}
}

// FreeUnusedNames records operations that free the labels, types and property keys that no entity, index or constraint uses. Their
// ids may then be given to other names, so it must not be called while a statement runs, and it ends all savepoints. The errors are
// those of any operation.
func (d *Draft) FreeUnusedNames() error {
	for _, name := range d.m.unusedNames() {
		strings := len(d.table.strings)
		o := d.begin(opFreeName, uint64(name.kind))
		o.names = append(o.names, d.table.ref(d.m.g.names[name.kind].name(name.id)))
		if _, err := d.run(o, strings); err != nil {
			return err
		}
	}
	d.m.suspects = suspects{complete: true}
	d.m.g.namesUsed = true
	d.frozen = nil
	return nil
}

// fewNames is the number of names up to which unused ones are in no write's way.
const fewNames = 256

// NamesMayBeInTheWay reports whether the version has many names, of which some may be unused.
func (g *Graph) NamesMayBeInTheWay() bool {
	return !g.namesUsed && slices.ContainsFunc(g.names[:], func(n names) bool { return n.end > fewNames })
}

func (m *mutation) unusedNames() (unused []nameID) {
	g := m.g
	var seen map[nameID]bool
	check := func(name nameID) {
		if g.usesName(name.kind, name.id) || !g.names[name.kind].has(name.id) || seen[name] || g.schema.usesName(name) {
			return
		}
		if seen == nil {
			seen = map[nameID]bool{}
		}
		seen[name] = true
		unused = append(unused, name)
	}
	for _, name := range m.suspects.list {
		check(name)
	}
	for kind := nameKind(0); !m.suspects.complete && kind < nameKinds; kind++ {
		for id := range uint32(g.names[kind].end) {
			check(nameID{kind, id})
		}
	}
	return unused
}

func (s *schema) usesName(name nameID) bool {
	c := s.defined()
	return c.indexUses.of(name) != nil || c.requirementUses.of(name) != nil
}

// freeName applies the operation. If the database is not in memory, it relies on the draft's check that no entity uses the name.
func (m *mutation) freeName(kind nameKind, name string) error {
	n := &m.g.names[kind]
	id, known := n.id(name)
	if !known || m.g.usesName(kind, id) || m.g.schema.usesName(nameID{kind, id}) {
		return malformed("a name to be freed is unknown or in use")
	}
	m.g.meta.Bytes -= nameBytes(name)
	n.remember(n.name(id))
	n.remove(id, m.g.token)
	return nil
}

// A name that comes and goes, such as the label of a queue, is not to be treated as new or misspelt each time. So a version in memory
// remembers up to maxRecentNames of each kind that were freed last, of up to maxRecentNameBytes. They are never stored or shown.
const maxRecentNames, maxRecentNameBytes = 16, 64

func (n *names) remember(name string) {
	if len(name) > maxRecentNameBytes {
		return
	}
	freed := n.ownFreed()
	others := slices.DeleteFunc(slices.Clone(freed.recent), func(old string) bool { return old == name })
	freed.recent = append(others[max(len(others)+1-maxRecentNames, 0):], name)
}

func (n *names) recent() []string {
	if n.freed == nil {
		return nil
	}
	return n.freed.recent
}

// RecentlyFreed reports whether a name is among the last labels, types or keys that were freed since the database was loaded.
func (g *Graph) RecentlyFreed(name string) bool {
	return slices.ContainsFunc(g.names[:], func(n names) bool { return slices.Contains(n.recent(), name) })
}

// adjustNames prepares a transaction's draft, whose ids of names are its own because its operations can be replayed. It makes the room
// that its commit will make. And it gives ids to recent names: reading an unknown name conflicts with any use of it by others.
func (d *Draft) adjustNames() {
	g := d.m.g
	if !d.origin.namesUsed && slices.ContainsFunc(g.names[:], func(n names) bool { return n.end > MaxNames/2 }) {
		for _, name := range d.m.unusedNames() {
			g.names[name.kind].remove(name.id, g.token)
			d.namesAdjusted = true
		}
	}
	for kind := range g.names {
		n := &g.names[kind]
		for _, name := range n.recent() {
			if _, known := n.id(name); !known && btree.Len(&n.byName) < MaxNames/2 {
				n.add(name, g.token)
				d.namesAdjusted = true
			}
		}
	}
}

// Bounds of Introduce: the names that a draft may have beyond those of its base, of each kind, and their length.
const maxIntroducedNames, maxIntroducedNameBytes = 1024, 256

// Introduce gives ids to the labels, types and property keys of a statement that a tracked draft does not know. What the statement
// reads under such a name is then recorded like any other read, and not as the absence of the name from the whole database. It
// reports whether the draft has a new version.
func (d *Draft) Introduce(labels, types, keys []string) (added bool) {
	g := d.m.g
	if g.reads == nil {
		return false
	}
	for kind, list := range [nameKinds][]string{labelNames: labels, typeNames: types, keyNames: keys} {
		n, most := &g.names[kind], min(btree.Len(&d.origin.names[kind].byName)+maxIntroducedNames, MaxNames/2)
		for _, name := range list {
			if _, known := n.id(name); !known && name != "" && len(name) <= maxIntroducedNameBytes && btree.Len(&n.byName) < most {
				n.add(name, g.token)
				added = true
				d.namesAdjusted = true
				d.frozen = nil
			}
		}
	}
	return added
}

// Introduced reports whether the draft knows a name only because Introduce gave it an id.
func (d *Draft) Introduced(name string) bool {
	for kind := range nameKinds {
		_, old := d.origin.names[kind].id(name)
		if id, known := d.m.g.names[kind].id(name); old || known && d.m.g.usesName(kind, id) {
			return false
		}
	}
	return d.namesAdjusted
}
