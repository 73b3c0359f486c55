package lock

import (
	"slices"
	"time"
)

// A lock must protect what a statement reads under it, but the statement has read before it knows its locks. Finding them free
// afterwards proves nothing: another transaction may have held one, and committed while the statement ran. Nor does it help to look
// at the locked entity, which that holder need not have changed. So the table tells each running attempt which keys were held by
// the writes that are applied meanwhile, and Try fails if the attempt wants one of them.
//
// Invariants, for strict owners:
//
//   - A write keeps its locks until it is applied or has failed, also if its client is gone (Pin).
//   - An attempt is watched from before it chooses its version. So if Try succeeds, that version has all that earlier holders of the
//     attempt's locks have committed. An attempt in the write queue needs no watch: nothing else is applied while it runs.
//   - A write that changes the relationships of a node shares the lock of that node while it is in the write queue. A transaction takes
//     that share only for its commit (BeginCommit): if it did so in its statement, two that link to a node and then update it would
//     deadlock.
//   - A statement has at most MaxRuns attempts.
//
// An example: A holds the lock of a node and has created invoice 2. B reads the highest number, 1, in a statement that locks that
// node. A commits, and B's attempt is told A's keys. B's Try fails although the lock is free; Wait returns at once, with the lock,
// and B's second attempt reads 2.
//
// The next attempt holds the keys of the last one, but may want others, which later statements can take first. After aloneAfter
// such losses, it runs alone: Wait returns when no write is in the write queue, and until its Try nobody else takes a lock or commits. Such
// an attempt fails only at a lock that an open transaction holds. The first time, it waits for that with the table closed to owners
// without locks, who would create and lock more of what it wants; later it waits without holding anybody back. If others wait when
// the table opens, the next lone attempt pauses for them: their tickets may be later than the tickets of a whole queue of such attempts.

const (
	// aloneAfter is how often a statement may be overtaken before its attempts run alone.
	aloneAfter = 3
	// maxAlone is for how long the failed attempts of a statement may have held others back, and for how long it may close the
	// table. So a slow one runs alone only twice.
	maxAlone = time.Second
	// The pause between two lone attempts is as long as the first one was, within these bounds.
	minOpen, maxOpen = 5 * time.Millisecond, 100 * time.Millisecond
	// MaxRuns bounds the attempts of a statement, including those that only found an earlier statement ahead of them. Workers that
	// all take the first job of a queue need one attempt for each worker ahead, so it is above a tenant's open transactions.
	MaxRuns = 1 << 10
	// maxMissed bounds the keys that an attempt is told. Beyond it, any key counts as released.
	maxMissed = 1 << 16
)

// missed are the keys of the writes that were applied since Watch. The lists belong to released owners, and do not change.
type missed struct {
	lists [][]Key // nil beyond maxMissed
	keys  int
}

// Watch precedes the choice of the version on which a strict transaction's attempt runs. Try, Keep or Undo ends the watch.
func (o *Owner) Watch() {
	t := o.table
	t.mu.Lock()
	defer t.mu.Unlock()
	t.unwatch(o)
	t.watchers = append(t.watchers, o)
}

// BeginCommit begins an attempt of a strict transaction's commit. It wants a share of the lock of each node whose relationships the
// transaction has changed. Undo follows if the transaction goes on instead.
func (o *Owner) BeginCommit() {
	o.Begin()
	t := o.table
	t.mu.Lock()
	defer t.mu.Unlock()
	o.sharing = true
	for _, key := range o.held[:o.kept] {
		if node, isEnd := key.End(); isEnd && !t.holds(o, node) {
			o.wanted = append(o.wanted, node)
		}
	}
}

// Pin defers the effect of Release until Unpin. It returns false if the owner was released before.
func (o *Owner) Pin() bool {
	t := o.table
	t.mu.Lock()
	defer t.mu.Unlock()
	if o.released {
		return false
	}
	o.pins++
	t.pins++
	return true
}

// Unpin undoes a Pin that has succeeded.
func (o *Owner) Unpin() {
	t := o.table
	t.mu.Lock()
	defer t.mu.Unlock()
	o.pins--
	t.pins--
	var waiting []*request
	if t.pins == 0 && t.loneRequests > 0 {
		waiting = t.allQueued(nil)
	}
	if o.released && o.pins == 0 {
		waiting = t.dropAll(o, waiting)
	}
	t.wake(waiting)
}

// Applied releases the locks of a pinned owner, whose write is in the applied version. A nil Owner has none.
func (o *Owner) Applied() {
	if o == nil {
		return
	}
	t := o.table
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, watcher := range t.watchers {
		watcher.missed.add(o.held)
	}
	o.released = true
	t.wake(t.dropAll(o, nil))
}

// NoteWrite is called for each write of the database, when it has run in the write queue and again when it is applied. Its owner may be nil.
// Writes that are not strict pass the locks of strict owners. The two meet around a change of the tenant's isolation.
func (t *Table) NoteWrite(o *Owner) {
	if o == nil || !o.strict {
		t.unprotected.Add(1)
	}
}

// Bypassed reports whether a write that is not strict may have passed the locks of a strict owner. Any goroutine may call it.
func (o *Owner) Bypassed() bool { return o.table.unprotected.Load() != o.unprotected }

func (m *missed) add(keys []Key) {
	m.keys += len(keys)
	if m.keys > maxMissed {
		m.lists = nil
	} else if len(keys) > 0 {
		m.lists = append(m.lists, keys)
	}
}

// The methods below need mu.

func (t *Table) unwatch(o *Owner) {
	if i := slices.Index(t.watchers, o); i >= 0 {
		t.watchers = slices.Delete(t.watchers, i, i+1)
	}
	o.missed = missed{}
}

// missedHolder reports whether a write that excluded one of the wanted keys was applied since Watch.
func (t *Table) missedHolder(o *Owner) bool {
	if o.missed.keys > maxMissed {
		return slices.ContainsFunc(o.wanted, func(key Key) bool { return !t.holds(o, key) })
	}
	if o.missed.keys > 0 {
		o.compact()
	}
	for _, list := range o.missed.lists {
		for _, key := range list {
			at, _ := slices.BinarySearch(o.wanted, key.Subject())
			for ; at < len(o.wanted) && o.wanted[at].Subject() == key.Subject(); at++ {
				if !key.Paired() || o.wanted[at] != key {
					return true
				}
			}
		}
	}
	return false
}

// overtaken reports whether a wanted key is held by a statement that came after the owner's.
func (t *Table) overtaken(o *Owner) bool {
	return o.ticket != 0 && slices.ContainsFunc(t.holders(o, o.wanted), func(holder *Owner) bool { return holder.took > o.ticket })
}

// barred reports whether another owner runs alone, or keeps this one out until it can.
func (t *Table) barred(o *Owner) bool { return t.alone != nil && t.alone != o || t.keptOut(o) }

func (t *Table) keptOut(o *Owner) bool { return t.closedBy != nil && t.closedBy != o && o.kept == 0 }

// afterAttempt ends the time alone of a failed attempt, if it has one. It returns the requests that wake must look at.
func (t *Table) afterAttempt(r *request) []*request {
	o := r.owner
	first := t.alone == o && !o.waits.failedAlone
	o.waits.failedAlone = o.waits.failedAlone || first
	if !first || t.closedBy != nil || !r.alone {
		return t.admitOthers(o, nil)
	}
	t.alone, t.closedBy = nil, o
	time.AfterFunc(maxAlone, func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		if o.waiting == r {
			t.wake(t.admitOthers(o, nil))
		}
	})
	return t.allQueued(nil)
}

// admitOthers ends an owner's time alone, if it has one, and adds the requests that wake must look at.
func (t *Table) admitOthers(o *Owner, waiting []*request) []*request {
	switch o {
	case t.alone:
		t.alone = nil
	case t.closedBy:
		t.closedBy = nil
	default:
		return waiting
	}
	if len(t.requests) > t.loneRequests {
		pause := min(max(time.Since(t.aloneSince), minOpen), maxOpen)
		t.openUntil = time.Now().Add(pause)
		time.AfterFunc(pause, t.wakeAll)
	}
	return t.allQueued(waiting)
}

func (t *Table) runAlone(o *Owner) {
	if t.closedBy == o {
		t.closedBy = nil
	}
	if t.alone != o {
		t.alone = o
		t.aloneSince = time.Now()
	}
}

// wakeAll ends a pause between lone attempts. It takes mu.
func (t *Table) wakeAll() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.wake(t.allQueued(nil))
}
