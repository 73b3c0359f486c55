package fsm

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// Limits of a background index build, which must catch up with concurrent writes in rounds. The last round holds the
// apply lock and may examine maxInstallEntries entries, which takes a few milliseconds; if more have changed, another
// round runs without the lock. After unthrottledRounds rounds the build stops yielding so that it outpaces the writers.
// After warnRounds rounds it logs a warning.
const (
	maxInstallEntries = 4096
	entriesPerPage    = 32
	unthrottledRounds = 4
	warnRounds        = 64
)

// Pause is called regularly by background work so that the caller can throttle it. Returning an error aborts the work.
// hurried asks the caller not to sleep, because the work is falling behind or queries are waiting for it.
type Pause func(hurried bool) error

// IndexError says that an index could not be built on this node, for example because the data violates its definition.
type IndexError struct {
	Database string
	Err      error
}

// Error implements error.
func (e *IndexError) Error() string {
	return fmt.Sprintf("indexes of database %s: %v", e.Database, e.Err)
}

// APIError implements apierror.Coded.
func (e *IndexError) APIError() *apierror.Error {
	return apierror.New(apierror.DatabaseUnavailable, "%s", apierror.Sentence(e.Error()))
}

// Unwrap returns the error of the index build.
func (e *IndexError) Unwrap() error { return e.Err }

// buildIndexes builds and installs the missing indexes of one database. fits is for graph.Build.LimitMemory. pause may return
// errBuildAbandoned.
func (x *Indexer) buildIndexes(d *database, fits func(bytes uint64) bool, buffers *graph.BuildBuffers, pause Pause) {
	g := d.published.Load().graph
	if g == nil {
		return // evicted; the next load builds its indexes
	}
	build := graph.NewBuild(g)
	if build == nil {
		return
	}
	build.LimitMemory(fits)
	build.ShareBuffers(buffers)
	round := 0
	awaited := build.Searches()
	resumed := time.Now()
	watched := func() error {
		if newest := d.published.Load().graph; newest == nil || !newest.Schema().Unbuilt(graph.NeedAll) { // they were dropped
			return errBuildAbandoned
		}
		if x.suspended(d) && d.indexWaiters.Load() == 0 {
			return errBuildAbandoned
		}
		if build.FillsRequested() && x.bill != nil {
			x.bill(d.place.tenant, time.Since(resumed))
		}
		defer func() { resumed = time.Now() }()
		return pause(awaited || round >= unthrottledRounds)
	}
	err := build.Run(watched)
	for err == nil {
		g = d.published.Load().graph
		if g == nil {
			return
		}
		round++
		if round == warnRounds {
			x.env.logger.Warn("index build is not keeping up with writes", "tenant", d.place.tenant.String(), "database", d.Name)
		}
		if err = build.CatchUp(g, watched); err != nil {
			break
		}
		var done bool
		done, err = x.installIndexes(d, build, watched)
		if done {
			return
		}
		if err == nil {
			err = watched()
		}
	}
	if !errors.Is(err, errBuildAbandoned) {
		d.unbuildable.Store(&IndexError{Database: d.Name, Err: err})
		x.env.logger.Error("an index cannot be built", "tenant", d.place.tenant.String(), "database", d.Name, "error", err.Error())
	}
	x.progress.Broadcast()
}

func (x *Indexer) suspended(d *database) bool {
	account, exists := x.env.registry().Account(d.place.tenant)
	return exists && account.Status == tenancy.StatusSuspended
}

// installIndexes publishes the newest version together with the built indexes. It returns false if too much was written
// since the build last caught up. If catching up takes long, it lets the log go on, and calls pause from then on.
func (x *Indexer) installIndexes(d *database, build *graph.Build, pause func() error) (done bool, err error) {
	most := max(1, maxInstallEntries/entriesPerPage/max(1, build.Len()))
	x.env.apply.Lock()
	unlock := sync.OnceFunc(x.env.apply.Unlock)
	defer unlock()
	shown := d.published.Load()
	switch {
	case d.dropped || shown.graph == nil:
		return true, nil
	case build.Apart(shown.graph, most+1) > most:
		return false, nil
	}
	patient := x.env.patience.renew()
	late := false
	err = build.CatchUp(shown.graph, func() error {
		late = late || patient() != nil
		if !late {
			return nil
		}
		unlock()
		return pause()
	})
	if err != nil || late {
		return false, err
	}
	next := *shown
	if next.graph, err = build.Install(); err != nil {
		return false, err
	}
	x.residency.setVersion(d, &next)
	x.residency.makeRoom(0)
	x.unbuilt.queueIndexBuild(d, next.graph) // an index may have been defined during the build
	x.progress.Broadcast()
	return true, nil
}

// Writable is like Pin, but also waits until the indexes selected by need are built on this node. A write needs the
// indexes that back constraints, and a new leader needs all range indexes before it accepts writes (R19). It returns an
// *IndexError if the build failed, or an error of Pin or of the context.
func (m *StateMachine) Writable(ctx context.Context, t tenancy.ID, db tenancy.DatabaseID, need graph.IndexNeed) (Pinned, error) {
	for {
		p, err := m.Pin(ctx, t, db)
		if err != nil || !p.Graph.Schema().Unbuilt(need) {
			return p, err
		}
		err = m.indexer.awaitIndexes(ctx, place{t, db}, need)
		p.Release() // the built indexes are in a newer version, so pin again
		if err != nil {
			return Pinned{}, err
		}
	}
}

// awaitIndexes waits until the needed indexes are built, their build has failed, or the database is evicted or dropped.
func (x *Indexer) awaitIndexes(ctx context.Context, at place, need graph.IndexNeed) error {
	if d := x.env.registry().find(at); d != nil {
		d.indexWaiters.Add(1)
		defer d.indexWaiters.Add(-1)
		if x.suspended(d) { // an operator's work ignores that
			x.env.apply.Lock()
			x.unbuilt.queueIndexBuild(d, d.published.Load().graph)
			x.env.apply.Unlock()
		}
	}
	err := x.progress.Wait(ctx, func() bool {
		d := x.env.registry().find(at)
		if d == nil || d.unbuildable.Load() != nil {
			return true
		}
		now := d.published.Load().graph
		return now == nil || !now.Schema().Unbuilt(need)
	})
	if err != nil {
		return err
	}
	if d := x.env.registry().find(at); d != nil {
		if failure := d.unbuildable.Load(); failure != nil {
			return failure
		}
	}
	return nil
}

// Indexer builds the missing indexes of in-memory databases in the background (R19). It is safe for concurrent use.
type Indexer struct {
	env       environment
	unbuilt   *indexQueue
	residency *GraphCache
	// progress wakes the callers that wait for an index, when a version is published or a build fails.
	progress *condition
	bill     func(tenancy.ID, time.Duration) // nil for no bills
}

// BillTo sets who is told the time that a tenant's new index takes to build, on the node that ran its statement. It must be called before
// BuildIndexes.
func (x *Indexer) BillTo(bill func(tenancy.ID, time.Duration)) { x.bill = bill }
