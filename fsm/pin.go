package fsm

import (
	"context"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/graph/phase"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// Pinned is a version of a database whose tenant stays in memory until Release.
type Pinned struct {
	Graph *graph.Graph
	// Index is the log index of the entry that produced the version, or of a later entry that did not change it. It is
	// a valid bookmark for data read from Graph.
	Index uint64

	residency *GraphCache
	database  *database
}

// Release allows the tenant to be evicted again. Graph remains valid, but after an eviction its memory is no longer
// accounted. A second call does nothing; calls must not be concurrent.
func (p *Pinned) Release() {
	if p.database != nil {
		p.residency.countColumns(p.database)
		p.residency.unpin(p.database.memory)
		p.database = nil
	}
}

// pinResident pins a database that is in memory.
func (r *GraphCache) pinResident(at place) (Pinned, bool) {
	t, ok := r.env.registry().tenant(at.tenant)
	if !ok {
		return Pinned{}, false
	}
	d := t.byNumber(at.database)
	if d == nil || d.readError() != nil || d.published.Load().graph == nil {
		return Pinned{}, false
	}
	r.pin(t.memory)
	v := d.published.Load() // read after pinning, so that a concurrent eviction is noticed (see evict)
	if v.graph == nil {
		r.unpin(t.memory)
		return Pinned{}, false
	}
	return Pinned{v.graph, v.index, r, d}, true
}

// Budget returns the memory.budget setting in bytes, or 0 if there is no limit.
func (r *GraphCache) Budget() uint64 { return r.configuredBytes }

// ResidentBytes returns the total size of the databases in memory, including reservations for loads in progress.
func (r *GraphCache) ResidentBytes() uint64 { return r.bytes.Load() }

// Resident reports whether a database is in memory.
func (r *GraphCache) Resident(t tenancy.ID, db tenancy.DatabaseID) bool {
	d := r.env.registry().find(place{t, db})
	return d != nil && d.published.Load().graph != nil
}

// KeepAge is for work that does not count as a use of a tenant. The returned function gives the tenant back its place in the order of
// eviction. That also forgets the requests in between, but an active tenant's next one counts again.
func (r *GraphCache) KeepAge(id tenancy.ID) (restore func()) {
	t, ok := r.env.registry().tenant(id)
	if !ok {
		return func() {}
	}
	used := t.memory.used.Load()
	return func() { r.tenants.stamp(t.memory, used) }
}

// growthShare is the fraction of the memory budget, in eighths, that one tenant may grow to. The remainder ensures that
// the tenant can still be loaded to delete data.
const growthShare = 7

// CheckRoom returns a *TooBigError if the write that turns version base into built would make the tenant too large for
// this node's memory, and a *tenancy.QuotaError if for its own allowance. A write that does not grow the database always passes. The leader calls it before proposing;
// Apply must not, because budgets differ between nodes (LAW 4).
func (r *GraphCache) CheckRoom(id tenancy.ID, db tenancy.DatabaseID, base, built *graph.Graph) error {
	if d := r.growing(place{id, db}, base, built); d != nil {
		return r.checkGrowth(d, built.MemoryBytes())
	}
	return nil
}

// growing returns the database of a write that makes it larger, or else nil.
func (r *GraphCache) growing(at place, base, built *graph.Graph) *database {
	if built.Meta().Bytes <= base.Meta().Bytes || built.MemoryBytes() <= base.MemoryBytes() {
		return nil
	}
	return r.env.registry().find(at)
}

// CheckRoomForCopy is CheckRoom for a second database as large as a pinned one.
func (r *GraphCache) CheckRoomForCopy(id tenancy.ID, source tenancy.DatabaseID) error {
	d := r.env.registry().find(place{id, source})
	if d == nil {
		return ErrDatabaseUnknown
	}
	return r.checkGrowth(d, 2*d.published.Load().memoryBytes)
}

func (r *GraphCache) checkGrowth(d *database, own uint64) error {
	most := min(r.MaxTenantBytes(), r.allowance(d))
	others := r.measure(d, own, most).all
	size := own + others
	switch {
	case size > most && most < r.MaxTenantBytes():
		return &tenancy.QuotaError{Quota: tenancy.QuotaMemoryBytes, Limit: most, Used: d.published.Load().memoryBytes + others, Wanted: size}
	case size > most:
		return &TooBigError{SizeBytes: size, BudgetBytes: r.budgetBytes, Growth: true}
	}
	r.measureSoon(d, most-size)
	return nil
}

// Pin returns the applied version of a database and keeps its tenant in memory until Release. A cold database is loaded
// first, which may have to wait for other tenants to be unpinned. Pin returns ErrDatabaseUnknown, ErrDamaged, a
// *TooBigError, ErrMemoryFull if ctx ends while it waits for memory, the cause of ctx if it ends during the load, or
// the load's error.
func (m *StateMachine) Pin(ctx context.Context, t tenancy.ID, db tenancy.DatabaseID) (Pinned, error) {
	return m.residency.pinDatabase(ctx, t, db)
}

// pinDatabase implements [StateMachine.Pin].
func (r *GraphCache) pinDatabase(ctx context.Context, t tenancy.ID, db tenancy.DatabaseID) (Pinned, error) {
	if p, ok := r.pinResident(place{t, db}); ok {
		return p, nil
	}
	defer phase.Begin(ctx, phase.Load).End()
	r.waiting.Add(1)
	defer r.waiting.Add(-1)
	for {
		p, freed, err := r.awaitLoad(ctx, place{t, db})
		switch {
		case errors.Is(err, errNoRoom):
			select {
			case <-freed:
			case <-ctx.Done():
				return Pinned{}, fmt.Errorf("%w (%w)", ErrMemoryFull, context.Cause(ctx))
			}
		case err != nil || p.Graph != nil:
			return p, err
		}
	}
}
