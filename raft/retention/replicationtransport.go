package retention

import (
	"fmt"
	"io"
	"time"

	hraft "github.com/hashicorp/raft"
)

// RecordingTransport reports acknowledged appends and the progress of snapshots to a ReplicationTracker and to the holds on the log.
type RecordingTransport struct {
	*hraft.NetworkTransport
	Tracker *ReplicationTracker
	Holds   *Holds
	// AskRoom returns how much disk space a member lacks for a snapshot.
	AskRoom func(nodeID string, sizeBytes int64) (missingBytes uint64)
}

// AppendEntries implements hraft.Transport.
func (t RecordingTransport) AppendEntries(id hraft.ServerID, target hraft.ServerAddress, request *hraft.AppendEntriesRequest, response *hraft.AppendEntriesResponse) error {
	err := t.NetworkTransport.AppendEntries(id, target, request, response)
	if heartbeat := request.PrevLogEntry == 0 && len(request.Entries) == 0; err == nil && response.Success && !heartbeat {
		t.Tracker.update(request.Term, string(id), func(f *follower) { f.acknowledged = time.Now() })
		t.Holds.Acknowledged(string(id), request.PrevLogEntry+uint64(len(request.Entries)), request.LeaderCommitIndex)
	} else if err != nil {
		t.Holds.Unreachable(string(id))
	}
	return err
}

// InstallSnapshot implements hraft.Transport.
func (t RecordingTransport) InstallSnapshot(id hraft.ServerID, target hraft.ServerAddress, request *hraft.InstallSnapshotRequest, response *hraft.InstallSnapshotResponse, data io.Reader) error {
	update := func(change func(*follower)) { t.Tracker.update(request.Term, string(id), change) }
	transfer := t.Holds.BeginTransfer(string(id), request.LastLogIndex, request.Size)
	missingBytes := t.AskRoom(string(id), request.Size)
	update(func(f *follower) { f.missingBytes = missingBytes })
	if missingBytes > 0 {
		transfer.End(false)
		return fmt.Errorf("the receiver's disk lacks %d bytes for the snapshot", missingBytes)
	}
	update(func(f *follower) { f.snapshotBegan, f.snapshotBytes = time.Now(), request.Size })
	err := t.NetworkTransport.InstallSnapshot(id, target, request, response, io.TeeReader(data, io.MultiWriter(transfer, sentCounter(update))))
	transfer.End(err == nil && response.Success)
	update(func(f *follower) {
		f.snapshotBytes = 0
		f.sentBytes = 0
		f.measured = time.Time{}
		if err == nil && response.Success {
			f.acknowledged = time.Now()
		}
	})
	return err
}

// sentCounter adds the bytes written to it to the snapshot progress in a member's record.
type sentCounter func(change func(*follower))

// Write implements io.Writer.
func (update sentCounter) Write(data []byte) (int, error) {
	update(func(f *follower) { f.sentBytes += int64(len(data)) })
	return len(data), nil
}
