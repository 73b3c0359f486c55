package running

import (
	"cmp"
	"container/heap"
)

// eligible is a min-heap of the tenants that have queued queries and are below their own slot limit. It is ordered by
// the number of running queries, then by the age of the oldest queued query. Table.mu guards it.
type eligible []*tenant

// update inserts, repositions or removes a tenant after its running or queued queries have changed.
func (e *eligible) update(t *tenant, perTenant int) {
	switch belongs := len(t.waiting) > 0 && t.running < perTenant; {
	case belongs && t.position == 0:
		heap.Push(e, t)
	case belongs:
		heap.Fix(e, t.position-1)
	case t.position != 0:
		heap.Remove(e, t.position-1)
	}
}

// Len implements heap.Interface.
func (e eligible) Len() int { return len(e) }

// Less implements heap.Interface.
func (e eligible) Less(i, j int) bool {
	return cmp.Or(cmp.Compare(e[i].running, e[j].running), cmp.Compare(e[i].waiting[0].query.number, e[j].waiting[0].query.number)) < 0
}

// Swap implements heap.Interface.
func (e eligible) Swap(i, j int) {
	e[i], e[j] = e[j], e[i]
	e[i].position = i + 1
	e[j].position = j + 1
}

// Push implements heap.Interface.
func (e *eligible) Push(x any) {
	t := x.(*tenant)
	*e = append(*e, t)
	t.position = len(*e)
}

// Pop implements heap.Interface.
func (e *eligible) Pop() any {
	last := len(*e) - 1
	t := (*e)[last]
	(*e)[last], t.position = nil, 0
	*e = (*e)[:last]
	return t
}
