// Package eachtenant runs scripts in many tenants, for "nexus tenant each" and "nexus tenant migrations".
//
//	script.go   reads and checks the script, before any tenant is touched
//	run.go      the loop over the tenants, and the temporary key of each
//	list.go     a directory of migrations, which POST /migrations applies
//	once.go     --once, whose progress is a node in a database that has no record of migrations
//
// A script with such a node must take effect exactly once, although the command can be killed at any moment, a second one can run beside it,
// and the database can be restored to an earlier state. So the only record of progress is in that database, and a data statement
// shares a transaction with the step that raises the record from n to n + 1. If that step finds another number, somebody else
// has applied the statement, and the transaction is rolled back. After any failure the record is read again: if it has moved, the
// failure was that of a duplicate or of a lost answer, and the run goes on.
//
// A schema statement cannot share a transaction, so it runs first and is recorded afterwards. A kill in between repeats it, which is
// why it must have IF EXISTS or IF NOT EXISTS.
//
// It prints nothing, and keeps no state on the machine where it runs.
package eachtenant
