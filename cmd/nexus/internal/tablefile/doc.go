// Package tablefile decodes the tables of Parquet files and xlsx workbooks for nexus import.
//
// An import reads its files several times, and both formats are slow to decode. So each table is decoded once, into a scratch file
// of encoded values, from which its source.Table reads.
//
// Invariants: a value is kept exactly, or as text with a note. What a file expands to is bounded.
//
// It must never know what a column means, and a node never uses it: the libraries allocate what a file tells them to.
package tablefile
