package logstore

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	hraft "github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/types"

	"github.com/hivellm/nexus/scripts/test/size"
)

var plainFiles = segmentFiles{}

// watchedFiles calls a function around each change of a segment. Its error prevents a write.
type watchedFiles struct{ step func() error }

type watchedFile struct {
	types.WritableFile
	step func() error
}

func (w watchedFiles) Create(directory, name string, size uint64) (types.WritableFile, error) {
	_ = w.step()
	created, err := plainFiles.Create(directory, name, size)
	return watchedFile{created, w.step}, err
}

func (watchedFiles) ListDir(directory string) ([]string, error) { return plainFiles.ListDir(directory) }

func (watchedFiles) OpenReader(directory, name string) (types.ReadableFile, error) {
	return plainFiles.OpenReader(directory, name)
}

func (watchedFiles) OpenWriter(directory, name string) (types.WritableFile, error) {
	return plainFiles.OpenWriter(directory, name)
}

func (w watchedFiles) Delete(directory, name string) error {
	_ = w.step()
	return plainFiles.Delete(directory, name)
}

func (w watchedFile) WriteAt(data []byte, offset int64) (int, error) {
	if err := w.step(); err != nil {
		return 0, err
	}
	defer w.step()
	return w.WritableFile.WriteAt(data, offset)
}

// openSmall opens a log whose segments are full after a few entries.
func openSmall(t *testing.T, directory string, files types.VFS) (*Log, error) {
	return openWith(directory, segmentOptions{files: files, sizeBytes: 700}, func(reason string) { t.Error(reason) })
}

// newSmall returns an empty log in small segments, in term 1.
func newSmall(t *testing.T, directory string, files types.VFS) *Log {
	t.Helper()
	log, err := openSmall(t, directory, files)
	must(t, err)
	must(t, log.SetUint64([]byte(TermKey), 1))
	return log
}

// settle waits until the library has begun the next segment, which it does in the background.
func settle(t *testing.T, log *Log) { must(t, log.DeleteRange(1<<40, 1<<40)) }

func copyOf(t *testing.T, directory string) string {
	copied := t.TempDir()
	if err := os.CopyFS(copied, os.DirFS(directory)); err != nil {
		t.Error(err)
	}
	return copied
}

func contentOf(t *testing.T, log *Log) (all []*hraft.Log) {
	t.Helper()
	first, errFirst := log.FirstIndex()
	last, errLast := log.LastIndex()
	must(t, errFirst, errLast)
	for index := max(first, 1); index <= last; index++ {
		entry, err := log.Entry(index)
		must(t, err)
		all = append(all, entry)
	}
	for _, index := range []uint64{first - 1, last + 1} {
		if _, err := log.Entry(index); !errors.Is(err, hraft.ErrLogNotFound) {
			t.Fatalf("entry %d of a log from %d to %d: error %v, want that it is not found", index, first, last, err)
		}
	}
	return all
}

// goesOn opens a log, which must hold one of the wanted contents, take another entry and have it after a restart.
func goesOn(t *testing.T, directory string, wanted ...[]*hraft.Log) {
	t.Helper()
	log, err := openSmall(t, directory, plainFiles)
	must(t, err)
	got := contentOf(t, log)
	if !slices.ContainsFunc(wanted, func(want []*hraft.Log) bool { return slices.EqualFunc(got, want, same) }) {
		t.Fatalf("the log holds %d entries, which are not the wanted ones (%d)", len(got), len(wanted[0]))
	}
	last, err := log.LastIndex()
	next := entryOf(last+1, 999, 10)
	must(t, err, log.StoreLog(next), log.Close())
	log, err = openSmall(t, directory, plainFiles)
	must(t, err)
	defer log.Close()
	holds(t, log, append(got, next), 1)
}

// TestSegments_AKillAtAnyStepLosesNothing copies the folder at each step of a history: that is what
// a killed process leaves. Each copy holds what the log held before the operation, or after it.
func TestSegments_AKillAtAnyStepLosesNothing(t *testing.T) {
	t.Parallel()
	directory := t.TempDir()
	var left []string
	log, err := openSmall(t, directory, watchedFiles{step: func() error {
		left = append(left, copyOf(t, directory))
		return nil
	}})
	must(t, err)
	defer log.Close()
	want, next, kills := entries(5, 6, 1, 50), uint64(7), 0
	must(t, log.SetUint64([]byte(TermKey), 1), log.StoreLogs(want))
	left = nil
	random := rand.New(rand.NewPCG(1, 2))
	for step := range uint64(40) {
		before := slices.Clone(want)
		switch kind := random.IntN(8); {
		case kind < 5 || len(want) == 0:
			added := entries(next, next+random.Uint64N(3), step, random.IntN(200))
			must(t, log.StoreLogs(added))
			want, next = append(want, added...), next+uint64(len(added))
		case kind == 5: // a new leader overwrites the tail
			from := random.IntN(len(want))
			must(t, log.DeleteRange(want[from].Index, next-1))
			want, next = want[:from], want[from].Index
		case kind == 6: // compaction
			to := random.IntN(len(want))
			must(t, log.DeleteRange(want[0].Index, want[to].Index))
			want = want[to+1:]
		default: // a snapshot is installed
			must(t, log.DeleteRange(want[0].Index, next-1))
			want, next = nil, next+100
		}
		settle(t, log)
		if !slices.EqualFunc(contentOf(t, log), want, same) {
			t.Fatalf("step %d: the log differs from its model", step)
		}
		for _, killed := range left {
			goesOn(t, killed, before, want)
		}
		goesOn(t, copyOf(t, directory), want)
		kills, left = kills+len(left)+1, nil
	}
	t.Logf("%d kills", kills)
}

func segmentsIn(t *testing.T, directory string) []string {
	paths, err := filepath.Glob(filepath.Join(directory, SegmentsName, "*.wal"))
	must(t, err)
	return paths
}

// TestSegments_ATornAppendIsDropped loses each part in turn of an append that fills a segment, as a power cut may.
func TestSegments_ATornAppendIsDropped(t *testing.T) {
	t.Parallel()
	directory := t.TempDir()
	log, want := newSmall(t, directory, plainFiles), entries(1, 2, 1, 20)
	must(t, log.StoreLogs(want))
	before := copyOf(t, directory)
	must(t, log.StoreLogs(entries(3, 6, 1, 40)), log.Close())
	whole, err := os.ReadFile(segmentsIn(t, directory)[0])
	must(t, err)
	torn := readFrames(whole).batches[1]
	for at := torn.commit; at >= torn.begin; at -= 24 {
		content, crashed := slices.Clone(whole[:4096]), copyOf(t, before)
		clear(content[at : at+24])
		must(t, os.WriteFile(segmentsIn(t, crashed)[0], content, 0o600))
		goesOn(t, crashed, want)
	}
}

// TestSegments_AFlippedByteIsDetectedOrHarmless: the log is refused, or whole, or whole once the named entry is replaced.
// It is never shorter.
func TestSegments_AFlippedByteIsDetectedOrHarmless(t *testing.T) {
	t.Parallel()
	directory := t.TempDir()
	log, want := newSmall(t, directory, plainFiles), slices.Concat(entries(2, 3, 1, 1), entries(4, 6, 2, 1))
	must(t, log.StoreLogs(entries(1, 4, 1, 1)), log.DeleteRange(4, 4), log.StoreLogs(want[2:3]), log.StoreLogs(want[3:]), log.DeleteRange(1, 1), log.Close())
	options, listed := log.folder.options, log.folder.segments.list.current()
	wholes := map[string][]byte{}
	for _, path := range append(segmentsIn(t, directory), filepath.Join(options.directory, endMarkName)) {
		content, err := os.ReadFile(path)
		must(t, err)
		wholes[path] = content[:min(len(content), 600)]
	}
	outcomes := map[string]int{}
	for path, whole := range wholes {
		for at := 0; at < len(whole); at += size.Long(3, 1) {
			flip := []byte{0x01, 0xff, 0x02, 0x80, 0x10}[at%5]
			whole[at] ^= flip
			for path, content := range wholes {
				handle, err := os.OpenFile(path, os.O_WRONLY, 0)
				must(t, err)
				_, err = handle.Write(content)
				must(t, err, handle.Close())
			}
			whole[at] ^= flip
			opened, damages, err := openSegments(options, &segmentList{state: listed})
			if errors.Is(err, errDamaged) {
				outcomes["refused"]++
				continue
			}
			must(t, err)
			outcomes[[]string{"right", "entry"}[len(damages)]]++
			for _, entry := range want {
				var got hraft.Log
				if slices.Contains(damages, Damage{entry.Index, entry.Term}) {
					if err := opened.replace(entry); errors.Is(err, errDamaged) {
						break // its length was hit, and the node stops
					}
				}
				if err := opened.GetLog(entry.Index, &got); err != nil || !same(&got, entry) {
					t.Fatalf("byte %d of %s: entry %d is %+v, %v; damaged: %v", at, path, entry.Index, got, err, damages)
				}
			}
			must(t, opened.Close())
		}
	}
	if t.Log(outcomes); len(outcomes) != 3 {
		t.Error("the test does not reach all three outcomes")
	}
}

func TestSegments_AMissingFileIsRefused(t *testing.T) {
	directory := t.TempDir()
	log := newSmall(t, directory, plainFiles)
	must(t, log.StoreLogs(entries(1, 9, 1, 50)), log.StoreLogs(entries(10, 10, 1, 50)), log.Close())
	for _, path := range append(segmentsIn(t, directory), FileName, SegmentsName, filepath.Join(SegmentsName, endMarkName)) {
		broken := copyOf(t, directory)
		must(t, os.RemoveAll(filepath.Join(broken, strings.TrimPrefix(path, directory))))
		for range 2 {
			if _, err := openSmall(t, broken, plainFiles); !errors.Is(err, errDamaged) {
				t.Fatalf("without %s: error %v, want that the log is damaged", path, err)
			}
		}
	}
}

// watchedStable calls a function before each write. Its error prevents the write.
type watchedStable struct {
	hraft.StableStore
	step func() error
}

func (w watchedStable) Set(key, value []byte) error {
	if err := w.step(); err != nil {
		return err
	}
	return w.StableStore.Set(key, value)
}

// TestSegments_GoOnAfterAFullDisk fills the disk at each step of some appends, also between two segments.
func TestSegments_GoOnAfterAFullDisk(t *testing.T) {
	for steps := range int64(10) {
		var room atomic.Int64
		step := func() error {
			if room.Add(-1) < 0 {
				return &fs.PathError{Op: "write", Err: syscall.ENOSPC}
			}
			return nil
		}
		directory, want := t.TempDir(), entries(1, 8, 1, 300)
		log := newSmall(t, directory, watchedFiles{step: step})
		log.folder.segments.list.stable = watchedStable{log.folder, step}
		room.Store(steps)
		failed := slices.IndexFunc(want, func(entry *hraft.Log) bool { return log.StoreLog(entry) != nil })
		if !slices.EqualFunc(contentOf(t, log), want[:failed], same) {
			t.Fatalf("full after %d steps: the log does not hold what it took", steps)
		}
		room.Store(1000)
		must(t, log.StoreLogs(want[failed:]), log.Close())
		goesOn(t, directory, want)
	}
}
