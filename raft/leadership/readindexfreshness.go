package leadership

import (
	"context"
	"sync"
	"time"
)

const (
	// freshnessEvery is how often freshness is measured (R5).
	freshnessEvery = time.Second
	// Until the first measurement has succeeded, the pause between attempts grows by a quarter from minRetry to maxRetry.
	minRetry, maxRetry = 10 * time.Millisecond, 250 * time.Millisecond
	// maxMeasurements bounds the measurements that wait for their index to be applied.
	maxMeasurements = 64
)

// Freshness returns the time since this node sent the last read-index request whose index it has applied. It returns false before
// the first such measurement.
func (r *Reader) Freshness() (time.Duration, bool) {
	return r.fresh.age(r.machine.Applied())
}

// MeasureFreshness requests a read index periodically and when Await wants one, until the node stops.
func (r *Reader) MeasureFreshness() {
	every := time.NewTicker(freshnessEvery)
	defer every.Stop()
	for retry := minRetry; ; retry = min(retry+retry/4, maxRetry) {
		r.measure()
		wait := every.C
		if _, known := r.Freshness(); !known {
			if !r.life.Pause(retry) {
				return
			}
			continue
		}
		select {
		case <-wait:
		case <-r.refresh:
		case <-r.life.Context().Done():
			return
		}
	}
}

// measure makes one measurement. If the request fails, nothing is recorded and the age keeps growing.
func (r *Reader) measure() {
	ctx, cancel := context.WithTimeout(r.life.Context(), remoteReadTimeout)
	defer cancel()
	sent := time.Now()
	if index, err := r.ReadIndex(ctx); err == nil {
		r.fresh.add(sent, index, r.machine.Applied())
	}
}

// freshness measures how old this node's data may be (R5), on the monotonic clock.
type freshness struct {
	mu      sync.RWMutex
	known   bool          // guarded by mu
	at      time.Time     // guarded by mu: when the last call was sent whose index is applied
	waiting []measurement // guarded by mu: calls whose index is not applied yet, oldest first
}

// measurement is a read index and the time at which it was requested.
type measurement struct {
	sent  time.Time
	index uint64
}

// age changes nothing, so that requests do not wait for each other.
func (f *freshness) age(applied uint64) (time.Duration, bool) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	at, known := f.at, f.known
	for i := 0; i < len(f.waiting) && f.waiting[i].index <= applied; i++ {
		at, known = f.waiting[i].sent, true
	}
	return time.Since(at), known
}

// settle removes the measurements whose index is applied. The caller holds mu.
func (f *freshness) settle(applied uint64) {
	for len(f.waiting) > 0 && f.waiting[0].index <= applied {
		f.known = true
		f.at = f.waiting[0].sent
		f.waiting = f.waiting[1:]
	}
}

func (f *freshness) add(sent time.Time, index, applied uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.settle(applied)
	if len(f.waiting) < maxMeasurements { // dropping one only overestimates the age
		f.waiting = append(f.waiting, measurement{sent, index})
	}
	f.settle(applied)
}
