package raft

import (
	"testing"
	"time"
)

func TestFollower_TimeLeftCountsWhatTheLeaderAdds(t *testing.T) {
	now := time.Now()
	f := follower{acknowledged: now}
	f.measure(now.Add(-2*time.Second), 1000, 9000)
	f.measure(now, 3000, 8000)
	if got, want := f.progress(now), (Progress{EntriesPerSecond: 1000, Left: 16 * time.Second}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := f.progress(now.Add(time.Minute)); got != (Progress{Silence: time.Minute, Left: -1}) {
		t.Errorf("a silent member: got %+v", got)
	}
	f.snapshotBegan, f.snapshotBytes, f.sentBytes = now.Add(-time.Second), 400, 100
	if got := f.progress(now); got != (Progress{EntriesPerSecond: 1000, BytesPerSecond: 100, Left: 3 * time.Second}) {
		t.Errorf("a snapshot: got %+v", got)
	}
}
