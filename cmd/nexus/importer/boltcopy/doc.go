// Package boltcopy downloads a Neo4j, Memgraph or Nexus database over Bolt into a file of JSON Lines, which nexus import then
// writes like any other file.
//
//	Source     the connection, with retries (source.go)
//	Download   the file and its checkpoint (download.go); nodes and relationships come in ranges of ids (pages.go)
//	rule       an index or a constraint, read from Neo4j's or Memgraph's listing (schema.go, schemaneo4j.go, schemamemgraph.go)
//	convert    the driver's values as Cypher's (values.go)
//
// The file is what makes a copy resumable: an import is exactly once only if it sends the same steps again, and a live source
// does not give the same rows twice.
//
// Invariants: the source is only read, and none of its text runs as a statement. The file up to the checkpoint's size is on disk
// before the checkpoint is. Whatever is not in the file is counted in Progress.Omitted.
//
// It must never know how the file reaches the cluster.
package boltcopy
