package fsm

import (
	"errors"
	"io"
	"testing"
)

// wrappedStream is what Raft passes to Restore.
type wrappedStream struct{ io.ReadCloser }

func (w wrappedStream) WrappedReadCloser() io.ReadCloser { return w.ReadCloser }

func TestRestore_SharesItsTablesWithTheSnapshot(t *testing.T) {
	leader := newRig(t)
	leader.must(leader.write(leader.tenant("acme"), 0, create(10, 0)))
	take(t, leader.m)
	meta, raw := snapshotBytes(t, leader.m)
	follower, err := Open(Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer follower.Close()
	follower.Load()
	_, source, err := follower.Snapshots().Open(receive(t, follower, meta, raw))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(follower.Restore(wrappedStream{source}), source.Close()); err != nil {
		t.Fatal(err)
	}
	if pinnedBytes, _, err := follower.Reclaimer().Measure(); err != nil || pinnedBytes != 0 {
		t.Errorf("%d bytes are on the disk twice (%v)", pinnedBytes, err)
	}
	same(t, leader.m, follower)
}
