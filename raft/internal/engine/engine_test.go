package engine

import (
	"sync"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"
)

func TestTransfers_OneAtATimeAndStuckRefusals(t *testing.T) {
	var ours transferWatch
	refusal := error(hraft.ErrLeadershipTransferInProgress)
	ended, free := ours.begin()
	if _, second := ours.begin(); !free || second {
		t.Fatalf("first transfer allowed: %v, second: %v; want only the first", free, second)
	}
	if ours.observe(refusal, -1) {
		t.Fatal("refusals during a transfer count as stuck")
	}
	ended()
	if ours.observe(refusal, time.Hour) {
		t.Fatal("a refusal shortly after a transfer counts as stuck")
	}
	if !ours.observe(refusal, -1) {
		t.Fatal("refusals without a transfer do not count as stuck")
	}
	if ours.observe(nil, -1) {
		t.Fatal("an accepted entry counts as stuck")
	}
}

func TestInstall_WithoutProgressIsAborted(t *testing.T) {
	t.Parallel()
	sink, err := hraft.NewInmemSnapshotStore().Create(hraft.SnapshotVersionMax, 1, 1, hraft.Configuration{}, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	cut := make(chan struct{})
	watched := newInstallSink(sink, 20*time.Millisecond, sync.OnceFunc(func() { close(cut) }))
	if _, err := watched.Write([]byte("begun")); err != nil {
		t.Fatal(err)
	}
	<-cut
	if err := watched.Cancel(); err != nil {
		t.Fatal(err)
	}
}

func TestInstallWatch_AsksForARebuildWithoutProgress(t *testing.T) {
	var watch installWatch
	for stored := range uint64(2) { // a stored entry resets the count
		for range maxIdleInstalls {
			if watch.begin(stored) {
				t.Fatal("rebuilt too early")
			}
		}
	}
	if !watch.begin(1) {
		t.Fatal("not rebuilt after installs without progress")
	}
}
