package btree

import "cmp"

// Builder makes a tree of full nodes from entries in ascending order, without searching. It needs only its Token to be set.
type Builder[K cmp.Ordered, V any] struct {
	Token  uint64
	leaves []*node[K, V]
	size   uint64
}

// LeafEntries is how many entries in a row share a leaf.
const LeafEntries = fan

// Add adds an entry whose key is above all earlier ones. The keys of one leaf may be parts of one string.
func (b *Builder[K, V]) Add(key K, v V) {
	if b.size%fan == 0 {
		b.leaves = append(b.leaves, &node[K, V]{token: b.Token, built: true})
	}
	leaf := b.leaves[len(b.leaves)-1]
	leaf.keys[leaf.n] = key
	leaf.values[leaf.n] = v
	leaf.n++
	b.size++
}

// Tree returns the tree. The builder must not be used afterwards.
func (b *Builder[K, V]) Tree() Tree[K, V] {
	level := b.leaves
	if len(level) == 0 {
		return Tree[K, V]{}
	}
	for len(level) > 1 {
		var above []*node[K, V]
		for i, kid := range level {
			if i%fan == 0 {
				above = append(above, &node[K, V]{token: b.Token, kids: new([fan]*node[K, V])})
			}
			parent := above[len(above)-1]
			parent.keys[parent.n] = kid.keys[0]
			parent.kids[parent.n] = kid
			cloneKey(&parent.keys[parent.n])
			parent.n++
		}
		level = above
	}
	return Tree[K, V]{level[0], b.size}
}
