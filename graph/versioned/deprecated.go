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

// Tree is a persistent ordered map. The zero tree is empty.
type Tree[K cmp.Ordered, V any] struct{ tree btree.Tree[K, V] }

// Len returns the number of entries.
func (t *Tree[K, V]) Len() uint64 { return btree.Len(&t.tree) }

// Bytes estimates the memory of the tree. keyBytes returns the size of what a key points to, and may be nil.
func (t *Tree[K, V]) Bytes(keyBytes func(K) uint64) uint64 { return btree.Bytes(&t.tree, keyBytes) }

// Get returns the value of key.
func (t *Tree[K, V]) Get(key K) (V, bool) { return btree.Get(&t.tree, key) }

// AtLeast returns the first entry with at least key.
func (t *Tree[K, V]) AtLeast(key K) (found K, v V, ok bool) { return btree.AtLeast(&t.tree, key) }

// Around returns the keys next to one that the tree does not have; the zero key where there is none.
func (t *Tree[K, V]) Around(key K) (before, after K) { return btree.Around(&t.tree, key) }

// After returns the first key above key.
func (t *Tree[K, V]) After(key K) (after K, ok bool) { return btree.After(&t.tree, key) }

// Before returns the last key below key.
func (t *Tree[K, V]) Before(key K) (before K, ok bool) { return btree.Before(&t.tree, key) }

// Set sets the value of key.
func (t *Tree[K, V]) Set(key K, v V, token uint64) { btree.Set(&t.tree, key, v, token) }

// SetBetween is Set for a key that the tree does not have. It returns what Around would have.
func (t *Tree[K, V]) SetBetween(key K, v V, token uint64) (before, after K) {
	return btree.SetBetween(&t.tree, key, v, token)
}

// Remove removes key and reports whether it was there.
func (t *Tree[K, V]) Remove(key K, token uint64) bool { return btree.Remove(&t.tree, key, token) }

// From returns a cursor before the first entry with at least key.
func (t *Tree[K, V]) From(key K) Cursor[K, V] { return Cursor[K, V]{btree.From(&t.tree, key)} }

// Below returns a cursor after the last entry below key, for iterating backwards.
func (t *Tree[K, V]) Below(key K) Cursor[K, V] { return Cursor[K, V]{btree.Below(&t.tree, key)} }

// Cursor iterates over a tree in either direction.
type Cursor[K cmp.Ordered, V any] struct{ cursor btree.Cursor[K, V] }

// Next returns the entry after the cursor and moves past it.
func (c *Cursor[K, V]) Next() (key K, v V, ok bool) { return btree.Next(&c.cursor) }

// Previous returns the entry before the cursor of Below, and moves past it.
func (c *Cursor[K, V]) Previous() (key K, v V, ok bool) { return btree.Previous(&c.cursor) }

// Peek returns the key that Next or Previous will return.
func (c *Cursor[K, V]) Peek() (key K, ok bool) { return btree.Peek(&c.cursor) }

// End moves the cursor to the end.
func (c *Cursor[K, V]) End() { btree.End(&c.cursor) }

// Tree returns the version that the cursor iterates over.
func (c *Cursor[K, V]) Tree() *Tree[K, V] { return &Tree[K, V]{*btree.TreeOf(&c.cursor)} }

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
