package types

import "time"

// ErasureRequest is the optional body of POST /cluster/erasure.
type ErasureRequest struct {
	// Index repeats an earlier request, with the index of its response. 0 asks for all that is deleted now.
	Index uint64 `json:"index,omitempty"`
}

// Erasure says how far the nodes have removed deleted data from their disks.
type Erasure struct {
	// Done says that every member has erased what the log entries up to Index have deleted or overwritten.
	Done  bool          `json:"done"`
	Index uint64        `json:"index"`
	Nodes []NodeErasure `json:"nodes"`
	// Missing names the members that did not answer, or run a release that does not erase.
	Missing []string `json:"missing"`
}

// NodeErasure is the state of erasure on one node.
type NodeErasure struct {
	ID            string `json:"id"`
	Name          string `json:"name"`
	ErasedThrough uint64 `json:"erased_through" doc:"The index of the log up to which all deleted data is erased on this node."`
	// PendingSince is when the oldest data that may still be on the disk was deleted, and Deadline when it must be gone. Both are
	// nil if there is none.
	PendingSince *time.Time `json:"pending_since"`
	Deadline     *time.Time `json:"deadline"`
	Overdue      bool       `json:"overdue"`
	Running      bool       `json:"running"`
	// WaitsFor says what holds up a running erasure.
	WaitsFor string `json:"waits_for,omitempty"`
}
