package fsm

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/scripts/test/storetest"
	"github.com/hivellm/nexus/tenancy"
)

// cachedNode is a machine with a cache and one tenant that is large enough for it.
type cachedNode struct {
	*rig
	t          *testing.T
	fs         vfs.FS
	dir        string
	id         tenancy.ID
	now        time.Time
	spareBytes int64
}

func newCachedNode(t *testing.T) *cachedNode {
	t.Helper()
	n := &cachedNode{t: t, fs: vfs.NewMem(), dir: filepath.Join(t.TempDir(), "cache"), now: time.UnixMilli(testTimeMs), spareBytes: 1 << 30}
	n.rig = newRigOn(t, n.fs)
	n.restart(func() {})
	n.id = n.tenant("acme")
	n.must(n.write(n.id, 0, texts))
	n.must(n.write(n.id, 0, create(4000, 0)))
	return n
}

// restart closes the machine without saving images, as a crash would, and opens it again.
func (n *cachedNode) restart(meanwhile func()) {
	n.t.Helper()
	err := n.m.Close()
	if meanwhile(); err == nil {
		n.m, err = openLoaded(Config{
			Dir: "/node", Store: store.Options{CacheBytes: 1 << 20, MemTableBytes: 1 << 20}.WithFS(n.fs),
			Cache: CacheOptions{Dir: n.dir, MinBytes: 64 << 10, SpareBytes: func() int64 { return n.spareBytes }},
		})
	}
	if err != nil {
		n.t.Fatal(err)
	}
}

// after lets time pass between two steps of the cache, and returns its files.
func (n *cachedNode) after(d time.Duration) (files []string) {
	n.t.Helper()
	n.m.Cache().Step(n.now, func() error { return nil })
	n.now = n.now.Add(d)
	n.m.Cache().Step(n.now, func() error { return nil })
	files, _ = filepath.Glob(filepath.Join(n.dir, "*"))
	var sum int64
	for _, file := range files {
		sum += int64(len(readOn(n.t, vfs.Default, file)))
	}
	if got := n.m.Cache().Figures().DiskBytes; got != sum {
		n.t.Fatalf("the cache counts %d bytes, its files have %d", got, sum)
	}
	return files
}

// saved returns the tenant's file, once it is written.
func (n *cachedNode) saved() string {
	n.t.Helper()
	files := n.after(time.Minute)
	if len(files) != 1 {
		n.t.Fatalf("the cache has %v, want one file", files)
	}
	return files[0]
}

// loads checks that the cold tenant loads with the content of its records, and from where.
func (n *cachedNode) loads(fromImage bool) *graph.Graph {
	n.t.Helper()
	before := n.m.Cache().Figures()
	g, err := n.m.Graph(n.id, 0)
	if err != nil {
		n.t.Fatal(err)
	}
	if now := n.m.Cache().Figures(); (now.Hits > before.Hits) != fromImage || (now.Misses > before.Misses) == fromImage {
		n.t.Fatalf("the figures went from %+v to %+v, want a hit: %v", before, now, fromImage)
	}
	stored, err := graph.LoadMeta(n.m.store.Space(n.id, 0))
	if digest, _ := g.RecomputeDigest(); err != nil || digest != stored.Digest || g.Meta() != stored {
		n.t.Fatalf("the loaded version has the digest %v, the store has %+v (%v)", digest, stored, err)
	}
	return g
}

// journal returns the file beside the tenant's image.
func (n *cachedNode) journal() string {
	n.t.Helper()
	files := n.after(time.Minute)
	if len(files) != 2 {
		n.t.Fatalf("the cache has %v, want an image and a journal", files)
	}
	return files[1]
}

func TestCache_WritesAQuietDatabaseAndLoadsItAfterARestart(t *testing.T) {
	n := newCachedNode(t)
	n.must(n.write(n.tenant("small"), 0, create(10, 0)))
	for i := range 5 {
		if files := n.after(cacheQuiet / 2); len(files) > 0 {
			t.Fatalf("a database that keeps changing has %v", files)
		}
		n.must(n.write(n.id, 0, create(1, int64(i))))
	}
	file := n.saved()
	if info, err := os.Stat(file); err != nil || info.Mode().Perm()&0o077 != 0 {
		t.Fatalf("others may read the file: %v, %v", info, err)
	}
	n.restart(func() {})
	if n.saved() != file {
		t.Fatal("the file did not outlive the restart")
	}
	n.loads(true)
	n.must(n.write(n.id, 0, create(3, 0)))
	n.journal()
	n.must(n.write(n.id, 0, create(100, 0)))
	n.saved() // the journal has become too long
	evictAll(n.m)
	n.loads(true)
}

func TestCache_WritesAtAnEvictionAndAtAStop(t *testing.T) {
	n := newCachedNode(t)
	evictAll(n.m)
	n.after(0)
	n.loads(true)
	n.must(n.write(n.id, 0, create(3, 0)))
	n.m.Cache().SaveAll(func() error { return nil })
	n.restart(func() {})
	n.loads(true)
}

func TestCache_SurvivesWritesToTheColdDatabase(t *testing.T) {
	n := newCachedNode(t)
	n.saved()
	for _, leave := range []func(){func() { evictAll(n.m) }, func() { n.restart(func() {}) }} {
		write := n.write(n.id, 0, create(3, 0))
		leave()
		n.must(write)
		n.loads(true)
	}
	write := n.write(n.id, 0, create(100, 0))
	evictAll(n.m)
	n.must(write)
	if n.saved(); n.m.Residency().Resident(n.id, 0) {
		t.Error("the new image has made the database resident")
	}
	n.loads(true)
}

func TestCache_WritesADatabaseThatIsNeverQuiet(t *testing.T) {
	n := newCachedNode(t)
	write := func() error { n.must(n.write(n.id, 0, create(1, 0))); return nil }
	for range 3 * cacheBusy / time.Second {
		n.must(n.write(n.id, 0, create(3, 0)))
		n.now = n.now.Add(time.Second)
		n.m.Cache().Step(n.now, write) // also while the image is written
	}
	n.restart(func() {})
	n.loads(true)
}

func TestCache_AWrongJournalIsNotUsed(t *testing.T) {
	other := newCachedNode(t)
	other.saved()
	other.must(other.write(other.id, 0, create(1, 7)))
	other.must(other.write(other.id, 0, create(1, 8)))
	for name, damage := range map[string]func(whole []byte) []byte{
		"torn":    func(whole []byte) []byte { return whole[:len(whole)-1] },
		"stale":   func(whole []byte) []byte { return whole[:len(whole)/2] },
		"gap":     func(whole []byte) []byte { return whole[len(whole)/2:] },
		"flipped": func(whole []byte) []byte { whole[len(whole)-1]++; return whole },
		"swapped": func([]byte) []byte { return readOn(t, vfs.Default, other.journal()) },
	} {
		for _, stopped := range []bool{false, true} {
			t.Run(name, func(t *testing.T) {
				n := newCachedNode(t)
				n.saved()
				n.must(n.write(n.id, 0, create(1, 1)))
				n.must(n.write(n.id, 0, create(1, 2)))
				file := n.journal()
				writeOn(t, vfs.Default, file, damage(readOn(t, vfs.Default, file)))
				if evictAll(n.m); stopped {
					n.restart(func() {})
				}
				n.loads(false)
				n.saved()
			})
		}
	}
}

func TestCache_ErasureRemovesOnlyFilesWithDeletedData(t *testing.T) {
	n := newCachedNode(t)
	erase := func(want int) {
		t.Helper()
		done, err := n.m.Reclaimer().DropStaleImages()
		if files, _ := os.ReadDir(n.dir); !done || err != nil || len(files) != want {
			t.Fatalf("got %v, %v and %v, want %d files", done, err, files, want)
		}
	}
	remove := func(id graph.NodeID) {
		n.must(n.write(n.id, 0, func(d *graph.Draft) {
			if err := d.DeleteNode(id); err != nil {
				t.Fatal(err)
			}
		}))
		evictAll(n.m)
	}
	n.saved()
	n.must(n.write(n.id, 0, create(1, 0)))
	erase(2)
	remove(100)
	n.after(cacheSettled)
	erase(1)
	remove(101)
	erase(0)
}

func TestCache_ADamagedFileIsReplaced(t *testing.T) {
	n := newCachedNode(t)
	file := n.saved()
	whole := readOn(t, vfs.Default, file)
	damaged := [][]byte{nil, whole[:len(whole)/2], whole[:len(whole)-1], make([]byte, len(whole))}
	for at := len(whole) - 1; at >= 0; at -= len(whole) / 23 {
		flipped := bytes.Clone(whole)
		flipped[at] ^= 1
		damaged = append(damaged, flipped)
	}
	for i, content := range damaged {
		if err := os.WriteFile(file, content, 0o600); err != nil {
			t.Fatal(err)
		}
		if evictAll(n.m); i%4 == 0 {
			n.restart(func() {})
		}
		n.loads(false)
		n.saved()
		evictAll(n.m)
		n.loads(true)
	}
	if err := os.RemoveAll(n.dir); err != nil {
		t.Fatal(err)
	}
	evictAll(n.m)
	n.loads(false)
	n.saved()
}

func TestCache_RemovesTheFilesOfWhatIsDeleted(t *testing.T) {
	for _, stopped := range []bool{false, true} {
		n := newCachedNode(t)
		n.saved()
		if n.must(&command.DeleteTenant{Header: n.header(), Tenant: n.id}); stopped {
			n.restart(func() {
				for _, name := range []string{"unfinished", "99-0-old.v12"} {
					writeOn(t, vfs.Default, filepath.Join(n.dir, name), []byte("x"))
				}
			})
		}
		if files := n.after(map[bool]time.Duration{true: replayWait}[stopped]); len(files) > 0 {
			t.Fatalf("stopped %v: %v is left", stopped, files)
		}
	}
}

func TestCache_GivesWayWhenTheDiskFills(t *testing.T) {
	n := newCachedNode(t)
	for _, step := range []struct {
		spareBytes int64
		files      int
	}{{1000, 0}, {1 << 30, 1}, {0, 1}, {-1, 0}, {1 << 30, 1}} {
		if n.spareBytes = step.spareBytes; len(n.after(time.Minute)) != step.files {
			t.Fatalf("with %d bytes to spare: want %d files", step.spareBytes, step.files)
		}
	}
}

func TestCache_AnInterruptedWriteLeavesNothing(t *testing.T) {
	n := newCachedNode(t)
	pauses := 0
	n.m.Cache().SaveAll(func() error {
		if pauses++; pauses > 2 {
			return errors.New("stopped")
		}
		return nil
	})
	if files, _ := os.ReadDir(n.dir); len(files) > 0 || pauses < 3 {
		t.Fatalf("after %d pauses the cache has %v", pauses, files)
	}
	n.saved()
}

// TestScrub_ChecksTheRecordsBehindAnImage: no load has read them, so nothing else would notice their damage.
func TestScrub_ChecksTheRecordsBehindAnImage(t *testing.T) {
	n := newCachedNode(t)
	n.saved()
	n.restart(func() {
		if err := storetest.ReplaceText("/node", n.fs, n.id, 0, sound, unsound); err != nil {
			t.Fatal(err)
		}
	})
	n.loads(true)
	round(t, n.m)
	if _, list := n.m.Digests(); !list[0].Damaged {
		t.Fatalf("the scrub left %+v", list)
	}
}
