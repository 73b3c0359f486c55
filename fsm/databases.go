package fsm

import (
	"encoding/binary"
	"slices"
	"sync/atomic"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// Database describes one database of a tenant.
type Database struct {
	Number      tenancy.DatabaseID
	Name        string
	CreatedAtMs int64
}

// place identifies a database by tenant and database number.
type place struct {
	tenant   tenancy.ID
	database tenancy.DatabaseID
}

// version is the state of a database after the log entry at index. graph is nil while the database is cold (not in
// memory).
type version struct {
	meta  graph.Meta
	graph *graph.Graph
	index uint64
	// memoryBytes is the size of graph in memory. For a cold database it is an estimate of the size after loading.
	memoryBytes uint64
}

// database is the runtime state of one database: its published version, and the changes of the current batch.
type database struct {
	Database
	place  place
	memory *tenantMemory // the memory accounting of its tenant

	// published is the version that readers see. It is written under the apply lock and read without a lock.
	published atomic.Pointer[version]

	// health holds the reasons why this node restricts reads or writes of the database, or nil if it is healthy. It is
	// written under the apply lock and read without a lock.
	health atomic.Pointer[health]
	// unbuildable is set when building one of the database's indexes has failed on this node.
	unbuildable atomic.Pointer[IndexError]
	// indexWaiters counts those who wait for its indexes. Without any, a suspended tenant's indexes are not built.
	indexWaiters atomic.Int32
	// columnBytes is the share of the accounted memory that column caches take. It is written under the apply lock and
	// read without a lock.
	columnBytes atomic.Uint64

	// unverified is set while the version in memory descends from an image, and the scrub has not checked the records since.
	unverified atomic.Bool

	// The remaining fields are guarded by the apply lock.

	// evictions counts how often the database has been evicted, for an index build that does not keep it in memory.
	evictions uint64
	// pending is the version produced by the current batch, or nil if the batch has not written to the database.
	pending *version
	// loading is the load from disk that is in progress, or nil.
	loading *loading
	// accounted is the number of bytes that the database contributes to the node's memory total.
	accounted uint64
	// refusedBytes is the memory size at which the last load was rejected as too large, or 0. refusedAt is the
	// database's metadata at that time.
	refusedAt    graph.Meta
	refusedBytes uint64
	// measuredEstimate is the graph.EstimateMemory of the last version that was in memory, or whose load was begun to measure it.
	measuredEstimate atomic.Uint64
	// layers lists the store layers that multi-part writes have added on top of the base records, or is nil.
	layers *layers
	// stream is nil unless the database has had to do with capture.
	stream *stream
	// tracked is set once the cache knows that the database is in memory.
	tracked bool
	// lost is set when a corrupt record prevented a write from being applied. Later writes update only the metadata.
	lost bool
	// dropped is set when the database has been deleted. No further version is published.
	dropped bool
}

func newDatabase(p place, memory *tenantMemory, info Database, v *version) *database {
	d := &database{Database: info, place: p, memory: memory}
	d.published.Store(v)
	return d
}

// current returns the newest version, including uncommitted changes of the current batch.
func (d *database) current() *version {
	if d.pending != nil {
		return d.pending
	}
	return d.published.Load()
}

// databaseBatch creates and drops databases, and holds back their new versions until the commit.
type databaseBatch struct {
	*batchContext
	tenants   *tenantBatch
	residency *GraphCache
	unbuilt   *indexQueue
	expiries  *Expiries
	streams   *streamBatch

	touched []*database // the databases with a pending version
}

func (b *databaseBatch) create(c *command.CreateDatabase) Result {
	t, ok := b.tenants.find(c.Tenant)
	switch {
	case !ok:
		return Result{Err: ErrTenantUnknown}
	case t.account.Status == tenancy.StatusSuspended:
		return Result{Err: ErrTenantSuspended}
	case t.byName(tenancy.CanonicalDatabase(c.Name)) != nil:
		return Result{Err: ErrDatabaseExists}
	}
	if err := tenancy.CheckDatabaseName(c.Name); err != nil {
		return Result{Err: &command.InvalidError{Err: err}}
	}
	next := t.usage.working
	next.Databases++
	if refused := tenancy.CheckGrowth(t.account.Limits, t.usage.working, next); refused != nil {
		return Result{Err: refused}
	}
	return Result{Value: b.addLive(t, c.Name)}
}

// addLive creates an empty live database.
func (b *databaseBatch) addLive(t *tenant, name string) *Database {
	t = b.add(t, name, b.state.clock.logTimeMs)
	b.tenants.setUsage(t, t.usage.working.Plus(tenancy.Usage{Databases: 1}))
	info := t.databases[len(t.databases)-1].Database
	return &info
}

// add creates an empty database with the tenant's next number, and returns the changed tenant. The database is in
// memory from the start.
func (b *databaseBatch) add(t *tenant, name string, createdAtMs int64) *tenant {
	info := Database{Number: tenancy.DatabaseID(t.nextDatabase), Name: name, CreatedAtMs: createdAtMs}
	empty := graph.Empty()
	v := &version{meta: empty.Meta(), graph: empty, index: b.entry, memoryBytes: empty.MemoryBytes()}
	d := newDatabase(place{t.account.ID, info.Number}, t.memory, info, v)
	b.residency.account(d, v.memoryBytes)
	t = t.with(func(t *tenant) {
		t.databases = append(t.databases, d)
		t.nextDatabase++
	})
	b.state.tenants.Set(t.account.ID.Number(), t)
	sys := b.records.System()
	sys.Set(store.Databases, databaseSuffix(d.place), encodeDatabase(info))
	sys.Set(store.Databases, tenantSuffix(t.account.ID), binary.BigEndian.AppendUint32(nil, t.nextDatabase))
	b.registryChanged = true
	return t
}

// delete deletes a database from the store. The caller removes it from its tenant.
func (b *databaseBatch) delete(d *database) {
	b.markDropped(d)
	b.records.Space(d.place.tenant, d.place.database).DropAll()
	b.records.System().Delete(store.Databases, databaseSuffix(d.place))
}

// markDropped marks a database as dropped, removes its layer record and releases its accounted memory.
func (b *databaseBatch) markDropped(d *database) {
	d.dropped = true
	b.unbuilt.changed.Store(true)
	b.residency.cache.drop(d.place)
	b.expiries.note(d.place, graph.Expiry{})
	b.streams.forget(d)
	if d.layers != nil { // the layers' data is deleted with the database's records
		d.layers = nil
		b.records.System().Delete(store.Layers, databaseSuffix(d.place))
	}
	b.residency.account(d, 0)
}

func (b *databaseBatch) drop(c *command.DropDatabase) Result {
	t, ok := b.tenants.find(c.Tenant)
	if !ok {
		return Result{Err: ErrTenantUnknown}
	}
	if c.Database == tenancy.DefaultDatabaseID {
		return Result{Err: ErrDatabaseDefault}
	}
	at := slices.IndexFunc(t.databases, func(d *database) bool { return d.Number == c.Database })
	if at < 0 {
		return Result{Err: ErrDatabaseUnknown}
	}
	d := t.databases[at]
	switch {
	case d.Name == tenancy.DefaultDatabase: // the default database has another number after a restore in place
		return Result{Err: ErrDatabaseDefault}
	case !t.isLive(d): // a swap came first, so the leader has to look up the name again
		return Result{Err: ErrConflict}
	}
	b.delete(d)
	before := usageOf(d.current().meta)
	before.Databases = 1
	b.tenants.setUsage(t, replaced(t.usage.working, before, tenancy.Usage{}))
	b.state.tenants.Set(c.Tenant.Number(), t.with(func(t *tenant) { t.databases = slices.Delete(t.databases, at, at+1) }))
	b.registryChanged = true
	info := d.Database
	return Result{Value: &info}
}

// find returns an active tenant and one of its databases, or the error with which to reject the command. The prepared
// databases of a suspended tenant are found too.
func (b *databaseBatch) find(id tenancy.ID, number tenancy.DatabaseID) (*tenant, *database, error) {
	t, ok := b.state.tenants.Get(id.Number())
	switch {
	case ok && t.importing() && !t.sealed():
	case !ok || t.account.Status == tenancy.StatusDeleted:
		return nil, nil, ErrTenantUnknown
	case !t.phase().Serves() && t.phase() != tenancy.PhaseArriving: // an arriving tenant has only prepared databases
		return nil, nil, ErrTenantMoving
	case t.account.Status == tenancy.StatusSuspended && !t.isPrepared(number):
		return nil, nil, ErrTenantSuspended
	}
	d := t.byNumber(number)
	if d == nil {
		return nil, nil, ErrDatabaseUnknown
	}
	return t, d, nil
}

// space returns the key space through which the batch reads and writes a database's newest version.
func (b *databaseBatch) space(d *database) store.BatchSpace {
	return b.records.Space(d.place.tenant, d.place.database).Seen(d.view())
}

// setPending sets a database's pending version, which is published when the batch commits.
func (b *databaseBatch) setPending(d *database, next *version) {
	before := d.current().meta.Capture
	if d.pending == nil {
		b.touched = append(b.touched, d)
	}
	d.pending = next
	if next.meta.Capture != before {
		b.streams.follow(d, before, next.meta.Capture)
	}
}

// publish makes the pending versions visible to readers.
func (b *databaseBatch) publish() {
	for _, d := range b.touched {
		if d.pending != nil {
			if now := d.pending.meta.Expiry; now != d.published.Load().meta.Expiry && !d.dropped {
				b.expiries.note(d.place, now)
			}
			b.residency.setVersion(d, d.pending)
			b.unbuilt.queueIndexBuild(d, d.pending.graph)
			d.pending = nil
		}
	}
}
