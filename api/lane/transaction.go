package lane

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

// maxReserved bounds how far reserved ids may lie above those of entities: a new id may not lie farther (graph).
const maxReserved = 1 << 23

// ErrReserved says that as many ids of a database are reserved as may be.
var ErrReserved = errors.New("too many ids of this database are reserved by transactions that did not commit; a write outside of them that creates one of the kind makes room")

// reservation asks for a block of ids.
type reservation struct {
	kind  graph.EntityKind
	count uint64
	block graph.Block // the answer
}

// Reserve reserves a block of ids of a place: at once or, while the lane computes, in its turn there. What runs there later takes
// others. A block dies with the term (R14).
func (l *Lanes) Reserve(ctx context.Context, term uint64, place fsm.Place, kind graph.EntityKind, count uint64) (graph.Block, error) {
	wanted := &reservation{kind: kind, count: count}
	if done, err := l.known(term, place).reserveNow(wanted); done {
		return wanted.block, err
	}
	job := &Job{reservation: wanted}
	rand.Read(job.Request[:]) // never fails
	if _, err := l.Run(ctx, term, place, job); err != nil {
		return graph.Block{}, err
	}
	return wanted.block, nil
}

// known returns the lane of a place in a term, or nil if there is none yet.
func (l *Lanes) known(term uint64, place fsm.Place) *lane {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.term != term {
		return nil
	}
	return l.lanes[place]
}

// shareIDs lets reservations be answered at once, above the ids of a version that was computed last; nil ends that.
func (l *lane) shareIDs(last *graph.Graph) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.free = nil
	if last != nil {
		next := nextIDs(last.Meta())
		l.free = &next
	}
}

// reserveNow answers a reservation unless the lane computes.
func (l *lane) reserveNow(wanted *reservation) (done bool, err error) {
	if l == nil {
		return false, nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.free == nil || l.closed {
		return false, nil
	}
	return true, l.take(wanted, *l.free)
}

// GiveBack returns what is left of blocks that were reserved in a term and that nobody will use any more. It does not
// wait. Ids of a term that is over, or for which a full queue has no room, die.
func (l *Lanes) GiveBack(term uint64, place fsm.Place, unused [2]graph.Block) {
	job := &Job{Unused: unused, returns: true}
	if l.known(term, place).giveBackNow(job) {
		return
	}
	rand.Read(job.Request[:]) // never fails
	_, _, _ = l.enqueue(context.Background(), term, place, job)
}

// aside answers what needs no place in a batch: reservations, and what is given back.
func (l *lane) aside(t *ticket, current *graph.Graph) (done bool) {
	switch {
	case t.job.reservation != nil:
		l.reserve(t, current)
	case t.job.returns:
		l.giveBack(t.job)
		t.answer(Result{}, nil)
	default:
		return false
	}
	return true
}

func (l *lane) reserve(t *ticket, current *graph.Graph) {
	t.answer(Result{}, l.take(t.job.reservation, nextIDs(current.Meta())))
}

// take reserves a block above every id given, to entities and in blocks.
func (l *lane) take(r *reservation, next [2]uint64) error {
	first := max(next[r.kind], l.reserved[r.kind])
	if first+r.count > next[r.kind]+maxReserved {
		return ErrReserved
	}
	r.block = graph.Block{First: first, Count: r.count}
	l.reserved[r.kind] = first + r.count
	return nil
}

func nextIDs(meta graph.Meta) [2]uint64 {
	return [2]uint64{graph.NodeEntity: meta.NextNode, graph.RelationshipEntity: meta.NextRelationship}
}

// freeIDs returns the lowest ids above those of entities and of reserved blocks.
func (l *lane) freeIDs(meta graph.Meta) [2]uint64 {
	free := nextIDs(meta)
	for kind := range free {
		free[kind] = max(free[kind], l.reserved[kind])
	}
	return free
}

// passReserved makes a draft take its ids above the blocks that were reserved.
func (l *lane) passReserved(draft *graph.Draft, meta graph.Meta) {
	next := nextIDs(meta)
	if l.reserved[graph.NodeEntity] <= next[graph.NodeEntity] && l.reserved[graph.RelationshipEntity] <= next[graph.RelationshipEntity] {
		return
	}
	draft.UseIDs(max(next[graph.NodeEntity], l.reserved[graph.NodeEntity]),
		max(next[graph.RelationshipEntity], l.reserved[graph.RelationshipEntity]))
}

// giveBackNow gives back unless the lane computes.
func (l *lane) giveBackNow(job *Job) bool {
	if l == nil {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.free != nil {
		l.giveBack(job)
	}
	return l.free != nil
}

// giveBack takes what a transaction did not use of its last blocks, where nothing was reserved above them since. A job
// that runs again has nothing more to give.
func (l *lane) giveBack(job *Job) {
	for kind, block := range job.Unused {
		if block.Count > 0 && block.First+block.Count == l.reserved[kind] {
			l.reserved[kind] = block.First
		}
	}
	job.Unused = [2]graph.Block{}
}

// runDraft runs the job's own code; a panic is its error.
func runDraft(job *Job, on *graph.Graph, draft *graph.Draft) (summary cypher.Summary, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("write a draft: panic: %v", p)
		}
	}()
	return job.Draft(on, draft)
}
