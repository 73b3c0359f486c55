// Package cypher runs Cypher queries on graphs.
//
// A walk: Prepare (or Cache.Prepare) parses a query (package parse, tree in package ast) and binds it (package bind),
// which resolves names to slots and finds all errors that do not depend on the data. A Query is immutable and can be
// shared. Read runs it on a version of a graph, Write on a draft. Both first plan it (package plan: named rules over
// exact counts), then run a pipeline of operators (package exec, functions in package fn). Plans are cached with the
// Query as long as the schema and the counts stay about the same. A Sink receives rows as they are produced.
//
// Invariants: a clause reads the graph as it was when the clause began; unsupported features are refused by name, with
// their position; every loop checks the deadline and the memory budget; nothing here reads a clock, a file or a source
// of randomness, as all of that comes with Options.
//
// LOAD CSV reads what Options.Files gives it. FileURLs tells which files a query will ask for.
//
// To add a function: see package fn. Those of APOC are in package apoc, and package library joins both. To add a clause:
// its node in ast, a file in parse with its keyword in the table of clauses, its scope in bind (clauses.go), an operator in
// plan and one in exec (compile.go connects them), and docs/CYPHER.md.
//
// It must not depend on tenants, the log, the store or any wire format.
package cypher
