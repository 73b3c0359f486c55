package writequeue

import (
	"errors"

	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/cypher/migration"
)

// smallWriteBytes is the size of changes up to which what follows their evaluation takes less time than scheduling it would.
const smallWriteBytes = 4 << 10

// work schedules and bills what a write queue does for a job beside evaluating its query: events, the dry run and the encoding. It uses the job's
// running query, or else a load of the job's Owner. Only the write queue's goroutine uses it, from begin to end. The zero value does nothing.
type work struct {
	query *running.Query
	load  *running.Load
}

// beginWork starts to account for a job, unless that has begun.
func (q *writeQueue) beginWork(t *ticket) {
	if t.work != (work{}) {
		return
	}
	if query, ok := t.job.Options.Pacer.(*running.Query); ok {
		t.work.query = query
	} else if t.job.Owner.Job != "" {
		t.work.load = q.set.config.Running.Load(t.ctx, t.job.Owner)
	}
}

// paceRest begins the work that follows the evaluation of a job, if that may take long.
func (q *writeQueue) paceRest(t *ticket, draft *graph.Draft, base *graph.Graph) error {
	if draft.Bytes() > smallWriteBytes || graph.ChangesSchema(draft) || base.Meta().Capture.Mode != graph.CaptureOff || migration.CountMarkers(base) > 0 {
		q.beginWork(t)
	}
	if t.work == (work{}) {
		return nil
	}
	draft.OnLongWork(t.work.pace)
	return t.work.pace()
}

// longWork returns the pause for a job that fills its draft itself. It begins the job's work when that turns out to be long.
func (q *writeQueue) longWork(t *ticket) func() error {
	var throttle exec.Throttle
	return func() error {
		q.beginWork(t)
		if t.work != (work{}) {
			return t.work.pace()
		}
		throttle.Offer()
		return t.ctx.Err()
	}
}

// pace waits for a time slice if one is needed, or returns the reason to stop.
func (w work) pace() error {
	if w.query != nil {
		return w.query.Checkpoint()
	}
	return w.load.Pace()
}

// eventMemory is the graph.Reserver for the events of a write. They count as memory of its work until that ends.
type eventMemory struct {
	work
	// shrinks says that the write must get through, if need be without its events.
	shrinks bool
}

// Reserve implements graph.Reserver.
func (m eventMemory) Reserve(bytes int64) (err error) {
	if m.query == nil {
		err = m.load.Grow(bytes)
	} else if err = m.query.Adjust(bytes); err != nil {
		_ = m.query.Adjust(-bytes) // its next checkpoint meets any other error again
	}
	if m.shrinks && errors.Is(err, running.ErrMemory) {
		return graph.ErrWithoutEvents
	}
	return err
}

// captureChanges appends the events of a job's draft.
func (q *writeQueue) captureChanges(t *ticket, draft *graph.Draft, base *graph.Graph) error {
	defer draft.SetReserver(nil)
	return graph.CaptureChanges(draft, func() (graph.EventOrigin, uint64) {
		draft.SetReserver(eventMemory{t.work, draft.Graph().Meta().Bytes < base.Meta().Bytes})
		return q.describe(t.job), q.maxEventBytes(t.job, base, draft)
	})
}

// rest releases the time slice before a wait.
func (w work) rest() {
	if w.query != nil {
		w.query.Over()
	}
	w.load.Yield()
}

func (w *work) end() {
	w.rest()
	w.load.Release()
	*w = work{}
}
