package algorithm

import "math/bits"

// heapCost is the work of one operation on a heap, in units.
func heapCost(size int) int { return 2*bits.Len(uint(size)) + 1 }

// Heap is a binary heap whose root is the element that sorts last. The caller provides the capacity.
type Heap[T any] struct {
	Items  []T
	Before func(a, b T) bool
}

// Push adds an element.
func (h *Heap[T]) Push(item T) {
	h.Items = append(h.Items, item)
	i := len(h.Items) - 1
	for ; i > 0 && h.Before(h.Items[(i-1)/2], item); i = (i - 1) / 2 {
		h.Items[i] = h.Items[(i-1)/2]
	}
	h.Items[i] = item
}

// Pop moves the root to the place just beyond the shortened heap, and returns it.
func (h *Heap[T]) Pop() T {
	last := len(h.Items) - 1
	root, item := h.Items[0], h.Items[last]
	h.Items[last] = root
	h.Items = h.Items[:last]
	if last > 0 {
		h.sink(0, item)
	}
	return root
}

// sink replaces the element at i, and restores the order below it.
func (h *Heap[T]) sink(i int, item T) {
	for child := 2*i + 1; child < len(h.Items); child = 2*i + 1 {
		if child+1 < len(h.Items) && h.Before(h.Items[child], h.Items[child+1]) {
			child++
		}
		if !h.Before(item, h.Items[child]) {
			break
		}
		h.Items[i] = h.Items[child]
		i = child
	}
	h.Items[i] = item
}

// offer keeps the limit elements that sort first.
func (h *Heap[T]) offer(item T, limit int) {
	if len(h.Items) < limit {
		h.Push(item)
	} else if limit > 0 && h.Before(item, h.Items[0]) {
		h.sink(0, item)
	}
}

// drain empties the heap, and returns its elements in order, in the same array.
func (h *Heap[T]) drain(m *meter) []T {
	sorted := h.Items
	for len(h.Items) > 0 && !m.spend(heapCost(len(h.Items))) {
		h.Pop()
	}
	return sorted
}

// sortAll is a heapsort: unlike the sorts of the standard library it can be interrupted, and it needs no memory.
func sortAll[T any](m *meter, items []T, before func(a, b T) bool) {
	h := Heap[T]{items, before}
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
	entry := queueEntry{key, node}
	i := int(q.position[node]) - 1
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
	q.entries = q.entries[:size]
	q.position[root] = 0
	return root
}

func (q *nodeQueue) put(i int, entry queueEntry) {
	q.entries[i], q.position[entry.node] = entry, uint32(i+1)
}
