package meter

// maxInterned bounds the different values that are shared. Most tenants have the limits of one of a few plans.
const maxInterned = 1024

// interned shares equal immutable values among tenants, so that requests find them in the processor's cache. It is not safe
// for concurrent use.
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
