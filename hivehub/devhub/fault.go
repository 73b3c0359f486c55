package devhub

import (
	"context"
	"encoding/json"
	"net/http"
	"sync"
	"time"
)

const (
	// maxLatency is the maximum of latency_ms.
	maxLatency = time.Minute
	// reorderDelay is how long a call waits for another one to overtake it.
	reorderDelay = 250 * time.Millisecond
)

// rate is the fraction of calls with a fault, in JSON a boolean or a number from 0 to 1.
type rate float64

// UnmarshalJSON reads a boolean or a number from 0 to 1.
func (r *rate) UnmarshalJSON(data []byte) error {
	var always bool
	if json.Unmarshal(data, &always) == nil {
		*r = 0
		if always {
			*r = 1
		}
		return nil
	}
	var share float64
	if err := json.Unmarshal(data, &share); err != nil || share < 0 || share > 1 {
		return refuse(http.StatusBadRequest, "a rate must be true, false or a number from 0 to 1")
	}
	*r = rate(share)
	return nil
}

// faults is the body of POST /dev/faults. An absent field disables the fault; {} disables all.
type faults struct {
	// LatencyMs delays each response.
	LatencyMs int64 `json:"latency_ms,omitempty"`
	// ErrorRate is the fraction of calls that fail with Status without any effect; 1 if only Status is set.
	ErrorRate *rate `json:"error_rate,omitempty"`
	// Status is the status of failed calls; 500 if only ErrorRate is set.
	Status int `json:"status,omitempty"`
	// Drop is the fraction of calls that take effect but get no response, and of events that are lost.
	Drop rate `json:"drop,omitempty"`
	// Duplicate is the fraction of POSTs that are processed twice, of pages with duplicate rows, and of events sent
	// twice.
	Duplicate rate `json:"duplicate,omitempty"`
	// Reorder is the fraction of POSTs that are overtaken by the next one, of pages in reverse order, and of events
	// sent after later ones.
	Reorder rate `json:"reorder,omitempty"`
	// Until is when the faults end; absent, they stay.
	Until *time.Time `json:"until,omitempty"`
}

func (f *faults) check(now time.Time) error {
	switch {
	case f.LatencyMs < 0 || time.Duration(f.LatencyMs)*time.Millisecond > maxLatency || f.LatencyMs > maxLatency.Milliseconds():
		return refuse(http.StatusBadRequest, "latency_ms must be from 0 to %d", maxLatency.Milliseconds())
	case f.Status != 0 && (f.Status < 400 || f.Status > 599):
		return refuse(http.StatusBadRequest, "status must be from 400 to 599")
	case f.Until != nil && !f.Until.After(now):
		return refuse(http.StatusBadRequest, "until must be in the future")
	}
	if f.Status != 0 && f.ErrorRate == nil {
		always := rate(1)
		f.ErrorRate = &always
	}
	if f.ErrorRate != nil && f.Status == 0 {
		f.Status = http.StatusInternalServerError
	}
	return nil
}

// faultSwitch holds the active faults.
type faultSwitch struct {
	chance func() float64
	now    func() time.Time

	mu    sync.Mutex
	on    faults        // guarded by mu
	ended chan struct{} // guarded by mu; closed when the faults are replaced
	held  chan struct{} // guarded by mu; closed to release the call that waits to be overtaken
}

func newFaultSwitch(chance func() float64, now func() time.Time) *faultSwitch {
	return &faultSwitch{chance: chance, now: now, ended: make(chan struct{})}
}

// set replaces the active faults and ends their delays.
func (f *faultSwitch) set(on faults) {
	f.mu.Lock()
	defer f.mu.Unlock()
	close(f.ended)
	f.on = on
	f.ended = make(chan struct{})
}

func (f *faultSwitch) clear() { f.set(faults{}) }

// current returns the active faults.
func (f *faultSwitch) current() faults {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.currentLocked()
}

func (f *faultSwitch) currentLocked() faults {
	if f.on.Until != nil && !f.now().Before(*f.on.Until) {
		f.on = faults{}
	}
	return f.on
}

// faultPlan is the set of faults for one call or event.
type faultPlan struct {
	latency                  time.Duration
	status                   int
	drop, duplicate, reorder bool
	ended                    <-chan struct{}
}

// plan randomly selects the faults for a call or event.
func (f *faultSwitch) plan() faultPlan {
	f.mu.Lock()
	defer f.mu.Unlock()
	on := f.currentLocked()
	plan := faultPlan{latency: time.Duration(on.LatencyMs) * time.Millisecond, ended: f.ended}
	hit := func(r rate) bool { return r > 0 && f.chance() < float64(r) }
	if on.ErrorRate != nil && hit(*on.ErrorRate) {
		plan.status = on.Status
	}
	plan.drop = hit(on.Drop)
	plan.duplicate = hit(on.Duplicate)
	plan.reorder = hit(on.Reorder)
	return plan
}

// wait waits for the latency. It returns false if the client disconnected.
func (p faultPlan) wait(ctx context.Context) bool {
	if p.latency == 0 {
		return true
	}
	timer := time.NewTimer(p.latency)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-p.ended:
	case <-ctx.Done():
		return false
	}
	return true
}

// overtake delays a call until the next one is done, or for at most reorderDelay; the next one is not delayed. The
// returned function must be called when the call is done.
func (f *faultSwitch) overtake(ctx context.Context) func() {
	f.mu.Lock()
	if held := f.held; held != nil {
		f.held = nil
		f.mu.Unlock()
		return func() { close(held) }
	}
	own := make(chan struct{})
	f.held = own
	f.mu.Unlock()
	timer := time.NewTimer(reorderDelay)
	defer timer.Stop()
	select {
	case <-own:
	case <-timer.C:
	case <-ctx.Done():
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.held == own {
		f.held = nil
	}
	return func() {}
}
