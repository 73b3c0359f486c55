// Package sheet reads tables as people, Windows and spreadsheets save them.
//
//	Open     finds the separator and the header in the beginning of a file
//	Reader   rows of cells, without the empty ones
//	Style    how a column spells numbers and dates; Tally finds it out, and the column's type
//
// Invariant: what can be read in two ways stays text, or is refused with the option that decides it. No row is repaired.
// Text in quotes is never changed.
//
// It must never know what a column means.
package sheet
