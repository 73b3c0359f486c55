package lock

import (
	"context"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/phase"
)

var (
	// ErrDeadlock means that waiting would have closed a cycle. The transaction must end.
	ErrDeadlock = apierror.ConditionSentinel(apierror.Conflict, apierror.NewCondition(apierror.ConditionDeadlock),
		"deadlock: the transaction waited for a lock of another one that waits for it, and was rolled back. Nothing was applied: begin again")
	// ErrStarved means that a strict owner's statement has reached the bound of its attempts. Its transaction must end.
	ErrStarved = apierror.Sentinel(apierror.Conflict, "other writers kept changing what the statement locks, and it was rolled back with its transaction. Nothing was applied: begin again")
	// ErrReleased means that the owner was released, because its transaction has ended.
	ErrReleased = apierror.Sentinel(apierror.Conflict, "the transaction has ended and lost its locks. Nothing was applied: begin again")
)

// Waiter is the query of a statement that may wait.
type Waiter interface {
	// Number identifies the query on its node.
	Number() uint64
	// Block is called before a wait, with the memory that the wait takes. Unless it fails, Unblock follows.
	Block(o *Owner, bytes int64) error
	Unblock()
}

// Rechecker is a Waiter that nothing else cancels when it loses its permission.
type Rechecker interface {
	// Recheck returns why the wait must end, or nil.
	Recheck() error
}

// recheckInterval is how often a wait asks whether it still makes sense.
const recheckInterval = 250 * time.Millisecond

// Wait waits for the locks that Try could not take. It returns nil once it has them, and also when the bound has passed: then the
// transactions that were in its way all the time lose their locks, so that the next statement need not wait for them again. A strict
// owner has no such bound, and loses nothing. Errors are ErrDeadlock, ErrStarved, ErrReleased, an *apierror.LockWaitError, and the errors from
// Table.Close, Table.Obsolete and the waiter.
func (o *Owner) Wait(ctx context.Context, waiter Waiter) error {
	defer phase.Begin(ctx, phase.Lock).End()
	settings := o.table.settings
	if !o.waits.aloneSince.IsZero() {
		o.waits.alone += time.Since(o.waits.aloneSince)
	}
	if o.strict && (o.waits.failed >= MaxRuns || o.waits.alone >= maxAlone && o.waits.failedAlone) {
		return ErrStarved
	}
	o.compact()
	o.Identify(waiter.Number())
	if err := waiter.Block(o, int64(len(o.wanted))*wantedBytes); err != nil {
		return err
	}
	defer waiter.Unblock()
	r := &request{owner: o, keys: o.wanted, alone: o.waits.overtaken >= aloneAfter, done: make(chan error, 1)}
	holders, err := o.table.request(r)
	if err != nil {
		return err
	}
	if r.alone {
		defer func() { o.waits.aloneSince = time.Now() }()
	}
	if len(r.done) > 0 {
		return <-r.done
	}
	if o.waits.deadline.IsZero() {
		o.waits.deadline = time.Now().Add(settings.Wait)
		settings.Waits.Add(1)
	}
	settings.Waiting.Add(1)
	defer settings.Waiting.Add(-1)
	whole := time.Until(o.waits.deadline) > settings.Wait/2 // a later wait of the statement may be too short to blame anybody
	bound := time.NewTimer(time.Until(o.waits.deadline))
	defer bound.Stop()
	if o.strict {
		bound.Stop()
	}
	if expired, err := o.table.await(ctx, r, waiter, bound.C); !expired {
		return err
	}
	o.waits.expired = true
	settings.Expired.Add(1)
	if !whole {
		holders = nil
	}
	o.table.withdraw(r, holders)
	select {
	case err := <-r.done:
		return err
	default:
		return nil
	}
}

// await waits until a request is granted, fails or reaches its bound.
func (t *Table) await(ctx context.Context, r *request, waiter Waiter, bound <-chan time.Time) (expired bool, err error) {
	recheck := time.NewTicker(recheckInterval)
	defer recheck.Stop()
	for err == nil {
		select {
		case err := <-r.done:
			return false, err
		case <-bound:
			return true, nil
		case <-ctx.Done():
			err = &apierror.LockWaitError{Cause: context.Cause(ctx)}
		case <-recheck.C:
			if t.Obsolete != nil {
				err = t.Obsolete()
			}
			if rechecker, ok := waiter.(Rechecker); ok && err == nil {
				err = rechecker.Recheck()
			}
		}
	}
	t.withdraw(r, nil)
	return false, err
}

// request puts a request into the queues, and returns the transactions that hold its keys. The statement's other locks are released.
func (t *Table) request(r *request) (holders []*Owner, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	o := r.owner
	switch {
	case t.closed != nil:
		return nil, t.closed
	case o.released:
		return nil, ErrReleased
	}
	waiting := t.drop(o, o.kept, t.afterAttempt(r))
	if t.closesCycle(r) {
		t.wake(waiting)
		t.settings.Deadlocks.Add(1)
		return nil, ErrDeadlock
	}
	r.ticket = o.ticket
	t.enqueue(r) // before the others are woken, or later ones would get the locks that it has just given up
	holders = t.holders(o, r.keys)
	t.wake(t.yielding(r.addTo(waiting)))
	return holders, nil
}

// withdraw ends a request. Before that, those of some transactions that still hold its keys lose all their locks, which may grant it.
func (t *Table) withdraw(r *request, overdue []*Owner) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if r.owner.waiting != r {
		return
	}
	var waiting []*request
	for _, holder := range t.holders(r.owner, r.keys) {
		if !holder.strict && slices.Contains(overdue, holder) {
			waiting = t.drop(holder, 0, waiting)
		}
	}
	t.wake(waiting)
	if r.owner.waiting == r {
		t.dequeue(r)
		t.wake(t.queuedFor(r.keys, nil))
	}
}
