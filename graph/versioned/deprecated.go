// Package versioned has the ordered map that versions of a database share, and estimates what objects take on the heap.
//
// Deprecated: these are details of package graph. They are documented in graph/internal/btree and graph/internal/heapsize.
package versioned

import (
	"cmp"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/internal/heapsize"
)

// LeafEntries is how many entries in a row share a leaf.
const LeafEntries = btree.LeafEntries

type (
	tree[K cmp.Ordered, V any]   = btree.Tree[K, V]
	cursor[K cmp.Ordered, V any] = btree.Cursor[K, V]
)

// Tree is a persistent ordered map. The zero tree is empty.
type Tree[K cmp.Ordered, V any] struct{ tree[K, V] }

// Set sets the value of key.
func (t *Tree[K, V]) Set(key K, v V, token uint64) { btree.Set(&t.tree, key, v, token) }

// SetBetween is Set for a key that the tree does not have. It returns what Around would have.
func (t *Tree[K, V]) SetBetween(key K, v V, token uint64) (before, after K) {
	return btree.SetBetween(&t.tree, key, v, token)
}

// Remove removes key and reports whether it was there.
func (t *Tree[K, V]) Remove(key K, token uint64) bool { return btree.Remove(&t.tree, key, token) }

// From returns a cursor before the first entry with at least key.
func (t *Tree[K, V]) From(key K) Cursor[K, V] { return Cursor[K, V]{t.tree.From(key)} }

// Below returns a cursor after the last entry below key, for iterating backwards.
func (t *Tree[K, V]) Below(key K) Cursor[K, V] { return Cursor[K, V]{t.tree.Below(key)} }

// Cursor iterates over a tree in either direction.
type Cursor[K cmp.Ordered, V any] struct{ cursor[K, V] }

// Tree returns the version that the cursor iterates over.
func (c *Cursor[K, V]) Tree() *Tree[K, V] { return &Tree[K, V]{*c.cursor.Tree()} }

// Builder makes a tree from entries in ascending order. It needs only its Token to be set.
type Builder[K cmp.Ordered, V any] btree.Builder[K, V]

// Add adds an entry whose key is above all earlier ones.
func (b *Builder[K, V]) Add(key K, v V) { (*btree.Builder[K, V])(b).Add(key, v) }

// Tree returns the tree. The builder must not be used afterwards.
func (b *Builder[K, V]) Tree() Tree[K, V] { return Tree[K, V]{(*btree.Builder[K, V])(b).Tree()} }

// SameSpan reports whether two trees have the same entries with keys in [from, to).
func SameSpan[K cmp.Ordered, V comparable](a, b *Tree[K, V], from, to K) bool {
	return btree.SameSpan(&a.tree, &b.tree, from, to)
}

// BytesOf returns the memory of the nodes of a tree with at least one entry.
func BytesOf[K cmp.Ordered, V any](entries uint64) uint64 { return btree.BytesOf[K, V](entries) }

// Allocated returns what the allocator uses for an object of n bytes.
func Allocated(n uint64) uint64 { return heapsize.Of(n) }

// AllocatedFor returns what the allocator uses for one object of a type.
func AllocatedFor[T any]() uint64 { return heapsize.For[T]() }
