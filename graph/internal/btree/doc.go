// Package btree is the ordered map that versions of a database share.
//
// A write passes the token of the version that it makes. Nodes with that token are changed in place, all others are copied
// first, so a copy of a Tree is a version that later writes with other tokens never change.
//
// Trees and cursors have functions instead of methods. Go compiles all methods of a generic type again, for each instance, in every
// package that can reach the type through fields or signatures, and most packages can reach a graph. A function is compiled only
// where it is called.
package btree
