package retention

import (
	"math"
	"time"
)

const (
	// speedWindow is the age at which a sample has 1/e of its weight in a speed.
	speedWindow = 15 * time.Second
	// activeFor is how long after its last progress a reader slows writers and has an estimate.
	activeFor = 30 * time.Second
	// maxSlowing is for how long one reader may slow writers before it has caught up.
	maxSlowing = time.Hour
	// closeBytes is the backlog at which slowing ends.
	closeBytes = leastRoomBytes / 4
	// leastBytesPerSecond is what writers may always write together, and maxDelay the longest delay of a proposal.
	leastBytesPerSecond = 256 << 10
	maxDelay            = 2 * time.Second
	// maxDelayFactor bounds a proposal's delay by the time of its own bytes, so that small ones do not queue behind large ones.
	maxDelayFactor = 64
	// usualArchiveLag is how much of the current writes an archive may lack without being reported: it works in intervals.
	usualArchiveLag = time.Minute
	// longestEstimate bounds Status.Left.
	longestEstimate = 7 * 24 * time.Hour
)

// speed is a moving average.
type speed struct {
	pending        int64 // bytes since the last sample
	bytes, seconds float64
}

func (s *speed) sample(elapsed time.Duration) {
	weight := math.Exp(-elapsed.Seconds() / speedWindow.Seconds())
	s.bytes = s.bytes*weight + float64(s.pending)
	s.seconds = s.seconds*weight + elapsed.Seconds()
	s.pending = 0
}

func (s *speed) perSecond() float64 { return s.bytes / max(s.seconds, 1) }

// pacer spaces proposals.
type pacer struct {
	bytesPerSecond float64   // 0: writers are not slowed
	next           time.Time // when the proposals so far have had their time
}

func (r *hold) active() bool {
	return r.reads.bytes > 0 && time.Since(r.progressed) <= activeFor+r.installTime()
}

// pace samples the speeds and sets that of the writers. They are slowed from when a backlog takes half of the room until its
// reader is close to the end: one that is slower than the writes would otherwise stay at that half. The caller holds mu.
func (h *Holds) pace() {
	elapsed := time.Since(h.updated)
	h.updated = time.Now()
	h.pacer.bytesPerSecond = 0
	h.writes.sample(elapsed)
	for _, r := range h.holds {
		r.reads.sample(elapsed)
		if r.slowing {
			r.slowedFor += elapsed
		} else if r.archive && r.index > h.due && h.backlog(r) <= closeBytes {
			r.slowedFor = 0
		}
		pressed := h.backlog(r) > h.room()/2 || r.slowing && h.backlog(r) > closeBytes
		r.slowing = h.counts(r) && r.active() && pressed && r.slowedFor < maxSlowing
		if allowed := h.allowedSpeed(r); r.slowing && (h.pacer.bytesPerSecond == 0 || allowed < h.pacer.bytesPerSecond) {
			h.pacer.bytesPerSecond = allowed
		}
	}
}

// allowedSpeed returns half of a reader's speed, or less if the rest of its snapshot would otherwise outlast half of the room that
// is left. The caller holds mu.
func (h *Holds) allowedSpeed(r *hold) float64 {
	share := min(1, float64(h.room()-h.backlog(r))/float64(max(1, r.snapshotBytes-r.sentBytes))) / 2
	return max(leastBytesPerSecond, share*r.reads.perSecond())
}

// Delay returns how long a proposal must wait, and counts it as admitted.
func (h *Holds) Delay(sizeBytes int) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	p := &h.pacer
	if p.bytesPerSecond == 0 {
		return 0
	}
	own := time.Duration(float64(sizeBytes) / p.bytesPerSecond * float64(time.Second))
	queued := min(max(0, time.Until(p.next)), maxDelay)
	p.next = time.Now().Add(queued + own)
	return min(queued, maxDelayFactor*own)
}

// Status describes a reader that catches up. It is zero for any other.
type Status struct {
	// Index is the entry from which the log is kept.
	Index uint64 `msgpack:"index,omitempty"`
	// SnapshotBytes is the size of the snapshot that is being sent or installed, and SentBytes how much of it was sent.
	SnapshotBytes int64 `msgpack:"snapshot,omitempty"`
	SentBytes     int64 `msgpack:"sent,omitempty"`
	// LogBytes is the log that the reader has yet to get.
	LogBytes int64 `msgpack:"log,omitempty"`
	// Left estimates the time until it has both, while writes go on as now; 0 if it does not gain on them.
	Left time.Duration `msgpack:"left,omitempty"`
	// Replaying says that it has had a snapshot or needs more than the trailing log, and makes progress in the log.
	Replaying bool `msgpack:"replaying,omitempty"`
	// Slowing says that writers are slowed for it, and Dropped that the log is not kept for it.
	Slowing bool `msgpack:"slowing,omitempty"`
	Dropped bool `msgpack:"dropped,omitempty"`
}

// Status returns the state of a member, or of the archive with that setting.
func (h *Holds) Status(name string) Status {
	h.mu.Lock()
	defer h.mu.Unlock()
	r := h.holds[name]
	if r == nil || r.suspended || r.snapshotBytes > 0 && r.sentBytes == 0 {
		return Status{}
	}
	s := Status{Index: r.index, SnapshotBytes: r.snapshotBytes, SentBytes: r.sentBytes, LogBytes: h.backlog(r), Slowing: r.slowing, Dropped: !h.counts(r)}
	if !r.active() || s.Dropped {
		return s
	}
	usual := r.archive && float64(s.LogBytes) < h.writes.perSecond()*usualArchiveLag.Seconds()
	s.Replaying = r.snapshotBytes == 0 && (r.durable || r.index < h.due && !usual || r.slowing)
	left, gain := float64(s.SnapshotBytes-s.SentBytes+s.LogBytes), r.reads.perSecond()-h.writes.perSecond()
	if left < gain*longestEstimate.Seconds() {
		s.Left = max(time.Second, time.Duration(left/gain*float64(time.Second)))
	}
	return s
}
