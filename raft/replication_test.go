package raft

import (
	"testing"
	"time"
)

func TestFollower_TimeLeftCountsWhatTheLeaderAdds(t *testing.T) {
	var f follower
	now := time.Now()
	f.acknowledge(now.Add(-2*time.Second), 1000, 10_000)
	f.acknowledge(now, 3000, 11_000)
	if got, want := f.progress(now, 11_000), (Progress{EntriesPerSecond: 1000, Left: 16 * time.Second}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := f.progress(now.Add(time.Minute), 11_000); got != (Progress{Silence: time.Minute, Left: -1}) {
		t.Errorf("a silent member: got %+v", got)
	}
	f.snapshotBegan, f.snapshotBytes, f.sentBytes = now.Add(-time.Second), 400, 100
	if got := f.progress(now, 11_000); got != (Progress{BytesPerSecond: 100, Left: 3 * time.Second}) {
		t.Errorf("a snapshot: got %+v", got)
	}
}
