// Package leadership decides when this node may act as the leader, and hands leadership over.
//
//	Tracker      opens each term that this node wins, reports whether it leads, and notifies watchers
//	Transferer   transfers leadership on request, or because this node's clock, disk or state make it unfit (R29)
//	Reader       finds the index that a linearizable read must wait for (R3, R4, R5)
//
// Invariants: a node leads only after its own state machine has applied the TermStart of the current term (R1). Leadership is
// computed from Raft's state and the machine on every call, never from a signal. At most one transfer runs at a time, and only to
// a voter that has just answered and has caught up, because Raft rejects writes during a transfer.
package leadership
