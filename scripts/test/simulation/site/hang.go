package site

import (
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/raft/files"
)

// Hang says which calls of a node to its disk wait.
type Hang struct {
	// Log says that the writes of the log wait before they take a lock.
	Log bool
	// Ops are the kinds of calls that wait in the file layer, if their path is in the subdirectory Dir, or Dir is "". Except for
	// files.Measure they may hold a mutex, and virtual time stands still while a goroutine waits for that.
	Ops []files.Op
	Dir string
}

type timedHang struct {
	Hang
	end      time.Time
	replaced chan struct{}
}

// HangDisk makes calls wait, for a time from now.
func (h *Host) HangDisk(calls Hang, length time.Duration) {
	h.setHang(&timedHang{calls, time.Now().Add(length), make(chan struct{})})
}

// ResumeDisk lets all calls return.
func (h *Host) ResumeDisk() { h.setHang(nil) }

// FilesHang reports whether calls for the node's files wait now, other than the writes of the log and the measuring of space.
func (h *Host) FilesHang() bool {
	hang := h.hang.Load()
	return hang != nil && time.Now().Before(hang.end) && slices.ContainsFunc(hang.Ops, func(op files.Op) bool { return op != files.Measure })
}

// setHang wakes the waiting calls at once. They cannot poll: one that returns first may wait for another with a mutex, which stops
// virtual time.
func (h *Host) setHang(next *timedHang) {
	if last := h.hang.Swap(next); last != nil {
		close(last.replaced)
	}
}

func (h *Host) await(applies func(Hang) bool) {
	for hang := h.hang.Load(); hang != nil && applies(hang.Hang) && time.Now().Before(hang.end); hang = h.hang.Load() {
		select {
		case <-hang.replaced:
		case <-time.After(time.Until(hang.end)):
		}
	}
}

func (h *Host) delayLog() { h.await(func(hang Hang) bool { return hang.Log }) }

// delayCall is an interceptor.
func (h *Host) delayCall(call files.Call, run func() error) error {
	h.await(func(hang Hang) bool {
		return slices.Contains(hang.Ops, call.Op) && strings.HasPrefix(call.Path, filepath.Join(h.Dir, hang.Dir))
	})
	return run()
}
