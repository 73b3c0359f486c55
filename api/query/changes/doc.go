// Package changes reads the change streams of databases, for Cypher's procedures and for HTTP (docs/CHANGES.md).
//
//	Stream      the events between a cursor and one version of a database (stream.go, cursor.go)
//	Selectors   which of them a reader wants (selector.go)
//	Change      one of them, in Neo4j's form (change.go)
//	Reader      the two routes, which may wait (reader.go, listing.go, wait.go)
//
// Write queues write the events (graph/capture.go), and Apply trims them (fsm/streams.go).
//
// Invariants:
//   - Each record must be at the very cursor to which those before it have led. So a reader gets every later event once, or an error.
//   - A reader registers before it looks, so no write falls between its look and its wait.
//   - Nothing here loads a database.
//   - Every event is read, matched and rendered for a Budget, which is charged before memory is allocated (budget.go).
//
// An example: a reader's cursor is after event 7, and the stream has 5 to 9. It gets 8 and 9, and the cursor after 9. With that one it
// finds nothing, and waits until Apply has stored event 10. Had the stream been trimmed to begin at 9, the first read would have
// failed, rather than skip event 8.
package changes
