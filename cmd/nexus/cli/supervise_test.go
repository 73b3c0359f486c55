package cli_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"syscall"
	"testing"

	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
)

func TestRun_FailureRemovesTemporaryFilesAndPreventsCommit(t *testing.T) {
	dir, abandoned, committed := t.TempDir(), make(chan struct{}), make(chan error)
	err := restore.Supervise(t.Context(), func(ctx context.Context) error {
		s := restore.SupervisorFrom(ctx)
		s.Temporary(dir)
		go s.DiskFull(dir)
		<-abandoned
		committed <- s.Commit(func() error { return nil })
		return nil
	})
	if _, gone := os.Stat(dir); !errors.Is(err, syscall.ENOSPC) || !errors.Is(gone, fs.ErrNotExist) {
		t.Errorf("got %v, and %v for the directory; want a full disk and no directory", err, gone)
	}
	close(abandoned)
	if err := <-committed; !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a commit of abandoned work: got %v, want the failure", err)
	}
}

func TestCommit_RefusesAfterAnInterruption(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	err := restore.Supervise(ctx, func(ctx context.Context) error {
		return restore.SupervisorFrom(ctx).Commit(func() error { return nil })
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the interruption", err)
	}
}
