// Package fn is Cypher's function library: scalar functions, aggregate functions and the types of procedures.
//
// A walk: the binder looks up a name with Lookup or LookupAggregate, checks the number of arguments with Accepts, and
// compares the types it knows with Params. The executor calls Eval with evaluated arguments and a Context, or passes
// the rows of a group to an Accumulator. Eval is self-contained: it returns null for null arguments where Cypher does
// and converts (Context.Convert) and checks every argument before the body. Errors are *Error with openCypher's types
// and details; the executor adds the position. Context holds what a function needs from its environment: the version of
// the graph, the clock, random numbers and the memory budget. The rules for temporal and numeric values are in
// graph/value.
//
// Invariants: the tables never change; a Function is safe for concurrent use, an Accumulator is not; no function keeps
// its slice of arguments; the memory of every result of variable size is charged to the budget before it is allocated
// (TextBuilder and ListOf do so). A generated test in package cypher checks that for every function in the tables.
//
// To add a function: a row in the table of its subject and its text in show/functiontexts.go, then `make reference`;
// `go test -rewrite` writes its signature to testdata. The tests name what is missing.
//
// It must not depend on syntax, plans, rows, transactions, tenants, the system clock or the system's time zones.
package fn
