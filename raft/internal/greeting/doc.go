// Package greeting detects that a node runs on an outdated copy of its data directory, such as one restored from a disk
// snapshot. Such a node has lost votes and acknowledgements that other nodes rely on.
//
// Package generation defines the counter that each directory stores, and how two nodes compare their records of it. This package
// advances the counter while the log grows, and exchanges the records: before Raft starts, and periodically afterwards.
//
// Invariants: a node that is found to be outdated does not start, or stops through Config.Fatal. A peer that does not answer
// delays a start by at most greetTimeout, and proves nothing.
package greeting
