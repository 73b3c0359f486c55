package logstore

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	hraft "github.com/hashicorp/raft"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// hangingStore blocks its writes until the test releases them.
type hangingStore struct {
	*hraft.InmemStore
	release chan struct{}
}

func (s hangingStore) StoreLogs(entries []*hraft.Log) error {
	<-s.release
	return s.InmemStore.StoreLogs(entries)
}

func TestLog_AHangingWriteIsFatal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := hangingStore{hraft.NewInmemStore(), make(chan struct{})}
		reasons := make(chan string, 1)
		log := Watch(store, 20*time.Millisecond, func(reason string) { reasons <- reason })
		done := make(chan error, 1)
		go func() { done <- log.StoreLog(&hraft.Log{Index: 1}) }()
		if reason := <-reasons; !strings.Contains(reason, "StoreLogs") || !strings.Contains(reason, "hangs") {
			t.Errorf("fatal with %q, want a hanging StoreLogs", reason)
		}
		close(store.release)
		if err := <-done; err != nil {
			t.Error(err)
		}
		if err := log.StoreLog(&hraft.Log{Index: 2}); err != nil {
			t.Error(err)
		}
		select {
		case reason := <-reasons:
			t.Errorf("a write that did not hang is fatal: %s", reason)
		case <-time.After(50 * time.Millisecond):
		}
	})
}

// failingStore returns its errors, one per write, and then reports success.
type failingStore struct {
	*hraft.InmemStore
	errs []error
}

func (s *failingStore) StoreLogs(entries []*hraft.Log) error {
	if len(s.errs) > 0 {
		err := s.errs[0]
		s.errs = s.errs[1:]
		return err
	}
	return s.InmemStore.StoreLogs(entries)
}

// TestLog_AFailedSyncIsFinal: after a failed sync a successful write proves nothing, so every later write must fail. A
// full disk is not such a failure.
func TestLog_AFailedSyncIsFinal(t *testing.T) {
	full := &fs.PathError{Op: "write", Path: FileName, Err: syscall.ENOSPC}
	store := &failingStore{InmemStore: hraft.NewInmemStore(), errs: []error{full, nil, syscall.EIO}}
	var reasons []string
	log := Watch(store, time.Minute, func(reason string) { reasons = append(reasons, reason) })
	if err := log.StoreLog(&hraft.Log{Index: 1}); !errors.Is(err, full) || len(reasons) > 0 {
		t.Fatalf("write to a full disk: error %v, fatal %q; want the error and nothing fatal", err, reasons)
	}
	must(t, log.StoreLog(&hraft.Log{Index: 1}))
	for range 2 {
		if err := log.StoreLog(&hraft.Log{Index: 2}); !errors.Is(err, syscall.EIO) {
			t.Fatalf("a failed sync: error %v, want EIO", err)
		}
	}
	for _, err := range []error{log.SetUint64([]byte("term"), 3), log.Set([]byte("vote"), nil), log.DeleteRange(1, 1)} {
		if !errors.Is(err, syscall.EIO) {
			t.Errorf("a write after a failed sync: error %v, want EIO", err)
		}
	}
	if len(reasons) != 1 || !strings.Contains(reasons[0], "unknown until it is read again") {
		t.Errorf("fatal with %q, want one reason: the content of the disk is unknown", reasons)
	}
}

func open(t *testing.T, directory string) *Log {
	t.Helper()
	log, err := Open(directory, func(reason string) { t.Log(reason) }) // may happen on a shared disk
	if err != nil {
		t.Fatal(err)
	}
	return log
}

func TestLog_CountsSinceTheSnapshot(t *testing.T) {
	log := open(t, t.TempDir())
	defer log.Close()
	entry := func(index uint64) *hraft.Log { return &hraft.Log{Index: index, Data: make([]byte, 100)} }
	if err := log.StoreLogs([]*hraft.Log{entry(1), entry(2), entry(3)}); err != nil {
		t.Fatal(err)
	}
	if entries, sizeBytes := log.Since(); entries != 3 || sizeBytes != 300 {
		t.Errorf("%d entries of %d bytes are counted, want 3 of 300", entries, sizeBytes)
	}
	log.Snapshotted(2)
	if err := log.Scan(func() error {
		var read hraft.Log
		for index := uint64(1); index <= 3; index++ {
			if err := log.GetLog(index, &read); err != nil {
				return err
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	if entries, sizeBytes := log.Since(); entries != 1 || sizeBytes != 100 {
		t.Errorf("after a snapshot at 2 and a scan, %d entries of %d bytes are counted; want 1 of 100", entries, sizeBytes)
	}
	if !log.IsMonotonic() || log.Stored() != 3 {
		t.Errorf("monotonic %v, %d entries stored; want true and 3", log.IsMonotonic(), log.Stored())
	}
}

func TestOpen_ExplainsFailures(t *testing.T) {
	directory := t.TempDir()
	log := open(t, directory)
	if _, err := Open(directory, nil); err == nil || !strings.Contains(err.Error(), "another process holds it") {
		t.Errorf("open a log that is in use: error %v, want one that says so", err)
	}
	if err := log.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(directory, FileName), []byte(strings.Repeat("torn", 5000)), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(directory, nil); err == nil || !strings.Contains(err.Error(), "is damaged") {
		t.Errorf("open a torn file: error %v, want one that says that it is damaged", err)
	}
}

func TestFree_ReturnsSpaceOrAnError(t *testing.T) {
	if free, _, err := space(t.TempDir()); err != nil || free == 0 {
		t.Errorf("%d bytes free, error %v; want more than 0", free, err)
	}
	if _, _, err := space(filepath.Join(t.TempDir(), "nowhere")); err == nil {
		t.Error("no error for a directory that does not exist")
	}
}
