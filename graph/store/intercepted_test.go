package store

import (
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/raft/files"
)

// A call that the interceptors do not see can hang without the watchdog noticing.
func TestInterceptedFile_PassesEveryCall(t *testing.T) {
	var last files.Op
	system := files.System{}.With(func(call files.Call, run func() error) error {
		last = call.Op
		return run()
	})
	file, err := interceptedFS{vfs.Default, system}.Create(filepath.Join(t.TempDir(), "file"), vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	for want, call := range map[files.Op]func(offset, length int64) error{files.Allocate: file.Preallocate, files.Read: file.Prefetch} {
		if _ = call(0, 4096); last != want { // a file system may not support it
			t.Errorf("the last call was %q, want %q", last, want)
		}
	}
}
