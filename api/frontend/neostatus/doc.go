// Package neostatus gives errors and notifications the codes and messages of Neo4j, for Bolt and Neo4j's HTTP interfaces.
//
//	codes.go           the table from refusal codes to Neo4j's
//	status.go          the errors that have a closer code, or a message that programs match
//	notifications.go   the code, the category and GQL's status of a notification
//
// To add a refusal code: a row in codes.go.
//
// It knows no wire format.
package neostatus
