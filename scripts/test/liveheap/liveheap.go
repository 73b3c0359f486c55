// Package liveheap measures what objects keep in memory. Nothing else in the process may allocate meanwhile.
package liveheap

import "runtime"

// Noise is by how many bytes Free may fall short, because the runtime starts threads meanwhile.
const Noise = 12 << 10

// Bytes returns the size of all reachable objects.
func Bytes() int64 {
	runtime.GC()
	runtime.GC() // the first only moves the contents of a sync.Pool aside
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// Free sets a variable to its zero value, and returns the bytes that only it has kept.
func Free[T any](variable *T) int64 {
	before := Bytes()
	*variable = *new(T)
	freed := before - Bytes()
	runtime.KeepAlive(variable)
	return freed
}
