package node

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// Go collects garbage when the heap has doubled. A node with little data would do so hundreds of times a second under load,
// which slows down every tenant. So the room for garbage follows the load, and goes back to the system when that ends.
const (
	// collectEvery is the wanted time between two collections, and how often the room is adjusted.
	collectEvery = 250 * time.Millisecond
	// A small heap gets at most smallHeapBytes of room, or garbageBytesPerProcessor if that is more. The memory limit holds nevertheless.
	smallHeapBytes, garbageBytesPerProcessor = 128 << 20, 32 << 20
	// usualPercent is Go's own room, as a part of the live heap.
	usualPercent = 100
	// smallestHeapBytes is the size that Go assumes for a smaller heap.
	smallestHeapBytes = 4 << 20
)

// paceCollector adjusts the room for garbage until ctx ends. A GOGC in the environment takes precedence.
func paceCollector(ctx context.Context) {
	if os.Getenv("GOGC") != "" {
		return
	}
	tick := time.NewTicker(collectEvery)
	defer tick.Stop()
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}}
	metrics.Read(samples)
	allocated := samples[0].Value.Uint64()
	percent, grown := usualPercent, false
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		metrics.Read(samples)
		lately := samples[0].Value.Uint64() - allocated
		live := samples[1].Value.Uint64()
		allocated += lately
		if wanted := garbagePercent(lately, live, runtime.GOMAXPROCS(0)); wanted != percent {
			percent, grown = wanted, true
			debug.SetGCPercent(percent)
		} else if grown && lately < smallestHeapBytes/4 && live < smallHeapBytes {
			grown = false
			debug.FreeOSMemory()
		}
	}
}

// garbagePercent returns the room for what was allocated lately. It moves by factors of two, since each change stops the world.
func garbagePercent(latelyBytes, liveBytes uint64, processors int) int {
	maxGarbageBytes := max(smallHeapBytes, uint64(processors)*garbageBytesPerProcessor)
	percent := usualPercent
	for room := max(liveBytes, smallestHeapBytes); 2*room <= min(latelyBytes, maxGarbageBytes); room *= 2 {
		percent *= 2
	}
	return percent
}
