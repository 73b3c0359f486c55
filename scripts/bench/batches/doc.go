// Package batches has the statements that loaders and applications with embeddings send, and their data.
//
// A shape is a row in table.go, or in requests.go if only Neo4j is compared; data.go makes its graph and parameters, and spells it for FalkorDB. Each call of a shape does the same
// amount of work, whichever other shapes have run, and gives rows that are equal in both engines.
//
// It must not start servers or measure.
package batches
