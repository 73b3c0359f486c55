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
	// Obsolete, unless it is nil, returns why the database can no longer be written here. Waits then end with that error, since an idle
	// holder would not notice. Set it before the first use.
	Obsolete func() error

	settings *Settings
	// unprotected counts the calls of NoteWrite for writes without strict locks.
	unprotected atomic.Uint64

	mu        sync.Mutex // guards all below, and the marked fields of its owners
	exclusive map[Key]*Owner
	shared    map[Key]int     // how often each is held
	paired    map[Key][]claim // the holders, by subject
	queues    map[Key][]claim // the owners that wait, by subject, in the order of their tickets
	requests  map[*request]struct{}
	peak      int    // the most entries since the maps were made; a map never shrinks by itself
	tickets   uint64 // the last one given
	closed    error
	passed    []*request // those that wait for the owner whose keys are being checked

	// For strict owners:
	watchers     []*Owner
	pins         int       // of all owners
	alone        *Owner    // if not nil, no other owner takes a lock or commits
	closedBy     *Owner    // if not nil, it waits to run alone, and only owners that have locks go on
	loneRequests int       // how many of requests want to run alone
	aloneSince   time.Time // when alone was set
	openUntil    time.Time // no request runs alone before
}

// claim is an owner's hold on a key, or its wait for one.
type claim struct {
	owner *Owner
	key   Key
}

// excludes reports whether a claim is in the way of another owner's key of the same subject.
func (c claim) excludes(o *Owner, key Key) bool {
	switch {
	case c.owner == o:
		return false
	case key.Paired():
		return c.key != key && (o.transaction || c.owner.transaction)
	}
	return !(o.sharing || isProbe(key)) || !(c.owner.sharing || isProbe(c.key))
}

// largeMap is the number of entries from which a map is large.
const largeMap = 64

// request is a wait for a set of locks. It stands in the queue of each.
type request struct {
	owner  *Owner
	keys   []Key // sorted, each once
	ticket uint64
	alone  bool // the owner wants to run alone
	// insists and yields are about reservations (queue.go): it keeps all its keys from others, or stands behind one that does.
	insists, yields bool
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
	for r := range t.requests {
		r.owner.waiting = nil
		r.done <- err
	}
	t.queues = nil
	t.requests = nil
	t.loneRequests = 0
}

// The methods below need mu.

// available reports whether an owner with a ticket may take a lock. See ahead for the arguments.
func (t *Table) available(o *Owner, ticket uint64, holding bool, key Key) bool {
	switch holder := t.exclusive[subjectOf(key)]; {
	case t.barred(o):
		return false
	case isProbe(key):
		return holder == nil || holder == o
	case key.Paired():
		if t.hasShape(o, key) {
			return true
		}
		if slices.ContainsFunc(t.paired[key.Subject()], func(c claim) bool { return c.excludes(o, key) }) {
			return false
		}
	case holder != nil:
		return holder == o
	case !o.sharing && t.shared[key] > 0:
		return false
	}
	return t.ahead(o, ticket, holding, key) == nil
}

// hasShape reports whether a key stands for a shape of MERGE at a node where the owner's earlier statements have merged already. It
// then needs no wait: two transactions that merge an email and then a phone at one node share the first shape, and would deadlock.
func (t *Table) hasShape(o *Owner, key Key) bool {
	return o.kept > 0 && key-key.Subject() > 1 && slices.ContainsFunc(t.paired[key.Subject()], func(c claim) bool {
		return c.owner == o && !o.wasGranted(c.key)
	})
}

// holds reports whether an owner has a lock, unless that is a share of a key without variants.
func (t *Table) holds(o *Owner, key Key) bool {
	if key.Paired() {
		return slices.Contains(t.paired[key.Subject()], claim{o, key})
	}
	return t.exclusive[key] == o
}

// take gives an owner locks that are available. See MaxHeld for their number.
func (t *Table) take(o *Owner, keys []Key) {
	for _, key := range keys {
		switch {
		case isProbe(key), t.holds(o, key), !o.strict && len(o.held) >= MaxHeld:
			continue
		case o.strict && o.sharing && len(o.held)-o.kept >= MaxHeld:
			t.runAlone(o)
			continue
		case key.Paired():
			if t.paired == nil {
				t.paired = map[Key][]claim{}
			}
			t.paired[key.Subject()] = append(t.paired[key.Subject()], claim{o, key})
		case o.sharing:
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
		o.took = cmp.Or(o.ticket, t.tickets+1)
	}
	t.peak = max(t.peak, t.entries())
}

// drop takes an owner's locks away from the index from on. It returns the requests that wake must look at.
func (t *Table) drop(o *Owner, from int, waiting []*request) []*request {
	keys := o.held[from:]
	for _, key := range keys {
		switch {
		case key.Paired():
			removeClaim(t.paired, claim{o, key})
		case t.exclusive[key] == o:
			delete(t.exclusive, key)
		case t.shared[key] > 1:
			t.shared[key]--
		default:
			delete(t.shared, key)
		}
	}
	o.held = o.held[:from]
	o.kept = min(o.kept, from)
	if cap(o.held) > 2*from+largeMap {
		o.held = append([]Key(nil), o.held...)
	}
	return t.queuedFor(keys, waiting)
}

// dropAll is drop for a released owner.
func (t *Table) dropAll(o *Owner, waiting []*request) []*request {
	return t.drop(o, 0, t.admitOthers(o, waiting))
}

func removeClaim(from map[Key][]claim, c claim) {
	subject := subjectOf(c.key)
	claims := from[subject]
	if len(claims) == 1 {
		delete(from, subject)
		return
	}
	at := slices.Index(claims, c)
	from[subject] = slices.Delete(claims, at, at+1)
}

// queuedFor adds the requests for the subjects of some keys, which were given up, to a list for wake.
func (t *Table) queuedFor(keys []Key, list []*request) []*request {
	if len(t.queues) == 0 {
		return list
	}
	for _, key := range keys {
		for _, c := range t.queues[subjectOf(key)] {
			r := c.owner.waiting
			r.insists = r.insists || c.key == r.keys[r.blocked]
			list = r.addTo(list)
		}
	}
	return list
}

// allQueued adds all requests to a list for wake.
func (t *Table) allQueued(list []*request) []*request {
	for r := range t.requests {
		list = r.addTo(list)
	}
	return list
}

func (r *request) addTo(list []*request) []*request {
	if r.woken {
		return list
	}
	r.woken = true
	return append(list, r)
}

// wake grants those of some requests whose locks are available, the oldest first.
func (t *Table) wake(list []*request) {
	for len(list) > 0 {
		slices.SortFunc(list, func(a, b *request) int { return cmp.Compare(a.ticket, b.ticket) })
		var behind []*request
		for _, r := range list {
			r.woken = false
			if r.owner.waiting == r && t.grantable(r) {
				behind = t.grant(r, behind)
			}
		}
		list = behind
	}
	if t.peak > largeMap && t.entries() <= t.peak/4 {
		t.exclusive = fitted(t.exclusive)
		t.shared = fitted(t.shared)
		t.paired = fitted(t.paired)
		t.queues = fitted(t.queues)
		t.peak = t.entries()
	}
}

// grant gives a request its locks. It adds the requests that stood behind its probes, which nobody will release, to a list for wake.
func (t *Table) grant(r *request, behind []*request) []*request {
	t.dequeue(r)
	t.take(r.owner, r.keys)
	r.owner.granted = true
	if r.alone {
		t.runAlone(r.owner)
	}
	for i, key := range r.keys {
		if isProbe(key) {
			behind = t.queuedFor(r.keys[i:i+1], behind)
		}
	}
	r.done <- nil
	return behind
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
	if t.barred(r.owner) || r.alone && (t.pins > 0 || time.Now().Before(t.openUntil)) {
		return false
	}
	defer t.endCheck()
	for range r.keys {
		if !t.available(r.owner, r.ticket, len(r.owner.held) > 0, r.keys[r.blocked]) {
			return false
		}
		r.blocked = (r.blocked + 1) % len(r.keys)
	}
	return true
}

func (t *Table) enqueue(r *request) {
	if t.queues == nil {
		t.queues = map[Key][]claim{}
	}
	if t.requests == nil {
		t.requests = map[*request]struct{}{}
	}
	r.owner.waiting = r
	t.requests[r] = struct{}{}
	if r.alone {
		t.loneRequests++
	}
	for _, key := range r.keys {
		queue := t.queues[subjectOf(key)]
		at, _ := slices.BinarySearchFunc(queue, r.ticket, func(c claim, ticket uint64) int { return cmp.Compare(c.owner.waiting.ticket, ticket) })
		t.queues[subjectOf(key)] = slices.Insert(queue, at, claim{r.owner, key})
	}
	t.peak = max(t.peak, t.entries())
}

func (t *Table) dequeue(r *request) {
	for _, key := range r.keys {
		removeClaim(t.queues, claim{r.owner, key})
	}
	if r.alone {
		t.loneRequests--
	}
	delete(t.requests, r)
	r.owner.waiting = nil
}

// holders returns the other transactions whose locks exclude some keys of an owner, each once.
func (t *Table) holders(o *Owner, keys []Key) (list []*Owner) {
	add := func(holder *Owner) {
		if holder != nil && holder != o && holder.transaction && !slices.Contains(list, holder) {
			list = append(list, holder)
		}
	}
	for _, key := range keys {
		if t.hasShape(o, key) {
			continue
		}
		add(t.exclusive[subjectOf(key)])
		for _, c := range t.paired[key.Subject()] {
			if c.key != key {
				add(c.owner)
			}
		}
	}
	return list
}
