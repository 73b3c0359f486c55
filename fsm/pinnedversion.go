package fsm

import "github.com/hivellm/nexus/graph"

// PinnedVersion identifies a database version that a reader holds in memory. Two values for the same version compare
// equal.
type PinnedVersion struct {
	Machine *StateMachine
	Place   Place
	Graph   *graph.Graph
}

// Bytes estimates the memory that this version does not share with the newest applied version, which is already
// accounted to the tenant.
func (k PinnedVersion) Bytes() uint64 {
	if d := k.Machine.Registry().find(place{k.Place.Tenant, k.Place.Database}); d != nil {
		if applied := d.published.Load().graph; applied != nil {
			return k.Graph.BytesBeyond(applied)
		}
	}
	return k.Graph.MemoryBytes()
}
