package lock

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/graph"
)

// Key names a lock.
type Key = graph.LockKey

// DefaultWait is the default of Settings.Wait. It leaves a query of the smallest plan half of its time.
const DefaultWait = 5 * time.Second

// Settings are shared by all tables of a node.
type Settings struct {
	// Wait bounds all waits of one statement together.
	Wait time.Duration
	// Waiting counts the statements that wait now; the others are totals.
	Waiting                   atomic.Int64
	Waits, Expired, Deadlocks atomic.Uint64
}

// Table holds the locks of one database in one term. It is safe for concurrent use.
type Table struct {
	settings *Settings

	mu        sync.Mutex // guards all below, and the marked fields of its owners
	exclusive map[Key]*Owner
	shared    map[Key]int // how often each is held
	paired    map[Key][]*Owner
	queues    map[Key][]*request
	peak      int    // the most entries since the maps were made; a map never shrinks by itself
	tickets   uint64 // the last one given
	closed    error
}

// largeMap is the number of entries from which a map is large.
const largeMap = 64

// request is a wait for a set of locks. It stands in the queue of each.
type request struct {
	owner  *Owner
	keys   []Key // sorted, each once
	ticket uint64
	// blocked is the index of the key that was last found unavailable.
	blocked int
	done    chan error // gets nil with the locks, or why it will never get them
	woken   bool       // it is in the list of a running wake
}

// NewTable returns an empty table.
func NewTable(settings *Settings) *Table { return &Table{settings: settings} }

// Close ends all waits with an error, now and later.
func (t *Table) Close(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.closed = err
	for _, queue := range t.queues {
		for _, r := range queue {
			if r.owner.waiting == r {
				r.owner.waiting = nil
				r.done <- err
			}
		}
	}
	t.queues = nil
}

// The methods below need mu.

// available reports whether an owner with a ticket may take a lock. Ticket 0 is behind all others.
func (t *Table) available(o *Owner, ticket uint64, key Key) bool {
	switch holder := t.exclusive[key]; {
	case key.Paired():
		if slices.ContainsFunc(t.paired[key.Rival()], o.excludes) {
			return false
		}
	case holder != nil:
		return holder == o
	case o.exclusive && t.shared[key] > 0:
		return false
	}
	return len(o.held) > 0 || t.ahead(o, ticket, key) == nil
}

// holds reports whether a transaction has a lock.
func (t *Table) holds(o *Owner, key Key) bool {
	return t.exclusive[key] == o || key.Paired() && slices.Contains(t.paired[key], o)
}

// ahead returns the first earlier request for a key that excludes the owner's; nil if there is none.
func (t *Table) ahead(o *Owner, ticket uint64, key Key) *request {
	for _, r := range t.queues[key.Rival()] {
		if ticket != 0 && r.ticket >= ticket {
			break
		}
		if o.excludes(r.owner) {
			return r
		}
	}
	return nil
}

// take gives an owner locks that are available, up to MaxHeld.
func (t *Table) take(o *Owner, keys []Key) {
	for _, key := range keys {
		switch {
		case len(o.held) >= MaxHeld || t.holds(o, key):
			continue
		case key.Paired():
			if t.paired == nil {
				t.paired = map[Key][]*Owner{}
			}
			t.paired[key] = append(t.paired[key], o)
		case !o.exclusive:
			if t.shared == nil {
				t.shared = map[Key]int{}
			}
			t.shared[key]++
		default:
			if t.exclusive == nil {
				t.exclusive = map[Key]*Owner{}
			}
			t.exclusive[key] = o
		}
		o.held = append(o.held, key)
	}
	t.peak = max(t.peak, t.entries())
}

// drop takes an owner's locks away from the index from on. It returns the requests that wake must look at.
func (t *Table) drop(o *Owner, from int, waiting []*request) []*request {
	keys := o.held[from:]
	for _, key := range keys {
		switch {
		case key.Paired():
			if t.paired[key] = slices.DeleteFunc(t.paired[key], func(holder *Owner) bool { return holder == o }); len(t.paired[key]) == 0 {
				delete(t.paired, key)
			}
		case o.exclusive:
			delete(t.exclusive, key)
		case t.shared[key] > 1:
			t.shared[key]--
		default:
			delete(t.shared, key)
		}
	}
	o.held, o.kept = o.held[:from], min(o.kept, from)
	if cap(o.held) > 2*from+largeMap {
		o.held = append([]Key(nil), o.held...)
	}
	return t.queuedFor(keys, waiting)
}

// queuedFor adds the requests that some keys exclude to a list for wake.
func (t *Table) queuedFor(keys []Key, list []*request) []*request {
	if len(t.queues) == 0 {
		return list
	}
	for _, key := range keys {
		for _, r := range t.queues[key.Rival()] {
			if !r.woken {
				r.woken, list = true, append(list, r)
			}
		}
	}
	return list
}

// wake grants those of some requests whose locks are available, the oldest first.
func (t *Table) wake(list []*request) {
	slices.SortFunc(list, func(a, b *request) int { return cmp.Compare(a.ticket, b.ticket) })
	for _, r := range list {
		r.woken = false
		if r.owner.waiting == r && t.grantable(r) {
			t.dequeue(r)
			t.take(r.owner, r.keys)
			r.done <- nil
		}
	}
	if t.peak > largeMap && t.entries() <= t.peak/4 {
		t.exclusive, t.shared, t.paired, t.queues, t.peak = fitted(t.exclusive), fitted(t.shared), fitted(t.paired), fitted(t.queues), t.entries()
	}
}

func (t *Table) entries() int {
	return len(t.exclusive) + len(t.shared) + len(t.paired) + len(t.queues)
}

// fitted returns a copy of a map without the room of removed entries, which maps.Clone would keep.
func fitted[V any](m map[Key]V) map[Key]V {
	if len(m) == 0 {
		return nil
	}
	small := make(map[Key]V, len(m))
	maps.Copy(small, m)
	return small
}

// grantable reports whether all locks of a request are available. It begins with the one that was not, which mostly still is not.
func (t *Table) grantable(r *request) bool {
	for range r.keys {
		if !t.available(r.owner, r.ticket, r.keys[r.blocked]) {
			return false
		}
		r.blocked = (r.blocked + 1) % len(r.keys)
	}
	return true
}

func (t *Table) enqueue(r *request) {
	if t.queues == nil {
		t.queues = map[Key][]*request{}
	}
	for _, key := range r.keys {
		queue := t.queues[key]
		t.queues[key] = slices.Insert(queue, position(queue, r), r)
	}
	r.owner.waiting = r
	t.peak = max(t.peak, t.entries())
}

func (t *Table) dequeue(r *request) {
	for _, key := range r.keys {
		queue := t.queues[key]
		if len(queue) == 1 {
			delete(t.queues, key)
			continue
		}
		at := position(queue, r)
		t.queues[key] = slices.Delete(queue, at, at+1)
	}
	r.owner.waiting = nil
}

func position(queue []*request, r *request) int {
	at, _ := slices.BinarySearchFunc(queue, r.ticket, func(other *request, ticket uint64) int { return cmp.Compare(other.ticket, ticket) })
	return at
}

// holders returns the other transactions that hold keys of a request, each once.
func (t *Table) holders(r *request) (list []*Owner) {
	add := func(holder *Owner) {
		if holder != nil && holder != r.owner && holder.exclusive && !slices.Contains(list, holder) {
			list = append(list, holder)
		}
	}
	for _, key := range r.keys {
		add(t.exclusive[key])
		for _, holder := range t.paired[key.Rival()] {
			add(holder)
		}
	}
	return list
}

// closesCycle reports whether a request would wait, through holders that wait themselves, for its own transaction.
func (t *Table) closesCycle(r *request) bool {
	if len(r.owner.held) == 0 {
		return false
	}
	seen := map[*Owner]bool{}
	for next := []*request{r}; len(next) > 0; next = next[1:] {
		for _, holder := range t.holders(next[0]) {
			if holder == r.owner {
				return true
			}
			if holder.waiting != nil && !seen[holder] {
				seen[holder], next = true, append(next, holder.waiting)
			}
		}
	}
	return false
}
