// Package isolation checks from outside that a tenant cannot tell whether it is alone: random programs of two tenants,
// interleaved on one cluster, must get byte for byte the same responses as when each runs alone, and nothing of the
// other tenant.
//
// A walk:
//
//	program    a tenant's random operations, from a seed: writes, reads, schema commands, listings and mistakes
//	run        one client runs a program step by step on all nodes, and keeps the comparable part of each response
//	TestIsolation_…  runs both alone, then both at once, and compares responses and digests, and looks for the other's mark
//
// It must not import a package of the product.
package isolation
