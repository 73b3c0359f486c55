// Package apoc has the functions and procedures of Neo4j's APOC library that programs call every day, with the names,
// arguments and results of APOC 5.
//
// A walk: each file has the table of one subject: a row for each function, made by define, or for each procedure.
// Functions and Procedures join the tables. A procedure is a query in Cypher wherever that can express it: the binder
// puts the query in the place of the call, so that it is planned, authorized and limited like any other.
//
// To add one: a row in the table of its subject, a line in testdata, and `make reference`.
//
// Invariants: nothing here reaches a file, a network or another database; refused.go lists what is left out for that. An
// option that changes results is honoured or refused by name.
package apoc
