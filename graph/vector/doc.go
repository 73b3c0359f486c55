// Package vector finds the nearest vectors of a database's entities.
//
// An Index is one version, copied by value. Set and Remove follow the rules of package btree: what has the token is changed
// in place, the rest is copied, so a version that was kept never changes.
//
// Overview: a vector is rotated, so that no component tells more than another, and rounded to 8 bits a component (code.go).
// It belongs to the partition with the nearest centre (directory.go). A partition that is full is split around two new
// centres and hands its strays to others, and one with few vectors left is given up (split.go, strays.go, index.go). Vectors
// are stored in blocks (block.go), together with the signs of their differences from the centre. The index does not keep the
// exact components: a search fetches them for the few candidates that are left.
//
// A search of a small index, or one that asks for it, compares all rows and fetches every vector that may be among the
// nearest by the bounds of its rounding, so its answer is exact (exact.go). Other searches go through the nearest partitions
// only, pass over those whose border is far away (border.go), and compare signs before rows (approximate.go). Where the
// rounding is too coarse for that, or the nearest are a few tight groups, they turn into exact ones.
//
// Every vector is in a partition, so a search that goes on reaches all of them. The same writes in the same order give the
// same index, and a search gives the same answer, on every machine: kernels with vector instructions give the same bits as
// those in plain Go (kernels.go). After other writes the same vectors may be in other partitions: exact answers stay the same,
// approximate ones may differ in their last places.
//
// The package must never know the graph, its records, queries, clocks or files.
package vector
