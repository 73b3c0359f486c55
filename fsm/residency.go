package fsm

import (
	"math"
	"sync/atomic"

	"github.com/hivellm/nexus/graph"
)

// Which databases are in memory (R21). Databases are loaded on first use. To stay within the budget, whole tenants are
// evicted, least recently used first. None of this may affect what apply decides or writes: a command has the same
// bytes as its result whether the database is in memory or not (LAW 4).

// residence tracks the memory that a tenant's databases take, and who uses them.
type residence struct {
	// used is the time of the last use, from recency.clock.
	used atomic.Uint64
	// stacked says that the tenant is on recency's stack, above below. below belongs to whoever set stacked, then to
	// whoever empties the stack.
	stacked atomic.Bool
	below   *residence
	rank    rank // guarded by recency.mu
	// pins counts the current users. A pinned tenant is not evicted.
	pins atomic.Int64
	// bytes is the memory taken by its databases and reserved for loading them; guarded by the machine's apply lock.
	bytes uint64
}

// residency tracks the memory that all tenants take.
type residency struct {
	budgetBytes uint64 // math.MaxUint64 for no limit

	// bytes is the total of all tenants. It is written under the machine's apply lock.
	bytes atomic.Uint64
	// tenants are those that take memory. They are added and removed under the machine's apply lock.
	tenants recency

	// freed is signalled when a pin or memory was released; waiting counts the goroutines that wait for it.
	freed   progress
	waiting atomic.Int64
}

// setBudget bounds the memory that databases may take; 0 means no limit.
func (r *residency) setBudget(bytes uint64) {
	if bytes == 0 {
		bytes = math.MaxUint64
	}
	r.budgetBytes = bytes
}

// pin keeps a tenant in memory until unpin and marks it as the last one used.
func (r *residency) pin(home *residence) {
	home.pins.Add(1)
	r.tenants.use(home)
}

func (r *residency) wake() {
	if r.waiting.Load() > 0 {
		r.freed.broadcast()
	}
}

// account sets the memory that a database takes, to which it adds that of its columns. The caller holds apply.
func (r *residency) account(d *database, bytes uint64) {
	if d.dropped {
		bytes = 0
	}
	columns := uint64(0)
	if bytes > 0 {
		columns = d.published.Load().columnBytes()
	}
	d.columnBytes.Store(columns)
	bytes += columns
	before, had := d.accounted, d.home.bytes
	d.accounted = bytes
	d.home.bytes += bytes - before
	r.bytes.Add(bytes - before)
	switch {
	case d.home.bytes == had:
	case d.home.bytes == 0:
		r.tenants.remove(d.home)
	case had == 0:
		r.tenants.add(d.place.tenant.Number(), d.home)
	}
	if bytes < before {
		r.wake()
	}
}

// clear resets everything after the store was replaced. The caller holds apply.
func (r *residency) clear() {
	r.tenants.clear()
	r.bytes.Store(0)
	r.wake()
}

// oldest returns the least recently used tenant that nobody is using.
func (r *residency) oldest() (number uint64, home *residence) {
	r.tenants.oldestFirst(func(n uint64, one *residence) bool {
		free := one.pins.Load() == 0
		if free {
			number, home = n, one
		}
		return !free
	})
	return number, home
}

// fits reports whether this many more bytes stay within the budget.
func (r *residency) fits(more uint64) bool {
	return more <= r.budgetBytes && r.bytes.Load() <= r.budgetBytes-more
}

// makeRoom evicts tenants until this many more bytes fit, and reports whether they do. The caller holds apply, between
// batches.
func (m *Machine) makeRoom(more uint64) bool {
	if m.residency.fits(more) {
		return true
	}
	for range m.residency.tenants.len() {
		number, home := m.residency.oldest()
		if home == nil {
			return false
		}
		if m.dropColumns(number) && m.residency.fits(more) {
			return true
		}
		if m.evict(number, home); m.residency.fits(more) {
			return true
		}
	}
	return false
}

// evict removes a tenant from memory, unless it is being pinned at the same time. The user pins first and then checks;
// evict removes first and then checks. So at least one of them notices the other. The caller holds apply, between
// batches.
func (m *Machine) evict(number uint64, home *residence) {
	t, ok := m.state.tenants.Get(number)
	if !ok || t.home != home {
		panic("fsm: memory is accounted to a tenant that does not exist")
	}
	were := make([]*version, len(t.databases))
	for i, d := range t.databases {
		were[i] = d.published.Load()
		d.published.Store(were[i].cold())
	}
	if home.pins.Load() > 0 {
		for i, d := range t.databases {
			d.published.Store(were[i])
		}
		return
	}
	freed := home.bytes
	for _, d := range t.databases {
		m.residency.account(d, 0)
		if d.layers != nil && d.layers.staged != nil {
			d.layers.staged.graph = nil
		}
	}
	m.config.Logger.Debug("tenant evicted from memory", "tenant", t.account.ID.String(), "bytes", freed)
}

// unpin ends a pin. If the pinned tenant kept memory above the budget, tenants are evicted now.
func (m *Machine) unpin(home *residence) {
	if home.pins.Add(-1) > 0 {
		return
	}
	m.residency.wake()
	if !m.residency.fits(0) {
		m.apply.Lock()
		defer m.apply.Unlock()
		m.makeRoom(0)
	}
}

// setVersion publishes a version of a database and accounts for its memory. The caller holds apply.
func (m *Machine) setVersion(d *database, v *version) {
	switch {
	case v.graph != nil:
		v.memoryBytes = v.graph.MemoryBytes()
		m.residency.account(d, v.memoryBytes)
	default:
		v.memoryBytes = d.published.Load().coldBytes(v.meta)
		if d.loading == nil { // while it loads, its reservation counts
			m.residency.account(d, 0)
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
	before, after := graph.EstimateMemory(v.meta), graph.EstimateMemory(meta)
	if after >= before {
		return v.memoryBytes + (after - before)
	}
	return v.memoryBytes - min(v.memoryBytes, before-after)
}

// reserve reserves memory for loading a database, and evicts others if needed. It returns a *TooBigError if the tenant
// can never fit, or errNoRoom while the others are in use. The caller holds apply, between batches.
func (m *Machine) reserve(d *database) error {
	v, most := d.published.Load(), m.mostFor(d)
	if d.refusedBytes > 0 && v.meta.Bytes >= d.refusedAt.Bytes {
		return m.tooBig(d, d.refusedBytes)
	}
	need := min(v.memoryBytes, most)
	if !m.makeRoom(need) {
		return errNoRoom
	}
	m.residency.account(d, need)
	return nil
}

// mostFor is the most that a database may take next to the tenant's other databases, if no other tenant takes anything.
func (m *Machine) mostFor(d *database) uint64 {
	return m.residency.budgetBytes - min(m.residency.budgetBytes, m.othersBytes(d))
}

// othersBytes is the memory that the other databases of the tenant take, or would take.
func (m *Machine) othersBytes(d *database) (sum uint64) {
	t, ok := m.Registry().tenant(d.place.tenant)
	if !ok {
		return 0
	}
	for _, one := range t.databases {
		if one != d {
			sum += one.published.Load().memoryBytes
		}
	}
	return sum
}

// refuseLoad remembers the size of a database that is too large, so that it is not loaded again before it has shrunk.
// The caller holds apply.
func (m *Machine) refuseLoad(d *database, found uint64) error {
	v := d.published.Load().cold()
	v.memoryBytes = max(v.memoryBytes, found)
	d.refusedAt, d.refusedBytes = v.meta, found
	d.published.Store(v)
	return m.tooBig(d, found)
}

func (m *Machine) tooBig(d *database, found uint64) error {
	return &TooBigError{SizeBytes: found + m.othersBytes(d), BudgetBytes: m.residency.budgetBytes}
}
