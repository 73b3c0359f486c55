package graph

import (
	"math/bits"

	"github.com/hivellm/nexus/graph/value"
)

// NodeReader reads properties of the nodes of one frozen version. It remembers the last page and record, so reading
// several properties of a node, or nodes in the order of their ids, is fast. It is for one goroutine and keeps the
// version in memory.
type NodeReader struct {
	graph      *Graph
	page       *nodePage
	slot       uint64 // of node id in page
	id         NodeID
	properties []byte // of node id; nil if it does not exist
}

// NewNodeReader returns a reader for a version that no draft is writing, so not for one from Peek.
func NewNodeReader(g *Graph) NodeReader {
	return NodeReader{graph: g, id: noNode}
}

// noNode is not a valid id.
const noNode = ^NodeID(0)

// Property returns the same as the version's NodeProperty.
func (r *NodeReader) Property(id NodeID, key PropertyKey) value.Value {
	if r.graph.reads != nil {
		r.graph.reads.nodeProperty(r.graph, id, key)
	}
	if r.id != id {
		r.move(id)
	}
	if len(r.properties) > maxInline {
		return decodeFound(r.page.records.largeAt(r.slot).find(key))
	}
	return decodeProperty(findProperty(r.properties, key))
}

func (r *NodeReader) move(id NodeID) {
	r.id, r.properties = id, nil
	if !r.findOnPage(uint64(id)) {
		if r.page = pageAt(&r.graph.nodes, uint64(id)>>pageBits); r.page == nil {
			return
		}
		r.slot = r.page.slot(uint64(id))
	}
	if r.page.uses(r.slot) {
		r.properties = nodeProperties(r.page.records.at(r.slot))
	}
}

// findOnPage moves to the slot of an id, if that is on the current page and takes no search.
func (r *NodeReader) findOnPage(id uint64) bool {
	p := r.page
	if p == nil {
		return false
	}
	if p.dense() {
		r.slot = id - p.first
		return r.slot < pageSize
	}
	r.slot += 1 + uint64(bits.TrailingZeros32(p.live>>r.slot>>1))
	return p.uses(r.slot) && p.id(r.slot) == id
}
