// Package changes reads the change streams of databases, for Cypher's procedures and for HTTP (docs/CHANGES.md).
//
//	Stream      the events between a cursor and one version of a database (stream.go, cursor.go)
//	Selectors   which of them a reader wants (selector.go)
//	Change      one of them, in Neo4j's form (change.go)
//	Reader      the two routes, which may wait (reader.go, listing.go, wait.go)
//
// Lanes write the events (graph/capture.go), and Apply trims them (fsm/streams.go).
//
// Invariants:
//   - Each record must be at the very cursor to which those before it have led. So a reader gets every later event once, or an error.
//   - A reader registers before it looks, so no write falls between its look and its wait.
//   - Nothing here loads a database.
package changes
