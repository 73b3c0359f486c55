package reserve

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/raft/files"
)

// State says how much room a disk has. It is empty if that is unknown.
type State string

// The states.
const (
	OK   State = "ok"
	Low  State = "low"
	Full State = "full"
)

// Short reports whether data must not grow.
func (s State) Short() bool { return s == Low || s == Full }

const (
	// FileName is the name of the ballast in the data directory.
	FileName = "ballast"
	// The default reserve is defaultBytes, or a smallDiskShare-th of the disk if that is less.
	defaultBytes   = 256 << 20
	smallDiskShare = 10
	// largeWriteRoom holds a request of 64 MiB in the log and in the store, beside what is kept for other tenants.
	largeWriteRoom = 160 << 20
	// checkEvery is how often the disk is measured.
	checkEvery = 250 * time.Millisecond
)

// Config is what Keep needs.
type Config struct {
	Dir string
	// SizeBytes is the reserve; 0 = the default.
	SizeBytes uint64
	Files     files.System
	// Space measures the disk of a directory; nil = that of Files.
	Space  func(dir string) (freeBytes, totalBytes uint64, err error)
	Logger *slog.Logger
}

// Reserve watches the disk of a data directory. It is safe for concurrent use.
type Reserve struct {
	config          Config
	ctx             context.Context
	stop            func()
	watching        sync.WaitGroup
	state           atomic.Value // State
	compactionBytes atomic.Uint64
	tight           atomic.Bool
	claim           atomic.Pointer[claim]
	pledgedBytes    atomic.Uint64
	measured        atomic.Pointer[files.Space]
	held            atomic.Bool // the ballast exists; changed only while checking is held

	// checking is a lock, held during calls to the disk. As a channel it lets virtual time pass while one of them hangs.
	checking chan struct{}
}

// Keep watches a disk until ctx ends or Close is called. The caller must own the directory.
func Keep(ctx context.Context, c Config) (*Reserve, error) {
	if c.Space == nil {
		c.Space = c.Files.Space
	}
	free, total, err := c.Space(c.Dir)
	if err != nil {
		return nil, err
	}
	c.SizeBytes = cmp.Or(c.SizeBytes, min(defaultBytes, total/smallDiskShare))
	r := &Reserve{config: c, checking: make(chan struct{}, 1)}
	r.measured.Store(&files.Space{FreeBytes: free, TotalBytes: total})
	if err := r.release(); err != nil { // that of a killed process
		return nil, err
	}
	r.ctx, r.stop = context.WithCancel(ctx)
	r.state.Store(OK)
	r.check()
	r.watching.Go(func() {
		for r.pause() {
			r.check()
		}
	})
	return r, nil
}

// State returns the result of the last measurement.
func (r *Reserve) State() State { return r.state.Load().(State) }

// SizeBytes returns the size of the reserve.
func (r *Reserve) SizeBytes() uint64 { return r.config.SizeBytes }

// Measured returns the sizes of the last measurement. Like State and Tight, it never waits for the disk.
func (r *Reserve) Measured() (freeBytes, totalBytes uint64) {
	space := r.measured.Load()
	return space.FreeBytes, space.TotalBytes
}

// NeededBytes returns the free space below which data must not grow. It never waits for the disk.
func (r *Reserve) NeededBytes() uint64 { return r.mark(r.State()) }

// Pledge sets how much of the free space is promised to files that will grow even while the disk is short. It counts as used where
// data or spare files could take it. It does not make the disk Full, and a compaction or a snapshot may borrow it.
func (r *Reserve) Pledge(sizeBytes uint64) { r.pledgedBytes.Store(sizeBytes) }

// SpareBytes returns the room for files that can be deleted at any time: what is free beyond three times the reserve, so that
// they never make the disk Low. A Claim and the Pledge are deducted. It is negative if some should be deleted.
func (r *Reserve) SpareBytes() int64 {
	free, _, err := r.config.Space(r.config.Dir)
	if err != nil {
		return 0
	}
	return int64(min(free, 1<<62)) - int64(r.claimedBytes()+r.pledgedBytes.Load()+2*r.config.SizeBytes+max(r.config.SizeBytes, r.compactionBytes.Load()))
}

// RoomBytes returns how much data can be added while the disk stays half a reserve away from Low.
func (r *Reserve) RoomBytes() uint64 {
	free, _, err := r.config.Space(r.config.Dir)
	if err != nil {
		return 0
	}
	return free - min(free, r.mark(r.State())+r.config.SizeBytes/2)
}

// Scarce reports whether the disk is short, or so near to it that a large write may be refused. The node then frees what it can, since
// admission keeps writes from making the disk Low. It never waits for the disk.
func (r *Reserve) Scarce() bool {
	free, _ := r.Measured()
	return r.State().Short() || free < r.NeededBytes()+max(2*r.config.SizeBytes, largeWriteRoom)
}

// Tight reports whether a short disk has also lost half of the ballast's room, so that the rest is needed to get smaller.
func (r *Reserve) Tight() bool { return r.tight.Load() }

// SetCompactionBytes sets how much room the store needs to get smaller. If that exceeds the reserve, the disk is Low earlier.
func (r *Reserve) SetCompactionBytes(sizeBytes uint64) { r.compactionBytes.Store(sizeBytes) }

// AllowsCompaction reports whether a compaction may write more. It may use the ballast, but leaves a quarter of the reserve to the
// log and the store's flushes.
func (r *Reserve) AllowsCompaction() bool {
	free, _, err := r.config.Space(r.config.Dir)
	if err == nil && free < r.config.SizeBytes/2 {
		r.check()
		free, _, err = r.config.Space(r.config.Dir)
	}
	return err != nil || free >= r.config.SizeBytes/4 // a disk that is gone fails the write
}

// Await is for a writer that has found the disk full. It returns true once there is room, false if the node stops first.
func (r *Reserve) Await() bool {
	for r.pause() {
		if r.check() != Full {
			return true
		}
	}
	return false
}

// Close ends all waits and deletes the ballast, so that the folder of a stopped node holds only its data.
func (r *Reserve) Close() error {
	r.stop()
	r.watching.Wait()
	defer r.lock()()
	return r.release()
}

func (r *Reserve) lock() (unlock func()) {
	r.checking <- struct{}{}
	return func() { <-r.checking }
}

func (r *Reserve) pause() bool {
	select {
	case <-time.After(checkEvery):
		return true
	case <-r.ctx.Done():
		return false
	}
}

// check measures the disk and logs a change of its state.
func (r *Reserve) check() State {
	defer r.lock()()
	before := r.State()
	free, total, err := r.config.Space(r.config.Dir)
	if err != nil || r.ctx.Err() != nil {
		return before // a disk that is gone fails the next write
	}
	r.measured.Store(&files.Space{FreeBytes: free, TotalBytes: total})
	r.tight.Store(free < r.mark(OK)-r.config.SizeBytes/2)
	now, err := r.adjust(free, before)
	r.state.Store(now)
	if now != before {
		r.log(now, free, err)
	}
	return now
}

// adjust takes or releases the ballast. A disk that was short needs a margin to be ok, so that the state does not flap.
func (r *Reserve) adjust(free uint64, before State) (State, error) {
	size := r.config.SizeBytes
	mark := r.mark(before)
	switch {
	case r.held.Load() && free < size/2:
		return Low, r.release()
	case free < size/16:
		return Full, nil
	case free < mark:
		return Low, nil
	case r.held.Load():
		return OK, nil
	}
	if err := r.take(); err != nil {
		return Low, errors.Join(err, r.release())
	}
	return OK, nil
}

// mark is how much must be free for a disk in a state to count as ok.
func (r *Reserve) mark(state State) uint64 {
	mark := max(r.config.SizeBytes, r.compactionBytes.Load()) + r.pledgedBytes.Load()
	if !r.held.Load() {
		mark += r.config.SizeBytes
	}
	if state.Short() {
		mark += r.config.SizeBytes / 8
	}
	return mark
}

func (r *Reserve) log(state State, free uint64, err error) {
	logger := r.config.Logger.With("data", r.config.Dir, "free_bytes", free)
	if err != nil {
		logger = logger.With("error", err)
	}
	switch state {
	case OK:
		logger.Info("the disk has free space again")
	case Low:
		logger.Error("the disk is nearly full: writes that add data are rejected until space is freed", "needed_bytes", r.mark(state))
	case Full:
		logger.Error("the disk is full: this node waits until space is freed", "needed_bytes", r.mark(state))
	}
}

func (r *Reserve) take() error {
	file, err := r.config.Files.Open(filepath.Join(r.config.Dir, FileName), os.O_CREATE|os.O_WRONLY)
	if err != nil {
		return err
	}
	r.held.Store(true)
	return errors.Join(file.Allocate(0, int64(r.config.SizeBytes)), file.Close())
}

func (r *Reserve) release() error {
	if err := r.config.Files.Remove(filepath.Join(r.config.Dir, FileName)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	r.held.Store(false)
	return nil
}
