package fsm

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// clusterRecord is what is known of the whole cluster. It changes by few commands.
type clusterRecord struct {
	id               string
	epoch            uint32
	featureLevel     uint32
	maxDatabaseBytes uint64
	// origin is the id of the current series of usage reports after a restore or a recovery; otherwise "". It has a record
	// of its own.
	origin string
}

// billedAs is the id under which the hub knows the usage. Reports are cumulative, so only beginSeries may change it.
func (c clusterRecord) billedAs() string { return cmp.Or(c.origin, c.id) }

// clockRecord is what nearly every command moves.
type clockRecord struct {
	// logTimeMs is log time, Unix milliseconds.
	logTimeMs int64
	// term and termIndex are those of the last TermStart applied in its own term.
	term, termIndex uint64
	// nextTenant is above every tenant's number.
	nextTenant uint64
}

// state is the machine's system space in memory, as the running batch has made it. Guarded by the machine's apply lock.
type state struct {
	cluster clusterRecord
	clock   clockRecord
	tenants ordered.Map[uint64, *tenant]
	names   ordered.Map[string, uint64] // of tenants that hold something
	users   ordered.Map[string, uint64] // the hub's user ids of tenants that are not deleted
	keys    ordered.Map[string, *tenancy.KeyRecord]
	// living counts the tenants that are not deleted.
	living int
	// userTenants has the numbers of all tenants that each hub user has or had, tenantKeys the ids of each tenant's keys.
	userTenants ordered.Set[indexEntry[string, uint64]]
	tenantKeys  ordered.Set[indexEntry[uint64, string]]

	members ordered.Map[string, memberMark]
	ledger  ledgerState
	hub     hubState
	audit   auditState
	// unreadable is what was passed over.
	unreadable unreadableState
	// layered are the databases that have layers, and some that had.
	layered []*database
	// lost says that a database is lost on this node.
	lost bool
	// nextExpiryMs is the earliest expiry of a kept id, math.MaxInt64 for none.
	nextExpiryMs int64
}

// Suffixes of the records of the whole cluster.
var (
	clusterSuffix = []byte("cluster")
	originSuffix  = []byte("origin")
	clockSuffix   = []byte("clock")
)

// loadState reads the system space and the figures of every database.
func loadState(s *store.Store) (*state, error) {
	st, err := beginState(s)
	if err != nil {
		return nil, err
	}
	return st, st.load(s)
}

// beginState reads what Raft must know before it applies anything: the cluster, its clock and its members.
func beginState(s *store.Store) (*state, error) {
	st := &state{
		tenants:      ordered.NewMap[uint64, *tenant](),
		names:        ordered.NewMap[string, uint64](),
		users:        ordered.NewMap[string, uint64](),
		hub:          newHubState(),
		keys:         ordered.NewMap[string, *tenancy.KeyRecord](),
		userTenants:  newMultimap[string, uint64](),
		tenantKeys:   newMultimap[uint64, string](),
		members:      ordered.NewMap[string, memberMark](),
		ledger:       ledgerState{books: ordered.NewMap[uint64, *ledger.Book]()},
		nextExpiryMs: math.MaxInt64,
		clock:        clockRecord{nextTenant: 1},
	}
	if err := loadSystem(s.System(), st.loadCluster, st.loadMembers); err != nil {
		return nil, err
	}
	return st, checkLevel(st.cluster.featureLevel)
}

// load reads the rest, most of which there is of each tenant.
func (st *state) load(s *store.Store) error {
	applied, _ := s.Applied()
	var parts errgroup.Group // what has no need of each other is read at once
	parts.Go(func() error {
		return loadSystem(s.System(), st.loadKeys, st.loadLedger, st.loadAudit, st.loadUnreadable, st.loadExpiry)
	})
	parts.Go(func() error {
		if err := st.loadTenants(s, applied); err != nil {
			return fmt.Errorf("load the tenants: %w", err)
		}
		return errors.Join(loadSystem(s.System(), st.loadHub, st.loadLost), st.loadLayers(s))
	})
	if err := parts.Wait(); err != nil {
		return err
	}
	st.loadOutbox()
	return nil
}

// registry returns a copy for readers.
func (st *state) registry() *Registry {
	return &Registry{
		ready: st.cluster.id != "", living: st.living, tenants: st.tenants.Copy(), keys: st.keys.Copy(), tenantKeys: st.tenantKeys.Copy(),
	}
}

func loadSystem(sys store.System, loads ...func(store.System) error) error {
	for _, load := range loads {
		if err := load(sys); err != nil {
			return fmt.Errorf("load the system space: %w", err)
		}
	}
	return nil
}

func (st *state) loadCluster(sys store.System) error {
	raw, found, err := sys.Read(store.Cluster, clusterSuffix)
	if err != nil {
		return err
	}
	if found {
		if st.cluster, err = decodeCluster(raw); err != nil {
			return err
		}
	}
	if raw, _, err = sys.Read(store.Cluster, originSuffix); err != nil {
		return err
	}
	st.cluster.origin = string(raw)
	raw, found, err = sys.Read(store.Cluster, clockSuffix)
	if err != nil || !found {
		return err
	}
	st.clock, err = decodeClock(raw)
	return err
}

func (st *state) loadKeys(sys store.System) error {
	return sys.Scan(store.Keys, nil, func(_, value []byte) error {
		record, err := tenancy.DecodeKeyRecord(value)
		if err != nil {
			return err
		}
		st.putKey(record)
		return nil
	})
}

func (c *clusterRecord) fields(f *fields.Codec) {
	fields.Text(f, &c.id, command.MaxClusterID)
	f.Uint32(&c.epoch)
	f.Uint32(&c.featureLevel)
	f.Uint(&c.maxDatabaseBytes)
}

func encodeCluster(c clusterRecord) []byte { return encodeRecord(4, c.fields) }

func decodeCluster(raw []byte) (c clusterRecord, err error) {
	err = decodeRecord(raw, 4, c.fields)
	return c, err
}

func (c *clockRecord) fields(f *fields.Codec) {
	f.Int(&c.logTimeMs)
	f.Uint(&c.term)
	f.Uint(&c.termIndex)
	f.Uint(&c.nextTenant)
}

func encodeClock(c clockRecord) []byte { return encodeRecord(4, c.fields) }

func decodeClock(raw []byte) (c clockRecord, err error) {
	err = decodeRecord(raw, 4, c.fields)
	return c, err
}

func (d *Database) fields(f *fields.Codec) {
	fields.Text(f, &d.Name, tenancy.MaxDatabaseName)
	f.Int(&d.CreatedAtMs)
}

func encodeDatabase(d Database) []byte { return encodeRecord(2, d.fields) }

func decodeDatabase(number tenancy.DatabaseID, raw []byte) (Database, error) {
	d := Database{Number: number}
	return d, decodeRecord(raw, 2, d.fields)
}

// databaseSuffix is the suffix of a database's key in the system space.
func databaseSuffix(p place) []byte {
	suffix := binary.BigEndian.AppendUint64(nil, p.tenant.Number())
	return binary.BigEndian.AppendUint32(suffix, uint32(p.database))
}

func tenantSuffix(id tenancy.ID) []byte { return binary.BigEndian.AppendUint64(nil, id.Number()) }
