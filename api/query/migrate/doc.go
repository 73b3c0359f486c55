// Package migrate applies a list of migrations to a database, on the node that has received it.
//
//	record.go  reads a record, from the store if that is enough
//	check.go   checks the missing statements before any runs
//	apply.go   runs them, each as an ordinary write that carries a migration.Step
//
// Package graph/cypher/migration has the rules, and says why each statement takes effect once. After any failure the record is read
// again: if it has changed, the failure came from a duplicate or a lost answer, and the call goes on from there.
package migrate
