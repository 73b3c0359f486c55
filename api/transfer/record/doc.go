// Package record holds what all file formats have in common.
//
//	Record   a node, a relationship or a statement of a file
//	Fault    what is wrong with a line
//	Type     a column's type, by neo4j-admin's names: writes a value as text and reads it again
//	Tag      the same for JSON, which has fewer types than a property
//
// Invariant: every value that can be stored comes back from its text and from its JSON exactly as it was.
package record
