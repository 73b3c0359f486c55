package raft

import (
	"io"
	"sync"
	"time"

	hraft "github.com/hashicorp/raft"
)

const (
	// stallAfter is how long a member may acknowledge no log before it stops counting. Even an idle leader sends an empty
	// append ten times a second.
	stallAfter = 3 * time.Second
	// newestWeight is the share of the last survey in a member's speed. Entries are applied in bursts.
	newestWeight = 0.3
	// longestEstimate bounds Progress.Left.
	longestEstimate = 7 * 24 * time.Hour
)

// Progress is how a member takes the log, as the leader sees it.
type Progress struct {
	// Silence is the time since it last acknowledged an append. Heartbeats do not count: a full disk answers them too.
	Silence time.Duration `msgpack:"silence"`
	// EntriesPerSecond is its speed. While it receives a snapshot, BytesPerSecond is.
	EntriesPerSecond float64 `msgpack:"entries_per_second"`
	BytesPerSecond   float64 `msgpack:"bytes_per_second"`
	// Left is the time until it has the snapshot or has caught up; negative if it does not gain on the leader.
	Left time.Duration `msgpack:"left"`
}

// replication records what the members have acknowledged in the term that this node leads.
type replication struct {
	mu        sync.Mutex // guards all below
	term      uint64
	followers map[string]*follower
}

type follower struct {
	acknowledged time.Time // at first, when the leader began to wait

	// What it had applied at the last survey, and how fast that changed.
	measured        time.Time
	applied, behind uint64
	speed, gain     float64 // entries a second

	snapshotBegan            time.Time
	snapshotBytes, sentBytes int64 // 0 unless a snapshot is being sent
}

// update changes the record of a member, unless the term is over.
func (r *replication) update(term uint64, nodeID string, change func(*follower)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if term < r.term {
		return
	}
	if term > r.term || r.followers == nil {
		r.term, r.followers = term, map[string]*follower{}
	}
	if r.followers[nodeID] == nil {
		r.followers[nodeID] = &follower{acknowledged: time.Now()}
	}
	change(r.followers[nodeID])
}

// measure takes a member's speed from what it has applied: it stores the log much faster than that.
func (f *follower) measure(now time.Time, applied, behind uint64) {
	if span := now.Sub(f.measured).Seconds(); !f.measured.IsZero() && span > 0 {
		weight := 1.0
		if f.speed > 0 {
			weight = newestWeight
		}
		f.speed += weight * (float64(applied-min(applied, f.applied))/span - f.speed)
		f.gain += weight * ((float64(f.behind)-float64(behind))/span - f.gain)
	}
	f.measured, f.applied, f.behind = now, applied, behind
}

func (f *follower) progress(now time.Time) Progress {
	p := Progress{Silence: now.Sub(f.acknowledged), EntriesPerSecond: f.speed, Left: -1}
	switch {
	case f.sentBytes > 0 && now.After(f.snapshotBegan):
		p.BytesPerSecond = float64(f.sentBytes) / now.Sub(f.snapshotBegan).Seconds()
		p.Left = timeFor(float64(f.snapshotBytes-f.sentBytes), p.BytesPerSecond)
	case now.Sub(f.measured) > stallAfter:
		p.EntriesPerSecond = 0
	case f.behind <= maxAppendEntries:
		p.Left = 0
	default:
		p.Left = timeFor(float64(f.behind), f.gain)
	}
	return p
}

// timeFor returns how long an amount takes; negative if no end is in sight.
func timeFor(amount, perSecond float64) time.Duration {
	if amount >= perSecond*longestEstimate.Seconds() {
		return -1
	}
	return time.Duration(amount / perSecond * float64(time.Second))
}

// measureFollowers takes a survey that this node made as the leader.
func (n *Node) measureFollowers(status Status) {
	for _, m := range status.Members {
		if m.State == StateAlive {
			n.replication.update(status.Term, m.ID, func(f *follower) { f.measure(time.Now(), m.AppliedIndex, m.Behind) })
		}
	}
}

// followers returns the progress of the other members; nil unless this node leads.
func (n *Node) followers() map[string]Progress {
	term, elected := n.elected()
	if !elected {
		return nil
	}
	all := map[string]Progress{}
	for _, server := range n.servers() {
		if id := string(server.ID); id != n.config.NodeID {
			n.replication.update(term, id, func(f *follower) { all[id] = f.progress(time.Now()) })
		}
	}
	return all
}

// recordingTransport tells replication what the members acknowledge, which the library keeps to itself.
type recordingTransport struct {
	*hraft.NetworkTransport
	replication *replication
}

// AppendEntries implements hraft.Transport.
func (t recordingTransport) AppendEntries(id hraft.ServerID, target hraft.ServerAddress, request *hraft.AppendEntriesRequest, response *hraft.AppendEntriesResponse) error {
	err := t.NetworkTransport.AppendEntries(id, target, request, response)
	if heartbeat := request.PrevLogEntry == 0 && len(request.Entries) == 0; err == nil && response.Success && !heartbeat {
		t.replication.update(request.Term, string(id), func(f *follower) { f.acknowledged = time.Now() })
	}
	return err
}

// InstallSnapshot implements hraft.Transport.
func (t recordingTransport) InstallSnapshot(id hraft.ServerID, target hraft.ServerAddress, request *hraft.InstallSnapshotRequest, response *hraft.InstallSnapshotResponse, data io.Reader) error {
	update := func(change func(*follower)) { t.replication.update(request.Term, string(id), change) }
	update(func(f *follower) { f.snapshotBegan, f.snapshotBytes = time.Now(), request.Size })
	err := t.NetworkTransport.InstallSnapshot(id, target, request, response, io.TeeReader(data, sentCounter(update)))
	update(func(f *follower) {
		f.snapshotBytes, f.sentBytes, f.measured = 0, 0, time.Time{}
		if err == nil && response.Success {
			f.acknowledged = time.Now()
		}
	})
	return err
}

// sentCounter counts the bytes of a snapshot in a member's record.
type sentCounter func(change func(*follower))

// Write implements io.Writer.
func (update sentCounter) Write(data []byte) (int, error) {
	update(func(f *follower) { f.sentBytes += int64(len(data)) })
	return len(data), nil
}
