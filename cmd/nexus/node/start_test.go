package node

import (
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

func TestExplainStart_SaysWhatToDo(t *testing.T) {
	c := &config.Config{DataDir: "/data/n1"}
	for want, cause := range map[string]error{
		"the disk of /data/n1 is full":       fmt.Errorf("open the machine: %w", syscall.ENOSPC),
		"another process uses this address":  fmt.Errorf("open http.listen: %w", syscall.EADDRINUSE),
		"start it as the files' owner":       &fs.PathError{Op: "open", Path: "x", Err: fs.ErrPermission},
		"copy the node's complete directory": &fs.PathError{Op: "open", Path: "x", Err: fs.ErrNotExist},
	} {
		err := explainStart(cause, c)
		if !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), cause.Error()) {
			t.Errorf("got %q, want it to contain %q and %q", err, want, cause)
		}
	}
}

func TestLockData_OneProcessAtATime(t *testing.T) {
	dir := t.TempDir()
	lock, err := provision.LockData(dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := provision.LockData(dir); err == nil || !strings.Contains(err.Error(), "in use by process "+strconv.Itoa(os.Getpid())) {
		t.Errorf("second lock: got %v, want an error that this process uses the folder", err)
	}
	if err := lock.Release(); err != nil {
		t.Fatal(err)
	}
	again, err := provision.LockData(dir)
	if err != nil {
		t.Fatalf("lock after the release: %v", err)
	}
	if err := again.Release(); err != nil {
		t.Error(err)
	}
}
