package graph

import (
	"bytes"
	"fmt"
	"math"
	"slices"
)

// Difference compares everything in the set in current with base, the version on which the draft began, and names the first
// thing that differs, without values; "" if nothing does. current must be a later version. Pages that both share are skipped,
// so the cost depends on what was read where something was written. It may name something although nothing that was read has
// changed, if the set has names that base did not know or too many spans, but never nothing if something has.
//
// pause is called regularly, unless it is nil. Its error ends the comparison.
func (r *ReadSet) Difference(base, current *Graph, pause func() error) (string, error) {
	if about, err := r.SealedDifference(base, current, pause); about != "" || err != nil {
		return about, err
	}
	return r.RecentDifference(base, current, pause)
}

// RecentDifference is Difference for what was read since Seal.
func (r *ReadSet) RecentDifference(base, current *Graph, pause func() error) (string, error) {
	if base.meta.Stamp == current.meta.Stamp {
		return "", nil
	}
	if r.everything {
		return "the database (the transaction read too much to track the details)", nil
	}
	c := &comparison{pacer: pacer{pause: pause}, base: base, current: current, recorded: r.names}
	same := c.definitions(&r.schema) && c.figures(r) && c.names(r) && c.entities(r) && c.members(r) && c.searched(&r.searchReads) && c.merged(r.merges)
	if same || c.err != nil {
		return "", c.err
	}
	return c.difference, nil
}

// comparison compares two versions of a database. The first is an ancestor of the second. A name that was freed in between
// may have another id in the second, and its id another name.
type comparison struct {
	pacer
	base, current *Graph
	recorded      *[nameKinds]names // what the ids of the read set stand for
	patterns      *patterns         // while the searches of MERGE are compared
	difference    string            // the first that was found
}

// differs notes a difference. It returns false, as the comparison that found it does.
func (c *comparison) differs(format string, args ...any) bool {
	c.difference = fmt.Sprintf(format, args...)
	return false
}

// text returns a name as queries write it.
func (c *comparison) text(kind nameKind, name nameRef) string {
	return "`" + c.spelling(kind, name) + "`"
}

func (c *comparison) spelling(kind nameKind, name nameRef) string {
	if name.name == "" {
		return c.recorded[kind].name(name.id)
	}
	return name.name
}

// unknownName is an id that no name can have.
const unknownName = math.MaxUint32

// resolve returns a name's ids in both versions, unknownName if there is none.
func (c *comparison) resolve(kind nameKind, name nameRef) (inBase, inCurrent uint32) {
	in := func(g *Graph) uint32 {
		if id, ok := g.names[kind].id(c.spelling(kind, name)); ok {
			return id
		}
		return unknownName
	}
	return in(c.base), in(c.current)
}

// sameLabels compares the labels in two records of a node.
func (c *comparison) sameLabels(a, b []byte) bool {
	was := scanLabels(a)
	is := scanLabels(b)
	same := was.left == is.left && (a == nil) == (b == nil)
	for l, ok := was.next(); ok && same; l, ok = was.next() {
		other, _ := is.next()
		same = c.base.LabelName(l) == c.current.LabelName(other)
	}
	return same
}

// sameProperties compares two encoded maps.
func (c *comparison) sameProperties(a, b []byte) bool {
	was := scanProperties(a)
	is := scanProperties(b)
	same := was.left == is.left && (len(a) == 0) == (len(b) == 0)
	for p, ok := was.next(); ok && same; p, ok = was.next() {
		q, _ := is.next()
		same = bytes.Equal(p.value, q.value) && c.base.PropertyKeyName(p.key) == c.current.PropertyKeyName(q.key)
	}
	return same
}

// figures compares totals, and ids that no entity had.
func (c *comparison) figures(r *ReadSet) bool {
	a, b := &c.base.meta, &c.current.meta
	switch {
	case r.totals && (a.Nodes != b.Nodes || a.Relationships != b.Relationships):
		return c.differs("the number of nodes or relationships")
	case r.beyond[ofNodes] < b.NextNode || r.beyond[ofRelationships] < b.NextRelationship:
		return c.differs("a node or relationship that did not exist")
	}
	return true
}

// names compares names that were not found, and lists of names.
func (c *comparison) names(r *ReadSet) bool {
	for kind := range nameKinds {
		same := r.absent[kind].each(func(name nameRef) bool {
			_, id := c.resolve(kind, name)
			return id == unknownName || !c.current.usesName(kind, id) || c.differs("the %s %s, which did not exist", kindWords[kind], c.text(kind, name))
		})
		switch {
		case !same:
			return false
		case r.listed[kind] && !slices.Equal(c.base.usedNames(kind), c.current.usedNames(kind)):
			return c.differs("the set of names for a %s", kindWords[kind])
		}
	}
	return true
}

// kindWords are the kinds of names in messages.
var kindWords = [nameKinds]string{labelNames: "label", typeNames: "relationship type", keyNames: "property"}

func (c *comparison) entities(r *ReadSet) bool {
	same := c.eachNode("node %d", &r.nodes.existence, func(a, b []byte) bool { return (a == nil) == (b == nil) }) &&
		c.eachNode("the labels of node %d", &r.labels, c.sameLabels) &&
		c.eachNode("the properties of node %d", &r.nodes.properties, func(a, b []byte) bool { return c.sameProperties(nodeProperties(a), nodeProperties(b)) }) &&
		r.nodes.keys.each(func(name nameRef, ids *idReads) bool {
			property := c.property(name)
			return c.eachNode("the property "+c.text(keyNames, name)+" of node %d", ids, func(a, b []byte) bool { return property(nodeProperties(a), nodeProperties(b)) })
		})
	return same && c.eachRelationship("relationship %d", &r.relationships.existence, func(id RelationshipID) bool {
		a, inBase := c.base.relationshipAt(id)
		b, inCurrent := c.current.relationshipAt(id)
		return a == b && inBase == inCurrent
	}) && c.eachRelationship("the properties of relationship %d", &r.relationships.properties, func(id RelationshipID) bool {
		return c.sameProperties(c.base.relationshipProperties(id), c.current.relationshipProperties(id))
	}) && r.relationships.keys.each(func(name nameRef, ids *idReads) bool {
		property := c.property(name)
		return c.eachRelationship("the property "+c.text(keyNames, name)+" of relationship %d", ids, func(id RelationshipID) bool {
			return property(c.base.relationshipProperties(id), c.current.relationshipProperties(id))
		})
	})
}

// property returns a function that compares one property in two encoded maps.
func (c *comparison) property(name nameRef) func(a, b []byte) bool {
	inBase, inCurrent := c.resolve(keyNames, name)
	return func(a, b []byte) bool {
		return bytes.Equal(findProperty(a, PropertyKey(inBase)), findProperty(b, PropertyKey(inCurrent)))
	}
}

// eachNode compares the records of nodes, except those on a page that both versions share. what names a part of a node.
func (c *comparison) eachNode(what string, ids *idReads, same func(a, b []byte) bool) bool {
	return c.eachRead(ids, func(page uint64) bool { return pageAt(&c.base.nodes, page) == pageAt(&c.current.nodes, page) },
		func(id uint64) bool {
			a := c.base.nodeRecord(NodeID(id))
			b := c.current.nodeRecord(NodeID(id))
			return c.step(len(a)+len(b)) && (same(a, b) || c.differs(what, id))
		})
}

func (c *comparison) eachRelationship(what string, ids *idReads, same func(id RelationshipID) bool) bool {
	return c.eachRead(ids, func(page uint64) bool {
		return pageAt(&c.base.relationships, page) == pageAt(&c.current.relationships, page)
	},
		func(id uint64) bool {
			return c.stepEntity(c.base, RelationshipEntity, id) && c.stepEntity(c.current, RelationshipEntity, id) &&
				(same(RelationshipID(id)) || c.differs(what, id))
		})
}

// searched compares what searches could have found.
func (c *comparison) searched(r *searchReads) bool {
	return c.expansions(r) && c.paired(r) && c.scanned(r, labelNames) && c.scanned(r, typeNames) && c.looked(r) && c.spans(r)
}

// expansions compares the relationships of nodes.
func (c *comparison) expansions(r *searchReads) bool {
	for _, d := range []Direction{Outgoing, Incoming} {
		all := c.eachExpansion(&r.expanded[d], d, unknownName, unknownName)
		if !all || !r.expandedTypes[d].each(func(name nameRef, ids *idReads) bool {
			inBase, inCurrent := c.resolve(typeNames, name)
			if inBase == unknownName && inCurrent == unknownName {
				return true
			}
			return c.eachExpansion(ids, d, inBase, inCurrent)
		}) {
			return false
		}
	}
	return true
}

// eachExpansion compares one direction of nodes' relationships. If both ids are unknownName, all types are compared.
func (c *comparison) eachExpansion(ids *idReads, d Direction, inBase, inCurrent uint32) bool {
	return c.eachRead(ids, func(page uint64) bool { return pageAt(&c.base.edges, page) == pageAt(&c.current.edges, page) },
		func(id uint64) bool {
			a := c.base.adjacencyOf(NodeID(id))
			b := c.current.adjacencyOf(NodeID(id))
			if same := a.same(b); same || !c.stepEdges(b, d) {
				return same && c.step(0)
			}
			return sameExpansion(a, b, d, inBase, inCurrent) || c.gainedOnlyIgnored(a, b, d, inBase, inCurrent) ||
				c.differs("the relationships of node %d", id)
		})
}

// stepEdges is step for the relationships of a node in one direction. Most leaves of a hub are shared, and need no comparing.
func (c *comparison) stepEdges(a adjacency, d Direction) bool { return c.step(int(a.total(d))) }

func sameExpansion(a, b adjacency, d Direction, inBase, inCurrent uint32) bool {
	switch {
	case inBase != inCurrent: // no relationship of the type is in both
		return a.count(d, typeList(inBase))+b.count(d, typeList(inCurrent)) == 0
	case inCurrent == unknownName:
		return sameEdges(a, b, d, nil)
	}
	return sameEdges(a, b, d, []Type{Type(inCurrent)})
}

// members compares scans of all entities, and counts.
func (c *comparison) members(r *ReadSet) bool {
	if r.allNodes && !eachUnsharedNode(c.base, c.current, func(id NodeID) bool { return c.step(0) && c.base.hasNode(id) == c.current.hasNode(id) }) {
		return c.differs("the set of all nodes")
	}
	if r.allRelationships && !eachUnsharedRelationship(c.base, c.current,
		func(id RelationshipID) bool {
			return c.step(0) && c.base.hasRelationship(id) == c.current.hasRelationship(id)
		}) {
		return c.differs("the set of all relationships")
	}
	return c.counted(r, labelNames) && c.counted(r, typeNames)
}

// memberWords name the entities of a label or type in messages.
var memberWords = [...]string{labelNames: "nodes with the label", typeNames: "relationships of the type"}

// sets returns the entities of a label or type in both versions; nil for none.
func (c *comparison) sets(kind nameKind, name nameRef) (inBase, inCurrent *idSet) {
	was, is := c.resolve(kind, name)
	return itemAt(c.base.Schema().covered(EntityKind(kind)), uint64(was)), itemAt(c.current.Schema().covered(EntityKind(kind)), uint64(is))
}

func (c *comparison) scanned(r *searchReads, kind nameKind) bool {
	return r.scans[kind].each(func(name nameRef) bool {
		a, b := c.sets(kind, name)
		return c.sameSet(a, b) || c.setGainedOnlyIgnored(EntityKind(kind), a, b) || c.differs("the set of %s %s", memberWords[kind], c.text(kind, name))
	})
}

func (c *comparison) counted(r *ReadSet, kind nameKind) bool {
	return r.counts[kind].each(func(name nameRef) bool {
		a, b := c.sets(kind, name)
		return orEmpty(a).count == orEmpty(b).count || c.differs("the number of %s %s", memberWords[kind], c.text(kind, name))
	})
}

func (g Schema) indexOf(id uint64) *Index {
	if i := g.schema.position(id); i >= 0 {
		return g.schema.at(i)
	}
	return nil
}
