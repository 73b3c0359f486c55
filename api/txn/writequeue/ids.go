package writequeue

import (
	"context"
	"crypto/rand"
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

// maxReserved limits how far reserved ids may run ahead of the ids in use, because package graph rejects a new id that
// is further ahead.
const maxReserved = 1 << 23

// ErrReserved means that a database has reached the limit on reserved but unused ids.
var ErrReserved = apierror.Overload("ids", "uncommitted transactions have reserved too many ids of this database: "+
	"create a node or relationship outside a transaction to advance the id counter")

// reservation is a request for a block of node or relationship ids.
type reservation struct {
	kind  graph.EntityKind
	count uint64
	block graph.Block // the reserved block, set on success
}

// Reserve reserves a block of node or relationship ids in a database, which later writes will not allocate. It returns
// at once unless a batch is executing, in which case the request is queued like a write. Reservations end with the term
// (R14).
func (l *Set) Reserve(ctx context.Context, term uint64, place fsm.Place, kind graph.EntityKind, count uint64) (graph.Block, error) {
	wanted := &reservation{kind: kind, count: count}
	if done, err := l.existingWriteQueue(term, place).tryReserve(wanted); done {
		return wanted.block, err
	}
	job := &Job{reservation: wanted}
	rand.Read(job.Request[:]) // never fails
	if _, err := l.Run(ctx, term, place, job); err != nil {
		return graph.Block{}, err
	}
	return wanted.block, nil
}

// existingWriteQueue returns a database's write queue for a term, or nil if it has none.
func (l *Set) existingWriteQueue(term uint64, place fsm.Place) *writeQueue {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.term != term {
		return nil
	}
	return l.writeQueues[place]
}

// publishFreeIDs records the next free ids of the last executed version, so that reservations can be served without
// queueing. A nil version makes them queue again.
func (q *writeQueue) publishFreeIDs(last *graph.Graph) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.free = nil
	if last != nil {
		next := nextIDs(last.Meta())
		q.free = &next
	}
}

// tryReserve serves a reservation without queueing. It returns false if the write queue is executing a batch.
func (q *writeQueue) tryReserve(wanted *reservation) (done bool, err error) {
	if q == nil {
		return false, nil
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.free == nil || q.closed {
		return false, nil
	}
	free := *q.free
	if applied, err := q.set.config.Machine.Meta(q.place.Tenant, q.place.Database); err == nil { // a swap advances the ids without a batch
		for kind, next := range nextIDs(applied) {
			free[kind] = max(free[kind], next)
		}
	}
	return true, q.reserveBlock(wanted, free)
}

// ReleaseIDs makes the unused remainders of reserved id blocks available again. It does not wait. If the term has ended
// or the queue is full, it does nothing.
func (l *Set) ReleaseIDs(term uint64, place fsm.Place, unused [2]graph.Block) {
	job := &Job{Unused: unused, releasesIDs: true}
	if l.existingWriteQueue(term, place).tryReleaseIDs(job) {
		return
	}
	rand.Read(job.Request[:]) // never fails
	_, _, _ = l.enqueue(context.Background(), term, place, job)
}

// handleIDRequest serves a job that only reserves or releases ids, and so needs no command. It returns false for any
// other job.
func (q *writeQueue) handleIDRequest(t *ticket, current *graph.Graph) (done bool) {
	switch {
	case t.job.reservation != nil:
		q.reserve(t, current)
	case t.job.releasesIDs:
		q.releaseIDs(t.job)
		t.answer(Result{}, nil)
	default:
		return false
	}
	return true
}

func (q *writeQueue) reserve(t *ticket, current *graph.Graph) {
	t.answer(Result{}, q.reserveBlock(t.job.reservation, nextIDs(current.Meta())))
}

// reserveBlock reserves a block above all ids that are in use or already reserved.
func (q *writeQueue) reserveBlock(r *reservation, next [2]uint64) error {
	first := max(next[r.kind], q.reserved[r.kind])
	if first+r.count > next[r.kind]+maxReserved {
		return ErrReserved
	}
	r.block = graph.Block{First: first, Count: r.count}
	q.reserved[r.kind] = first + r.count
	return nil
}

func nextIDs(meta graph.Meta) [2]uint64 {
	return [2]uint64{graph.NodeEntity: meta.NextNode, graph.RelationshipEntity: meta.NextRelationship}
}

// freeIDs returns the lowest node and relationship ids that are neither in use nor reserved.
func (q *writeQueue) freeIDs(meta graph.Meta) [2]uint64 {
	free := nextIDs(meta)
	for kind := range free {
		free[kind] = max(free[kind], q.reserved[kind])
	}
	return free
}

// skipReserved makes a draft allocate its ids above all reserved blocks.
func (q *writeQueue) skipReserved(draft *graph.Draft, meta graph.Meta) {
	next := nextIDs(meta)
	if q.reserved[graph.NodeEntity] <= next[graph.NodeEntity] && q.reserved[graph.RelationshipEntity] <= next[graph.RelationshipEntity] {
		return
	}
	draft.UseIDs(max(next[graph.NodeEntity], q.reserved[graph.NodeEntity]),
		max(next[graph.RelationshipEntity], q.reserved[graph.RelationshipEntity]))
}

// tryReleaseIDs releases a job's unused ids without queueing. It returns false if the write queue is executing a batch.
func (q *writeQueue) tryReleaseIDs(job *Job) bool {
	if q == nil {
		return false
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.free != nil {
		q.releaseIDs(job)
	}
	return q.free != nil
}

// releaseIDs releases the job's unused id blocks, provided that no higher block has been reserved since. It clears
// Job.Unused, so that executing the job again does not release them twice.
func (q *writeQueue) releaseIDs(job *Job) {
	for kind, block := range job.Unused {
		if block.Count > 0 && block.First+block.Count == q.reserved[kind] {
			q.reserved[kind] = block.First
		}
	}
	job.Unused = [2]graph.Block{}
}

// runDraft calls Job.Draft, and turns a panic into an error.
func runDraft(job *Job, on *graph.Graph, draft *graph.Draft) (summary cypher.Summary, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("write a draft: panic: %v", p)
		}
	}()
	return job.Draft(on, draft)
}
