// Package step is the unit in which an import travels: records that are written together or not at all
// (docs/specs/import.md).
//
//	Builder   encodes records, where the file is read
//	Apply     writes them on a draft, in the leader's write queue
//	Receipt   what came of it; it is kept with the write, so that a step that is sent again gets the same one
//
// Invariants: equal records give equal bytes. The ids of a step's nodes follow from its receipt. A step's bytes are not trusted.
//
// It must never know a file format.
package step
