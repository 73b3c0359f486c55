//go:build !race

package cypher_test

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
	"time"

	"github.com/hivellm/nexus/graph"
)

// TestInterrupt_GrowingAListDoesNotBlockOthers checks that a query can be stopped quickly while a list of many
// megabytes grows: the garbage collector must stop all goroutines, and everything in the process waits for the last
// one. Copying this list in one go would take 100 to 300 ms. A busy machine gets ten tries. The race detector slows
// everything down too much for this test.
func TestInterrupt_GrowingAListDoesNotBlockOthers(t *testing.T) {
	const most = 50 * time.Millisecond
	longest := time.Duration(0)
	for range 10 {
		debug.FreeOSMemory() // new memory is the slowest
		if longest = longestStop(t, `UNWIND range(1, 3000000) AS i RETURN size(collect(i)) AS n`); longest < most {
			return
		}
	}
	t.Errorf("stopping the query took up to %v, want less than %v", longest, most)
}

// longestStop returns the longest time that it took to stop all goroutines while a query ran.
func longestStop(t *testing.T, text string) time.Duration {
	t.Helper()
	before := stopTimes()
	over := make(chan error, 1)
	go func() { over <- runHostile(t.Context(), t, graph.Empty(), text, anyMemory) }()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case err := <-over:
			if err != nil {
				t.Fatal(err)
			}
			after := stopTimes()
			for i := len(after.Counts) - 1; i >= 0; i-- {
				if after.Counts[i] > before.Counts[i] {
					return time.Duration(after.Buckets[i] * float64(time.Second))
				}
			}
			t.Fatal("the world was never stopped")
		case <-tick.C:
			runtime.ReadMemStats(&runtime.MemStats{}) // stops the world, like the garbage collector
		}
	}
}

func stopTimes() *metrics.Float64Histogram {
	sample := []metrics.Sample{{Name: "/sched/pauses/stopping/other:seconds"}}
	metrics.Read(sample)
	return sample[0].Value.Float64Histogram()
}
