package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// ageing is a store with a model of its records. Values do not compress, and each has a mark that can be found in the files.
type ageing struct {
	*Store
	t      *testing.T
	random *rand.ChaCha8
	live   map[[2]uint64][]byte // by tenant and id
}

var markPattern = regexp.MustCompile(`<[a-z]{12}`)

func newAgeing(t *testing.T, seed byte, o Options) *ageing {
	a := &ageing{t: t, random: rand.NewChaCha8([32]byte{seed}), live: map[[2]uint64][]byte{}}
	a.open(o.WithFS(vfs.NewMem()))
	t.Cleanup(func() { a.must(a.Close()) })
	return a
}

func (a *ageing) open(o Options) {
	var err error
	o.MemTableBytes, o.Failed = 1<<20, func(err error) { a.t.Error(err) }
	a.Store, err = Open("store", o)
	a.must(err)
}

func (a *ageing) must(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}

func (a *ageing) commit(change func(*Batch)) {
	b := a.NewBatch()
	change(b)
	applied, _ := a.Applied()
	a.must(b.Commit(applied+1, 1))
}

func (a *ageing) set(tenant, node uint64, sizeBytes int) {
	value := make([]byte, sizeBytes)
	_, _ = a.random.Read(value)
	for i := range 12 {
		value[21+i] = 'a' + value[21+i]%26
	}
	value[20], a.live[[2]uint64{tenant, node}] = '<', value
	a.commit(func(b *Batch) { b.Space(id(tenant), 1).Set(Node, appendID(nil, node), value) })
}

func (a *ageing) delete(tenant, node uint64) {
	delete(a.live, [2]uint64{tenant, node})
	a.commit(func(b *Batch) { b.Space(id(tenant), 1).Delete(Node, appendID(nil, node)) })
}

func (a *ageing) drop(tenant uint64) {
	for key := range a.live {
		if key[0] == tenant {
			delete(a.live, key)
		}
	}
	a.commit(func(b *Batch) { b.DropTenant(id(tenant)) })
}

func (a *ageing) purge() error { return a.Purge(a.t.Context(), func() bool { return true }) }

func (a *ageing) fileBytes() (sum int64) {
	for _, name := range namesIn(a.t, a.fs, a.dir) {
		size, _ := Files{a.fs}.Size(a.fs.PathJoin(a.dir, name)) // 0 if it was just deleted
		sum += size
	}
	return sum
}

// wantExact checks that the store has the live records, and its files no others.
func (a *ageing) wantExact() {
	a.t.Helper()
	marks := map[string]bool{}
	for tenant := uint64(1); tenant <= 3; tenant++ {
		a.must(a.Space(id(tenant), 1).Scan(Node, nil, func(suffix, value []byte) error {
			node, err := decodeID(suffix)
			if marks[string(value[20:33])] = true; !bytes.Equal(value, a.live[[2]uint64{tenant, node}]) {
				return fmt.Errorf("node %d of tenant %d differs from the model", node, tenant)
			}
			return err
		}))
	}
	found := 0
	for _, name := range namesIn(a.t, a.fs, a.dir) {
		if !IsTable(name) {
			continue
		}
		for _, mark := range markPattern.FindAll(fileOn(a.t, a.fs, a.fs.PathJoin(a.dir, name)), -1) {
			if found++; !marks[string(mark)] {
				a.t.Fatalf("%s has a dead record", name)
			}
		}
	}
	if len(marks) != len(a.live) || found < len(a.live)*9/10 {
		a.t.Fatalf("of %d records, %d are read and %d found in the files", len(a.live), len(marks), found)
	}
}

// filled writes 32 MB to the bottom level.
func (a *ageing) filled() *ageing {
	for node := range uint64(8000) {
		a.set(1, node, 4000)
	}
	a.must(errors.Join(dbOf(a.Store).Compact(a.t.Context(), []byte{0}, []byte{0xff}, false), a.purge()))
	return a
}

func TestPurge_LeavesExactlyTheLiveRecords(t *testing.T) {
	for seed := range byte(4) {
		synctest.Test(t, func(t *testing.T) {
			a := newAgeing(t, seed, Options{})
			for random, step := rand.New(a.random), 0; step < 60; step++ {
				tenant, from, count, stride := 1+random.Uint64N(3), random.Uint64N(1000), uint64(1)<<random.IntN(11), 1+random.Uint64N(3)
				switch random.IntN(12) {
				case 0:
					a.drop(tenant)
				case 1, 2:
					for i := range count {
						a.delete(tenant, from+i*stride)
					}
				case 3: // both versions reach the bottom level
					a.set(tenant, from, 100)
					view := a.Snapshot()
					a.set(tenant, from, 100)
					a.must(errors.Join(dbOf(a.Store).Compact(t.Context(), []byte{0}, []byte{0xff}, false), view.Close()))
				case 4:
					a.must(a.Close())
					a.open(Options{fs: a.fs})
				case 5, 6:
					a.must(a.purge())
					a.wantExact()
				default:
					for i := range count {
						a.set(tenant, from+i*stride, 4000)
					}
				}
			}
		})
	}
}

func TestPurge_RewritesOnlyTheTablesWithDeadRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAgeing(t, 0, Options{}).filled()
		cost := func() uint64 {
			before := dbOf(a.Store).Metrics().Total().TableBytesCompacted
			a.must(a.purge())
			return dbOf(a.Store).Metrics().Total().TableBytesCompacted - before
		}
		if written := cost(); written != 0 {
			t.Errorf("without a change, a purge writes %d bytes", written)
		}
		a.delete(1, 7000) // its table also has the applied index, and so spans almost all others
		if written := cost(); written > a.CompactionBytes() {
			t.Errorf("for one record, a purge writes %d bytes, more than two tables", written)
		}
		a.wantExact()
	})
}

func TestPurge_LeavesNewRecordsWhereTheyAre(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAgeing(t, 0, Options{})
		a.must(a.Close())
		var err error
		a.Store, err = Open("store", Options{fs: a.fs, Brief: true})
		a.must(err)
		for node := range uint64(8000) {
			a.set(1, node, 4000)
		}
		a.delete(1, 7000)
		a.delete(1, 3000)
		a.must(a.purge())
		if written := dbOf(a.Store).Metrics().Total().TableBytesCompacted; written > uint64(a.fileBytes())/2 {
			t.Errorf("for two records, a purge writes %d of %d bytes", written, a.fileBytes())
		}
		a.wantExact()
	})
}

func TestPurge_BringsAChurnedStoreBackToItsSize(t *testing.T) {
	const size = 500
	for name, victim := range map[string]func(*rand.Rand, uint64) uint64{
		"queue":     func(_ *rand.Rand, turn uint64) uint64 { return turn % size },
		"random":    func(r *rand.Rand, _ uint64) uint64 { return r.Uint64N(size) },
		"overwrite": nil,
	} {
		synctest.Test(t, func(t *testing.T) {
			a := newAgeing(t, 0, Options{})
			var nodes []uint64
			for node := range uint64(size) {
				a.set(1, node, 1000)
				nodes = append(nodes, node)
			}
			a.must(a.Flush())
			fresh := a.fileBytes()
			for turn := range uint64(100 * size) {
				at := turn % size
				if victim != nil {
					at = victim(rand.New(a.random), turn)
					a.delete(1, nodes[at])
					nodes[at] = size + turn
				}
				a.set(1, nodes[at], 1000)
			}
			a.must(a.purge())
			if aged := a.fileBytes(); aged > fresh*13/10 {
				t.Errorf("%s: %d bytes, fresh %d", name, aged, fresh)
			}
		})
	}
}

func TestPurge_WaitsForASnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAgeing(t, 0, Options{})
		a.set(1, 1, 100)
		view := a.Snapshot()
		a.set(1, 1, 100)
		time.AfterFunc(time.Minute, func() { _ = view.Close() })
		a.must(a.purge())
		a.wantExact()
	})
}

func TestPurge_KeepsConcurrentWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAgeing(t, 0, Options{}).filled()
		purged := make(chan error)
		for round := range uint64(3) {
			go func() { purged <- a.purge() }()
			for i := range uint64(2000) {
				a.set(1, (i*37+round)%8000, 2000)
			}
			a.must(<-purged)
		}
		a.must(a.purge())
		a.wantExact()
	})
}

func TestCompaction_ThatHasNoRoomIsSplit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var a *ageing
		var limit, refused atomic.Int64
		a = newAgeing(t, 0, Options{Room: func() bool {
			return limit.Load() == 0 || a.fileBytes() < limit.Load() || refused.Add(1) < 0
		}})
		before := a.filled().fileBytes()
		limit.Store(before + before/4)
		for node := uint64(0); node < 8000; node += 3 {
			a.delete(1, node)
		}
		ctx, cancel := context.WithTimeout(t.Context(), starvedPause/2)
		defer cancel()
		if err := dbOf(a.Store).Compact(ctx, []byte{0}, []byte{0xff}, false); err == nil || refused.Load() == 0 {
			t.Fatalf("a compaction of everything ends with %v, and was refused %d times", err, refused.Load())
		}
		time.Sleep(time.Minute)
		tables, err := a.tables(false)
		a.must(err)
		for _, upper := range tables {
			var inputBytes int64
			for _, other := range tables {
				if upper.overlaps(other.keyRange) {
					inputBytes += int64(other.sizeBytes)
				}
			}
			if inputBytes > before/3 {
				t.Errorf("a table still overlaps %d of %d bytes", inputBytes, before)
			}
		}
		a.must(a.purge())
		a.wantExact()
	})
}

// hookedFS calls a function, once, before the next table is created.
type hookedFS struct {
	vfs.FS
	hook atomic.Pointer[func()]
}

func (f *hookedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if IsTable(name) {
		if hook := f.hook.Swap(nil); hook != nil {
			(*hook)()
		}
	}
	return f.FS.Create(name, category)
}

func TestSplit_DuringAFlushIsNoFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAgeing(t, 0, Options{})
		a.set(1, 1, 100)
		a.must(a.Close())
		files := &hookedFS{FS: a.fs}
		a.open(Options{fs: files})
		tables, err := a.tables(false)
		a.must(err)
		a.set(1, 2, 100)
		a.cuts.fence([]byte{partTenant}) // the flush notices the split before its second table
		files.hook.Store(new(func() { err = a.split(t.Context(), tables, gapAfter([]byte{partTenant})) }))
		a.must(a.Flush())
		a.must(errors.Join(err, a.purge()))
		a.wantExact()
	})
}
