package reclaim

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/files"
)

const (
	tickEvery = time.Second
	// retryAfter is the pause after a failure.
	retryAfter = 5 * time.Second
	// settleTime is how long after its start a node begins no pass that can wait, and expects absent members to start too.
	settleTime = 30 * time.Second
	// shrinkEvery is the least time between two purges of the store for a disk that is short.
	shrinkEvery = 5 * time.Second
)

// Config is what an Eraser needs.
type Config struct {
	// Dir is the machine's directory, so that the record is replaced with the data.
	Dir      string
	Files    files.System
	Deadline time.Duration
	Machine  *fsm.StateMachine
	// Unarchived names the setting of an archive that lacks entries up to an index, or returns "".
	Unarchived func(index uint64) string
	Logger     *slog.Logger
}

// debt is dead data that is still on the disk. The zero value means none.
type debt struct {
	since time.Time // of the first deletion
	last  uint64    // the index of the last
}

func (d debt) plus(other debt) debt {
	return debt{earlier(d.since, other.since), max(d.last, other.last)}
}

// earlier ignores a zero time.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// Eraser keeps the deadline for erasure on one node. Status and Request are safe for concurrent use.
type Eraser struct {
	config  Config
	started time.Time
	wake    chan struct{}

	// Only Run uses these, and Close after it.
	node   *raft.Node
	saved  record
	shrunk debt // when the store was last purged for a short disk, and up to which deletion

	mu        sync.Mutex // guards all below
	waiting   debt       // not part of the running pass
	pass      *pass      // nil if none runs
	obstacle  string     // what it waits for
	through   uint64     // what the entries up to here have deleted is erased
	requested uint64     // an operator wants that for this index
}

// NewEraser must be called before the machine applies anything.
func NewEraser(config Config) *Eraser {
	e := &Eraser{config: config, started: time.Now(), wake: make(chan struct{}, 1)}
	e.load(config.Machine.Applied())
	return e
}

// Request begins to erase what the entries up to an index have deleted, as soon as they are applied.
func (e *Eraser) Request(index uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.requested = max(e.requested, index)
	select {
	case e.wake <- struct{}{}:
	default:
	}
}

// Status tells how far this node has erased. It leaves the node's id and name empty.
func (e *Eraser) Status() types.NodeErasure {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.collect()
	status := types.NodeErasure{ErasedThrough: e.through, Running: e.pass != nil, WaitsFor: e.obstacle}
	if since := e.owed().since; !since.IsZero() {
		status.PendingSince = new(since.UTC())
		status.Deadline = new(since.Add(e.config.Deadline).UTC())
		status.Overdue = time.Since(since) > e.config.Deadline
	}
	return status
}

// owed returns all dead data. The caller holds mu.
func (e *Eraser) owed() debt {
	if e.pass == nil {
		return e.waiting
	}
	return e.waiting.plus(e.pass.debt)
}

// collect takes the machine's deletions, and returns an index up to which all are known. The caller holds mu.
func (e *Eraser) collect() (applied uint64) {
	applied = e.config.Machine.Applied()
	d := e.config.Machine.Reclaimer().TakeDeletions()
	if d.Replaced {
		e.waiting = e.owed()
		e.pass = nil
		e.obstacle = ""
		e.through = 0
		d.FirstMs = 0
	}
	if d.Last != 0 {
		e.waiting = e.waiting.plus(debt{e.plausible(time.UnixMilli(d.FirstMs)), d.Last})
	}
	if e.owed().since.IsZero() {
		e.through = applied
	}
	return applied
}

// plausible limits the time of a deletion that is unknown, or from another clock: at worst, its pass is due now.
func (e *Eraser) plausible(at time.Time) time.Time {
	return time.Now().Add(-min(max(time.Since(at), 0), e.config.Deadline/2))
}

// Run works until the context ends.
func (e *Eraser) Run(ctx context.Context, node *raft.Node) {
	e.node = node
	for failing, unsaved := false, false; ; {
		err := e.save(false)
		if err != nil && !unsaved {
			e.config.Logger.Warn("could not record what is to be erased", "error", err)
		}
		unsaved = err != nil
		if err = e.shrink(ctx); err == nil {
			err = e.advance(ctx)
		}
		if err != nil && !failing && ctx.Err() == nil {
			e.config.Logger.Warn("could not erase deleted data yet", "error", err)
		}
		pause, wake := tickEvery, e.wake
		failing = err != nil
		if failing {
			pause, wake = retryAfter, nil
		}
		select {
		case <-ctx.Done():
			return
		case <-wake:
		case <-time.After(pause):
		}
	}
}

// Close saves the record. Run must have returned, and the machine must apply nothing more.
func (e *Eraser) Close() {
	if err := e.save(true); err != nil {
		e.config.Logger.Warn("could not record what is to be erased", "error", err)
	}
}

// shrink purges the store of a node on whose disk space is scarce, without waiting for the deadline.
func (e *Eraser) shrink(ctx context.Context) error {
	e.mu.Lock()
	last := e.owed().last
	e.mu.Unlock()
	r := e.config.Machine.Reclaimer()
	if !e.node.DiskScarce() || last <= e.shrunk.last || time.Since(e.shrunk.since) < shrinkEvery || r.Layered() {
		return nil
	}
	err := r.PurgeStore(ctx, e.node.DiskScarce)
	if err == nil {
		e.shrunk = debt{time.Now(), last}
	}
	return err
}

// current returns the running pass, after it has begun one if that is due.
func (e *Eraser) current() *pass {
	e.mu.Lock()
	defer e.mu.Unlock()
	applied := e.collect()
	if e.pass != nil || e.waiting.since.IsZero() {
		return e.pass
	}
	age := time.Since(e.waiting.since)
	if e.through < e.requested && e.requested <= applied || e.late(e.waiting) || age >= e.config.Deadline/2 && e.settled() {
		e.pass = newPass(e, e.waiting, applied)
		e.waiting = debt{}
	}
	return e.pass
}

func (e *Eraser) settled() bool { return time.Since(e.started) >= min(settleTime, e.config.Deadline/4) }

// late reports whether a debt is in the last quarter before its deadline, or past it.
func (e *Eraser) late(d debt) bool { return time.Since(d.since) >= e.config.Deadline/4*3 }

func (e *Eraser) isRequested() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.through < e.requested
}

// advance takes the pass as far as it can go without waiting.
func (e *Eraser) advance(ctx context.Context) error {
	p := e.current()
	if p == nil {
		return nil
	}
	obstacle, err := p.advance(ctx)
	if err != nil {
		obstacle = "the next attempt: " + err.Error()
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.collect()
	if e.pass != p { // the store was replaced
		return nil
	}
	e.obstacle = obstacle
	if obstacle == "" {
		e.pass, e.through = nil, p.index
		e.config.Logger.Info("deleted data is erased", "index", p.index, "took", time.Since(p.began).Round(time.Millisecond))
	}
	return err
}
