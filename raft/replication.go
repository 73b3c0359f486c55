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
	// rateWindow is the least time over which a member's speed is measured.
	rateWindow = time.Second
)

// Progress is how a member takes the log, as the leader sees it.
type Progress struct {
	// Silence is the time since it last acknowledged an append. Heartbeats do not count: a full disk answers them too.
	Silence time.Duration `msgpack:"silence"`
	// EntriesPerSecond is its speed. While it receives a snapshot, BytesPerSecond is.
	EntriesPerSecond float64 `msgpack:"entries_per_second"`
	BytesPerSecond   float64 `msgpack:"bytes_per_second"`
	// Left is the time until it has the snapshot or the whole log; negative if it does not gain on the leader.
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
	index        uint64

	// The last measurement of speed, and its result.
	measured                   time.Time
	measuredIndex, measuredLag uint64
	speed, gain                float64 // entries a second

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

// acknowledge records that the member holds the log up to index, of which commit was committed when it was sent.
func (f *follower) acknowledge(now time.Time, index, commit uint64) {
	f.acknowledged, f.index = now, index
	span := now.Sub(f.measured)
	if span < rateWindow {
		return
	}
	lag := commit - min(commit, index)
	if !f.measured.IsZero() {
		f.speed = float64(index-min(index, f.measuredIndex)) / span.Seconds()
		f.gain = (float64(f.measuredLag) - float64(lag)) / span.Seconds()
	}
	f.measured, f.measuredIndex, f.measuredLag = now, index, lag
}

func (f *follower) progress(now time.Time, commit uint64) Progress {
	p := Progress{Silence: now.Sub(f.acknowledged), Left: -1}
	lag := commit - min(commit, f.index)
	switch {
	case f.sentBytes > 0 && now.After(f.snapshotBegan):
		p.BytesPerSecond = float64(f.sentBytes) / now.Sub(f.snapshotBegan).Seconds()
		p.Left = time.Duration(float64(f.snapshotBytes-f.sentBytes) / p.BytesPerSecond * float64(time.Second))
	case p.Silence > stallAfter || f.index == 0:
	case lag <= maxAppendEntries:
		p.EntriesPerSecond, p.Left = f.speed, 0
	case f.gain > 0:
		p.EntriesPerSecond, p.Left = f.speed, time.Duration(float64(lag)/f.gain*float64(time.Second))
	default:
		p.EntriesPerSecond = f.speed
	}
	return p
}

// followers returns the progress of the other members; nil unless this node leads.
func (n *Node) followers() map[string]Progress {
	term, elected := n.elected()
	if !elected {
		return nil
	}
	all, commit := map[string]Progress{}, n.raft().CommitIndex()
	for _, server := range n.servers() {
		if id := string(server.ID); id != n.config.NodeID {
			n.replication.update(term, id, func(f *follower) { all[id] = f.progress(time.Now(), commit) })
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
	if index := request.PrevLogEntry + uint64(len(request.Entries)); err == nil && response.Success && index > 0 { // 0 in a heartbeat
		t.replication.update(request.Term, string(id), func(f *follower) { f.acknowledge(time.Now(), index, request.LeaderCommitIndex) })
	}
	return err
}

// InstallSnapshot implements hraft.Transport.
func (t recordingTransport) InstallSnapshot(id hraft.ServerID, target hraft.ServerAddress, request *hraft.InstallSnapshotRequest, response *hraft.InstallSnapshotResponse, data io.Reader) error {
	update := func(change func(*follower)) { t.replication.update(request.Term, string(id), change) }
	update(func(f *follower) { f.snapshotBegan, f.snapshotBytes = time.Now(), request.Size })
	defer update(func(f *follower) { f.snapshotBytes, f.sentBytes, f.measured = 0, 0, time.Time{} })
	return t.NetworkTransport.InstallSnapshot(id, target, request, response, io.TeeReader(data, sentCounter(update)))
}

// sentCounter counts the bytes of a snapshot in a member's record.
type sentCounter func(change func(*follower))

// Write implements io.Writer.
func (update sentCounter) Write(data []byte) (int, error) {
	update(func(f *follower) { f.sentBytes += int64(len(data)) })
	return len(data), nil
}
