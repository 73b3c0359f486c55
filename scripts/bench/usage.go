package main

import (
	"os"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// A server is quiet when it takes less than quietTime of a processor within quietSpan. It is waited for up to quietLooks times.
const (
	quietSpan, quietTime = 40 * time.Millisecond, 10 * time.Millisecond
	quietLooks           = 75
)

// usage is the processor time of processes so far, by their ids. Only Linux tells it: elsewhere it is empty.
type usage map[int]time.Duration

func usageOf(pids []int) usage {
	u := usage{}
	for _, pid := range pids {
		if used, err := cluster.CPUTimeOf(pid); err == nil { // a helper process may have ended
			u[pid] = used
		}
	}
	return u
}

// ownUsage is that of the clients.
func ownUsage() usage { return usageOf([]int{os.Getpid()}) }

func (u usage) since(before usage) (total time.Duration) {
	for pid, used := range u {
		total += used - before[pid]
	}
	return total
}

// awaitQuiet waits for the end of work that a server has put off, such as compactions, and returns its usage up to then.
func awaitQuiet(s server) usage {
	before := usageOf(s.Processes())
	for range quietLooks {
		time.Sleep(quietSpan)
		now := usageOf(s.Processes())
		if now.since(before) < quietTime {
			break
		}
		before = now
	}
	return before
}

// largestMiB returns the resident memory of the largest process.
func largestMiB(pids []int) (largest float64) {
	for _, pid := range pids {
		if resident, err := cluster.ResidentBytesOf(pid); err == nil {
			largest = max(largest, float64(resident)/(1<<20))
		}
	}
	return largest
}
