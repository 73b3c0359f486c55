package logstore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	hraft "github.com/hashicorp/raft"
	"go.etcd.io/bbolt"

	"github.com/hivellm/nexus/raft/files"
)

// oldFormat is a way in which earlier releases have written raft.db.
type oldFormat int

const (
	plainEntries  oldFormat = iota // the first release
	sealedEntries                  // later ones, until they move the entries into segments
)

// writeOldLog writes a raft.db with entries, term 1 and a vote for node-2.
func writeOldLog(t *testing.T, directory string, format oldFormat, content []*hraft.Log) {
	t.Helper()
	db, err := bbolt.Open(filepath.Join(directory, FileName), 0o600, boltOptions())
	must(t, err)
	must(t, db.Update(func(tx *bbolt.Tx) error {
		logs, errLogs := tx.CreateBucket([]byte(bucketLogs))
		conf, errConf := tx.CreateBucket([]byte(bucketConf))
		must(t, errLogs, errConf)
		var last position
		for _, entry := range content {
			value, err := Encode(entry)
			if format == sealedEntries {
				value = appendSeal(value, entry.Index, seal{entry.Term, last.term})
			}
			must(t, err, logs.Put(binary.BigEndian.AppendUint64(nil, entry.Index), value))
			last = position{entry.Index, entry.Term}
		}
		values := map[string][]byte{TermKey: binary.BigEndian.AppendUint64(nil, 1), "LastVoteCand": []byte("node-2")}
		if format == sealedEntries {
			values[lastKey] = last.encode()
		}
		var sum uint32
		for key, value := range values {
			must(t, conf.Put([]byte(key), value))
			sum += checkOf(key, value)
		}
		if format == sealedEntries {
			return conf.SetSequence(uint64(sum)<<32 | uint64(tx.ID()))
		}
		return nil
	}), db.Close())
}

func TestOpen_ConvertsALogOfTheFirstReleaseWithAGap(t *testing.T) {
	directory := t.TempDir()
	want := slices.Concat(entries(50, 52, 1, copyBatchBytes/2), entries(53, 200, 2, 100))
	writeOldLog(t, directory, plainEntries, slices.Concat(entries(1, 3, 1, 10), want))
	goesOn(t, directory, want)
}

func TestOpenStopped_LeavesAnOldLogAsItIs(t *testing.T) {
	directory, want := t.TempDir(), entries(5, 12, 1, 200)
	writeOldLog(t, directory, sealedEntries, want)
	before, err := os.ReadFile(filepath.Join(directory, FileName))
	must(t, err)
	log, err := OpenStopped(directory)
	must(t, err)
	holds(t, log, want, 1)
	must(t, log.Close())
	after, err := os.ReadFile(filepath.Join(directory, FileName))
	left, errList := os.ReadDir(directory)
	must(t, err, errList)
	if !bytes.Equal(before, after) || len(left) != 1 {
		t.Errorf("the directory has %v, and raft.db is unchanged: %v", left, bytes.Equal(before, after))
	}
}

// TestOpen_AKillAtAnyStepOfTheConversionLosesNothing copies the directory before and after each call that changes it.
func TestOpen_AKillAtAnyStepOfTheConversionLosesNothing(t *testing.T) {
	t.Parallel()
	want := slices.Concat(entries(5, 8, 1, 200), entries(9, 12, 2, 200))
	for _, format := range []oldFormat{plainEntries, sealedEntries} {
		directory := t.TempDir()
		writeOldLog(t, directory, format, want)
		left := statesDuringOpen(t, directory)
		for _, killed := range left {
			goesOn(t, killed, want)
		}
		t.Logf("%d kills", len(left))
	}
}

func TestOpen_AKillAtAnyStepOfANewLogLeavesOneThatOpens(t *testing.T) {
	t.Parallel()
	for _, killed := range statesDuringOpen(t, t.TempDir()) {
		must(t, newSmall(t, killed, plainFiles).Close())
		goesOn(t, killed, nil)
	}
}

// statesDuringOpen opens and closes a log, and returns copies of the directory as a kill at each step would leave it.
func statesDuringOpen(t *testing.T, directory string) (left []string) {
	system := files.System{}.With(func(_ files.Call, run func() error) error {
		left = append(left, copyOf(t, directory))
		return run()
	})
	options := segmentOptions{boltFiles: boltFiles{system: system}, files: segmentFiles{system}, sizeBytes: 1 << 16}
	log, err := openWith(directory, options, func(reason string) { t.Error(reason) })
	must(t, err)
	must(t, log.Close())
	if len(left) < 10 {
		t.Fatalf("only %d steps were seen", len(left))
	}
	return left
}

func TestOpen_ConvertsOnceAFullDiskHasRoom(t *testing.T) {
	t.Parallel()
	want := entries(5, 12, 1, 200)
	for at := 1; ; at++ {
		run := fullDiskRun{t: t, disk: &fullDisk{fullAt: at, syncs: true}, directory: t.TempDir()}
		writeOldLog(t, run.directory, sealedEntries, want)
		err := run.open()
		failed := run.disk.makeRoom()
		if err == nil {
			_ = run.log.Close() // its sync may be the call that fails
		} else if !strings.Contains(err.Error(), syscall.ENOSPC.Error()) {
			t.Fatalf("after %q: error %v, want a full disk", failed, err)
		}
		goesOn(t, run.directory, want)
		if len(failed) == 0 {
			return
		}
	}
}

// TestOpen_AFlippedByteOfAnOldLogIsDetectedOrHarmless: the log is refused, or whole, or whole once the named entry is replaced.
func TestOpen_AFlippedByteOfAnOldLogIsDetectedOrHarmless(t *testing.T) {
	t.Parallel()
	original := t.TempDir()
	want := slices.Concat(entries(10, 30, 1, 200), entries(31, 35, 3, 900))
	writeOldLog(t, original, sealedEntries, want)
	whole, err := os.ReadFile(filepath.Join(original, FileName))
	must(t, err)
	lastSeal := bytes.LastIndex(whole, []byte(sealMark))
	outcomes := map[string]int{}
	for at := range whole {
		in := at % os.Getpagesize()
		if in > 32 && (in%131 != 0 || whole[at] == 0) && at != lastSeal { // the page headers, and samples of the rest
			continue
		}
		flipped := slices.Clone(whole)
		flipped[at] ^= []byte{0x01, 0xff, 0x04, 0x80, 0x10}[at%5]
		run := fullDiskRun{t: t, disk: &fullDisk{}, directory: filepath.Join(original, fmt.Sprint(at))}
		must(t, os.Mkdir(run.directory, 0o700), os.WriteFile(filepath.Join(run.directory, FileName), flipped, 0o600))
		outcomes[judge(t, &run, want)]++
		must(t, os.RemoveAll(run.directory))
	}
	if t.Log(outcomes); len(outcomes) != 3 {
		t.Error("the test does not reach all three outcomes")
	}
}

// judge opens a damaged log, repairs what it can, and returns what happened.
func judge(t *testing.T, run *fullDiskRun, want []*hraft.Log) string {
	t.Helper()
	if err := run.open(); errors.Is(err, errDamaged) && strings.Contains(err.Error(), FileName) {
		return "refused"
	} else if err != nil {
		t.Fatalf("%s: %v", run.directory, err)
	}
	defer run.log.Close()
	outcome := "right"
	for _, damage := range run.log.Damaged() {
		entry := want[damage.Index-want[0].Index]
		if damage.Term != entry.Term {
			t.Fatalf("%s: entry %d is damaged in term %d, want %d", run.directory, damage.Index, damage.Term, entry.Term)
		}
		err := run.log.Replace(entry)
		if errors.Is(err, errDamaged) { // its length was hit, and the node stops
			return "refused"
		}
		must(t, err)
		outcome = "entry"
	}
	holds(t, run.log, want, 1)
	if vote, err := run.log.Get([]byte("LastVoteCand")); err != nil || string(vote) != "node-2" {
		t.Fatalf("%s: the vote is %q, %v", run.directory, vote, err)
	}
	return outcome
}
