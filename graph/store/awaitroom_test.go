package store

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/hivellm/nexus/raft/files"
)

func TestAwaitRoom_RepeatsAWriteUntilItFitsButNeverASync(t *testing.T) {
	refusals, waits := map[files.Op]int{files.Write: 3, files.Sync: 1}, 0
	full := files.System{}.With(func(call files.Call, run func() error) error {
		if refusals[call.Op] == 0 {
			return run()
		}
		refusals[call.Op]--
		return &fs.PathError{Op: string(call.Op), Path: call.Path, Err: syscall.ENOSPC}
	})
	path := filepath.Join(t.TempDir(), "table")
	file, err := Options{}.Through(full).AwaitRoom(func() bool { waits++; return true }).Files().Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	_, err = file.Write([]byte("block"))
	if content, _ := os.ReadFile(path); err != nil || waits != 3 || string(content) != "block" {
		t.Errorf("got %q and %v after %d waits, want the block after 3", content, err, waits)
	}
	if err := file.Sync(); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a sync that has failed gives %v", err)
	}
	refusals[files.Write] = 1000
	if _, err := file.Write([]byte("block")); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a write that never fits gives %v", err)
	}
}
