package activity

import (
	"math"
	"time"
)

// Figures summarise runs of one shape. They travel between nodes, and so must not get another field.
type Figures struct {
	// Count includes Failures. A run that is counted elsewhere adds only to ProcessorNs, MaxMemoryBytes and Compile.TotalUs.
	Count, Failures    uint32
	Rows               uint64
	ProcessorNs        uint64
	MaxMemoryBytes     uint64
	Compile, Execution Timing
}

// Timing summarises durations. Its extremes stop at about 71 minutes.
type Timing struct {
	MinUs, MaxUs uint32
	TotalUs      uint64
}

// TimingOf returns the timing of one run.
func TimingOf(d time.Duration) Timing {
	us := uint64(max(0, (d + time.Microsecond/2).Microseconds()))
	return Timing{uint32(min(us, math.MaxUint32)), uint32(min(us, math.MaxUint32)), us}
}

// Add adds other runs.
func (f *Figures) Add(other *Figures) {
	f.Compile.add(other.Compile, f.Count, other.Count)
	f.Execution.add(other.Execution, f.Count, other.Count)
	f.Count, f.Failures = sum(f.Count, other.Count), sum(f.Failures, other.Failures)
	f.Rows += other.Rows
	f.ProcessorNs += other.ProcessorNs
	f.MaxMemoryBytes = max(f.MaxMemoryBytes, other.MaxMemoryBytes)
}

func sum(a, b uint32) uint32 { return uint32(min(uint64(a)+uint64(b), math.MaxUint32)) }

// add takes the minimum only from counted runs.
func (t *Timing) add(other Timing, count, otherCount uint32) {
	if otherCount > 0 && (count == 0 || other.MinUs < t.MinUs) {
		t.MinUs = other.MinUs
	}
	t.MaxUs = max(t.MaxUs, other.MaxUs)
	t.TotalUs += other.TotalUs
}
