package algorithm

import "math/bits"

// heapCost is the work of one operation on a heap, in units.
func heapCost(size int) int { return 2*bits.Len(uint(size)) + 1 }

// heap is a binary heap whose root is the element that sorts last. The caller provides the capacity.
type heap[T any] struct {
	items  []T
	before func(a, b T) bool
}

func (h *heap[T]) push(item T) {
	h.items = append(h.items, item)
	i := len(h.items) - 1
	for ; i > 0 && h.before(h.items[(i-1)/2], item); i = (i - 1) / 2 {
		h.items[i] = h.items[(i-1)/2]
	}
	h.items[i] = item
}

// pop moves the root to the place just beyond the shortened heap, and returns it.
func (h *heap[T]) pop() T {
	last := len(h.items) - 1
	root, item := h.items[0], h.items[last]
	h.items[last] = root
	if h.items = h.items[:last]; last > 0 {
		h.sink(0, item)
	}
	return root
}

// sink replaces the element at i, and restores the order below it.
func (h *heap[T]) sink(i int, item T) {
	for child := 2*i + 1; child < len(h.items); child = 2*i + 1 {
		if child+1 < len(h.items) && h.before(h.items[child], h.items[child+1]) {
			child++
		}
		if !h.before(item, h.items[child]) {
			break
		}
		h.items[i], i = h.items[child], child
	}
	h.items[i] = item
}

// offer keeps the limit elements that sort first.
func (h *heap[T]) offer(item T, limit int) {
	if len(h.items) < limit {
		h.push(item)
	} else if limit > 0 && h.before(item, h.items[0]) {
		h.sink(0, item)
	}
}

// drain empties the heap, and returns its elements in order, in the same array.
func (h *heap[T]) drain(m *meter) []T {
	sorted := h.items
	for len(h.items) > 0 && !m.spend(heapCost(len(h.items))) {
		h.pop()
	}
	return sorted
}

// sortAll is a heapsort: unlike the sorts of the standard library it can be interrupted, and it needs no memory.
func sortAll[T any](m *meter, items []T, before func(a, b T) bool) {
	h := heap[T]{items, before}
	for i := len(items)/2 - 1; i >= 0 && !m.spend(heapCost(len(items))); i-- {
		h.sink(i, items[i])
	}
	h.drain(m)
}

// nodeQueue is a 4-ary min-heap of nodes whose keys can be lowered. Equal keys leave in the order of their nodes.
type nodeQueue struct {
	entries []queueEntry
	// position is 1 + a node's index in entries, or 0 if it is not queued.
	position []uint32
}

type queueEntry struct {
	key  float64
	node uint32
}

const nodeQueueBytes = 16 + 4 // for each node

func (a queueEntry) before(b queueEntry) bool {
	return a.key < b.key || a.key == b.key && a.node < b.node
}

func newNodeQueue(nodes int) nodeQueue {
	return nodeQueue{make([]queueEntry, 0, nodes), make([]uint32, nodes)}
}

// lower adds a node, or gives it a key that is not higher than its present one.
func (q *nodeQueue) lower(node uint32, key float64) {
	entry, i := queueEntry{key, node}, int(q.position[node])-1
	if i < 0 {
		i = len(q.entries)
		q.entries = append(q.entries, entry)
	}
	for ; i > 0 && entry.before(q.entries[(i-1)/4]); i = (i - 1) / 4 {
		q.put(i, q.entries[(i-1)/4])
	}
	q.put(i, entry)
}

func (q *nodeQueue) pop() uint32 {
	size := len(q.entries) - 1
	root, entry := q.entries[0].node, q.entries[size]
	i := 0
	for first := 1; first < size; first = 4*i + 1 {
		least := first
		for child := first + 1; child < min(first+4, size); child++ {
			if q.entries[child].before(q.entries[least]) {
				least = child
			}
		}
		if !q.entries[least].before(entry) {
			break
		}
		q.put(i, q.entries[least])
		i = least
	}
	q.put(i, entry)
	q.entries, q.position[root] = q.entries[:size], 0
	return root
}

func (q *nodeQueue) put(i int, entry queueEntry) {
	q.entries[i], q.position[entry.node] = entry, uint32(i+1)
}
