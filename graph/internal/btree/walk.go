package btree

import "cmp"

// seek returns the position of the first entry with at least key (above key, if strict), or nil.
func seek[K cmp.Ordered, V any](t *Tree[K, V], key K, strict bool) (*node[K, V], int) {
	n := t.root
	if n == nil {
		return nil, 0
	}
	var after *node[K, V]
	for n.kids != nil {
		i := child(n, key)
		if i+1 < n.n {
			after = n.kids[i+1]
		}
		n = n.kids[i]
	}
	i := lower(n, key)
	if strict && i < n.n && n.keys[i] == key {
		i++
	}
	if i < n.n {
		return n, i
	}
	if after == nil {
		return nil, 0
	}
	for after.kids != nil {
		after = after.kids[0]
	}
	return after, 0
}

// seekBelow returns the position of the last entry below key, or nil.
func seekBelow[K cmp.Ordered, V any](t *Tree[K, V], key K) (*node[K, V], int) {
	n := t.root
	if n == nil {
		return nil, 0
	}
	var before *node[K, V]
	for n.kids != nil {
		i := child(n, key)
		if i > 0 {
			before = n.kids[i-1]
		}
		n = n.kids[i]
	}
	if i := lower(n, key); i > 0 {
		return n, i - 1
	}
	if before == nil {
		return nil, 0
	}
	for before.kids != nil {
		before = before.kids[before.n-1]
	}
	return before, before.n - 1
}

// Cursor iterates over a tree in either direction. It keeps only its leaf and looks up the next one when it reaches
// the end.
type Cursor[K cmp.Ordered, V any] struct {
	tree Tree[K, V]
	leaf *node[K, V]
	at   int
}

// From returns a cursor before the first entry with at least key.
func From[K cmp.Ordered, V any](t *Tree[K, V], key K) Cursor[K, V] {
	leaf, at := seek(t, key, false)
	return Cursor[K, V]{tree: *t, leaf: leaf, at: at}
}

// Below returns a cursor after the last entry below key, for iterating backwards.
func Below[K cmp.Ordered, V any](t *Tree[K, V], key K) Cursor[K, V] {
	leaf, at := seekBelow(t, key)
	return Cursor[K, V]{tree: *t, leaf: leaf, at: at}
}

// Next returns the entry after the cursor and moves past it.
func Next[K cmp.Ordered, V any](c *Cursor[K, V]) (key K, v V, ok bool) {
	if c.leaf == nil {
		return key, v, false
	}
	key, v = c.leaf.keys[c.at], c.leaf.values[c.at]
	c.at++
	if c.at >= c.leaf.n {
		c.leaf, c.at = seek(&c.tree, key, true)
	}
	return key, v, true
}

// Previous returns the entry before the cursor of Below, and moves past it.
func Previous[K cmp.Ordered, V any](c *Cursor[K, V]) (key K, v V, ok bool) {
	if c.leaf == nil {
		return key, v, false
	}
	key, v = c.leaf.keys[c.at], c.leaf.values[c.at]
	c.at--
	if c.at < 0 {
		c.leaf, c.at = seekBelow(&c.tree, key)
	}
	return key, v, true
}

// Peek returns the key that Next or Previous will return.
func Peek[K cmp.Ordered, V any](c *Cursor[K, V]) (key K, ok bool) {
	if c.leaf == nil {
		return key, false
	}
	return c.leaf.keys[c.at], true
}

// End moves the cursor to the end.
func End[K cmp.Ordered, V any](c *Cursor[K, V]) { c.leaf = nil }

// TreeOf returns the version that the cursor iterates over.
func TreeOf[K cmp.Ordered, V any](c *Cursor[K, V]) *Tree[K, V] { return &c.tree }

// AtLeast returns the first entry with at least key.
func AtLeast[K cmp.Ordered, V any](t *Tree[K, V], key K) (found K, v V, ok bool) {
	if n, i := seek(t, key, false); n != nil {
		return n.keys[i], n.values[i], true
	}
	return found, v, false
}

// Around returns the keys next to one that the tree does not have; the zero key where there is none.
func Around[K cmp.Ordered, V any](t *Tree[K, V], key K) (before, after K) {
	n, i := seek(t, key, false)
	if n != nil {
		after = n.keys[i]
		if i > 0 {
			return n.keys[i-1], after
		}
	}
	before, _ = Before(t, key)
	return before, after
}

// After returns the first key above key.
func After[K cmp.Ordered, V any](t *Tree[K, V], key K) (after K, ok bool) {
	if n, i := seek(t, key, true); n != nil {
		return n.keys[i], true
	}
	return after, false
}

// Before returns the last key below key.
func Before[K cmp.Ordered, V any](t *Tree[K, V], key K) (before K, ok bool) {
	if n, i := seekBelow(t, key); n != nil {
		return n.keys[i], true
	}
	return before, false
}

// SameSpan reports whether two trees have the same entries with keys in [from, to). It skips leaves that both share.
func SameSpan[K cmp.Ordered, V comparable](a, b *Tree[K, V], from, to K) bool {
	if a.root == b.root {
		return true
	}
	p := From(a, from)
	q := From(b, from)
	for {
		skipShared(&p, &q)
		k, v, more := Next(&p)
		l, w, others := Next(&q)
		more = more && k < to
		others = others && l < to
		switch {
		case more != others:
			return false
		case !more:
			return true
		case k != l || v != w:
			return false
		}
	}
}

// skipShared moves both cursors past leaves that they share, if they are at the same position.
func skipShared[K cmp.Ordered, V any](c *Cursor[K, V], other *Cursor[K, V]) {
	for c.leaf != nil && c.leaf == other.leaf && c.at == other.at {
		last := c.leaf.keys[c.leaf.n-1]
		c.leaf, c.at = seek(&c.tree, last, true)
		other.leaf, other.at = seek(&other.tree, last, true)
	}
}
