package lock

import (
	"slices"
	"time"

	"github.com/hivellm/nexus/graph"
)

const (
	// MaxHeld bounds the locks of an owner, and the keys of an attempt. It is above the changes that a transaction has memory for.
	// Further writes are not protected.
	MaxHeld = 1 << 18
	// heldBytes is the memory of a lock in its owner's list and in the table, and wantedBytes that of a key that is waited for.
	heldBytes, wantedBytes = 48, 96
)

// Owner is a transaction or a single statement. Release and Status are safe for concurrent use; the other methods belong to the
// running statement.
type Owner struct {
	table     *Table
	exclusive bool
	strict    bool

	wanted []Key
	// compacted is the length of wanted after its duplicates were last removed.
	compacted int
	// replaces means that the next Try gives up the locks of the statement's earlier attempts.
	replaces bool
	covered  bool      // see Covered
	deadline time.Time // of the statement's waits; zero before the first
	expired  bool
	few      [2][2]Key // the first room of wanted and held

	// Guarded by the table:
	number   uint64
	held     []Key
	kept     int    // how many of held belong to earlier statements
	ticket   uint64 // the statement's place in all queues; 0 before it had to wait
	waiting  *request
	released bool
}

// Transaction returns an owner of exclusive locks.
func (t *Table) Transaction() *Owner { return t.owner(true) }

// Statement returns an owner whose locks exclude only transactions.
func (t *Table) Statement() *Owner { return t.owner(false) }

func (t *Table) owner(exclusive bool) *Owner {
	o := &Owner{table: t, exclusive: exclusive}
	o.wanted, o.held = o.few[0][:0], o.few[1][:0]
	return o
}

// Strict makes a new owner one of read committed, and returns it. It takes all kinds of locks, never loses them, and waits for as
// long as its context allows.
func (o *Owner) Strict() *Owner {
	o.strict = true
	return o
}

// IsStrict reports whether Strict was called.
func (o *Owner) IsStrict() bool { return o.strict }

// excludes reports whether two owners cannot hold rival keys at the same time.
func (o *Owner) excludes(other *Owner) bool { return o != other && (o.exclusive || other.exclusive) }

// Begin begins an attempt of a statement.
func (o *Owner) Begin() { o.wanted, o.compacted, o.replaces = o.wanted[:0], 0, true }

// BeginOn is Begin, and makes a draft report its keys to the owner.
func (o *Owner) BeginOn(draft *graph.Draft) {
	if o.Begin(); o.strict {
		draft.ReportAllLocks(o)
	} else {
		draft.ReportLocks(o)
	}
}

// Covered reports whether a strict transaction held all the locks of its last Try already, so that the attempt ran under them.
func (o *Owner) Covered() bool { return o.covered }

// Want implements graph.Locker.
func (o *Owner) Want(key Key) {
	n := len(o.wanted)
	if n > 0 && o.wanted[n-1] == key {
		return
	}
	if n >= MaxHeld && o.compacted < MaxHeld/2 { // otherwise compacting would gain too little
		o.compact()
	}
	if len(o.wanted) < MaxHeld {
		o.wanted = append(o.wanted, key)
	}
}

func (o *Owner) compact() {
	slices.Sort(o.wanted)
	o.wanted = slices.Compact(o.wanted)
	o.compacted = len(o.wanted)
}

// Try takes the locks that were wanted since the last call, and reports whether the statement may go on. If not, it has taken none,
// and Wait may follow. A statement that has waited for the whole bound always goes on.
func (o *Owner) Try() bool {
	o.covered = o.strict
	if len(o.wanted) == 0 && o.deadline.IsZero() {
		return true
	}
	t := o.table
	t.mu.Lock()
	defer t.mu.Unlock()
	o.covered = o.strict && o.exclusive && !slices.ContainsFunc(o.wanted, func(key Key) bool { return !t.holds(o, key) })
	var waiting []*request
	if o.replaces {
		waiting, o.replaces = t.drop(o, o.kept, nil), false
	}
	defer t.wake(waiting)
	free := o.covered || !slices.ContainsFunc(o.wanted, func(key Key) bool { return !t.available(o, o.ticket, key) })
	if !free && !o.expired {
		if o.ticket == 0 {
			t.tickets++
			o.ticket = t.tickets
		}
		return false
	}
	if free && !o.released {
		t.take(o, o.wanted)
	}
	o.wanted, o.compacted = o.wanted[:0], 0
	return true
}

// Keep ends a statement that has succeeded. Its locks stay until Release.
func (o *Owner) Keep() { o.endStatement(true) }

// Undo ends a statement that has failed, and releases its locks.
func (o *Owner) Undo() { o.endStatement(false) }

func (o *Owner) endStatement(keep bool) {
	o.wanted, o.deadline, o.expired = o.few[0][:0], time.Time{}, false
	t := o.table
	t.mu.Lock()
	defer t.mu.Unlock()
	if !keep {
		t.wake(t.drop(o, o.kept, nil))
	}
	o.kept, o.ticket = len(o.held), 0
}

// Release releases all locks for good, and ends a wait with ErrReleased. A nil Owner has none.
func (o *Owner) Release() {
	if o == nil {
		return
	}
	t := o.table
	t.mu.Lock()
	defer t.mu.Unlock()
	o.released = true
	var waiting []*request
	if r := o.waiting; r != nil {
		t.dequeue(r)
		r.done <- ErrReleased
		waiting = t.queuedFor(r.keys, nil)
	}
	t.wake(t.drop(o, 0, waiting))
}

// Bytes estimates the memory of the locks. A nil Owner has none.
func (o *Owner) Bytes() int {
	if o == nil {
		return 0
	}
	o.table.mu.Lock()
	defer o.table.mu.Unlock()
	return len(o.held) * heldBytes
}

// Identify gives the owner the number by which others know it, unless it has one.
func (o *Owner) Identify(number uint64) {
	o.table.mu.Lock()
	defer o.table.mu.Unlock()
	if o.number == 0 {
		o.number = number
	}
}

// Status describes an owner.
type Status struct {
	// Number is that of Identify.
	Number uint64
	Held   int
	// BlockedBy are the numbers of the owners that it waits for: the holders of its keys, or else the next one ahead in a queue.
	// It is empty if it waits only for single statements that are being applied.
	BlockedBy []uint64
	// Awaited is one of the keys, if it waits.
	Awaited Key
}

// Status returns what the owner holds and waits for.
func (o *Owner) Status() Status {
	t := o.table
	t.mu.Lock()
	defer t.mu.Unlock()
	s, r := Status{Number: o.number, Held: len(o.held)}, o.waiting
	if r == nil {
		return s
	}
	s.Awaited = r.keys[r.blocked]
	for _, holder := range t.holders(r) {
		s.BlockedBy = append(s.BlockedBy, holder.number)
	}
	if first := t.ahead(o, r.ticket, s.Awaited); len(s.BlockedBy) == 0 && first != nil {
		s.BlockedBy = append(s.BlockedBy, first.owner.number)
	}
	return s
}
