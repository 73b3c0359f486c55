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

// heapLimits is the range of Go's memory limit. Within it, garbage gets half as much room as the live heap takes: the collector's
// share of the processors is inversely proportional to that room. Near the highest limit, which is the bound of the process,
// garbage gives way to the memory of queries.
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
	wanted := (liveBytes+liveBytes/2)/limitStep*limitStep + 2*limitStep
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
