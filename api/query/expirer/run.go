package expirer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

const (
	// batchEntities bounds a batch, unless one node has more relationships.
	batchEntities = 500
	// pauseFactor is the pause after a batch that leaves more, as a multiple of its time. It keeps other tenants' latency low.
	pauseFactor, maxPause = 4, time.Second
	// A turn ends if its batch has not begun after maxWriteQueueWait, since other writes occupy its write queue, or has not ended after maxBatchTime.
	maxWriteQueueWait, maxBatchTime = 10 * time.Millisecond, time.Second
	// maxLockWait bounds a batch's wait in the queue of a lock.
	maxLockWait = 3 * time.Second
	// maxSkipped bounds the locked entities that a run passes over.
	maxSkipped = 4096
	// Function names the runs in the audit log.
	Function = "expiry"
)

var errLocked = errors.New("a transaction has locked what is due")

// selection is what the next batch of a run takes. After a lock, the run takes single entities until it has passed the locked ones,
// and then doubles its batches again. At last it waits for those that it has passed.
type selection struct {
	cutoffMs       int64
	limit, skipped uint64
	waits          bool
}

// advance prepares the batch after one with this outcome, and reports whether there is one.
func (s *selection) advance(deleted graph.Expired, err error) bool {
	locked := errors.Is(err, errLocked)
	switch {
	case deleted != graph.Expired{}:
		s.limit = min(2*s.limit, batchEntities)
	case s.waits, err != nil && !locked, !locked && s.skipped == 0:
		return false
	case !locked, s.skipped == maxSkipped:
		s.limit = 1
		s.skipped = 0
		s.waits = true
	case s.limit == 1:
		s.skipped++
	default:
		s.limit = 1
	}
	return true
}

// run deletes batches until nothing is due in a database, or one fails.
func (l *leading) run(ctx context.Context, at fsm.Place) {
	var total graph.Expired
	began := time.Now()
	defer func() { l.record(at, total, time.Since(began)) }()
	// What becomes due later waits for the next run, so that this one ends.
	next := selection{cutoffMs: NowMs(l.config.Machine, l.config.Node), limit: batchEntities}
	for more := true; more; {
		turn := l.turns.take(ctx, at.Tenant)
		if turn == nil {
			return
		}
		deleted, took, err := l.deleteBatch(ctx, at, next, turn)
		locked := errors.Is(err, errLocked)
		total.Nodes += deleted.Nodes
		total.Relationships += deleted.Relationships
		meta, _ := l.config.Machine.Meta(at.Tenant, at.Database) // a database that is gone has nothing due
		more = next.advance(deleted, err) && meta.Expiry.DueMs != 0 && meta.Expiry.DueMs <= next.cutoffMs
		if more && !locked {
			turn.extend(maxPause)
			leader.Sleep(ctx, min(pauseFactor*took, maxPause))
		}
		turn.release()
		if err != nil && ctx.Err() == nil && !locked && !errors.Is(err, leader.ErrNotTaken) {
			l.config.Logger.Warn("expired data was not deleted", "tenant", at.Tenant.String(), "database", at.Database, "error", err)
		}
	}
}

// deleteBatch deletes some of what was due at the cutoff, and still is. took is its time without the wait for its write queue.
func (l *leading) deleteBatch(ctx context.Context, at fsm.Place, s selection, turn *turn) (graph.Expired, time.Duration, error) {
	var deleted graph.Expired
	var began time.Time
	machine := l.config.Machine
	defer machine.Residency().KeepAge(at.Tenant)()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	w := &waiter{turn: turn, giveUp: cancel}
	if s.waits && machine.Registry().ReadCommitted(at.Tenant) {
		w.patience = maxLockWait
	} else if s.waits { // less than the write queue's own wait, after which the batch would overtake a renewal
		w.patience = min(maxLockWait, l.config.WriteQueues.LockSettings().Wait*3/5)
	}
	job := &writequeue.Job{Request: leader.NewRequestID(), Background: true, Waiter: w}
	database, _ := machine.Registry().DatabaseAt(at)
	job.Owner = running.Owner{Tenant: at.Tenant, Job: Function, Database: database.Name, Free: true}
	job.Origin = func() graph.EventOrigin { return graph.EventOrigin{Connection: Function} }
	job.Draft = func(on *graph.Graph, draft *graph.Draft) (none cypher.Summary, err error) {
		turn.extend(maxBatchTime)
		deleted = graph.Expired{}
		began = time.Now()
		nowMs := min(s.cutoffMs, NowMs(machine, l.config.Node))
		if on.Meta().Expiry.Pause == graph.ExpiryRuns && machine.Expiries().ClusterPause() == fsm.ClusterRuns && !isMoving(machine, at.Tenant) {
			deleted, err = graph.DeleteExpired(draft, nowMs, s.limit, s.skipped)
		}
		return none, err
	}
	if _, err := l.config.WriteQueues.Run(ctx, l.term, at, job); err != nil {
		return graph.Expired{}, 0, errors.Join(err, context.Cause(ctx))
	}
	l.Deleted.Add(deleted.Nodes + deleted.Relationships)
	return deleted, time.Since(began), nil
}

func (l *leading) record(at fsm.Place, deleted graph.Expired, took time.Duration) {
	if deleted == (graph.Expired{}) {
		return
	}
	database, _ := l.config.Machine.Registry().DatabaseAt(at)
	l.config.Record(audit.Record{
		TenantID: at.Tenant.String(), Function: Function, Outcome: audit.OK, Database: database.Name, Duration: took,
		Object: fmt.Sprintf("%d nodes, %d relationships", deleted.Nodes, deleted.Relationships), Rows: int64(deleted.Nodes + deleted.Relationships),
	})
}

// waiter implements lock.Waiter for a batch. A wait ends the batch's turn.
type waiter struct {
	turn     *turn
	giveUp   context.CancelCauseFunc
	timer    *time.Timer
	patience time.Duration
}

// Number implements lock.Waiter: a batch is not listed while it waits.
func (*waiter) Number() uint64 { return 0 }

// Block implements lock.Waiter.
func (w *waiter) Block(*lock.Owner, int64) error {
	if w.patience <= 0 {
		return errLocked
	}
	w.turn.release()
	w.timer = time.AfterFunc(w.patience, func() { w.giveUp(errLocked) })
	return nil
}

// Unblock implements lock.Waiter.
func (w *waiter) Unblock() { w.timer.Stop() }
