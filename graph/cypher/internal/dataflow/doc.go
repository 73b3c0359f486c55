// Package dataflow follows the slots of a row through a plan: which ones each operator reads and writes.
//
// One walk (walk.go, operators.go, clauses.go) serves two purposes. Liveness tells the operators that hold rows back which slots
// are read later. Verify checks that each slot is written before it is read, on every path; tests run it on every plan.
//
// Invariants: the walk visits reads and writes in the order of execution; it panics for an operator that it does not know, so a
// new one must be described here.
//
// It must not depend on package exec or on a graph.
package dataflow
