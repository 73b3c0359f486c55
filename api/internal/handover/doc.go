// Package handover keeps audit records when their node leaves. A node that is being drained sends its own chain, and those that it has
// inherited, to other members. The nodes of a drained cell send theirs to the home.
//
//	sender.go   [Courier.Run]: sends pieces until the heirs have everything, and goes on until the node is gone
//	heir.go     chooses the heir of a chain, and stores its pieces
//
// Invariants: a drain ends only after the records of all its requests have been stored, or no node can take them. A node that is
// leaving inherits nothing. Every call can be repeated. Whether records are missing is decided by the reader, from the heads in the
// replicated log, so nothing here has to be remembered.
package handover
