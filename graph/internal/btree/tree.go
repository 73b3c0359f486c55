package btree

import (
	"cmp"
	"strings"
)

// fan is the maximum number of entries or children of a node.
const (
	fan        = 32
	fewest     = fan * 5 / 8 // a node with fewer is merged with a neighbour if possible
	mostMerged = fan - 2     // the maximum size after a merge
)

// node is a leaf (kids is nil) or an inner node, whose keys are lower bounds of its children's keys.
type node[K cmp.Ordered, V any] struct {
	token  uint64
	n      int
	built  bool // some keys are from a Builder, and may share one piece of memory
	keys   [fan]K
	values [fan]V
	kids   *[fan]*node[K, V]
}

// Tree is a persistent ordered map. Writes copy the path to an entry, except for nodes that token owns. The zero tree
// is empty.
type Tree[K cmp.Ordered, V any] struct {
	root *node[K, V]
	size uint64
}

// lower returns the first position with a key of at least key.
func lower[K cmp.Ordered, V any](n *node[K, V], key K) int {
	low, high := 0, n.n
	for low < high {
		if mid := int(uint(low+high) >> 1); n.keys[mid] < key {
			low = mid + 1
		} else {
			high = mid
		}
	}
	return low
}

// child returns the position of the child that would contain key.
func child[K cmp.Ordered, V any](n *node[K, V], key K) int {
	i := lower(n, key)
	if i < n.n && n.keys[i] == key {
		return i
	}
	return max(i-1, 0)
}

// Len returns the number of entries.
func Len[K cmp.Ordered, V any](t *Tree[K, V]) uint64 { return t.size }

// Get returns the value of key.
func Get[K cmp.Ordered, V any](t *Tree[K, V], key K) (V, bool) {
	n := t.root
	if n != nil {
		for n.kids != nil {
			n = n.kids[child(n, key)]
		}
		if i := lower(n, key); i < n.n && n.keys[i] == key {
			return n.values[i], true
		}
	}
	var none V
	return none, false
}

// own returns the node itself, or a copy that token may write to.
func own[K cmp.Ordered, V any](n *node[K, V], token uint64) *node[K, V] {
	if n.token == token {
		return n
	}
	owned := *n
	owned.token = token
	if n.kids != nil {
		kids := *n.kids
		owned.kids = &kids
	}
	return &owned
}

// Set sets the value of key.
func Set[K cmp.Ordered, V any](t *Tree[K, V], key K, v V, token uint64) { set(t, key, v, token, nil) }

// SetBetween is Set for a key that the tree does not have. It returns what Around would have, mostly without a second search.
func SetBetween[K cmp.Ordered, V any](t *Tree[K, V], key K, v V, token uint64) (before, after K) {
	var near neighbours[K]
	set(t, key, v, token, &near)
	if !near.hasBefore {
		near.before, _ = Before(t, key)
	}
	if !near.hasAfter {
		near.after, _ = After(t, key)
	}
	return near.before, near.after
}

// neighbours are the keys next to a new one in its leaf. The end of the tree counts as the zero key.
type neighbours[K any] struct {
	before, after       K
	hasBefore, hasAfter bool
}

func set[K cmp.Ordered, V any](t *Tree[K, V], key K, v V, token uint64, near *neighbours[K]) {
	if t.root == nil {
		t.root = &node[K, V]{token: token}
	}
	t.root = own(t.root, token)
	right, added := insert(t.root, key, v, token, true, near)
	if added {
		t.size++
	}
	if right != nil {
		root := &node[K, V]{token: token, n: 2, kids: new([fan]*node[K, V])}
		root.keys[0], root.keys[1] = t.root.keys[0], right.keys[0]
		root.kids[0], root.kids[1] = t.root, right
		t.root = root
	}
}

// insert inserts an entry below an owned node. It returns the new right neighbour if the node was split. last says that
// the node is at the right edge of the tree, where a split leaves the left half full.
func insert[K cmp.Ordered, V any](n *node[K, V], key K, v V, token uint64, last bool, near *neighbours[K]) (right *node[K, V], added bool) {
	rising := last && n.n > 0 && n.keys[n.n-1] < key // as ids and times are, which then need no search
	if n.kids == nil {
		i := n.n
		if !rising {
			i = lower(n, key)
		}
		if i < n.n && n.keys[i] == key {
			n.values[i] = v
			return nil, false
		}
		if near != nil {
			near.hasBefore = i > 0
			if i > 0 {
				near.before = n.keys[i-1]
			}
			near.hasAfter = i < n.n || last
			if i < n.n {
				near.after = n.keys[i]
			}
		}
		return put(n, i, key, v, nil, token, last), true
	}
	i := n.n - 1
	if !rising {
		i = child(n, key)
		if key < n.keys[i] {
			n.keys[i] = key
		}
	}
	kid := own(n.kids[i], token)
	n.kids[i] = kid
	sibling, added := insert(kid, key, v, token, last && i == n.n-1, near)
	if sibling == nil {
		return nil, added
	}
	var none V
	return put(n, i+1, sibling.keys[0], none, sibling, token, last), added
}

// put inserts an entry at i, and splits the node if it is full.
func put[K cmp.Ordered, V any](n *node[K, V], i int, key K, v V, kid *node[K, V], token uint64, last bool) *node[K, V] {
	if n.n < fan {
		shift(n, i, key, v, kid)
		return nil
	}
	at := fan / 2
	if last && i == fan {
		at = fan
	}
	right := split(n, at, token)
	if i > at || at == fan {
		shift(right, i-at, key, v, kid)
	} else {
		shift(n, i, key, v, kid)
	}
	return right
}

func shift[K cmp.Ordered, V any](n *node[K, V], i int, key K, v V, kid *node[K, V]) {
	copy(n.keys[i+1:n.n+1], n.keys[i:n.n])
	n.keys[i] = key
	if n.kids == nil {
		copy(n.values[i+1:n.n+1], n.values[i:n.n])
		n.values[i] = v
	} else {
		copy(n.kids[i+1:n.n+1], n.kids[i:n.n])
		n.kids[i] = kid
	}
	n.n++
}

// split moves everything from at on to a new right neighbour.
func split[K cmp.Ordered, V any](n *node[K, V], at int, token uint64) *node[K, V] {
	right := &node[K, V]{token: token}
	detach(n)
	if n.kids != nil {
		right.kids = new([fan]*node[K, V])
	}
	move(n, at, right)
	return right
}

// move appends everything from at on to another node.
func move[K cmp.Ordered, V any](n *node[K, V], at int, to *node[K, V]) {
	copy(to.keys[to.n:], n.keys[at:n.n])
	clear(n.keys[at:n.n])
	if n.kids == nil {
		copy(to.values[to.n:], n.values[at:n.n])
		clear(n.values[at:n.n])
	} else {
		copy(to.kids[to.n:], n.kids[at:n.n])
		clear(n.kids[at:n.n])
	}
	to.n += n.n - at
	n.n = at
}

// Remove removes key and reports whether it was there.
func Remove[K cmp.Ordered, V any](t *Tree[K, V], key K, token uint64) bool {
	if _, found := Get(t, key); !found {
		return false
	}
	t.root = own(t.root, token)
	remove(t.root, key, token)
	t.size--
	for t.root.kids != nil && t.root.n == 1 {
		t.root = t.root.kids[0]
	}
	if t.root.n == 0 {
		t.root = nil
	}
	return true
}

// remove removes an existing key from below an owned node.
func remove[K cmp.Ordered, V any](n *node[K, V], key K, token uint64) {
	if n.kids == nil {
		drop(n, lower(n, key))
		detach(n)
		return
	}
	i := child(n, key)
	kid := own(n.kids[i], token)
	n.kids[i] = kid
	remove(kid, key, token)
	switch {
	case kid.n == 0:
		drop(n, i)
	case kid.n < fewest && i+1 < n.n && kid.n+n.kids[i+1].n <= mostMerged:
		merge(n, i, token)
	case kid.n < fewest && i > 0 && kid.n+n.kids[i-1].n <= mostMerged:
		merge(n, i-1, token)
	}
}

// detach gives each key of an owned leaf its own memory, so that the last one does not keep that of all.
func detach[K cmp.Ordered, V any](n *node[K, V]) {
	for i := 0; n.built && i < n.n; i++ {
		cloneKey(&n.keys[i])
	}
	n.built = false
}

func cloneKey(key any) {
	if s, ok := key.(*string); ok {
		*s = strings.Clone(*s)
	}
}

// merge moves child i+1 into child i.
func merge[K cmp.Ordered, V any](n *node[K, V], i int, token uint64) {
	left := own(n.kids[i], token)
	right := own(n.kids[i+1], token)
	n.kids[i] = left
	if right.kids != nil {
		right.keys[0] = n.keys[i+1]
	}
	detach(left)
	detach(right)
	move(right, 0, left)
	drop(n, i+1)
}

func drop[K cmp.Ordered, V any](n *node[K, V], i int) {
	var key K
	copy(n.keys[i:n.n], n.keys[i+1:n.n])
	n.keys[n.n-1] = key
	if n.kids == nil {
		var v V
		copy(n.values[i:n.n], n.values[i+1:n.n])
		n.values[n.n-1] = v
	} else {
		copy(n.kids[i:n.n], n.kids[i+1:n.n])
		n.kids[n.n-1] = nil
	}
	n.n--
}
