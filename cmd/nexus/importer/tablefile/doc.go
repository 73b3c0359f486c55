// Package tablefile decodes the tables of Parquet files and xlsx workbooks for nexus import.
//
// An import reads its files several times, and both formats are slow to decode. So each table is decoded once, into a scratch file
// of encoded values, from which its source.Table reads.
//
// Parquet's pages are decoded by a library, and checked (parquetopen.go, parquetcheck.go); what Parquet has no type for is read from the metadata of
// Arrow and pandas (arrow.go, pandas.go). A workbook's XML is read as a stream (worksheet.go). testdata/generate.py writes files with
// other programs, and what those read from them.
//
// Invariants: a value is kept exactly, or a note says what became of it. What a file expands to is bounded.
//
// It must never know what a column means: package source decides types and roles. A node never uses it: the library allocates
// what a file tells it to.
package tablefile
