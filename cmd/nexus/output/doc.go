// Package output prints the output of commands: data to stdout as a table, JSON or YAML, notes to stderr.
//
//	Printer      the destination, the format, and whether to use colors
//	Result       the rows of a query, also as CSV
//	Table        columns and cells
//	Tree         a JSON value that keeps the order of its members, for YAML and for cells
//
// Invariants: data never goes to stderr and notes never to stdout; numbers keep their digits.
//
// It must never depend on where data comes from.
package output
