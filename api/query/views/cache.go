package views

import (
	"container/list"
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// maxUpdates bounds the views of one database that are built or catch up at a time.
const maxUpdates = 16

// Cache holds the views of a node. It is safe for concurrent use.
type Cache struct {
	machine *fsm.StateMachine
	running *running.Table
	alive   context.Context
	stop    context.CancelFunc
	owned   sync.WaitGroup

	mu        sync.Mutex // guards the fields below, and those of databases and entries
	databases map[fsm.Place]*database
	recent    list.List // of all entries, the least recently used first
	sweeping  bool
	// beyondShare has the databases whose views take more than their share.
	beyondShare map[*database]struct{}
}

// database holds the views of one database.
type database struct {
	place   fsm.Place
	entries map[tenancy.Restriction]*entry
	updates int
	// bytes is the memory that its views take or have reserved, and shareBytes how much of that may displace others (share.go).
	bytes, shareBytes uint64
	// updateEnded is closed and replaced whenever an update ends.
	updateEnded chan struct{}
	// oldBytes is the memory of the old versions that its views keep, and measured what the last sweep has found between them.
	oldBytes uint64
	measured map[[2]*graph.Graph]uint64
}

// entry is the view for one restriction.
type entry struct {
	database    *database
	restriction tenancy.Restriction
	// ofRole is the entry without attributes; nil for that one itself. dependants are the entries whose ofRole this is.
	ofRole     *entry
	dependants map[*entry]struct{}

	record     graph.RoleRecord
	role       graph.Role
	attributes []string // that the role reads
	// latest is the source of current, or of update if there is one.
	latest  *graph.Graph
	current shown
	update  *update

	size        size
	columnBytes uint64
	used        time.Time
	place       *list.Element // in recent; nil once the entry is dropped
}

// New returns an empty cache, whose views count towards the machine's memory budget. The caller must close it.
func New(machine *fsm.StateMachine, queries *running.Table) *Cache {
	c := &Cache{machine: machine, running: queries, databases: map[fsm.Place]*database{}, beyondShare: map[*database]struct{}{}}
	c.alive, c.stop = context.WithCancel(context.Background())
	machine.Residency().Views().EvictBy(c.evictOne)
	return c
}

// Close ends the work on views, and waits for that.
func (c *Cache) Close() {
	c.mu.Lock()
	c.stop()
	c.mu.Unlock()
	c.owned.Wait()
}

// step is what a request does next: it takes ready, or else waits.
type step struct {
	ready shown
	wait  <-chan struct{}
	// update is that of the request's entry; nil if the request waits for another one to end.
	update     *update
	attributes []string
}

// nextStep finds the view for a request, or begins the update that leads to it.
func (c *Cache) nextStep(r request) (step, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.alive.Err(); err != nil {
		return step{}, err
	}
	e, err := c.find(r)
	if err != nil {
		return step{}, err
	}
	if e != nil && e.current.includes(r.source) {
		c.touch(e)
		return step{ready: e.current, attributes: e.attributes}, nil
	}
	if d := c.databases[r.place]; (e == nil || e.update == nil) && d != nil && d.updates >= maxUpdates {
		return step{wait: d.updateEnded}, nil
	}
	if e == nil {
		if e, err = c.add(r); err != nil {
			return step{}, err
		}
	}
	c.touch(e)
	if e.update == nil {
		c.beginUpdate(e, r)
	}
	return step{wait: e.update.done, update: e.update, attributes: e.attributes}, nil
}

// find returns the entry that can serve a request, or nil. It drops one with older rules or indexes, and returns errDropped if
// the request's own are the older ones.
func (c *Cache) find(r request) (*entry, error) {
	e := c.lookUp(r.place, r.restriction)
	switch {
	case e == nil || e.serves(r):
		return e, nil
	case e.latest.Stamp().After(r.source.Stamp()) && graph.SameLoad(e.latest, r.source):
		return nil, errDropped
	}
	c.drop(e)
	return nil, nil
}

func (e *entry) serves(r request) bool {
	return e.record == r.record && graph.SameIndexes(e.latest, r.source)
}

// The caller of the methods below holds mu.

func (c *Cache) lookUp(place fsm.Place, restriction tenancy.Restriction) *entry {
	if d := c.databases[place]; d != nil {
		return d.entries[restriction]
	}
	return nil
}

// add adds an entry without a view.
func (c *Cache) add(r request) (e *entry, err error) {
	e = &entry{restriction: r.restriction, record: r.record, latest: r.source}
	if r.shared == nil {
		if e.role, err = r.record.Decode(r.restriction.Role()); err != nil {
			return nil, err
		}
		e.attributes = e.role.Attributes()
		e.dependants = map[*entry]struct{}{}
	} else {
		if e.ofRole = c.lookUp(r.place, r.restriction.Only(nil)); e.ofRole == nil || !e.ofRole.serves(r) {
			return nil, errDropped
		}
		e.ofRole.dependants[e] = struct{}{}
	}
	if c.databases[r.place] == nil {
		c.databases[r.place] = &database{place: r.place, entries: map[tenancy.Restriction]*entry{}, updateEnded: make(chan struct{})}
	}
	e.database, e.place = c.databases[r.place], c.recent.PushBack(e)
	e.database.entries[r.restriction] = e
	c.startSweeping()
	return e, nil
}

// touch marks an entry as used, and that of its role as used even later.
func (c *Cache) touch(e *entry) {
	for now := time.Now(); e != nil; e = e.ofRole {
		e.used = now
		c.recent.MoveToBack(e.place)
	}
}

// drop removes an entry with its dependants, and cancels their updates.
func (c *Cache) drop(e *entry) {
	if e.place == nil {
		return
	}
	for dependant := range e.dependants {
		c.drop(dependant)
	}
	if e.ofRole != nil {
		delete(e.ofRole.dependants, e)
	}
	if e.update != nil {
		e.update.cancel(errDropped)
		c.recount(e.database, e.update.reserved, 0) // it stops at its next checkpoint
		e.update.reserved = 0
	}
	c.recent.Remove(e.place)
	e.place = nil
	c.recount(e.database, e.bytes(), 0)
	delete(e.database.entries, e.restriction)
	c.forgetIfUnused(e.database)
}

func (c *Cache) forgetIfUnused(d *database) {
	if len(d.entries) == 0 && d.updates == 0 {
		c.recount(d, d.oldBytes, 0)
		d.oldBytes = 0
		delete(c.databases, d.place)
	}
}
