package turnover

import (
	"math"
	"testing"
	"time"
)

// Compare runs the same work on an aged and a fresh index in turn, and reports the ratio of their best times.
func Compare[T any](b *testing.B, aged, fresh T, work func(T)) {
	best := [2]time.Duration{math.MaxInt64, math.MaxInt64}
	for b.Loop() {
		for i, index := range [2]T{aged, fresh} {
			began := time.Now()
			work(index)
			best[i] = min(best[i], time.Since(began))
		}
	}
	b.ReportMetric(float64(best[0])/float64(best[1]), "time/fresh")
	b.ReportMetric(float64(best[1]), "fresh-ns")
}
