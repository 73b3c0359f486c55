// Package inspect is the work behind the commands that look at a cluster.
//
//	Status         the answer of /cluster/status, of this release or the one before, as a table and in words
//	CheckUpgrade   whether a node may be restarted with this binary now
//	Journal        a node's recent log without anything of tenants; with its profiles, its part of a bundle
//	Collect        the bundle of `nexus debug`
//	CheckHub       which calls a HiveHub serves
//
// Invariant: a bundle holds no secret, query, name of a tenant or database, or stored value.
package inspect
