// Package batched tracks the requests that commit more than once: statements with CALL { … } IN TRANSACTIONS, and imports that a
// node parses. Such a request cannot fail without an effect, so a move waits for its end.
//
// It knows nothing of cells or queries.
package batched
