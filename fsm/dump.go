package fsm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/fsm/snapshot"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// VisitRecord is called with the key and the value of a record of the store, which are only valid during the call.
type VisitRecord = store.Visit

// ErrBusy reports that the maximum number of concurrent copies of the store has been reached.
var ErrBusy = snapshot.ErrBusy

// Dump is a consistent copy of the store at one log index. It holds no lock, so the machine keeps applying entries.
type Dump struct {
	// Index is the last log index that the dump includes.
	Index uint64
	// Entities is the approximate number of nodes and relationships in the dump.
	Entities uint64

	checkpoint *snapshot.Checkpoint
	options    StoreOptions
	only       tenancy.ID
}

// Dump returns a copy of the applied state: of all tenants if only is zero, otherwise of that tenant without its
// database sets. It returns ErrDamaged if one of the databases is known to be damaged on this node. The caller must close
// the dump.
func (m *StateMachine) Dump(only tenancy.ID) (*Dump, error) {
	checkpoint, err := m.snapshots.Checkpoint((&machineSnapshot{m, m.Applied()}).checkpoint)
	if err != nil {
		return nil, err
	}
	dump := &Dump{Index: checkpoint.Header.Applied, checkpoint: checkpoint, options: m.config.Store, only: only}
	m.Registry().tenants.Scan(func(_ uint64, t *tenant) bool {
		if !only.IsZero() && t.account.ID != only {
			return true
		}
		for _, d := range t.databases {
			if !only.IsZero() && !t.isLive(d) {
				continue
			}
			meta := d.published.Load().meta
			dump.Entities += meta.Nodes + meta.Relationships
			err = errors.Join(err, d.readError())
		}
		return err == nil
	})
	if err != nil {
		return nil, errors.Join(err, dump.Close())
	}
	return dump, nil
}

// Close frees the disk space that only the dump still holds.
func (d *Dump) Close() error { return d.checkpoint.Remove() }

// Records calls visit for each record in key order. [Rebuild] creates a machine from these records.
func (d *Dump) Records(visit VisitRecord) error {
	if d.only.IsZero() {
		return store.Dump(d.checkpoint.Dir, d.options, d.only, visit)
	}
	var live liveFilter
	return store.Dump(d.checkpoint.Dir, d.options, d.only, func(key, value []byte) error {
		if own, err := belongsTo(d.only, key, value); !own {
			return err
		}
		if keep, err := live.keeps(key, value); !keep {
			return err
		}
		return visit(key, value)
	})
}

// liveFilter removes a tenant's database sets from its records, which it must see in key order.
type liveFilter struct{ tenant tenant }

func (f *liveFilter) keeps(key, value []byte) (bool, error) {
	const tenantBytes = 8
	k, err := store.DecodeKey(key)
	switch {
	case err != nil:
		return false, err
	case !k.System: // no import takes events, and they hold deleted values
		return f.tenant.setOf(k.Database) == nil && k.Kind != store.Event, nil
	case k.SystemKind != store.Databases && k.SystemKind != store.Layers:
	case len(k.Suffix) == tenantBytes+1:
		f.tenant.restores, err = decodeRestores(value)
		return false, err
	case len(k.Suffix) == tenantBytes+4:
		return f.tenant.setOf(tenancy.DatabaseID(binary.BigEndian.Uint32(k.Suffix[tenantBytes:]))) == nil, nil
	}
	return true, nil
}

// belongsTo reports whether a record belongs in the dump of a single tenant. System records are excluded unless they
// are listed here.
func belongsTo(id tenancy.ID, key, value []byte) (bool, error) {
	k, err := store.DecodeKey(key)
	if err != nil || !k.System {
		return k.Tenant == id, err
	}
	switch k.SystemKind {
	case store.Cluster:
		return bytes.Equal(k.Suffix, clusterSuffix) || bytes.Equal(k.Suffix, clockSuffix), nil
	case store.Tenants, store.Databases, store.Layers:
		return bytes.HasPrefix(k.Suffix, tenantSuffix(id)), nil
	case store.Keys:
		record, err := tenancy.DecodeKeyRecord(value)
		return err == nil && record.Tenant == id, err
	}
	return k.Positional(), nil
}

// Rebuild creates a machine in an empty directory from the records of a dump, which may arrive in any order. As in
// Open, a failure to write the store's files calls Store.Failed if that is set, and is fatal otherwise.
func Rebuild(config Config, records func(put VisitRecord) error) (*Offline, error) {
	options := config.Store
	options.Brief = true
	if options.Failed == nil { // the store would retry forever
		options.Failed = func(err error) {
			if config.Fatal != nil {
				config.Fatal(0, err)
			}
			panic(&fatalError{0, err})
		}
	}
	fresh, err := store.NewLive(config.Dir, options).Open(options)
	if err != nil {
		return nil, fmt.Errorf("create a store: %w", err)
	}
	if err := errors.Join(fresh.Fill(records), fresh.Close()); err != nil {
		return nil, err
	}
	return OpenOffline(config)
}
