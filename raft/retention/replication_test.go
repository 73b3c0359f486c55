package retention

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

func TestTracker_KeepsOnlyTheLatestTerm(t *testing.T) {
	var tracker ReplicationTracker
	tracker.Observe(1, "a", 100, 0)
	if p, ok := tracker.Progress(2, "a"); !ok || p.Left >= 0 {
		t.Errorf("a new term: got %+v, %t; want a record without an estimate", p, ok)
	}
	if _, ok := tracker.Progress(1, "a"); ok {
		t.Error("progress is reported for a term that is over")
	}
}
