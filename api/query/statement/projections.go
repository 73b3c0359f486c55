package statement

import (
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/tenancy"
)

// The code in projection*.go keeps the projected graphs of gds.graph.project in the leader's memory (docs/ALGORITHMS.md).
//
// Every statement that uses one runs on the leader, so a name means the same on all nodes, and a write of results needs no
// transfer. Projections are not replicated: they end with the leader's term, with their database, or when they are not used.
//
// Invariants: a tenant's projections stay within its memory limit for one query, and count as its memory among the running
// queries; all together stay within a budget, of which each tenant can get an equal share.

const (
	// MaxProjectionIdle is how long a projection is kept without a use.
	MaxProjectionIdle = time.Hour
	// SweepEvery is how often the catalog looks for projections that have ended, while it has any.
	SweepEvery = 10 * time.Second
	// MaxPerTenant bounds the projections of a tenant.
	MaxPerTenant = 100
	// MinBytes is the least that a projection counts, which bounds their number.
	MinBytes = 16 << 10
)

// ProjectionConfig holds what a catalog depends on.
type ProjectionConfig struct {
	// Term returns the term that this node leads, or 0.
	Term func() uint64
	// Exists reports whether this cluster serves a database.
	Exists  func(fsm.Place) bool
	Running *running.Table
}

// Projections holds the projections of all tenants. It is safe for concurrent use.
type Projections struct {
	config ProjectionConfig
	// budget is half of the memory for queries.
	budget int64

	mu       sync.Mutex // guards all below
	term     uint64
	tenants  map[tenancy.ID]*holdings
	bytes    int64
	sweeping bool
}

type holdings struct {
	entries map[key]*entry
	bytes   int64
}

type key struct {
	database tenancy.DatabaseID
	name     string
}

type entry struct {
	projection fn.Projection
	bytes      int64
	memory     *running.Retained
	used       time.Time
}

// NewProjections returns an empty catalog.
func NewProjections(c ProjectionConfig) *Projections {
	return &Projections{config: c, budget: c.Running.MemoryLimit() / 2, tenants: map[tenancy.ID]*holdings{}}
}

// lock also ends the projections of an earlier term.
func (c *Projections) lock() {
	c.mu.Lock()
	if term := c.config.Term(); term != c.term {
		c.term = term
		c.removeIf(func(fsm.Place, *entry) bool { return true })
	}
}

func (c *Projections) removeIf(ended func(fsm.Place, *entry) bool) {
	for tenant, h := range c.tenants {
		for k, e := range h.entries {
			if ended(fsm.Place{Tenant: tenant, Database: k.database}, e) {
				c.remove(tenant, k)
			}
		}
	}
}

func (c *Projections) sweep() {
	c.lock()
	defer c.mu.Unlock()
	now := time.Now()
	c.removeIf(func(place fsm.Place, e *entry) bool {
		return now.Sub(e.used) > MaxProjectionIdle || !c.config.Exists(place)
	})
	c.sweeping = len(c.tenants) > 0
	if c.sweeping {
		time.AfterFunc(SweepEvery, c.sweep)
	}
}

// evict removes a projection whose memory other tenants need, unless it has ended.
func (c *Projections) evict(tenant tenancy.ID, k key, e *entry) {
	c.lock()
	defer c.mu.Unlock()
	if c.find(tenant, k) == e {
		c.remove(tenant, k)
	}
}

// The caller of the methods below holds mu.

func (c *Projections) find(tenant tenancy.ID, k key) *entry {
	if h := c.tenants[tenant]; h != nil {
		return h.entries[k]
	}
	return nil
}

func (c *Projections) remove(tenant tenancy.ID, k key) {
	e := c.find(tenant, k)
	h := c.tenants[tenant]
	if e == nil {
		return
	}
	e.memory.Set(0)
	h.bytes -= e.bytes
	c.bytes -= e.bytes
	delete(h.entries, k)
	if len(h.entries) == 0 {
		delete(c.tenants, tenant)
	}
}

// put adds a projection, or replaces one by another that is no smaller. limit is the tenant's memory limit; 0 for none.
func (c *Projections) put(tenant tenancy.ID, k key, p fn.Projection, limit int64) error {
	if c.term == 0 {
		return apierror.New(apierror.NotReady, "The leader has changed: project the graph again")
	}
	h, e := c.tenants[tenant], c.find(tenant, k)
	if h == nil {
		h = &holdings{entries: map[key]*entry{}}
	}
	if e == nil {
		e = &entry{}
		e.memory = c.config.Running.Retain(tenant, func() { c.evict(tenant, k, e) })
	}
	more := max(0, max(p.Bytes(), MinBytes)-e.bytes)
	switch {
	case e.projection == nil && len(h.entries) == MaxPerTenant:
		return apierror.New(apierror.QueryLimitExceeded, "A tenant can have %d projections: remove one with gds.graph.drop", MaxPerTenant)
	case limit > 0 && h.bytes+more > limit:
		return apierror.New(apierror.QueryLimitExceeded, "The tenant's projections would take %d bytes, and max_query_memory_bytes allows %d: remove one with gds.graph.drop", h.bytes+more, limit)
	case !c.makeRoom(h.bytes+more, more):
		return apierror.New(apierror.QueryLimitExceeded, "The leader has %d bytes for the projections of all tenants, and this one would exceed its share: remove one with gds.graph.drop", c.budget)
	}
	if err := e.memory.Reserve(e.bytes + more); err != nil {
		return err
	}
	e.projection = p
	e.bytes += more
	e.used = time.Now()
	h.entries[k] = e
	h.bytes += more
	c.tenants[tenant] = h
	c.bytes += more
	if !c.sweeping {
		c.sweeping = true
		time.AfterFunc(SweepEvery, c.sweep)
	}
	return nil
}

// makeRoom frees more bytes for a tenant that would then hold wanted, from the tenant that holds most, as long as that is more.
func (c *Projections) makeRoom(wanted, more int64) bool {
	for c.bytes+more > c.budget {
		var largest tenancy.ID
		most := wanted
		for tenant, h := range c.tenants {
			if h.bytes > most {
				largest, most = tenant, h.bytes
			}
		}
		if largest.IsZero() {
			return false
		}
		var oldest key
		var used time.Time
		for k, e := range c.tenants[largest].entries {
			if used.IsZero() || e.used.Before(used) {
				oldest, used = k, e.used
			}
		}
		c.remove(largest, oldest)
	}
	return true
}
