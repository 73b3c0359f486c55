package graph

import (
	"slices"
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

// names is a persistent table that maps the names of one kind to ids and back. Ids start at 0 and are never removed
// from a frozen version.
type names struct {
	count  uint64
	byID   table[string]
	byName btree.Tree[string, uint32]
}

func (n *names) id(name string) (uint32, bool) { return n.byName.Get(name) }

// name returns the name of an id, or "" if the id is unknown.
func (n *names) name(id uint32) string {
	if at := n.byID.at(uint64(id)); at != nil {
		return *at
	}
	return ""
}

// add interns a new name. The caller has checked the limit.
func (n *names) add(name string, token uint64) uint32 {
	id := uint32(n.count)
	name = strings.Clone(name)
	*ownItem(&n.byID, n.count, token) = name
	btree.Set(&n.byName, name, id, token)
	n.count++
	return id
}

// truncate removes the names from id count on. Nothing may refer to them.
func (n *names) truncate(count, token uint64) {
	for n.count > count {
		n.count--
		at := ownItem(&n.byID, n.count, token)
		btree.Remove(&n.byName, *at, token)
		*at = ""
	}
}

// live returns the names for which used returns true, sorted.
func (n *names) live(used func(id uint64) bool) []string {
	var list []string
	for id := range n.count {
		if used(id) {
			list = append(list, n.name(uint32(id)))
		}
	}
	slices.Sort(list)
	return list
}

// Label returns the id of a label that this database has ever used.
func (g *Graph) Label(name string) (Label, bool) {
	id, ok := g.names[labelNames].id(name)
	if !ok && g.reads != nil {
		g.reads.absentName(labelNames, name)
	}
	return Label(id), ok
}

// LabelName returns the name of a label, or "" for an unknown id.
func (g *Graph) LabelName(l Label) string { return g.names[labelNames].name(uint32(l)) }

// Type returns the id of a relationship type that this database has ever used.
func (g *Graph) Type(name string) (Type, bool) {
	id, ok := g.names[typeNames].id(name)
	if !ok && g.reads != nil {
		g.reads.absentName(typeNames, name)
	}
	return Type(id), ok
}

// TypeName returns the name of a relationship type, or "" for an unknown id.
func (g *Graph) TypeName(t Type) string { return g.names[typeNames].name(uint32(t)) }

// PropertyKey returns the id of a property key that this database has ever used.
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
func (g *Graph) LabelNames() []string {
	g.noteListing(labelNames)
	return g.names[labelNames].live(func(id uint64) bool { return setCount(&g.labelSets, id) > 0 })
}

// TypeNames returns the relationship types that are in use, sorted.
func (g *Graph) TypeNames() []string {
	g.noteListing(typeNames)
	return g.names[typeNames].live(func(id uint64) bool { return setCount(&g.typeSets, id) > 0 })
}

// PropertyKeyNames returns the property keys that are in use, sorted.
func (g *Graph) PropertyKeyNames() []string {
	g.noteListing(keyNames)
	return g.names[keyNames].live(g.usesKey)
}

// usesKey reports whether any entity has a property with the key.
func (g *Graph) usesKey(id uint64) bool {
	at := g.keyUses.at(id)
	return at != nil && *at > 0
}

func (g *Graph) noteListing(kind nameKind) {
	if g.reads != nil {
		g.reads.listed[kind] = true
	}
}
