package fsm

import (
	"errors"
	"sync"

	"github.com/hivellm/nexus/fsm/command"
)

// A node that has sent a write to the leader must tell its client what happened, even if the leader or the connection to it is lost
// (R10). To guess "failed" could make the client write twice. So the node watches its own state machine, which sees every committed
// command. A command is valid only in the term that it names, so a later term proves that it will never be applied.
//
// An example: a follower sends a write to the leader of term 7, and the connection breaks. If the follower then applies the command, it
// answers with the result. If it applies the start of term 8 first, the write had no effect, and it is sent to the new leader.
//
// Invariants: a watch ends at most once. The number of watches is bounded. The state machine calls Notify with the
// events of a batch, in log order, before it publishes the batch's index or term. The table's lock is a leaf: no other
// lock is acquired while it is held.

// maxWatches bounds the number of watches on a node.
const maxWatches = 1 << 16

// OutcomeKind is how a watch ended.
type OutcomeKind uint8

// How a watch can end.
const (
	// OutcomeApplied: the machine has applied or refused the command. Result.Err tells which.
	OutcomeApplied OutcomeKind = iota + 1
	// OutcomeLaterTerm: a later term began without the command, so it had no effect and never will.
	OutcomeLaterTerm
	// OutcomeSnapshot: a snapshot replaced entries that may have contained the command. The outcome is unknown.
	OutcomeSnapshot
	// OutcomeClosed: the machine was closed, has too many watches, or has long had no leader. The outcome is unknown.
	OutcomeClosed
	// OutcomeDamaged: this node skipped the command, because its copy of the database is damaged. The outcome is
	// unknown.
	OutcomeDamaged
)

// WatchOutcome is the result of a watch.
type WatchOutcome struct {
	Kind   OutcomeKind
	Result Result
}

// Watch waits for the outcome of one request on this node's machine (R10). It must be cancelled when it is no longer
// needed.
type Watch struct {
	table   *Watches
	request command.RequestID
	term    uint64
	// forwarded is set if ErrConflict does not end the watch, because the leader may retry the command within its term.
	forwarded bool

	done    chan struct{}
	outcome WatchOutcome // written once before done is closed
	settled bool         // guarded by table.mu
}

// Done is closed when the outcome is known.
func (w *Watch) Done() <-chan struct{} { return w.done }

// WatchOutcome returns the outcome of the request. It may be called only after Done is closed.
func (w *Watch) Outcome() WatchOutcome { return w.outcome }

// Cancel ends the watch. If it has no outcome yet, it never gets one.
func (w *Watch) Cancel() {
	w.table.mu.Lock()
	defer w.table.mu.Unlock()
	if !w.settled {
		w.settled = true
		w.table.remove(w)
	}
}

// Watches holds the active watches of a node. It is safe for concurrent use.
type Watches struct {
	mu     sync.Mutex                     // guards the fields below and Watch.settled
	byID   map[command.RequestID][]*Watch // the registered watches
	queue  []*Watch                       // the watches in registration order; ended ones stay until compact runs
	count  int                            // the number of watches that have not ended
	term   uint64                         // the term of the last applied TermStart command
	closed bool
}

// newWatches returns an empty table.
func newWatches() *Watches { return &Watches{byID: map[command.RequestID][]*Watch{}} }

// add registers a watch for a request that will be proposed in a term.
func (t *Watches) add(request command.RequestID, term uint64, forwarded bool) *Watch {
	w := &Watch{table: t, request: request, term: term, forwarded: forwarded, done: make(chan struct{})}
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.closed || t.count >= maxWatches:
		w.end(WatchOutcome{Kind: OutcomeClosed})
	case t.term > term:
		w.end(WatchOutcome{Kind: OutcomeLaterTerm})
	default:
		t.byID[request] = append(t.byID[request], w)
		t.queue = append(t.queue, w)
		t.count++
	}
	return w
}

// end sets the watch's outcome and wakes its waiter. The caller holds the table's lock, and must also remove the watch
// if it is registered.
func (w *Watch) end(outcome WatchOutcome) {
	w.settled = true
	w.outcome = outcome
	close(w.done)
}

// remove removes a registered watch. The caller holds mu.
func (t *Watches) remove(w *Watch) {
	list := t.byID[w.request]
	kept := list[:0]
	for _, other := range list {
		if other != w {
			kept = append(kept, other)
		}
	}
	if len(kept) == 0 {
		delete(t.byID, w.request)
	} else {
		t.byID[w.request] = kept
	}
	t.count--
	if len(t.queue) > 2*t.count+64 {
		t.compact()
	}
}

func (t *Watches) compact() {
	kept := t.queue[:0]
	for _, w := range t.queue {
		if !w.settled {
			kept = append(kept, w)
		}
	}
	clear(t.queue[len(kept):])
	t.queue = kept
}

// watchEvent is an event that can end watches: the result of a command, or the start of a term.
type watchEvent struct {
	Request command.RequestID
	Result  Result
	// Term is the new term if the event is a TermStart, and 0 otherwise.
	Term uint64
}

// Notify delivers a batch's events to the watches.
func (t *Watches) Notify(list []watchEvent) {
	if len(list) == 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range list {
		if list[i].Term != 0 {
			t.begin(list[i].Term)
			continue
		}
		t.applied(&list[i])
	}
}

func (t *Watches) applied(n *watchEvent) {
	list := t.byID[n.Request]
	if len(list) == 0 {
		return
	}
	conflict := errors.Is(n.Result.Err, ErrConflict)
	outcome := WatchOutcome{Kind: OutcomeApplied, Result: n.Result}
	if errors.Is(n.Result.Err, ErrDamaged) {
		outcome = WatchOutcome{Kind: OutcomeDamaged}
	}
	for _, w := range append([]*Watch(nil), list...) {
		if conflict && w.forwarded {
			continue
		}
		w.end(outcome)
		t.remove(w)
	}
}

// begin starts a term: commands of earlier terms can no longer appear. The caller holds mu.
func (t *Watches) begin(term uint64) {
	t.term = term
	t.endWhere(func(w *Watch) bool { return w.term < term }, OutcomeLaterTerm)
}

// EndAll ends every watch, because of a snapshot or at close.
func (t *Watches) EndAll(kind OutcomeKind, term uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.closed = t.closed || kind == OutcomeClosed
	t.term = max(t.term, term)
	t.endWhere(func(*Watch) bool { return true }, kind)
}

// endWhere ends the watches that match a predicate. The caller holds mu.
func (t *Watches) endWhere(which func(*Watch) bool, kind OutcomeKind) {
	for _, w := range append([]*Watch(nil), t.queue...) {
		if !w.settled && which(w) {
			w.end(WatchOutcome{Kind: kind})
			t.remove(w)
		}
	}
}

// Add watches a request that will be proposed in a term, by this node or through another one. It must be called
// before the request is sent. It ends with the first command with that id that the machine applies or refuses, even
// with ErrConflict.
func (t *Watches) Add(request command.RequestID, term uint64) *Watch {
	return t.add(request, term, false)
}

// AddForwarded is like Add, for a node that forwards the request to the leader. ErrConflict does not end the watch,
// because the leader retries the request within its term.
func (t *Watches) AddForwarded(request command.RequestID, term uint64) *Watch {
	return t.add(request, term, true)
}

// Close ends all watches when the node shuts down. Otherwise a request would wait indefinitely for a write that
// cannot reach a quorum.
func (t *Watches) Close() { t.EndAll(OutcomeClosed, 0) }

// Abandon ends the current watches as Close does, and accepts new ones.
func (t *Watches) Abandon() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.endWhere(func(*Watch) bool { return true }, OutcomeClosed)
}
