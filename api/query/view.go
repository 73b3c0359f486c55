package query

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

// Viewer reads a version, which is valid during the call only. It calls pace regularly with the bytes that it holds, and
// returns pace's error. If it returns graph.ErrBuilding, it is called again once all indexes are complete.
type Viewer func(g *graph.Graph, pace func(memoryBytes int64) error) error

// viewText stands for a view among the running queries.
const viewText = "RETURN 'view'"

// View runs a door's own code in place of a query that reads: with its permission, limits, turns and cost, on this node. A
// request that is not ReadOnly pays for the writes that follow it. Errors are *refusal.Error.
func (e *Engine) View(ctx context.Context, request Request, view Viewer) error {
	request.Query = viewText
	ctx, r, err := e.prepare(ctx, request)
	if err != nil {
		return e.Explain(err)
	}
	defer r.end()
	if err := e.pay(ctx, request, !request.ReadOnly); err != nil {
		return e.Explain(err)
	}
	if err = e.catchUp(ctx, r); err == nil {
		began := time.Now()
		err = e.view(ctx, r, view)
		e.gate.CountRun(request.Principal, 0, time.Since(began), r.started, err)
	}
	if err != nil {
		return e.Explain(r.endCause(ctx, err))
	}
	return nil
}

// catchUp waits until this node has the run's bookmark, or without one all that is committed.
func (e *Engine) catchUp(ctx context.Context, r *run) error {
	if r.level() == AtBookmark {
		_, err := e.bookmarkIndex(ctx, r)
		return err
	}
	if err := e.leader.CatchUp(ctx); err != nil {
		return err
	}
	return e.checkStillAllowed(e.machine.Registry(), r.spec())
}

func (e *Engine) view(ctx context.Context, r *run, view Viewer) error {
	pinned, err := e.pin(ctx, r)
	if err != nil {
		return err
	}
	show := func() error {
		defer pinned.Release()
		defer r.running.Over()
		return view(pinned.Graph, r.pace)
	}
	if err := show(); !errors.Is(err, graph.ErrBuilding) {
		return err
	}
	if pinned, err = e.machine.Writable(ctx, r.request.Principal.Tenant(), r.database.Number, graph.NeedAll); err != nil {
		return err
	}
	return show()
}

// pace is a checkpoint of a view.
func (r *run) pace(memoryBytes int64) error {
	if most := r.options.Limits.MaxMemoryBytes; most > 0 && uint64(memoryBytes) > most {
		return &cypher.LimitError{Limit: "memory", Value: most}
	}
	return r.running.Pace(0, memoryBytes)
}
