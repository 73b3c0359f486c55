package files

import (
	"cmp"
	"fmt"
	"log/slog"
	"sync"
	"time"
)

const (
	// StallAfter is how long a call may take before it counts as stalled.
	StallAfter = 3 * time.Second
	// DefaultStallLimit is how long it may take before the process ends. It outlasts the failover of network storage.
	DefaultStallLimit = 5 * time.Minute
	// slowBytesPerSecond is the lowest speed of a disk that works. Large calls get extra time by it.
	slowBytesPerSecond = 8 << 20
	// checks is how often a call is checked before it counts as stalled.
	checks = 10
)

// Watchdog times the calls of a node to its disk (R28). A call that hangs may hold any lock of its component, so the node may be
// unable to replicate, apply or admit anything until it returns.
//
// Time counts only while the process runs, so that a suspended virtual machine does not blame its disk. A Watchdog is safe for
// concurrent use, and its exported fields must not change.
type Watchdog struct {
	Limit  time.Duration // 0 = DefaultStallLimit
	Fatal  func(reason string)
	Logger *slog.Logger // may be nil

	mu      sync.Mutex            // a leaf lock
	stalled map[*watched]struct{} // guarded by mu; one for each goroutine that waits
}

type watched struct {
	call   Call
	timer  *time.Timer   // guarded by Watchdog.mu; nil once the call has returned
	waited time.Duration // guarded by Watchdog.mu
}

// Stall returns how long the oldest stalled call has taken so far, or 0.
func (d *Watchdog) Stall() (longest time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for w := range d.stalled {
		longest = max(longest, w.waited)
	}
	return longest
}

// Intercept is an Interceptor. It calls Fatal, once, for a call that exceeds the limit.
func (d *Watchdog) Intercept(call Call, run func() error) error {
	if call.Op == RemoveAll { // its time depends on the directory, and no request waits for it
		return run()
	}
	w := &watched{call: call}
	d.mu.Lock()
	w.timer = time.AfterFunc(d.interval(), func() { d.check(w) })
	d.mu.Unlock()
	defer d.finish(w)
	return run()
}

func (d *Watchdog) limit() time.Duration { return cmp.Or(d.Limit, DefaultStallLimit) }

func (d *Watchdog) interval() time.Duration {
	return max(min(d.limit(), StallAfter)/checks, time.Millisecond)
}

func (d *Watchdog) check(w *watched) {
	switch began, exceeded := d.advance(w); {
	case exceeded:
		d.Fatal(fmt.Sprintf("a call to the disk (%s %s, %d bytes) hangs: no answer from the disk for %s (disk.stall_limit)",
			w.call.Op, w.call.Path, w.call.SizeBytes, d.limit()))
	case began && d.Logger != nil:
		d.Logger.Warn("the disk is stalled: this node waits for it", "call", w.call.Op, "file", w.call.Path, "limit", d.limit())
	}
}

// advance counts one interval, and reports whether the disk has just become stalled, or the call has exceeded the limit.
func (d *Watchdog) advance(w *watched) (began, exceeded bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if w.timer == nil {
		return false, false
	}
	w.waited += d.interval()
	late := w.waited - time.Duration(float64(w.call.SizeBytes)/slowBytesPerSecond*float64(time.Second))
	if _, known := d.stalled[w]; late >= StallAfter && !known {
		if d.stalled == nil {
			d.stalled = map[*watched]struct{}{}
		}
		d.stalled[w] = struct{}{}
		began = len(d.stalled) == 1
	}
	exceeded = late >= d.limit()
	if !exceeded {
		w.timer.Reset(d.interval())
	}
	return began, exceeded
}

func (d *Watchdog) finish(w *watched) {
	d.mu.Lock()
	w.timer.Stop()
	w.timer = nil
	_, stalled := d.stalled[w]
	delete(d.stalled, w)
	waited := w.waited
	last := len(d.stalled) == 0
	d.mu.Unlock()
	if stalled && last && d.Logger != nil {
		d.Logger.Info("the disk responds again", "call", w.call.Op, "file", w.call.Path, "elapsed_ms", waited.Milliseconds())
	}
}
