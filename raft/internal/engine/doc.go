// Package engine owns a node's instance of hashicorp/raft ("the library"). It starts and stops the instance, answers questions
// about its state and configuration, and replaces it after two faults that the library does not recover from:
//
//   - snapshots are installed repeatedly without an entry in between (snapshots.go);
//   - entries are rejected because of a leadership transfer that has ended (transfers.go).
//
// Invariants: at most one instance runs at a time, and the data directory is checked before each start (R24). Callers get the
// instance from Engine.Raft for each use and do not keep it. A new term is stored only after this voter's lease promises have
// expired (R3). The locks of installWatch and transferWatch are leaf locks.
package engine
