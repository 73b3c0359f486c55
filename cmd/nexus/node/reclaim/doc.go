// Package reclaim decides when a node removes deleted data from its disk (docs/specs/reclaiming.md).
//
//	Space    renews the snapshot before what it pins crowds the disk, and tells compactions whether they have room
//	Eraser   runs a pass when deleted data is half as old as the deadline, or when an operator asks (eraser.go, pass.go),
//	         and remembers across restarts what is due (record.go)
//
// Invariants: each node decides for itself, and nothing enters the log. No pass runs unless something may have been deleted.
// A pass never deletes an entry that an archive or a responding member still needs.
package reclaim
