package retention

import (
	"sync"
	"time"

	"github.com/hivellm/nexus/raft/protocol"
)

// The code in replication*.go tracks, on the leader, how well each member receives the log. hashicorp/raft does not expose that, so
// RecordingTransport observes the acknowledgements, and the periodic survey supplies the applied indexes.
//
// Invariants: the records belong to one term; a later term discards them, and updates for an earlier term are ignored.
// Heartbeats do not count as acknowledgements. Tracker.mu is a leaf lock.

const (
	// StallAfter is how long a member may go without acknowledging an append before it counts as stalled. Even an idle leader
	// sends an empty append ten times a second.
	StallAfter = 3 * time.Second
	// newestWeight is the weight of the latest sample in the moving average of a member's speed. Entries are applied in bursts.
	newestWeight = 0.3
	// replicationLongestEstimate bounds Progress.Left.
	replicationLongestEstimate = 7 * 24 * time.Hour
)

// Progress describes how a member replicates the log, as the leader sees it.
type Progress struct {
	// Silence is the time since it last acknowledged an append. Heartbeats do not count: a full disk answers them too.
	Silence time.Duration `msgpack:"silence"`
	// EntriesPerSecond is the rate at which it applies entries, and BytesPerSecond that at which it receives a snapshot.
	EntriesPerSecond float64 `msgpack:"entries_per_second"`
	BytesPerSecond   float64 `msgpack:"bytes_per_second"`
	// Left estimates the time until it has the snapshot or has caught up; negative if its lag is not shrinking.
	Left time.Duration `msgpack:"left"`
	// MissingBytes is the disk space that it lacks for the snapshot which it needs.
	MissingBytes uint64 `msgpack:"missing_bytes,omitempty"`
	// Backlog is set by the survey while the member catches up.
	Backlog Status `msgpack:"backlog"`
}

// ReplicationTracker records the progress of the members in the term that this node leads. The zero value is ready, and it is safe for
// concurrent use.
type ReplicationTracker struct {
	mu        sync.Mutex // guards all below
	term      uint64
	followers map[string]*follower
}

// follower is the record of one member.
type follower struct {
	acknowledged time.Time // initially, when the record was created

	// The applied index and the lag at the last survey, and the rates at which the index grows and the lag shrinks.
	measured        time.Time
	applied, behind uint64
	speed, gain     float64 // entries a second

	snapshotBegan            time.Time
	snapshotBytes, sentBytes int64 // 0 unless a snapshot is being sent
	missingBytes             uint64
}

// Observe records a member's applied index and its lag, in entries, from a survey in the given term.
func (t *ReplicationTracker) Observe(term uint64, nodeID string, applied, behind uint64) {
	t.update(term, nodeID, func(f *follower) { f.measure(time.Now(), applied, behind) })
}

// Progress returns a member's progress in the given term. ok is false if a later term has begun.
func (t *ReplicationTracker) Progress(term uint64, nodeID string) (p Progress, ok bool) {
	t.update(term, nodeID, func(f *follower) { p, ok = f.progress(time.Now()), true })
	return p, ok
}

// update calls change with the record of a member, unless a later term has begun.
func (t *ReplicationTracker) update(term uint64, nodeID string, change func(*follower)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if term < t.term {
		return
	}
	if term > t.term || t.followers == nil {
		t.term = term
		t.followers = map[string]*follower{}
	}
	if t.followers[nodeID] == nil {
		t.followers[nodeID] = &follower{acknowledged: time.Now()}
	}
	change(t.followers[nodeID])
}

// measure updates a member's speed from its applied index. Applying, not storing, is what limits how fast it catches up.
func (f *follower) measure(now time.Time, applied, behind uint64) {
	if span := now.Sub(f.measured).Seconds(); !f.measured.IsZero() && span > 0 {
		weight := 1.0
		if f.speed > 0 {
			weight = newestWeight
		}
		f.speed += weight * (float64(applied-min(applied, f.applied))/span - f.speed)
		f.gain += weight * ((float64(f.behind)-float64(behind))/span - f.gain)
	}
	f.measured = now
	f.applied = applied
	f.behind = behind
}

func (f *follower) progress(now time.Time) Progress {
	p := Progress{Silence: now.Sub(f.acknowledged), EntriesPerSecond: f.speed, Left: -1, MissingBytes: f.missingBytes}
	switch {
	case f.sentBytes > 0 && now.After(f.snapshotBegan):
		p.BytesPerSecond = float64(f.sentBytes) / now.Sub(f.snapshotBegan).Seconds()
		p.Left = timeFor(float64(f.snapshotBytes-f.sentBytes), p.BytesPerSecond)
	case now.Sub(f.measured) > StallAfter:
		p.EntriesPerSecond = 0
	case f.behind <= protocol.MaxAppendEntries:
		p.Left = 0
	default:
		p.Left = timeFor(float64(f.behind), f.gain)
	}
	return p
}

// timeFor returns how long amount takes at the given rate, or a negative duration if that exceeds replicationLongestEstimate.
func timeFor(amount, perSecond float64) time.Duration {
	if amount >= perSecond*replicationLongestEstimate.Seconds() {
		return -1
	}
	return time.Duration(amount / perSecond * float64(time.Second))
}
