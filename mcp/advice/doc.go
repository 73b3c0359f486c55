// Package advice tells a language model how to mend a Cypher query.
//
//	Hint   for a query that was refused: the habits of SQL and other languages, one row each in mistakes.go
//	Notes  for one that found nothing: the labels, types, directions, keys and values that the graph does not have
//
// Advice never changes what a query does. A note states only what is certain, or says that it comes from a sample.
package advice
