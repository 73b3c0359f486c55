// Package export writes a version of a database in the formats that package source reads: its indexes and constraints, then its
// nodes, then its relationships, each in the order of their ids.
//
// To add a format, implement encoder and add a row to Formats.
//
// Invariants: imported into a new database, an export gives the same digest. Memory does not grow with the database.
//
// It must never know who reads.
package export
