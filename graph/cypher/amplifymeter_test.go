//go:build linux && !race

package cypher_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/regex"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// meteredLimit is the memory limit of a metered query. It is small, so that reaching it is quick.
	meteredLimit = 4 << 20
	// A query may take overhead times the memory that it was charged, and unchargedBytes besides.
	overhead, unchargedBytes = 3, 16 << 20
	// meteredTime is the processor time after which a query is ended at its next checkpoint.
	meteredTime = 4 * time.Millisecond
	// A query that has allocated suspectBytes beyond its charges goes on until it has allocated provingBytes, for provingTime at
	// most. Otherwise memory that grows slowly would go unnoticed.
	suspectBytes, provingBytes, provingTime = 1 << 20, 48 << 20, 200 * time.Millisecond
	// maxGap is the processor time that a query may use between two checkpoints.
	maxGap = 300 * time.Millisecond
	// hangTime is the time after which a query is taken never to end.
	hangTime = 5 * time.Minute
)

var errEnough = errors.New("the query has run long enough")

// meter is a Pacer that compares what a query takes with what it is charged. It counts the processor time of its thread,
// which does not depend on what else the machine does.
type meter struct {
	taken func() int64 // a figure of the process's memory
	base  int64
	// allocated is allocatedBytes at the start.
	allocated int64
	charged   int64 // the most so far
	began     time.Duration
	last      time.Duration

	gap    time.Duration // the longest between two checkpoints
	excess string        // the first checkpoint at which too much memory was taken
}

func threadTime() time.Duration {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &now); err != nil {
		panic(err)
	}
	return time.Duration(now.Nano())
}

// allocatedBytes includes garbage. It is cheap to follow, and is never below what a query holds.
func allocatedBytes() int64 {
	sample := [...]metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(sample[:])
	return int64(sample[0].Value.Uint64())
}

// residentBytes is the heap that the process has taken from the system. It stays at its peak for a while.
func residentBytes() int64 {
	sample := [...]metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(sample[:])
	return int64(sample[0].Value.Uint64() - sample[1].Value.Uint64())
}

func (m *meter) Pace(_ uint64, charged int64) error {
	m.check(charged)
	took, allocated := m.last-m.began, allocatedBytes()-m.allocated
	suspect := allocated > overhead*m.charged+suspectBytes && allocated < provingBytes
	if m.excess != "" || took > provingTime || took > meteredTime && !suspect {
		return errEnough
	}
	return nil
}

func (*meter) Over() {}

func (m *meter) check(charged int64) {
	now := threadTime()
	m.gap, m.last, m.charged = max(m.gap, now-m.last), now, max(m.charged, charged)
	if taken := m.taken() - m.base; taken > overhead*m.charged+unchargedBytes && m.excess == "" {
		m.excess = fmt.Sprintf("takes %d MiB of memory and is charged %d KiB", taken>>20, m.charged>>10)
	}
}

// metered runs a query under a meter.
func metered(g *graph.Graph, q *cypher.Query, parameters *value.Map, taken func() int64) (*meter, error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	hang := time.AfterFunc(hangTime, func() { panic("does not end: " + q.Text()) })
	defer hang.Stop()
	now := threadTime()
	m := &meter{taken: taken, base: taken(), allocated: allocatedBytes(), began: now, last: now}
	options := cypher.Options{Parameters: parameters, Now: time.Unix(1e9, 0), Limits: cypher.Limits{MaxMemoryBytes: meteredLimit}, Pacer: m}
	options.Projections = maps.Clone(meteredProjections)
	var err error
	switch ctx := context.Background(); {
	case q.InTransactions():
		_, err = cypher.Transact(ctx, q, g, options, &cypher.Commits{Graph: g}, &discard{})
	case q.Writes():
		d := graph.NewDraft(g, graph.VersionID{Term: 1, Sequence: g.Stamp().Sequence + 1}, graph.DraftLimits{MaxOperations: 10_000, MaxBytes: 1 << 20})
		_, err = cypher.Write(ctx, q, d, options, &discard{})
	default:
		_, err = cypher.Read(ctx, q, g, options, &discard{})
	}
	var limit *cypher.LimitError
	if errors.As(err, &limit) && limit.Limit == "memory" {
		m.check(meteredLimit)
	} else {
		m.check(0)
	}
	return m, err
}

// overrun runs a query and says how it took more memory than it was charged, or too long between two checkpoints: "" if it
// did neither. It also returns the query's error.
func overrun(g *graph.Graph, q *cypher.Query, parameters *value.Map) (fault string, err error) {
	defer func() {
		if p := recover(); p != nil {
			fault = fmt.Sprintf("panics: %v\n%s", p, debug.Stack())
		}
	}()
	m, err := metered(g, q, parameters, allocatedBytes)
	allowed := maxGap
	if err != nil && strings.Contains(err.Error(), regex.ErrTime.Error()) {
		allowed += regex.MatchTime
	}
	if m.gap > 10*allowed {
		return fmt.Sprintf("runs for %v without a checkpoint", m.gap.Round(time.Millisecond)), err
	}
	if m.gap > allowed {
		// Twice, because the thread may have done the collector's work.
		if again, _ := metered(g, q, parameters, allocatedBytes); again.gap > allowed {
			return fmt.Sprintf("runs for %v without a checkpoint", again.gap.Round(time.Millisecond)), err
		}
	}
	if m.excess == "" {
		return "", err
	}
	// What it allocated may have been garbage. With an eager collector the heap shows what it held.
	defer debug.SetGCPercent(debug.SetGCPercent(10))
	for range 2 {
		debug.FreeOSMemory()
		if m, _ = metered(g, q, parameters, residentBytes); m.excess == "" {
			break
		}
	}
	return m.excess, err
}
