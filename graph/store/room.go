package store

import (
	"context"
	"errors"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/raft/files"
)

// A compaction frees its inputs only after it has written all of its output, and Pebble does not bound that by the free space.
// One that waited on a full disk would keep the room that the log and the flushes need. So a compaction that runs out of room is
// cancelled, which deletes its output, and its inputs are split, so that the next one is smaller.

const (
	// compactionWrites is the category with which Pebble creates the output of a compaction.
	compactionWrites vfs.DiskWriteCategory = "pebble-compaction"
	// roomCheckBytes is how much a compaction writes between two calls of Options.Room.
	roomCheckBytes = 256 << 10
	// It asks roomTries times before it gives up, because the inputs of the one before it may be about to be freed.
	roomTries = 8
	roomPause = 50 * time.Millisecond
	// starvedPause is the time between a compaction that had no room and the next one.
	starvedPause = time.Second
	// A paced compaction rests restFactor times as long as it has worked, at most maxRest, after each workSlice.
	workSlice  = 500 * time.Microsecond
	restFactor = 4
	maxRest    = 50 * time.Millisecond
)

var errNoRoom = errors.New("the disk has no room for a compaction")

// waitingFS waits on a full disk, except to delete files, which makes room.
type waitingFS struct {
	vfs.FS
	plain vfs.FS
}

// maxRoomWaits bounds the waits of one write. A disk that has free space and still refuses it lacks something else, such as inodes.
const maxRoomWaits = 20

// AwaitRoom returns options with which a write that finds the disk full is repeated each time that await returns true. Room that
// was free a moment ago may be too little for it, or a compaction may have taken it.
func (o Options) AwaitRoom(await func() bool) Options {
	patient := files.System{}.With(func(call files.Call, run func() error) error {
		for waits := 0; ; waits++ {
			err := run()
			final := call.Op == files.Sync || call.Op == files.WriteBack || call.Op == files.Close // the kernel may have dropped the data
			optional := call.Op == files.Allocate                                                  // Pebble goes on without it
			if final || optional || waits == maxRoomWaits || !errors.Is(err, syscall.ENOSPC) && !errors.Is(err, syscall.EDQUOT) || !await() {
				return err
			}
		}
	})
	return o.WithFS(waitingFS{interceptedFS{o.fileSystem(), patient}, o.fileSystem()})
}

// Remove implements vfs.FS.
func (f waitingFS) Remove(name string) error { return f.plain.Remove(name) }

// RemoveAll implements vfs.FS.
func (f waitingFS) RemoveAll(name string) error { return f.plain.RemoveAll(name) }

// governor limits the disk space and the speed of compactions. A file does not tell its compaction, so it counts for the one that
// began last. Where that matters, during a purge and once the disk was full, only one runs at a time.
type governor struct {
	compactions int
	wasStarved  atomic.Bool
	room        func() bool
	store       atomic.Pointer[Store] // nil until it is open
	step        atomic.Pointer[purgeStep]
	running     atomic.Pointer[compaction]
	// starvedUntil is when the next compaction may write, after one that had no room; nil once one has succeeded.
	starvedUntil atomic.Pointer[time.Time]
}

// purgeStep is the compaction for which Purge waits.
type purgeStep struct {
	keyRange
	paced  bool
	cancel context.CancelCauseFunc
}

// compaction is the state of the running compaction. Two that start together share it.
type compaction struct {
	inputs    []tableSpan
	unchecked atomic.Int64
	paced     bool
	resumed   atomic.Pointer[time.Time]
	cancelled atomic.Bool
}

// govern makes the compactions of a store obey g.
func govern(p *pebble.Options, g *governor) {
	plain := p.FS
	if waiting, ok := p.FS.(waitingFS); ok && g.room != nil {
		plain = waiting.plain
	}
	p.FS = governedFS{p.FS, plain, g}
	p.CompactionConcurrencyRange = g.concurrency
	p.EventListener.CompactionBegin = func(info pebble.CompactionInfo) {
		if info.Reason == "delete-only" { // it writes nothing, and may run beside another
			return
		}
		step := g.step.Load()
		c := &compaction{paced: step != nil && step.paced}
		c.resumed.Store(new(time.Now()))
		for _, level := range info.Input {
			for _, t := range level.Tables {
				span := spanOf(level.Level, t)
				c.inputs, c.paced = append(c.inputs, span), c.paced && step.overlaps(span.keyRange)
			}
		}
		g.running.Store(c)
	}
	ended := p.EventListener.CompactionEnd
	p.EventListener.CompactionEnd = func(info pebble.CompactionInfo) {
		if info.Err == nil {
			g.starvedUntil.Store(nil)
		}
		ended(info)
	}
}

// concurrency returns how many compactions may run as a rule, and when they fall behind.
func (g *governor) concurrency() (lower, upper int) {
	if g.wasStarved.Load() || g.step.Load() != nil {
		return 1, 1
	}
	return 1, g.compactions
}

// admit returns an error if the running compaction must not write more.
func (g *governor) admit(c *compaction, sizeBytes int) error {
	if c.paced {
		if worked := time.Since(*c.resumed.Load()); worked >= workSlice {
			g.sleep(min(restFactor*worked, maxRest))
			c.resumed.Store(new(time.Now()))
		}
	}
	if c.unchecked.Add(int64(sizeBytes)) < roomCheckBytes || g.room == nil {
		return nil
	}
	c.unchecked.Store(0)
	for range roomTries {
		if g.room() {
			return nil
		}
		g.sleep(roomPause)
	}
	return syscall.ENOSPC
}

// explain turns a lack of room into the error after which Pebble deletes a compaction's output and picks another.
func (g *governor) explain(c *compaction, err error) error {
	if g.room == nil || !errors.Is(err, syscall.ENOSPC) {
		return err
	}
	if !c.cancelled.Swap(true) {
		g.wasStarved.Store(true)
		g.starvedUntil.Store(new(time.Now().Add(starvedPause)))
		if step := g.step.Load(); step != nil {
			step.cancel(errNoRoom)
		}
		if s := g.store.Load(); s != nil {
			s.splitSoon(c.inputs)
		}
	}
	return pebble.ErrCancelledCompaction
}

// sleep ends early when the store is closed.
func (g *governor) sleep(d time.Duration) {
	if s := g.store.Load(); s != nil {
		_ = pause(s.users.open, d)
	}
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// governedFS passes the output of compactions through a governor, to a file system that does not wait for room.
type governedFS struct {
	vfs.FS
	plain    vfs.FS
	governor *governor
}

// Create implements vfs.FS.
func (f governedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if category != compactionWrites {
		return f.FS.Create(name, category)
	}
	g := f.governor
	if until := g.starvedUntil.Load(); until != nil {
		g.sleep(time.Until(*until))
	}
	c := g.running.Load()
	file, err := f.plain.Create(name, category)
	if err != nil {
		return nil, g.explain(c, err)
	}
	return governedFile{file, g, c}, nil
}

// GetDiskUsage implements vfs.FS. Pebble widens a compaction up to half of the free space, which would join the parts of a split.
func (f governedFS) GetDiskUsage(path string) (vfs.DiskUsage, error) {
	if f.governor.starvedUntil.Load() != nil {
		return vfs.DiskUsage{}, nil
	}
	return f.FS.GetDiskUsage(path)
}

type governedFile struct {
	vfs.File
	governor *governor
	of       *compaction
}

// Write implements io.Writer.
func (f governedFile) Write(p []byte) (n int, err error) {
	if err = f.governor.admit(f.of, len(p)); err == nil {
		n, err = f.File.Write(p)
	}
	return n, f.governor.explain(f.of, err)
}

// CompactionBytes returns the disk space that the smallest useful compaction may need: it rewrites two tables.
func (s *Store) CompactionBytes() (sizeBytes uint64) {
	tables, _ := s.tables(false) // only reading properties can fail
	for _, t := range tables {
		sizeBytes = max(sizeBytes, 2*t.sizeBytes)
	}
	return sizeBytes
}
