// Package stall times the writes of the Raft log (R28). They run in Raft's main loop, so a node whose disk stalls can neither
// replicate nor vote until the write returns.
//
// Invariants: time counts only while the process runs, so that a suspended virtual machine does not blame its disk. Watchdog.mu is
// a leaf lock.
package stall

import (
	"cmp"
	"fmt"
	"log/slog"
	"sync"
	"time"
)

const (
	// After is how long a write may take before it counts as stalled.
	After = 3 * time.Second
	// DefaultLimit is how long it may take before the process ends. It outlasts the failover of network storage.
	DefaultLimit = 5 * time.Minute
	// slowBytesPerSecond is the lowest speed of a disk that works. Large writes get extra time by it.
	slowBytesPerSecond = 8 << 20
	// checks is how often a write is checked before it counts as stalled.
	checks = 10
)

// Watchdog reports stalled writes. It is safe for concurrent use, and its exported fields must not change.
type Watchdog struct {
	Limit  time.Duration // 0 = DefaultLimit
	Fatal  func(reason string)
	Logger *slog.Logger // may be nil
	Delay  func()       // knobs.Knobs.DelayWrite

	mu      sync.Mutex
	stalled map[*write]struct{} // guarded by mu; one for each goroutine that writes
}

type write struct {
	name      string
	sizeBytes int
	timer     *time.Timer   // guarded by Watchdog.mu; nil once the write has returned
	waited    time.Duration // guarded by Watchdog.mu
}

// Stall returns how long the oldest stalled write has taken so far, or 0.
func (d *Watchdog) Stall() (longest time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for w := range d.stalled {
		longest = max(longest, w.waited)
	}
	return longest
}

// Watch runs a write. It calls Fatal, once, if the write exceeds the limit.
func (d *Watchdog) Watch(name string, sizeBytes int, run func() error) error {
	w := &write{name: name, sizeBytes: sizeBytes}
	d.mu.Lock()
	w.timer = time.AfterFunc(d.interval(), func() { d.check(w) })
	d.mu.Unlock()
	defer d.finish(w)
	if d.Delay != nil {
		d.Delay()
	}
	return run()
}

func (d *Watchdog) limit() time.Duration { return cmp.Or(d.Limit, DefaultLimit) }

func (d *Watchdog) interval() time.Duration {
	return max(min(d.limit(), After)/checks, time.Millisecond)
}

func (d *Watchdog) check(w *write) {
	switch began, exceeded := d.advance(w); {
	case exceeded:
		d.Fatal(fmt.Sprintf("a write of %d bytes to the raft log (%s) hangs: no answer from the disk for %s (disk.stall_limit)",
			w.sizeBytes, w.name, d.limit()))
	case began && d.Logger != nil:
		d.Logger.Warn("the disk is stalled: this node waits for a write to the raft log", "write", w.name, "limit", d.limit())
	}
}

// advance counts one interval, and reports whether the write has just become stalled or has exceeded the limit.
func (d *Watchdog) advance(w *write) (began, exceeded bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if w.timer == nil {
		return false, false
	}
	w.waited += d.interval()
	late := w.waited - time.Duration(w.sizeBytes)*time.Second/slowBytesPerSecond
	if _, known := d.stalled[w]; late >= After && !known {
		if d.stalled == nil {
			d.stalled = map[*write]struct{}{}
		}
		d.stalled[w], began = struct{}{}, true
	}
	if exceeded = late >= d.limit(); !exceeded {
		w.timer.Reset(d.interval())
	}
	return began, exceeded
}

func (d *Watchdog) finish(w *write) {
	d.mu.Lock()
	w.timer.Stop()
	w.timer = nil
	_, stalled := d.stalled[w]
	delete(d.stalled, w)
	waited := w.waited
	d.mu.Unlock()
	if stalled && d.Logger != nil {
		d.Logger.Info("the disk responds again", "write", w.name, "elapsed_ms", waited.Milliseconds())
	}
}
