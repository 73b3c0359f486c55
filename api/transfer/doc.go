// Package transfer imports files into a database. nexus import runs it beside the files, POST /ingest on a node.
//
//	source.NewPlan   files and options → what to read (sheet: tables as people save them; record: what all formats share)
//	New              asks the database for the nodes that no file has
//	Import.Check     reads everything and writes nothing: bad lines, and how much the database will grow
//	Import.Write     reads it again, unless Check could spool its steps; fills the next step while the last one is written (step)
//
// Package export writes the same formats.
//
// Invariants: the same files give the same steps, so an import is resumed by running it again under the same key. Its
// memory grows with the nodes that it must find again, never with the relationships, unless it merges (merge.go).
//
// It must never know how a step reaches the leader.
package transfer
