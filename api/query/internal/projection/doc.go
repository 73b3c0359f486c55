// Package projection keeps the projected graphs of gds.graph.project in the leader's memory (docs/ALGORITHMS.md).
//
// Every statement that uses one runs on the leader, so a name means the same on all nodes, and a write of results needs no
// transfer. Projections are not replicated: they end with the leader's term, with their database, or when they are not used.
//
// Invariants: a tenant's projections stay within its memory limit for one query, and count as its memory among the running
// queries; all together stay within a budget, of which each tenant can get an equal share.
package projection
