package fsm

import "github.com/hivellm/nexus/graph"

// Kept is a version of a database that a reader holds. Those of the same version are equal.
type Kept struct {
	Machine *Machine
	Place   Place
	Graph   *graph.Graph
}

// Bytes estimates the memory that the version takes beyond the applied one, which is counted for the resident tenant.
func (k Kept) Bytes() uint64 {
	if d := k.Machine.Registry().find(place{k.Place.Tenant, k.Place.Database}); d != nil {
		if applied := d.published.Load().graph; applied != nil {
			return k.Graph.BytesBeyond(applied)
		}
	}
	return k.Graph.MemoryBytes()
}
