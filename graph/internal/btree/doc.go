// Package btree is the ordered map that versions of a database share.
//
// A write passes the token of the version that it makes. Nodes with that token are changed in place, all others are copied
// first, so a copy of a Tree is a version that later writes with other tokens never change.
//
// Writes are functions: Go compiles the methods of a generic type again in every package that can reach an instance of it,
// and most packages can reach a graph.
package btree
