// Package inmemory has what a graph and its indexes share about their form in memory: the heap size of objects, and the reader and
// writer of images.
package inmemory

import (
	"math/bits"
	"unsafe"
)

// HeapSize returns what the allocator uses for an object of n bytes. Its size classes are about an eighth apart.
func HeapSize(n uint64) uint64 {
	if n <= 128 {
		return (n + 15) &^ 15
	}
	step := uint64(1) << (bits.Len64(n-1) - 4)
	return (n + step - 1) &^ (step - 1)
}

// HeapSizeFor returns what the allocator uses for one object of a type.
func HeapSizeFor[T any]() uint64 {
	var one T
	return HeapSize(uint64(unsafe.Sizeof(one)))
}
