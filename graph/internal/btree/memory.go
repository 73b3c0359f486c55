package btree

import (
	"cmp"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// fill is the assumed number of entries in a node: appending fills nodes, random inserts fill about two thirds.
const fill = fan * 3 / 4

// Bytes estimates the memory of the tree from the number of its entries. keyBytes returns the size of what a key points
// to; it is called only for the keys of the root, as a sample, and may be nil.
func Bytes[K cmp.Ordered, V any](t *Tree[K, V], keyBytes func(K) uint64) uint64 {
	if t.root == nil {
		return 0
	}
	total := BytesOf[K, V](t.size)
	if keyBytes == nil || t.root.n == 0 {
		return total
	}
	sample := uint64(0)
	for _, k := range t.root.keys[:t.root.n] {
		sample += keyBytes(k)
	}
	return total + t.size*sample/uint64(t.root.n)
}

// BytesOf returns the memory of the nodes of a tree with at least one entry.
func BytesOf[K cmp.Ordered, V any](entries uint64) uint64 {
	leaf := inmemory.HeapSizeFor[node[K, V]]()
	leaves := (entries + fill - 1) / fill
	inner := (leaves - 1 + fill - 1) / fill
	return leaves*leaf + inner*(leaf+inmemory.HeapSizeFor[[fan]*node[K, V]]())
}
