// Package consistency finds the log index that a read must observe, and waits until this node has applied it. It also issues
// and validates bookmarks, which are sealed log indexes.
//
// Invariants: a strong read observes every write that was acknowledged before it began (R4). A bookmark is valid only for its
// tenant and in the recovery epoch in which it was issued (R6).
package consistency
