package fsm

import (
	"math"
	"sync/atomic"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// Databases are loaded into memory on first use (R21). To stay within the budget, whole tenants are
// evicted, least recently used first. None of this may affect what apply decides or writes: a command has the same
// bytes as its result whether the database is in memory or not (LAW 4).

// tenantMemory tracks a tenant's memory use, pin count and position in the LRU order.
type tenantMemory struct {
	// used is the time of the last use, from recency.clock.
	used atomic.Uint64
	// stacked is set while the tenant is on the stack of recently used tenants, and below links to the next entry.
	// below is owned by the goroutine that set stacked, then by the one that drains the stack.
	stacked atomic.Bool
	below   *tenantMemory
	rank    rank // guarded by recency.mu
	// pins counts the current users. A pinned tenant is not evicted.
	pins atomic.Int64
	// bytes is the memory taken by its databases and reserved for loading them; guarded by the machine's apply lock.
	bytes uint64
}

// GraphCache decides which databases are in memory. It loads and pins them, accounts for their memory, and evicts the
// least recently used tenants to stay within the budget. Its exported methods are safe for concurrent use.
type GraphCache struct {
	env environment
	// tenant finds a tenant in the state that Apply works on. Its caller holds apply.
	tenant    func(number uint64) (*tenant, bool)
	integrity loadChecker
	unbuilt   *indexQueue
	cache     *Cache

	loads  loadCalls
	wanted chan []tenancy.ID // buffers the leader's newest list of tenants in memory

	configuredBytes uint64 // memory.budget, 0 for no limit
	budgetBytes     uint64 // math.MaxUint64 for no limit

	// bytes is the total of all tenants. It is written under the machine's apply lock.
	bytes atomic.Uint64
	views viewAccount
	// tenants holds the tenants in memory in LRU order. They are added and removed under the apply lock.
	tenants recency
	// unloading lists the retained databases that may be in memory. It is guarded by the apply lock.
	unloading []unloading

	// freed is signalled when a pin or memory was released; waiting counts the goroutines that wait for it.
	freed   condition
	waiting atomic.Int64
}

// setBudget bounds the memory that databases may take; 0 means no limit.
func (r *GraphCache) setBudget(bytes uint64) {
	if bytes == 0 {
		bytes = math.MaxUint64
	}
	r.budgetBytes = bytes
}

// pin keeps a tenant in memory until unpin and marks it as the last one used.
func (r *GraphCache) pin(memory *tenantMemory) {
	memory.pins.Add(1)
	r.tenants.use(memory)
}

func (r *GraphCache) wake() {
	if r.waiting.Load() > 0 {
		r.freed.Broadcast()
	}
}

// account sets a database's accounted memory to bytes plus the size of its column caches. The caller holds apply.
func (r *GraphCache) account(d *database, bytes uint64) {
	if d.dropped {
		bytes = 0
	}
	columns := uint64(0)
	if bytes > 0 {
		columns = d.published.Load().columnBytes()
	}
	d.columnBytes.Store(columns)
	bytes += columns
	before, had := d.accounted, d.memory.bytes
	d.accounted = bytes
	d.memory.bytes += bytes - before
	r.bytes.Add(bytes - before)
	switch {
	case d.memory.bytes == had:
	case d.memory.bytes == 0:
		r.tenants.remove(d.memory)
	case had == 0:
		r.tenants.add(d.place.tenant.Number(), d.memory)
	}
	if bytes < before {
		r.wake()
	}
}

// clear resets the memory accounting after the store was replaced. The caller holds apply.
func (r *GraphCache) clear() {
	r.tenants.clear()
	r.unloading = nil
	r.bytes.Store(0)
	r.wake()
}

// oldest returns the least recently used tenant that nobody is using.
func (r *GraphCache) oldest() (number uint64, memory *tenantMemory) {
	r.tenants.oldestFirst(func(n uint64, one *tenantMemory) bool {
		free := one.pins.Load() == 0
		if free {
			number, memory = n, one
		}
		return !free
	})
	return number, memory
}

// fits reports whether this many more bytes stay within the budget.
func (r *GraphCache) fits(more uint64) bool {
	return more <= r.budgetBytes && r.bytes.Load()+r.Views().Bytes() <= r.budgetBytes-more
}

// makeRoom evicts views and then tenants until this many more bytes fit, and reports whether they do. The caller holds apply, between
// batches.
func (r *GraphCache) makeRoom(more uint64) bool {
	if r.Views().evictFor(more) {
		return true
	}
	r.unloadRetained(math.MaxInt64)
	if r.fits(more) {
		return true
	}
	for range r.tenants.len() {
		number, memory := r.oldest()
		if memory == nil {
			return false
		}
		if r.dropTenantColumns(number) && r.fits(more) {
			return true
		}
		r.evict(number, memory)
		if r.fits(more) {
			return true
		}
	}
	return false
}

// evict removes a tenant's databases from memory, unless the tenant is pinned concurrently. A reader pins and then
// loads the version; evict unpublishes the version and then checks the pins. So at least one of them notices the other.
// The caller holds apply, between batches.
func (r *GraphCache) evict(number uint64, memory *tenantMemory) {
	t, ok := r.tenant(number)
	if !ok || t.memory != memory {
		panic("fsm: memory is accounted to a tenant that does not exist")
	}
	were := make([]*version, len(t.databases))
	for i, d := range t.databases {
		were[i] = d.published.Load()
		d.published.Store(were[i].cold())
	}
	if memory.pins.Load() > 0 {
		for i, d := range t.databases {
			d.published.Store(were[i])
		}
		return
	}
	freed := memory.bytes
	for i, d := range t.databases {
		d.evictions++
		r.cache.evict(d, were[i])
		r.account(d, 0)
		if d.layers != nil && d.layers.staged != nil {
			d.layers.staged.graph = nil
		}
	}
	r.env.logger.Debug("tenant evicted from memory", "tenant", t.account.ID.String(), "bytes", freed)
}

// unpin ends a pin. If the pinned tenant kept memory above the budget, tenants are evicted now.
func (r *GraphCache) unpin(memory *tenantMemory) {
	if memory.pins.Add(-1) > 0 {
		return
	}
	r.wake()
	if !r.fits(0) {
		r.env.apply.Lock()
		defer r.env.apply.Unlock()
		r.makeRoom(0)
	}
}

// setVersion publishes a version of a database and accounts for its memory. The caller holds apply.
func (r *GraphCache) setVersion(d *database, v *version) {
	switch {
	case v.graph != nil:
		v.memoryBytes = v.graph.MemoryBytes()
		d.noteMeasured(v.meta)
		r.account(d, v.memoryBytes)
		defer r.cache.track(d, v.meta) // once it is published
	default:
		v.memoryBytes = d.published.Load().coldBytes(v.meta)
		if d.loading == nil { // a loading database is accounted for by its reservation
			r.account(d, 0)
		}
	}
	d.published.Store(v)
}

// cold returns the version without its graph.
func (v *version) cold() *version {
	return &version{meta: v.meta, index: v.index, memoryBytes: v.memoryBytes}
}

// coldBytes estimates the memory that a database would take at its new size, from what it took before.
func (v *version) coldBytes(meta graph.Meta) uint64 {
	before := graph.EstimateMemory(v.meta)
	after := graph.EstimateMemory(meta)
	if after >= before {
		return v.memoryBytes + (after - before)
	}
	return v.memoryBytes - min(v.memoryBytes, before-after)
}

// reserve reserves memory for loading a database, and evicts others if needed. It returns a *TooBigError if the tenant
// can never fit, or errNoRoom while the others are in use. The caller holds apply, between batches.
func (r *GraphCache) reserve(d *database) error {
	if err := r.checkRefused(d); err != nil {
		return err
	}
	need := min(d.published.Load().memoryBytes, r.left(r.siblingSizes(d).resident))
	if !r.mayMakeRoom(need) || !r.makeRoom(need) {
		return errNoRoom
	}
	r.yieldToAccounts(need)
	r.account(d, need)
	return nil
}

// mayMakeRoom reports whether this many more bytes would fit without all that makeRoom can evict. A load that has to wait tries again
// whenever a pin ends, and must not evict other tenants in vain each time. The caller holds apply.
func (r *GraphCache) mayMakeRoom(more uint64) bool {
	room, needed := r.budgetBytes, r.bytes.Load()+more
	for _, u := range r.unloading {
		room += u.database.accounted
	}
	if needed > room {
		r.tenants.oldestFirst(func(_ uint64, memory *tenantMemory) bool {
			if memory.pins.Load() == 0 {
				room += memory.bytes
			}
			return needed > room
		})
	}
	return needed <= room
}

const (
	// bytesPerAccount estimates what a node keeps of a tenant that is not in memory: its account and key, its ledger and meter, its write queue.
	bytesPerAccount = 4 << 10
	// freeAccounts is how many of them fit into the process's allowance beside the budget.
	freeAccounts = 16 << 10
)

// yieldToAccounts evicts tenants until the accounts fit too, beside more bytes. They take at most half of the budget, never prevent
// a load, and never displace the only tenant. The caller holds apply, between batches.
func (r *GraphCache) yieldToAccounts(more uint64) {
	accounts := min(uint64(max(0, r.env.registry().TenantCount()-freeAccounts))*bytesPerAccount, r.budgetBytes/2)
	for left := r.tenants.len(); accounts > 0 && left > 1 && !r.Views().evictFor(more+accounts); left-- {
		number, memory := r.oldest()
		if memory == nil {
			return
		}
		r.evict(number, memory)
	}
}

// loadChecker marks a database as damaged if the error of loading it shows corruption.
type loadChecker interface {
	checkLoadError(d *database, err error) error
}
