package lock

import (
	"cmp"
	"slices"
	"time"

	"github.com/hivellm/nexus/graph"
)

const (
	// MaxHeld bounds the locks of an owner that is not strict, and the keys of its attempts: further writes are not protected. A
	// strict transaction has no such bound, but its memory. A strict write in the write queue runs alone once it shares that many.
	MaxHeld = 1 << 18
	// heldBytes is the memory of a lock in its owner's list and in the table, and wantedBytes that of a key that is waited for.
	heldBytes, wantedBytes = 48, 96
)

// Owner is a transaction or a single statement. Release and Status are safe for concurrent use; the other methods belong to the
// running statement, or to the write queue while that runs the owner's write.
type Owner struct {
	table       *Table
	transaction bool
	strict      bool
	unprotected uint64 // the table's count when a strict owner began

	wanted []Key
	// compacted is the length of wanted after its duplicates were last removed.
	compacted int
	// replaces means that the next Try gives up the locks of the statement's earlier attempts.
	replaces bool
	hurried  bool
	probes   []Key // of the ends that earlier statements have changed
	waits    waits
	few      [2][2]Key // the first room of wanted and held

	// Guarded by the table:
	number   uint64
	held     []Key
	kept     int    // how many of held belong to earlier statements
	sharing  bool   // the locks that it takes now are shared: it is a single statement, or commits
	ticket   uint64 // the statement's place in all queues; 0 before it had to wait
	took     uint64 // the place of the last statement that has taken a lock
	waiting  *request
	granted  bool // held[kept:] are the keys of a request, in their order
	missed   missed
	pins     int
	released bool
}

// waits is what a statement's failed attempts have left.
type waits struct {
	deadline    time.Time // zero before the first wait
	expired     bool
	failed      int           // attempts
	overtaken   int           // of those, the ones that lost against a later statement
	aloneSince  time.Time     // when the last attempt began to run alone; zero if it did not
	alone       time.Duration // for how long the earlier ones did
	failedAlone bool          // one of them has failed, and has waited since
}

// Transaction returns an owner of exclusive locks.
func (t *Table) Transaction() *Owner { return t.owner(true) }

// Statement returns an owner whose locks exclude only transactions.
func (t *Table) Statement() *Owner { return t.owner(false) }

func (t *Table) owner(transaction bool) *Owner {
	o := &Owner{table: t, transaction: transaction, sharing: !transaction}
	o.wanted = o.few[0][:0]
	o.held = o.few[1][:0]
	return o
}

// Strict makes a new owner one of read committed, and returns it. It takes all kinds of locks, never loses them, and waits for as
// long as its context allows.
func (o *Owner) Strict() *Owner {
	o.strict, o.unprotected = true, o.table.unprotected.Load()
	return o
}

// IsStrict reports whether Strict was called.
func (o *Owner) IsStrict() bool { return o.strict }

// Begin begins an attempt of a statement.
func (o *Owner) Begin() {
	o.wanted = o.wanted[:0]
	o.compacted = 0
	o.replaces = true
	o.hurried = false
}

// BeginOn is Begin, and makes a draft report its keys to the owner.
func (o *Owner) BeginOn(draft *graph.Draft) {
	o.Begin()
	if o.strict {
		draft.ReportAllLocks(o)
	} else {
		draft.ReportLocks(o)
	}
}

// Want implements graph.Locker.
func (o *Owner) Want(key Key) {
	if node, isEnd := key.End(); isEnd && !o.transaction { // a single statement commits at once: see BeginCommit
		key = node
	}
	n := len(o.wanted)
	if n > 0 && o.wanted[n-1] == key {
		return
	}
	if n >= MaxHeld && o.compacted < n/2 { // otherwise compacting would gain too little
		o.compact()
	}
	if o.strict || len(o.wanted) < MaxHeld {
		o.wanted = append(o.wanted, key)
	}
}

func (o *Owner) compact() {
	slices.Sort(o.wanted)
	o.wanted = slices.Compact(o.wanted)
	o.compacted = len(o.wanted)
}

// ExcessBytes estimates the memory that the next Try takes, if it wants more than MaxHeld locks; 0 otherwise.
func (o *Owner) ExcessBytes() int {
	if len(o.wanted) <= MaxHeld {
		return 0
	}
	o.compact()
	return len(o.wanted) * heldBytes
}

// Try takes the locks that were wanted since the last call, and reports whether the statement may go on. If not, it has taken none,
// and Wait may follow: a lock is not available, or was held by a write that the attempt has not seen. A statement that has waited for
// the whole bound always goes on.
func (o *Owner) Try() bool {
	if !o.strict && len(o.wanted) == 0 && o.waits.failed == 0 {
		return true
	}
	t := o.table
	t.mu.Lock()
	defer t.mu.Unlock()
	stale := t.missedHolder(o)
	t.unwatch(o)
	t.addProbes(o)
	free := !stale && t.availableNow(o)
	o.granted = false
	if !free && !o.waits.expired {
		o.waits.failed++
		if stale || o.strict && t.overtaken(o) {
			o.waits.overtaken++
		}
		if o.ticket == 0 {
			t.tickets++
			o.ticket = t.tickets
		}
		return false
	}
	var waiting []*request
	if o.replaces {
		waiting = t.drop(o, o.kept, nil)
		o.replaces = false
	}
	if free && (!o.released || o.pins > 0) {
		t.take(o, o.wanted)
	}
	if !o.sharing { // its rows may go to a slow client. A write in the write queue stays alone until it is applied
		waiting = t.admitOthers(o, waiting)
	}
	t.wake(waiting)
	o.wanted = o.wanted[:0]
	o.compacted = 0
	return true
}

// availableNow reports whether Try can take the wanted locks. It needs mu.
func (t *Table) availableNow(o *Owner) bool {
	if o.sharing && t.barred(o) {
		return false
	}
	holding := o.kept > 0 || !o.replaces && len(o.held) > 0
	defer t.endCheck()
	return !slices.ContainsFunc(o.wanted, func(key Key) bool {
		return !t.holds(o, key) && !o.wasGranted(key) && !t.available(o, o.ticket, holding, key)
	})
}

// wasGranted reports whether the last Wait has got a lock, which the table cannot tell for a share. It needs the table's mu.
func (o *Owner) wasGranted(key Key) bool {
	if !o.granted {
		return false
	}
	_, found := slices.BinarySearch(o.held[o.kept:], key)
	return found
}

// Keep ends a statement that has succeeded. Its locks stay until Release. A nil Owner has none.
func (o *Owner) Keep() { o.endStatement(true) }

// Undo ends a statement that has failed, and releases its locks. A nil Owner has none.
func (o *Owner) Undo() { o.endStatement(false) }

func (o *Owner) endStatement(keep bool) {
	if o == nil {
		return
	}
	o.wanted = o.few[0][:0]
	o.waits = waits{}
	t := o.table
	t.mu.Lock()
	defer t.mu.Unlock()
	t.unwatch(o)
	waiting := t.admitOthers(o, nil)
	if !keep {
		waiting = t.drop(o, o.kept, waiting)
	} else if o.strict && o.transaction {
		o.keepProbes()
	}
	t.wake(waiting)
	o.kept = len(o.held)
	o.ticket = 0
	o.sharing = !o.transaction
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
	if o.pins == 0 {
		waiting = t.dropAll(o, waiting)
	}
	t.wake(waiting)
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
	// BlockedBy are the numbers of the owners that it waits for: the holders of its keys, or else one that runs alone, or the next one
	// ahead in a queue. It is empty if it waits only for writes that are being applied.
	BlockedBy []uint64
	// Awaited is one of the keys, if it waits.
	Awaited Key
}

// Status returns what the owner holds and waits for.
func (o *Owner) Status() Status {
	t := o.table
	t.mu.Lock()
	defer t.mu.Unlock()
	s := Status{Number: o.number, Held: len(o.held)}
	r := o.waiting
	if r == nil {
		return s
	}
	for _, holder := range t.holders(o, r.keys) {
		s.BlockedBy = append(s.BlockedBy, holder.number)
	}
	if len(s.BlockedBy) == 0 && t.barred(o) {
		s.BlockedBy = append(s.BlockedBy, cmp.Or(t.alone, t.closedBy).number)
	}
	if len(r.keys) == 0 {
		return s
	}
	s.Awaited = subjectOf(r.keys[r.blocked])
	if first := t.ahead(o, r.ticket, false, r.keys[r.blocked]); len(s.BlockedBy) == 0 && first != nil {
		s.BlockedBy = append(s.BlockedBy, first.owner.number)
	}
	return s
}
