package query

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph"
)

// Viewer reads a version, which is valid only during the call. It must call pace regularly with the memory that it holds, and
// return pace's error. If it returns graph.ErrBuilding, it is called again once all indexes are complete.
type Viewer func(g *graph.Graph, pace func(memoryBytes int64) error) error

// viewText is the query text under which a view is listed among the running queries.
const viewText = "RETURN 'view'"

// View runs a frontend's own code on this node in place of a read-only query, with the same permission, limits, scheduling and
// cost. A request that is not ReadOnly is charged as a write, which covers the writes that follow it. Errors are *apierror.Error.
func (e *Engine) View(ctx context.Context, request statement.Request, view Viewer) error {
	request.Query = viewText
	ctx, r, err := e.preparer.Prepare(ctx, statement.Input{Request: request})
	if err != nil {
		return e.Explain(err)
	}
	defer r.End()
	if err := e.charge(ctx, request, !request.ReadOnly); err != nil {
		return e.Explain(err)
	}
	if err = e.catchUp(ctx, r); err == nil {
		err = e.view(ctx, r, view)
	}
	if err != nil {
		return e.Explain(r.EndCause(ctx, err))
	}
	return nil
}

// catchUp waits until this node has applied the run's bookmark or, without one, everything that is committed.
func (e *Engine) catchUp(ctx context.Context, r *statement.Run) error {
	if r.Consistency() == statement.AtBookmark {
		_, err := e.consistency.WaitBookmark(ctx, r.Input.Principal.Tenant(), r.Input.Bookmark)
		return err
	}
	if err := e.leader.CatchUp(ctx); err != nil {
		return err
	}
	return e.activity.Recheck(r.Spec())
}

func (e *Engine) view(ctx context.Context, r *statement.Run, view Viewer) error {
	pinned, err := e.pin(ctx, r)
	if err != nil {
		return err
	}
	show := func() error {
		defer pinned.Release()
		defer r.Running.Over()
		if err := r.Pace(0); err != nil { // time counts from the first checkpoint
			return err
		}
		return view(pinned.Graph, r.Pace)
	}
	if err := show(); !errors.Is(err, graph.ErrBuilding) {
		return err
	}
	if pinned, err = e.views.PinIndexed(ctx, r.Input.Principal, r.Database, graph.NeedAll); err != nil {
		return err
	}
	return show()
}
