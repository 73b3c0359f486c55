package fsm

import (
	"sync/atomic"

	"github.com/hivellm/nexus/graph"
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
	// columnBytes is the share of the accounted memory that column caches take. It is written under the apply lock and
	// read without a lock.
	columnBytes atomic.Uint64

	// unverified is set while the version in memory descends from an image, and the scrub has not checked the records since.
	unverified atomic.Bool

	// The remaining fields are guarded by the apply lock.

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
	// layers lists the store layers that multi-part writes have added on top of the base records, or is nil.
	layers *layers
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
