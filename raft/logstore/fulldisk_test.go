package logstore

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	hraft "github.com/hashicorp/raft"
)

// logState is what a log should hold.
type logState struct {
	entries []*hraft.Log
	values  map[string]string
}

// operation is one call of the log, and its effect.
type operation struct {
	name   string
	run    func(*Log) error
	effect func(*logState)
}

func appending(from, to, term uint64, sizeBytes int) operation {
	added := entries(from, to, term, sizeBytes)
	return operation{fmt.Sprintf("append %d to %d", from, to), func(log *Log) error { return log.StoreLogs(added) },
		func(s *logState) { s.entries = append(s.entries, added...) }}
}

func deleting(low, high uint64) operation {
	return operation{fmt.Sprintf("delete %d to %d", low, high), func(log *Log) error { return log.DeleteRange(low, high) },
		func(s *logState) {
			s.entries = slices.DeleteFunc(s.entries, func(entry *hraft.Log) bool { return low <= entry.Index && entry.Index <= high })
		}}
}

func erasing(through uint64) operation {
	return operation{fmt.Sprint("erase to ", through), func(log *Log) error { return log.Erase(through) }, func(*logState) {}}
}

func setting(key, value string) operation {
	return operation{"set " + key, func(log *Log) error { return log.Set([]byte(key), []byte(value)) },
		func(s *logState) { s.values[key] = value }}
}

func unchanging(name string, run func(*Log) error) operation {
	return operation{name, run, func(*logState) {}}
}

// history has every kind of write. An entry of 700 bytes fills a segment.
var history = []operation{
	setting(TermKey, "1"), appending(1, 6, 1, 10), deleting(6, 6), deleting(1, 1), erasing(1),
	setting(TermKey, "2"), appending(6, 7, 2, 10), deleting(7, 7), appending(7, 7, 3, 700),
	setting(TermKey, "4"), setting("LastVoteCand", "node-2"),
	appending(8, 9, 4, 10), deleting(9, 9), // within the last segment
	appending(9, 9, 5, 700), deleting(2, 3), // the head, just after a rotation
	erasing(3),
	appending(10, 10, 5, 700), deleting(8, 10), // several segments, just after a rotation
	appending(8, 9, 6, 10),
	unchanging("repair", func(log *Log) error { return log.Replace(entryOf(8, 6, 10)) }),
	deleting(4, 9), appending(100, 101, 7, 10), // a snapshot is installed
	deleting(100, 100), erasing(100), appending(102, 102, 7, 10),
}

// fullDiskRun plays the history on a disk that fills up once.
type fullDiskRun struct {
	t         *testing.T
	disk      *fullDisk
	directory string
	log       *Log
	fatal     string
	failed    []string // the calls that found the disk full
	want      logState
}

func (r *fullDiskRun) open() (err error) {
	r.fatal = ""
	on := r.disk.files()
	r.log, err = openWith(r.directory, segmentOptions{boltFiles: on, files: segmentFiles{on.system}, sizeBytes: 700}, func(reason string) { r.fatal = reason })
	return err
}

// attempt runs an operation, and waits for the rotation that it may have begun.
func (r *fullDiskRun) attempt(op operation) error {
	err := op.run(r.log)
	must(r.t, r.log.folder.library.DeleteRange(math.MaxUint64, math.MaxUint64))
	return err
}

func (s logState) heldBy(t *testing.T, log *Log) bool {
	for _, key := range []string{TermKey, "LastVoteCand"} {
		if got, _ := log.Get([]byte(key)); string(got) != s.values[key] {
			return false
		}
	}
	return len(log.Damaged()) == 0 && slices.EqualFunc(contentOf(t, log), s.entries, same)
}

// survivesKill opens a copy of the directory, which must hold one of the states.
func (r *fullDiskRun) survivesKill(when string, states ...logState) {
	killed := fullDiskRun{t: r.t, disk: &fullDisk{}, directory: copyOf(r.t, r.directory)}
	if err := killed.open(); err != nil {
		r.t.Fatalf("%s: %v", when, err)
	}
	defer killed.log.Close()
	if !slices.ContainsFunc(states, func(s logState) bool { return s.heldBy(r.t, killed.log) }) {
		r.t.Fatalf("%s: a restart finds other entries or values", when)
	}
}

// step runs an operation. Like Raft it repeats one that fails: first on the full disk, then with room.
func (r *fullDiskRun) step(op operation) {
	t, before := r.t, r.want
	r.want = logState{slices.Clone(before.entries), maps.Clone(before.values)}
	op.effect(&r.want)
	err := r.attempt(op)
	if err != nil {
		r.survivesKill("after a failed "+op.name, before, r.want)
		if r.fatal == "" {
			err = r.attempt(op)
		}
		r.failed = append(r.failed, r.disk.makeRoom()...)
	}
	done, failed := err == nil, r.failed
	if r.fatal != "" {
		if !slices.ContainsFunc(failed, func(call string) bool { return strings.HasPrefix(call, "sync") }) {
			t.Fatalf("%s: only a failed sync may stop the node, but after %q: %s", op.name, failed, r.fatal)
		}
		_ = r.log.Close() // the process ends
		must(t, r.open())
		done = !before.heldBy(t, r.log)
	}
	if !done {
		if err := r.attempt(op); err != nil {
			t.Fatalf("%s is repeated with room, after %q: %v", op.name, failed, err)
		}
	}
	if !r.want.heldBy(t, r.log) {
		t.Fatalf("%s, after %q: the log differs from its model", op.name, failed)
	}
	if err != nil {
		r.survivesKill(fmt.Sprintf("%s, after %q", op.name, failed), r.want)
	}
}

// stepsAfterFault is how far the history goes on once there is room again.
const stepsAfterFault = 3

// play returns the first call that failed, "" if the history has fewer calls.
func (r *fullDiskRun) play() string {
	if err := r.open(); err != nil {
		r.failed = r.disk.makeRoom()
		must(r.t, r.open())
	}
	defer func() { _ = r.log.Close() }() // its sync is no call of the history
	for i, left := 0, stepsAfterFault; i < len(history) && left > 0; i++ {
		if len(r.failed) > 0 {
			left--
		}
		r.step(history[i])
	}
	failed := append(r.failed, r.disk.makeRoom()...)
	r.survivesKill(fmt.Sprintf("at the end, after %q", failed), r.want)
	return append(failed, "")[0]
}

// TestLog_SurvivesAFullDiskAtEveryCall fills the disk at each write, sync and creation of a file in turn.
func TestLog_SurvivesAFullDiskAtEveryCall(t *testing.T) {
	t.Parallel()
	for name, kind := range map[string]struct{ briefly, syncs bool }{
		"until an operation has failed twice": {},
		"for one call, which may be a sync":   {briefly: true, syncs: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			calls := map[string]int{}
			for at := 1; ; at++ {
				run := fullDiskRun{t: t, disk: &fullDisk{fullAt: at, briefly: kind.briefly, syncs: kind.syncs}, directory: t.TempDir(),
					want: logState{values: map[string]string{}}}
				call, file, found := strings.Cut(run.play(), " ")
				if !found {
					break
				}
				calls[call+" "+strings.TrimLeft(file, "0123456789abcdef-")]++
			}
			t.Log(calls)
			for _, want := range []string{"create raft.db.new", "write raft.db", "mkdir wal", "write END", "create .wal", "write .wal", "write raft.db.new", "rename raft.db.new"} {
				if calls[want] == 0 {
					t.Errorf("the disk was never full at: %s", want)
				}
			}
		})
	}
}

// TestLog_ATruncationAndTheNextAppendWaitForRoom: Raft does not recover if either fails. It does if another write fails.
func TestLog_ATruncationAndTheNextAppendWaitForRoom(t *testing.T) {
	run := fullDiskRun{t: t, disk: &fullDisk{}, directory: t.TempDir()}
	must(t, run.open())
	defer run.log.Close()
	run.log.AwaitRoomWith(func() bool { return len(run.disk.makeRoom()) > 0 })
	must(t, run.log.StoreLogs(entries(1, 3, 1, 10)))
	for _, c := range []struct {
		op    operation
		waits bool
	}{
		{deleting(3, 3), true}, {appending(3, 3, 2, 10), true}, {appending(4, 4, 2, 10), false}, {deleting(1, 1), false},
		{deleting(1, 3), true}, {appending(9, 9, 3, 10), true},
	} {
		run.disk.fullAt = run.disk.calls + 1
		if err := run.attempt(c.op); (err == nil) != c.waits {
			t.Fatalf("%s on a full disk: error %v; should it wait for room: %v", c.op.name, err, c.waits)
		}
		run.disk.makeRoom()
	}
}
