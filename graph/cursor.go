package graph

import (
	"encoding/binary"
	"math/bits"
	"strings"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// idCursor iterates over ids: those of all entities, of a set, or of a part of an index.
type idCursor struct {
	nodes         *spine[nodePage]
	relationships *spine[relationshipPage]
	pending       *idSet // the nodes to leave out
	page          *entityPage
	after         uint64 // the block at which to continue
	live          uint32 // the slots of page that are left
	set           setCursor
	entries       *entryCursor
}

func (c *idCursor) next() (uint64, bool) {
	switch {
	case c.entries != nil:
		return c.entries.next()
	case c.set.set != nil:
		return c.set.next()
	}
	for c.live == 0 {
		if !c.nextPage() {
			return 0, false
		}
	}
	bit := uint64(bits.TrailingZeros32(c.live))
	c.live &= c.live - 1
	return c.page.id(bit), true
}

func (c *idCursor) nextPage() bool {
	from := c.after << pageBits
	c.page = nil
	if c.nodes != nil {
		if p, after := pageFrom(c.nodes, c.after); p != nil {
			c.page = &p.entityPage
			c.after = after
		}
	} else if c.relationships != nil {
		if p, after := pageFrom(c.relationships, c.after); p != nil {
			c.page = &p.entityPage
			c.after = after
		}
	}
	if c.page == nil {
		c.nodes = nil
		c.relationships = nil
		return false
	}
	// The page has ids that were visited if the draft was compacted since the previous one.
	for c.live = c.page.live; c.live != 0 && c.page.id(uint64(bits.TrailingZeros32(c.live))) < from; {
		c.live &= c.live - 1
	}
	for rest := c.live; c.pending != nil && rest != 0; rest &= rest - 1 {
		if slot := bits.TrailingZeros32(rest); c.pending.has(c.page.id(uint64(slot))) {
			c.live &^= 1 << slot
		}
	}
	return true
}

// NodeCursor iterates over nodes, in the order of their ids unless it comes from an index range. It is a plain value
// for one goroutine. The zero cursor is empty.
type NodeCursor struct{ ids idCursor }

// Next returns the next node.
func (c *NodeCursor) Next() (NodeID, bool) {
	id, ok := c.ids.next()
	return NodeID(id), ok
}

// RelationshipCursor iterates over relationships as NodeCursor does over nodes.
type RelationshipCursor struct{ ids idCursor }

// Next returns the next relationship.
func (c *RelationshipCursor) Next() (RelationshipID, bool) {
	id, ok := c.ids.next()
	return RelationshipID(id), ok
}

// Nodes returns a cursor over all nodes.
func (g *Graph) Nodes() NodeCursor {
	if g.reads != nil {
		g.reads.allNodes = true
	}
	return NodeCursor{idCursor{nodes: &g.nodes, pending: g.pending}}
}

// NodesWithLabel returns a cursor over the nodes with a label.
func (g *Graph) NodesWithLabel(l Label) NodeCursor {
	if g.reads != nil {
		g.reads.scan(g, labelNames, uint32(l))
	}
	return NodeCursor{idCursor{set: setCursor{set: itemAt(&g.labelSets, uint64(l))}}}
}

// Relationships returns a cursor over all relationships.
func (g *Graph) Relationships() RelationshipCursor {
	if g.reads != nil {
		g.reads.allRelationships = true
	}
	return RelationshipCursor{idCursor{relationships: &g.relationships}}
}

// RelationshipsOfType returns a cursor over the relationships of a type.
func (g *Graph) RelationshipsOfType(t Type) RelationshipCursor {
	if g.reads != nil {
		g.reads.scan(g, typeNames, uint32(t))
	}
	return RelationshipCursor{idCursor{set: setCursor{set: itemAt(&g.typeSets, uint64(t))}}}
}

// entryCursor iterates over the entries of an index whose keys are in [from, to), or begin with prefix.
type entryCursor struct {
	walk       btree.Cursor[string, struct{}]
	prefix     string // if not empty, ends the walk
	from, to   string
	descending bool
	// equal iterates upwards over the entries with the values in group. A descending cursor visits group after group.
	equal btree.Cursor[string, struct{}]
	group string
}

func (c *entryCursor) next() (uint64, bool) {
	if c.descending {
		return c.previous()
	}
	key, _, ok := btree.Next(&c.walk)
	ok = ok && (c.prefix == "" || strings.HasPrefix(key, c.prefix)) && (c.to == "" || key < c.to)
	if !ok {
		btree.End(&c.walk)
		return 0, false
	}
	return entryID(key), true
}

// previous goes backwards by values, but upwards by id among entities with equal values.
func (c *entryCursor) previous() (uint64, bool) {
	if c.group != "" {
		if key, _, ok := btree.Next(&c.equal); ok && entryValues(key) == c.group {
			return entryID(key), true
		}
		c.walk = btree.Below(btree.TreeOf(&c.walk), c.group)
		c.group = ""
	}
	key, _, ok := btree.Previous(&c.walk)
	if !ok || key < c.from {
		btree.End(&c.walk)
		return 0, false
	}
	values := entryValues(key)
	if next, ok := btree.Peek(&c.walk); !ok || entryValues(next) != values {
		return entryID(key), true // the only entry with these values
	}
	c.group, c.equal = values, btree.From(btree.TreeOf(&c.walk), values)
	key, _, _ = btree.Next(&c.equal)
	return entryID(key), true
}

// entryValues returns the values of an index entry: its key without the id.
func entryValues(key string) string { return key[:len(key)-8] }

// entryID returns the id of an index entry: the last eight bytes of its key.
func entryID(key string) uint64 {
	var raw [8]byte
	copy(raw[:], key[len(key)-8:])
	return binary.BigEndian.Uint64(raw[:])
}
