package cells

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

// The stages of a move.
const (
	stageWaiting   = "waiting"
	stageCopying   = "copying"
	stageSwitching = "switching"
	// stageBlocked is that of a tenant whose move a drain cannot begin.
	stageBlocked = "blocked"
)

// maxListed bounds a cell's list of moves, and the blocked tenants whose reasons it keeps.
const maxListed = 1000

// Progress is what the source's leader knows of a move beyond its log.
type Progress struct {
	Stage                   string
	CopiedBytes, TotalBytes uint64
	// Obstacle says what keeps the move from going on; "" if nothing does, or only the cell's other copies.
	Obstacle string
}

// jobs has the progress of a cell's moves, in the memory of its leader. It is safe for concurrent use.
type jobs struct {
	mu      sync.Mutex // guards both maps, and the progress of each job
	running map[tenancy.ID]*job
	blocked map[tenancy.ID]string
}

// job is one attempt, with the waits before and after it.
type job struct {
	jobs     *jobs
	tenant   tenancy.ID
	progress Progress
	stop     context.CancelFunc
	ended    chan struct{}
	// slots is nil unless the job has one of them. Only the job's goroutine uses it.
	slots gate
}

func newJobs() *jobs { return &jobs{running: map[tenancy.ID]*job{}, blocked: map[tenancy.ID]string{}} }

// begin returns a job, whose end must be called, and the context that a cancellation ends.
func (all *jobs) begin(ctx context.Context, id tenancy.ID) (context.Context, *job) {
	j := &job{jobs: all, tenant: id, progress: Progress{Stage: stageWaiting}, ended: make(chan struct{})}
	ctx, j.stop = context.WithCancel(ctx)
	all.mu.Lock()
	defer all.mu.Unlock()
	all.running[id] = j
	delete(all.blocked, id)
	return ctx, j
}

func (j *job) end() {
	j.stop()
	j.freeSlot()
	j.jobs.mu.Lock()
	defer j.jobs.mu.Unlock()
	if j.jobs.running[j.tenant] == j { // a later term may have begun another
		delete(j.jobs.running, j.tenant)
	}
	close(j.ended)
}

// takeSlot waits for a slot, unless the job has one.
func (j *job) takeSlot(ctx context.Context, slots gate) (waited time.Duration, err error) {
	if j.slots != nil {
		return 0, nil
	}
	began := time.Now()
	j.enter(stageWaiting, "")
	if err = slots.enter(ctx); err == nil {
		j.slots = slots
	}
	return time.Since(began), err
}

func (j *job) freeSlot() {
	if j.slots != nil {
		j.slots.leave()
		j.slots = nil
	}
}

func (j *job) update(change func(*Progress)) {
	j.jobs.mu.Lock()
	defer j.jobs.mu.Unlock()
	change(&j.progress)
}

func (j *job) enter(stage, obstacle string) {
	j.update(func(p *Progress) { p.Stage, p.Obstacle = stage, obstacle })
}

// stop ends a tenant's job, and waits for that until ctx ends.
func (all *jobs) stop(ctx context.Context, id tenancy.ID) {
	all.mu.Lock()
	j := all.running[id]
	all.mu.Unlock()
	if j != nil {
		j.stop()
		pause(ctx, forever, j.ended)
	}
}

// block notes why a drain cannot move a tenant.
func (all *jobs) block(id tenancy.ID, reason string) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if _, known := all.blocked[id]; known || len(all.blocked) < maxListed {
		all.blocked[id] = reason
	}
}

func (all *jobs) unblock(chosen func(tenancy.ID) bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	maps.DeleteFunc(all.blocked, func(id tenancy.ID, _ string) bool { return chosen(id) })
}

// progress is zero for a tenant that has no job and is not blocked.
func (all *jobs) progress(id tenancy.ID) Progress {
	all.mu.Lock()
	defer all.mu.Unlock()
	if j := all.running[id]; j != nil {
		return j.progress
	} else if reason, blocked := all.blocked[id]; blocked {
		return Progress{Stage: stageBlocked, Obstacle: reason}
	}
	return Progress{}
}

// hindered returns the tenants that have an obstacle, by number.
func (all *jobs) hindered() []tenancy.ID {
	all.mu.Lock()
	defer all.mu.Unlock()
	ids := slices.Collect(maps.Keys(all.blocked))
	for id, j := range all.running {
		if j.progress.Obstacle != "" {
			ids = append(ids, id)
		}
	}
	return sortTenants(ids)
}

func sortTenants(ids []tenancy.ID) []tenancy.ID {
	slices.SortFunc(ids, func(a, b tenancy.ID) int { return cmp.Compare(a.Number(), b.Number()) })
	return slices.Compact(ids)
}

// reportMoves adds to a cell's report what it has yet to move, and what keeps it from that.
func (c *Config) reportMoves(r *Report) {
	r.Retained = c.Machine.Hub().Retained()
	if c.draining() {
		r.Tenants += r.Retained // so a home of any release waits for them
	}
	if ids := c.jobs.hindered(); len(ids) > 0 {
		if why := c.jobs.progress(ids[0]).Obstacle; why != "" {
			r.Blocked, r.Obstacle = len(ids), ids[0].String()+": "+why
		}
	}
}

// reasonOf returns an error's message for an operator.
func reasonOf(err error) string {
	if refused, ok := errors.AsType[*apierror.Error](err); ok {
		return refused.Detail
	}
	return err.Error()
}
