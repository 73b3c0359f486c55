package retention

import (
	"log/slog"
	"sync"
	"time"
)

const (
	// memberTimeout and archiveTimeout are how long a hold outlasts its reader's last progress: a restart, or an outage of storage.
	memberTimeout  = 2 * time.Minute
	archiveTimeout = time.Hour
	// leastRoomBytes is the room on a disk that has none to spare. As much trails a snapshot anyway.
	leastRoomBytes = 64 << 20
	// truncateStepBytes is about the most that is deleted at once, because appends wait meanwhile.
	truncateStepBytes = 256 << 20
)

// Config holds the dependencies of Holds.
type Config struct {
	// Disk returns the space that may be used beyond what is in use, which may be negative, and whether the disk is short.
	Disk func() (spareBytes int64, short bool)
	// Archives is documented in raft.Config.
	Archives func() map[string]uint64
	Logger   *slog.Logger
}

// Holds decides how much of a node's log is kept. It is safe for concurrent use.
type Holds struct {
	config Config

	mu      sync.Mutex       // guards all below
	holds   map[string]*hold // by node id, or by the setting of an archive
	sizes   sizes
	deleted uint64 // the log begins after this entry
	due     uint64 // without holds it would begin after this one
	// budgetBytes is the size of the log plus the spare space, and short the disk's state, at the last Update.
	budgetBytes int64
	short       bool
	updated     time.Time
	writes      speed
	pacer       pacer
}

// hold is the state of one reader.
type hold struct {
	index      uint64 // the last entry that the reader has, or gets with its snapshot. It stays too: Raft sends its term
	archive    bool
	durable    bool // it survives a failed request
	suspended  bool // after a failure it keeps no log, and only remembers slowedFor
	progressed time.Time
	reads      speed

	snapshotBytes, sentBytes int64 // 0 unless a snapshot is being sent or installed

	slowing   bool
	slowedFor time.Duration // since the reader was last close to the end of the log
}

// New returns holds for an empty log.
func New(config Config) *Holds {
	return &Holds{config: config, holds: map[string]*hold{}, updated: time.Now()}
}

// Opened records the entries that the log has at a start.
func (h *Holds) Opened(first, last uint64, sizeBytes int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if first > 0 {
		h.deleted = first - 1
		h.sizes.add(first, last, sizeBytes)
	}
}

// Appended records new entries.
func (h *Holds) Appended(first, last uint64, sizeBytes int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if first > h.sizes.end().index+1 { // a snapshot has replaced the log
		h.deleted = first - 1
	}
	h.sizes.add(first, last, sizeBytes)
	h.writes.pending += sizeBytes
}

// Truncate notes that only readers still need the entries up to due, and calls remove, in steps, for those that none needs. It
// remembers the highest due, so a call with 0 deletes what the readers have released since.
func (h *Holds) Truncate(due uint64, remove func(through uint64) error) error {
	for {
		through, more := h.nextStep(due)
		if !more {
			return nil
		}
		if err := remove(through); err != nil {
			return err
		}
		h.Deleted(through)
	}
}

// Deleted records that the entries up to an index are gone.
func (h *Holds) Deleted(through uint64) {
	h.mu.Lock()
	var overtaken []string
	for name, r := range h.holds {
		if !r.archive && !r.suspended && h.deleted < r.index && r.index <= through {
			r.slowedFor = maxSlowing // slowing was not enough, and will not be for its next snapshot
			overtaken = append(overtaken, name)
		}
	}
	h.deleted = max(h.deleted, through)
	h.sizes.forget(h.deleted)
	h.mu.Unlock()
	for _, name := range overtaken {
		h.config.Logger.Warn("the log that a member needs is no longer kept: it makes no progress, or this disk has no room", "member", name)
	}
}

func (h *Holds) nextStep(due uint64) (through uint64, more bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.due = max(h.due, due)
	through = h.keptAfter()
	for through > h.deleted+1 && h.sizes.after(h.deleted)-h.sizes.after(through) > truncateStepBytes {
		through = (h.deleted + through) / 2
	}
	return through, through > h.deleted
}

// keptAfter returns the last entry that may be deleted. The caller holds mu.
func (h *Holds) keptAfter() uint64 {
	through := h.due
	for _, r := range h.holds {
		if h.counts(r) {
			through = min(through, max(r.index, 1)-1)
		}
	}
	return through
}

// counts reports whether the log is kept for a reader. An archive continues after a gap; a member cannot. The caller holds mu.
func (h *Holds) counts(r *hold) bool {
	return !h.short && !r.suspended && !r.expired() && (r.archive || r.index >= h.deleted) && h.backlog(r) <= h.room()
}

// backlog returns the size of the log that a reader has yet to read. The caller holds mu.
func (h *Holds) backlog(r *hold) int64 { return h.sizes.after(max(r.index, h.deleted)) }

// room returns the largest backlog that is kept. A quarter of the budget is left for the data that the entries add. The caller holds mu.
func (h *Holds) room() int64 { return max(leastRoomBytes, h.budgetBytes/4*3) }

func (r *hold) expired() bool {
	timeout := memberTimeout + r.installTime()
	if r.archive {
		timeout = archiveTimeout
	}
	return time.Since(r.progressed) > timeout
}

// advance moves a hold forward. The caller holds mu.
func (h *Holds) advance(r *hold, index uint64) {
	if index > r.index {
		r.reads.pending += h.sizes.after(r.index) - h.sizes.after(index)
		r.index = index
		r.progressed = time.Now()
	}
}

// Update measures the disk, the archives and all speeds. It must be called about once a second, and before a snapshot.
func (h *Holds) Update() {
	spareBytes, short := h.config.Disk()
	var archives map[string]uint64
	if h.config.Archives != nil {
		archives = h.config.Archives()
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.budgetBytes = h.sizes.after(h.deleted) + spareBytes
	h.short = short
	for name, index := range archives {
		if h.holds[name] == nil {
			h.holds[name] = &hold{archive: true, index: index, progressed: time.Now()}
		}
		h.advance(h.holds[name], index)
	}
	for name, r := range h.holds {
		if _, configured := archives[name]; r.archive && !configured || !r.archive && r.expired() {
			delete(h.holds, name)
		}
	}
	h.pace()
}

// Retained returns the size of the log that is kept only for readers, and whether writers are slowed for one of them.
func (h *Holds) Retained() (sizeBytes int64, slowing bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return max(0, h.sizes.after(h.deleted)-h.sizes.after(h.due)), h.pacer.bytesPerSecond > 0
}
