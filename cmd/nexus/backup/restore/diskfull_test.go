package restore

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/hivellm/nexus/fsm"
)

// restoreWith restores a backup into dir, with the faults of inject in its stores.
func restoreWith(ctx context.Context, backup, dir string, inject errorfs.InjectorFunc) error {
	return Supervise(ctx, func(ctx context.Context) error {
		SupervisorFrom(ctx).Store = fsm.StoreOptions{CacheBytes: 1 << 20}.WithFS(errorfs.Wrap(vfs.Default, inject))
		image, err := Open(ctx, sourceAt(backup), dir)
		if err != nil {
			return err
		}
		return errors.Join(image.SeedStandalone(dir), image.Close())
	})
}

func wantEmpty(t *testing.T, dir string) {
	t.Helper()
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Fatalf("left behind: %v (%v)", left, err)
	}
}

func smallBackup(t *testing.T) string {
	c := newTestCluster(t)
	c.addTenants(3)
	return c.backUp(t.TempDir())
}

func TestRestore_EndsCleanlyWhereverTheDiskFills(t *testing.T) {
	backup := smallBackup(t)
	for room := int64(0); ; room++ {
		var writes atomic.Int64
		dir := t.TempDir()
		err := restoreWith(t.Context(), backup, dir, func(op errorfs.Op) error {
			if op.Kind == errorfs.OpFileWrite && writes.Add(1) > room {
				return syscall.ENOSPC
			}
			return nil
		})
		if err == nil && writes.Load() <= room {
			t.Logf("a restore makes %d writes", room)
			return
		}
		if !errors.Is(err, syscall.ENOSPC) {
			t.Fatalf("with room for %d writes: got %v, want the full disk", room, err)
		}
		wantEmpty(t, dir)
	}
}

func TestRestore_EndsCleanlyWhenATableCannotBeWritten(t *testing.T) {
	dir := t.TempDir()
	err := restoreWith(t.Context(), smallBackup(t), dir, func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileWrite && strings.HasSuffix(op.Path, ".sst") {
			return syscall.EDQUOT
		}
		return nil
	})
	if !errors.Is(err, syscall.EDQUOT) {
		t.Errorf("got %v, want the exceeded quota", err)
	}
	wantEmpty(t, dir)
}

func TestRestore_InterruptedWhileSeedingLeavesNothing(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	dir := t.TempDir()
	err := restoreWith(ctx, smallBackup(t), dir, func(op errorfs.Op) error {
		if strings.Contains(op.Path, ".unfinished-") {
			interrupt()
		}
		return nil
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the interruption", err)
	}
	wantEmpty(t, dir)
}
