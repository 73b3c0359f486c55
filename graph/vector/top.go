package vector

import "cmp"

// top keeps the least items that it is given, up to a number, as a heap with the greatest one first.
type top[T cmp.Ordered] struct {
	items []T
	most  int
}

// full reports whether another item has to be less than the first one to be kept.
func (h *top[T]) full() bool { return len(h.items) >= h.most }

// add keeps an item if there is room or it is less than the first one.
func (h *top[T]) add(item T) {
	if h.full() {
		if item < h.items[0] {
			h.items[0] = item
			h.sink(0)
		}
		return
	}
	h.items = append(h.items, item)
	for i := len(h.items) - 1; i > 0; {
		parent := (i - 1) / 2
		if h.items[i] <= h.items[parent] {
			return
		}
		h.items[i], h.items[parent] = h.items[parent], h.items[i]
		i = parent
	}
}

// take removes the greatest item and returns it.
func (h *top[T]) take() T {
	first := h.items[0]
	last := len(h.items) - 1
	h.items[0] = h.items[last]
	h.items = h.items[:last]
	h.sink(0)
	return first
}

// order makes a heap of items that were put there in any order.
func (h *top[T]) order() {
	for i := len(h.items)/2 - 1; i >= 0; i-- {
		h.sink(i)
	}
}

func (h *top[T]) sink(i int) {
	items := h.items
	if i >= len(items) {
		return
	}
	item := items[i]
	for child := 2*i + 1; child < len(items); child = 2*i + 1 {
		right := 0 // set without a jump, which no processor could foresee
		if items[min(child+1, len(items)-1)] > items[child] {
			right = 1
		}
		child += right
		if items[child] <= item {
			break
		}
		items[i] = items[child]
		i = child
	}
	items[i] = item
}
