// Package maintenance keeps the Raft log small and intact. The Repairer replaces damaged entries (repair.go).
// The Compactor takes a snapshot when enough entries or bytes have been appended (R26),
// when one is requested, and periodically while the disk is low. It also erases entries.
//
// Invariants: Raft's own snapshot trigger is off. A request for a snapshot stays pending until one succeeds.
package maintenance
