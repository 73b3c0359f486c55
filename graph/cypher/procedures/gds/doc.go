// Package gds has the procedures and functions of Neo4j's Graph Data Science library (docs/ALGORITHMS.md). The algorithms
// themselves are in package algorithm.
//
// A projection is an immutable copy of a part of a graph in arrays, made from labels and types (native.go), from the rows of
// queries (aggregation.go, queries.go) or from another projection (filter.go),
// and kept by name in fn.Projections. A call of an algorithm reads its options, takes a view of a
// projection, and gets an outcome, which its mode streams, summarizes, adds to a new projection or writes to the graph (modes.go).
//
// Invariants: an option is honoured or refused by name before any work is done; memory is charged before it is allocated; every
// loop reports to a runner.
//
// To add an algorithm: a row in the table of its family, and a line in docs/reference/algorithms.md.
package gds
