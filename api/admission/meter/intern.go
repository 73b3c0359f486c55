package meter

// maxInterned is the maximum number of distinct values in an intern table. Few are needed, because most tenants have
// the limits of a standard plan.
const maxInterned = 1024

// interned lets tenants share one copy of equal immutable values, so that requests find them in the CPU cache. It is
// not safe for concurrent use.
type interned[T comparable] map[T]*T

func (all *interned[T]) of(value T) *T {
	if shared := (*all)[value]; shared != nil {
		return shared
	}
	if *all == nil || len(*all) >= maxInterned {
		*all = interned[T]{}
	}
	shared := new(value)
	(*all)[value] = shared
	return shared
}
