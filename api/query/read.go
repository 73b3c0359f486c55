package query

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/graph/phase"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/raft/protocol"
)

// read runs a read-only query. Reads never go through the log.
func (e *Engine) read(ctx context.Context, r *statement.Run, sink statement.Sink) (statement.Summary, error) {
	level := r.Consistency()
	summary := statement.Summary{Consistency: level, Node: e.node.Self().Name}
	var index uint64
	var err error
	if r.NeedsLeader() {
		return e.readOnLeader(ctx, r, sink)
	}
	switch level {
	case statement.Strong:
		return e.readStrong(ctx, r, summary, sink)
	case statement.AtBookmark:
		index, err = e.consistency.WaitBookmark(ctx, r.Input.Principal.Tenant(), r.Input.Bookmark)
	case statement.Local:
		summary.Staleness, err = e.localStaleness(r)
		index = e.machine.Applied()
	}
	if err != nil {
		return statement.Summary{}, err
	}
	return e.evaluate(ctx, r, index, summary, sink)
}

// readStrong reads on this node if its state machine has caught up. A follower that lags, or whose copy of the database is
// damaged (R18), has the leader serve the read. If the leader is lost before anything was sent to the client, the read is retried.
func (e *Engine) readStrong(ctx context.Context, r *statement.Run, summary statement.Summary, sink statement.Sink) (statement.Summary, error) {
	for again := leader.NewAttempts(ctx); ; {
		index, local, err := e.consistency.StrongIndex(ctx)
		if err != nil {
			return statement.Summary{}, err
		}
		if local {
			if err := cmp.Or(e.machine.Registry().CheckOwned(r.Input.Principal.Tenant()), e.activity.Recheck(r.Spec())); err != nil {
				return statement.Summary{}, err
			}
			served, err := e.evaluate(ctx, r, index, summary, sink)
			if !statement.IsLocalFailure(err) || e.leader.Term() != 0 {
				return served, err
			} // nothing was sent yet: the leader serves the read
		}
		guarded := &forward.GuardedSink{Sink: sink}
		served, err := e.forwardRead(ctx, r, guarded)
		if !errors.Is(err, leader.ErrNotTaken) || guarded.Started() {
			return served, err
		}
		if !again.Pause() {
			return statement.Summary{}, leader.ErrNone
		}
	}
}

// readOnLeader is a strong read on the leader, whatever level was asked for.
func (e *Engine) readOnLeader(ctx context.Context, r *statement.Run, sink statement.Sink) (statement.Summary, error) {
	if r.Input.Bookmark != "" {
		if _, err := e.consistency.OpenBookmark(r.Input.Principal.Tenant(), r.Input.Bookmark); err != nil {
			return statement.Summary{}, err
		}
	}
	guarded := &forward.GuardedSink{Sink: sink}
	return leader.Do(ctx, e.leader, func(uint64) (statement.Summary, error) {
		return e.readHere(ctx, r, sink)
	}, func(string, uint64) (statement.Summary, error) {
		served, err := e.forwardRead(ctx, r, guarded)
		if errors.Is(err, leader.ErrNotTaken) && guarded.Started() { // it must not be repeated
			err = apierror.New(apierror.NotReady, "The leader was lost during the response, and its projections with it: project the graph again")
		}
		return served, err
	})
}

// readHere is a strong read on this node, which was the leader a moment ago.
func (e *Engine) readHere(ctx context.Context, r *statement.Run, sink statement.Sink) (statement.Summary, error) {
	index, err := e.node.ReadIndex(ctx)
	if err == nil {
		err = e.node.WaitApplied(ctx, index)
	}
	switch {
	case errors.Is(err, protocol.ErrNoLeader): // this node no longer leads and nothing was sent: another node may be asked
		return statement.Summary{}, leader.ErrNotTaken
	case err != nil:
		return statement.Summary{}, err
	}
	return e.evaluate(ctx, r, index, statement.Summary{Consistency: statement.Strong, Node: e.node.Self().Name}, sink)
}

// evaluate runs the query on this node's applied version, which is at least as new as index.
func (e *Engine) evaluate(ctx context.Context, r *statement.Run, index uint64, summary statement.Summary, sink statement.Sink) (statement.Summary, error) {
	pinned, err := e.pin(ctx, r)
	if err != nil {
		return statement.Summary{}, err
	}
	defer func() { pinned.Release() }()
	ctx, executing := phase.Enter(ctx, phase.Execute)
	defer executing.End()
	rows := statement.NewRowSink(sink, r)
	rows.ChargeVersionTo(r)
	done, err := cypher.Read(ctx, r.Query, pinned.Graph, r.Options, rows)
	if errors.Is(err, graph.ErrBuilding) && !rows.Started() { // the query needs an index that this node is still building
		pinned.Release()
		if pinned, err = e.views.PinIndexed(ctx, r.Input.Principal, r.Database, graph.NeedAll); err != nil {
			return statement.Summary{}, err
		}
		done, err = cypher.Read(ctx, r.Query, pinned.Graph, r.Options, rows)
	}
	if enough, ok := errors.AsType[*statement.EnoughError](err); ok {
		done.Rows = enough.Rows
	} else if err != nil {
		return statement.Summary{}, err
	}
	summary.Rows, summary.Compute = done.Rows, r.Running.TakeTime()
	summary.Stats = done.Stats
	summary.Notifications = done.Notifications
	summary.Plan = done.Plan
	summary.Bookmark = e.consistency.Bookmark(r.Input.Principal.Tenant(), max(index, pinned.Index))
	summary.Leader = e.leader.Name()
	if rows.AllFrom(pinned.Graph) { // the ids in a picture of the schema are not those of the database
		summary.More.DatabaseID = r.DatabaseID()
	}
	return summary, nil
}

// pin returns the version that a run reads. The caller has waited for the index that the read must include.
func (e *Engine) pin(ctx context.Context, r *statement.Run) (fsm.Pinned, error) {
	if r.System {
		return fsm.Pinned{Graph: graph.Empty()}, nil
	}
	if err := r.ResolveAgain(); err != nil {
		return fsm.Pinned{}, err
	}
	return e.views.Pin(ctx, r.Input.Principal, r.Database)
}

// localStaleness returns the measured age of this node's data, or an error if that exceeds what the read accepts (R5).
func (e *Engine) localStaleness(r *statement.Run) (time.Duration, error) {
	most := e.maxStaleness
	switch asked := r.Input.MaxStaleness; {
	case asked > most:
		r.Notifications = append(r.Notifications, statement.CappedNotification("max_staleness_ms", uint64(most.Milliseconds())))
	case asked > 0:
		most = asked
	}
	age, known := e.node.Freshness()
	if !known || age > most {
		return 0, apierror.New(apierror.Stale, "This node's data may be older than %d ms", most.Milliseconds())
	}
	return age, nil
}
