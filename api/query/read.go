package query

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/bookmark"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// followerPatience is how long a follower waits for its own machine before the leader serves the read (R4).
const followerPatience = 5 * time.Millisecond

// read runs a query that changes nothing. Reads never use the log.
func (e *Engine) read(ctx context.Context, r *run, sink Sink) (Summary, error) {
	level := r.level()
	summary := Summary{Consistency: level, Node: e.node.Self().Name}
	var index uint64
	var err error
	switch level {
	case Strong:
		return e.readStrong(ctx, r, summary, sink)
	case AtBookmark:
		index, err = e.bookmarkIndex(ctx, r)
	case Local:
		summary.Staleness, err = e.localStaleness(r)
		index = e.machine.Applied()
	}
	if err != nil {
		return Summary{}, err
	}
	return e.evaluate(ctx, r, index, summary, sink)
}

// readStrong reads on this node if its machine has caught up. A follower that is behind, or whose copy of the database is
// damaged (R18), has the leader serve the read. If the leader is lost before anything was sent, the read is retried, which
// is safe.
func (e *Engine) readStrong(ctx context.Context, r *run, summary Summary, sink Sink) (Summary, error) {
	for again := leader.NewAttempts(ctx); ; {
		index, here, err := e.strongIndex(ctx)
		if err != nil {
			return Summary{}, err
		}
		if here {
			if err := e.checkStillAllowed(e.machine.Registry(), r.spec()); err != nil {
				return Summary{}, err
			}
			served, err := e.evaluate(ctx, r, index, summary, sink)
			if !servedElsewhere(err) || e.leader.Term() != 0 {
				return served, err
			} // nothing was sent yet: the leader serves the read
		}
		answered := &startSink{Sink: sink}
		served, err := e.forwardRead(ctx, r, answered)
		if !errors.Is(err, leader.ErrNotTaken) || answered.hasStarted() {
			return served, err
		}
		if !again.Pause() {
			return Summary{}, leader.ErrNone
		}
	}
}

// servedElsewhere reports whether a read failed because of this node's own copy or memory, so that another node may serve
// it.
func servedElsewhere(err error) bool {
	_, tooBig := errors.AsType[*fsm.TooBigError](err)
	return tooBig || errors.Is(err, fsm.ErrDamaged) || errors.Is(err, fsm.ErrMemoryFull)
}

// evaluate runs the query on this node's applied version, which is at least as new as index.
func (e *Engine) evaluate(ctx context.Context, r *run, index uint64, summary Summary, sink Sink) (Summary, error) {
	pinned, err := e.pin(ctx, r)
	if err != nil {
		return Summary{}, err
	}
	defer func() { pinned.Release() }()
	rows, began := newRowSink(sink, r.request.Format), time.Now()
	rows.keeps = e.keeper(r)
	done, err := cypher.Read(ctx, r.query, pinned.Graph, r.options, rows)
	if errors.Is(err, graph.ErrBuilding) && !rows.begun { // it searches in an index that this node will have soon
		pinned.Release()
		if pinned, err = e.machine.Writable(ctx, r.request.Principal.Tenant(), r.database.Number, graph.NeedAll); err != nil {
			return Summary{}, err
		}
		done, err = cypher.Read(ctx, r.query, pinned.Graph, r.options, rows)
	}
	if enough, ok := errors.AsType[*EnoughError](err); ok {
		done.Rows = enough.Rows
	} else if err != nil {
		return Summary{}, err
	}
	summary.Rows, summary.Compute = done.Rows, time.Since(began)
	summary.Stats, summary.Notifications, summary.Plan = done.Stats, done.Notifications, done.Plan
	summary.Bookmark = e.sealer.Seal(r.request.Principal.Tenant(), bookmark.Position{Epoch: e.machine.Epoch(), Index: max(index, pinned.Index)})
	summary.Leader = e.leader.Name()
	return summary, nil
}

// level returns the consistency of a read. A bookmark implies its own level.
func (r *run) level() Consistency {
	switch {
	case r.request.Consistency != "":
		return r.request.Consistency
	case r.request.Bookmark != "":
		return AtBookmark
	}
	return Strong
}

// strongIndex gets the read index and waits until this node's machine has applied it. here is false if this follower is
// behind and the leader should serve the read.
func (e *Engine) strongIndex(ctx context.Context) (index uint64, here bool, err error) {
	if index, err = e.leader.ReadIndex(ctx); err != nil {
		return 0, false, err
	}
	if e.machine.Applied() >= index {
		return index, true, nil
	}
	if e.leader.Term() != 0 {
		return index, true, e.node.WaitApplied(ctx, index)
	}
	patience, cancel := context.WithTimeout(ctx, followerPatience)
	defer cancel()
	if err := e.node.WaitApplied(patience, index); err != nil {
		return index, false, ctx.Err()
	}
	return index, true, nil
}

// bookmarkIndex waits until this node's machine has reached the bookmark. After the deadline the error is STALE.
func (e *Engine) bookmarkIndex(ctx context.Context, r *run) (uint64, error) {
	position, err := e.openBookmark(r.request.Principal.Tenant(), r.request.Bookmark)
	if err != nil {
		return 0, err
	}
	if err := e.node.WaitApplied(ctx, position.Index); err != nil {
		return 0, refusal.New(refusal.Stale, "This node did not reach the bookmark's position within the query's time limit")
	}
	return e.machine.Applied(), nil
}

// openBookmark decodes a tenant's bookmark. One of another recovery epoch is invalid (R6).
func (e *Engine) openBookmark(tenant tenancy.ID, text string) (bookmark.Position, error) {
	position, err := e.sealer.Open(tenant, text)
	if err == nil && position.Epoch != e.machine.Epoch() {
		err = bookmark.ErrInvalid
	}
	return position, err
}

// localStaleness returns the measured age of this node's data, and refuses a read that does not accept it (R5).
func (e *Engine) localStaleness(r *run) (time.Duration, error) {
	most := e.maxStaleness
	switch asked := r.request.MaxStaleness; {
	case asked > most:
		r.notes = append(r.notes, cappedNote("max_staleness_ms", uint64(most.Milliseconds())))
	case asked > 0:
		most = asked
	}
	age, known := e.node.Freshness()
	if !known || age > most {
		return 0, refusal.New(refusal.Stale, "This node's data may be older than %d ms", most.Milliseconds())
	}
	return age, nil
}
