package graph

import (
	"iter"
	"strings"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// nameKind distinguishes the kinds of interned names.
type nameKind uint8

const (
	labelNames nameKind = iota
	typeNames
	keyNames
	nameKinds
)

// limitWords name the limit for each kind in errors.
var limitWords = [nameKinds]string{"labels", "relationship types", "property keys"}

// names is a persistent table that maps the names of one kind to ids and back. A new name gets the lowest unused id.
type names struct {
	end    uint64 // one above the highest id
	byID   table[string]
	byName btree.Tree[string, uint32]
	freed  *freedNames // nil while the table has only grown
	// longest is no less than the length of any name. It differs between nodes, and only paces drafts.
	longest int
}

// freedNames is what removed names leave. Each change makes a copy.
type freedNames struct {
	gaps   idSet    // the unused ids below end
	recent []string // the last one was freed last
}

func (n *names) ownFreed() *freedNames {
	if n.freed == nil {
		n.freed = &freedNames{}
	} else {
		n.freed = new(*n.freed)
	}
	return n.freed
}

func (n *names) hasGaps() bool { return n.end != btree.Len(&n.byName) }

func (n *names) has(id uint32) bool {
	return uint64(id) < n.end && !(n.hasGaps() && n.freed.gaps.has(uint64(id)))
}

// agree reports whether an id stands for the same name in a table and in a later version of it.
func (n *names) agree(later *names, id uint32) bool {
	return n.has(id) && (n.freed == later.freed || later.has(id) && n.name(id) == later.name(id))
}

func (n *names) id(name string) (uint32, bool) { return btree.Get(&n.byName, name) }

// name returns the name of an id, or "" if the id is unknown.
func (n *names) name(id uint32) string {
	if at := itemAt(&n.byID, uint64(id)); at != nil {
		return *at
	}
	return ""
}

// add interns a new name. The caller has checked the limit.
func (n *names) add(name string, token uint64) uint32 {
	id := n.end
	if n.hasGaps() {
		c := setCursor{set: &n.freed.gaps}
		id, _ = c.next()
		n.ownFreed().gaps.remove(id, token)
	}
	n.set(id, name, token)
	return uint32(id)
}

// set gives a new name an id that is unused and not among the gaps.
func (n *names) set(id uint64, name string, token uint64) {
	for ; n.end < id; n.end++ {
		n.ownFreed().gaps.add(n.end, token)
	}
	name = strings.Clone(name)
	n.end = max(n.end, id+1)
	n.longest = max(n.longest, len(name))
	*ownItem(&n.byID, id, token) = name
	btree.Set(&n.byName, name, uint32(id), token)
}

// remove removes a name to which nothing refers.
func (n *names) remove(id uint32, token uint64) {
	at := ownItem(&n.byID, uint64(id), token)
	gaps := &n.ownFreed().gaps
	btree.Remove(&n.byName, *at, token)
	*at = ""
	for gaps.add(uint64(id), token); n.end > 0 && gaps.has(n.end-1); n.end-- {
		gaps.remove(n.end-1, token)
	}
}

func (n *names) compact(token uint64) {
	compactTable(&n.byID, nil)
	if n.freed != nil {
		compactSpine(&n.freed.gaps.pages, token, false)
	}
}

// ids yields the ids that have names, in ascending order.
func (n *names) ids(yield func(uint64) bool) {
	for id := range n.end {
		if n.has(uint32(id)) && !yield(id) {
			return
		}
	}
}

// Label returns the id of a label in this version. It may be another one in a later version.
func (g *Graph) Label(name string) (Label, bool) {
	id, ok := g.names[labelNames].id(name)
	if !ok && g.reads != nil {
		g.reads.absentName(labelNames, name)
	}
	return Label(id), ok
}

// LabelName returns the name of a label, or "" for an unknown id.
func (g *Graph) LabelName(l Label) string { return g.names[labelNames].name(uint32(l)) }

// Type returns the id of a relationship type in this version. It may be another one in a later version.
func (g *Graph) Type(name string) (Type, bool) {
	id, ok := g.names[typeNames].id(name)
	if !ok && g.reads != nil {
		g.reads.absentName(typeNames, name)
	}
	return Type(id), ok
}

// TypeName returns the name of a relationship type, or "" for an unknown id.
func (g *Graph) TypeName(t Type) string { return g.names[typeNames].name(uint32(t)) }

// PropertyKey returns the id of a property key in this version. It may be another one in a later version.
func (g *Graph) PropertyKey(name string) (PropertyKey, bool) {
	id, ok := g.names[keyNames].id(name)
	if !ok && g.reads != nil {
		g.reads.absentName(keyNames, name)
	}
	return PropertyKey(id), ok
}

// PropertyKeyName returns the name of a property key, or "" for an unknown id.
func (g *Graph) PropertyKeyName(k PropertyKey) string { return g.names[keyNames].name(uint32(k)) }

// LabelNames returns the labels that are in use, sorted.
func (g *Graph) LabelNames() []string { return g.usedNames(labelNames) }

// TypeNames returns the relationship types that are in use, sorted.
func (g *Graph) TypeNames() []string { return g.usedNames(typeNames) }

// PropertyKeyNames returns the property keys that are in use, sorted.
func (g *Graph) PropertyKeyNames() []string { return g.usedNames(keyNames) }

func (g *Graph) usedNames(kind nameKind) (list []string) {
	if g.reads != nil {
		g.reads.listed[kind] = true
	}
	for name, used := range g.allNames(kind) {
		if used {
			list = append(list, name)
		}
	}
	return list
}

// Names yields the interned labels, relationship types and property keys, each sorted, and whether an entity uses them. Nothing
// that is read through them is recorded.
func (g *Graph) Names() (labels, types, keys iter.Seq2[string, bool]) {
	return g.allNames(labelNames), g.allNames(typeNames), g.allNames(keyNames)
}

func (g *Graph) allNames(kind nameKind) iter.Seq2[string, bool] {
	return func(yield func(string, bool) bool) {
		c := btree.From(&g.names[kind].byName, "")
		for name, id, ok := btree.Next(&c); ok && yield(name, g.usesName(kind, id)); {
			name, id, ok = btree.Next(&c)
		}
	}
}

// usesName reports whether any entity has a label, type or key.
func (g *Graph) usesName(kind nameKind, id uint32) bool {
	switch kind {
	case labelNames:
		return setCount(&g.labelSets, uint64(id)) > 0
	case typeNames:
		return setCount(&g.typeSets, uint64(id)) > 0
	}
	at := itemAt(&g.keyUses, uint64(id))
	return at != nil && *at > 0
}
