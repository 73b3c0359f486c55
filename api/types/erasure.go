package types

import "time"

// ErasureRequest is the optional body of POST /cluster/erasure.
type ErasureRequest struct {
	Index uint64 `json:"index,omitempty" doc:"Repeats an earlier request, with the index of its response. By default all that is deleted now is erased."`
}

// Erasure says how far the nodes have removed deleted data from their disks.
type Erasure struct {
	Done    bool          `json:"done" doc:"Every member has erased what the log entries up to index have deleted or overwritten."`
	Index   uint64        `json:"index" doc:"The last log entry that the erasure covers."`
	Nodes   []NodeErasure `json:"nodes" doc:"The state of each member that answered."`
	Missing []string      `json:"missing" doc:"The members that did not answer, or run a release that does not erase."`
}

// NodeErasure is the state of erasure on one node.
type NodeErasure struct {
	ID            string     `json:"id" doc:"The member's id."`
	Name          string     `json:"name" doc:"The member's name."`
	ErasedThrough uint64     `json:"erased_through" doc:"The index of the log up to which all deleted data is erased on this node."`
	PendingSince  *time.Time `json:"pending_since" doc:"When the oldest data that may still be on the disk was deleted; null if there is none."`
	Deadline      *time.Time `json:"deadline" doc:"When that data must be gone."`
	Overdue       bool       `json:"overdue" doc:"The deadline has passed."`
	Running       bool       `json:"running" doc:"The node is erasing now."`
	WaitsFor      string     `json:"waits_for,omitempty" doc:"What holds up a running erasure."`
}
