// Package source turns files into records.
//
//	NewPlan     looks at the files and the options; decides formats, types, the mapping and the order
//	Part.Read   gives the records of a file, and the faults of its bad lines
//
// A table is read once to find the types and styles of its columns (survey.go), gets its meaning from its header (header.go) or
// from options and guesses (mapping.go), and is then read row by row (rows.go).
//
// To add an option, add a row to Options: the command line and POST /ingest both take theirs from it.
//
// Invariant: the same files and options give the same records in the same order. Resuming depends on it.
//
// It must never know where records go.
package source
