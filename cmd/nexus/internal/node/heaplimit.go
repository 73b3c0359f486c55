package node

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// limitStep is the least room for garbage that Go's memory limit leaves while it can rise, and the unit in which it moves.
const limitStep = 32 << 20

// heapLimits is the range of Go's memory limit. It rises only while queries use their memory beside a full budget: at the
// lowest the collector would then run all the time, and at the highest garbage would always fill the room of queries.
type heapLimits struct{ lowest, highest uint64 }

// heapLimitsOf returns the range for a budget and a machine's memory in bytes; 0 means unknown.
func heapLimitsOf(budget, machine uint64) heapLimits {
	most := processBound(budget)
	if machine > 0 {
		most = max(min(most, machine), budget+processOverhead)
	}
	return heapLimits{budget + goOverhead, most - (processOverhead - goOverhead)}
}

// at returns the limit for a live heap.
func (l heapLimits) at(liveBytes uint64) uint64 {
	wanted := (liveBytes+liveBytes/16)/limitStep*limitStep + 2*limitStep
	return min(max(wanted, l.lowest), l.highest)
}

// follow adjusts Go's memory limit until ctx ends. A GOMEMLIMIT in the environment takes precedence.
func (l heapLimits) follow(ctx context.Context) {
	if os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	tick := time.NewTicker(collectEvery)
	defer tick.Stop()
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	for limit := l.lowest; ; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		metrics.Read(live)
		if wanted := l.at(live[0].Value.Uint64()); wanted != limit {
			limit = wanted
			debug.SetMemoryLimit(int64(limit))
		}
	}
}
