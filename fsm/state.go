package fsm

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// clusterRecord holds the cluster's identity and cluster-wide settings, which rarely change.
type clusterRecord struct {
	id               string
	epoch            uint32
	featureLevel     uint32
	maxDatabaseBytes uint64
	// origin is the id of the current series of usage reports after a restore or a recovery; otherwise "". It has a record
	// of its own.
	origin string
	// The next fields have records of their own too.
	expiryPause    ClusterPause
	history        History
	expectsBackups bool
}

// billedAs returns the cluster id under which usage is reported to HiveHub. Reports are cumulative, so only beginSeries
// may change it.
func (c clusterRecord) billedAs() string { return cmp.Or(c.origin, c.id) }

// clockRecord holds log time and the other counters that are stored with every batch.
type clockRecord struct {
	// logTimeMs is log time, Unix milliseconds. Once time has begun, which has a record of its own, it is time.NowMs.
	logTimeMs int64
	time      clusterTime
	// term and termIndex are the term and log index of the last successfully applied TermStart command.
	term, termIndex uint64
	// nextTenant is the number of the next tenant. It is greater than all existing tenant numbers.
	nextTenant uint64
}

// revisionMs dates the changes of tenants' records.
func (c *clockRecord) revisionMs() int64 { return max(c.time.RevisionMs, c.logTimeMs) }

// state is the in-memory copy of the store's system space, including the changes of the current batch. It is guarded by
// the apply lock.
type state struct {
	cluster clusterRecord
	clock   clockRecord
	tenants ordered.Map[uint64, *tenant]
	names   ordered.Map[string, uint64] // tenant numbers by name, for tenants whose data has not been dropped
	users   ordered.Map[string, uint64] // tenant numbers by HiveHub user id, for tenants that are not deleted
	keys    ordered.Map[string, *tenancy.KeyRecord]
	hubKeys ordered.Map[string, *tenancy.KeyRecord] // the keys that HiveHub generated, by its id
	// living counts the tenants that are listed.
	living int
	// userTenants has the numbers of all tenants that each hub user has or had, tenantKeys the ids of each tenant's keys.
	userTenants ordered.Set[indexEntry[string, uint64]]
	tenantKeys  ordered.Set[indexEntry[uint64, string]]
	derived     derivedIndex
	plans       tenancy.PlanTable

	members ordered.Map[string, memberMark]
	ledger  ledgerState
	hub     hubState
	audit   auditState
	cells   Cells
	// taps has the tenants whose changes a move collects on this node.
	taps map[tenancy.ID]*Tap
	// unreadable records the log commands that were skipped.
	unreadable unreadableState
	// layered lists the databases that have store layers. It may include some whose layers are already merged.
	layered []*database
	// lost is set if corruption has prevented a write to any database on this node.
	lost bool
	// expiry tracks when the next idempotency record expires.
	expiry idempotencyExpiry
	// operatorRecords counts the idempotency records of operators' requests, which are stored under the tenant number 0.
	operatorRecords idempotencyTotals
	// setExpiry orders the tenants that have database sets by the log times at which those expire.
	setExpiry ordered.Set[indexEntry[int64, uint64]]
	// streamTrims has the streams with events.
	streamTrims ordered.Set[streamTrim]
}

// Suffixes of the records of the whole cluster.
var (
	clusterSuffix = []byte("cluster")
	originSuffix  = []byte("origin")
	clockSuffix   = []byte("clock")
	timeSuffix    = []byte("time")
)

// loadState reads the system space and the metadata of every database.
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
		tenants:     ordered.NewMap[uint64, *tenant](),
		names:       ordered.NewMap[string, uint64](),
		users:       ordered.NewMap[string, uint64](),
		hub:         newHubState(),
		cells:       newCells(),
		keys:        ordered.NewMap[string, *tenancy.KeyRecord](),
		hubKeys:     ordered.NewMap[string, *tenancy.KeyRecord](),
		userTenants: newMultimap[string, uint64](),
		tenantKeys:  newMultimap[uint64, string](),
		derived:     newDerivedIndex(),
		members:     ordered.NewMap[string, memberMark](),
		ledger:      ledgerState{books: ordered.NewMap[uint64, *ledger.Book]()},
		expiry:      newIdempotencyExpiry(),
		setExpiry:   newMultimap[int64, uint64](),
		streamTrims: newStreamTrims(),
		clock:       clockRecord{nextTenant: 1},
	}
	if err := loadSystem(s.System(), st.loadCluster, st.loadHistory, st.loadBackups, st.loadExpiryPause, st.loadMembers); err != nil {
		return nil, err
	}
	return st, checkLevel(st.cluster.featureLevel)
}

// load reads the state that beginState leaves out, most of which is per tenant.
func (st *state) load(s *store.Store) error {
	applied, _ := s.Applied()
	var parts errgroup.Group // independent parts are read concurrently
	parts.Go(func() error {
		return loadSystem(s.System(), st.loadKeys, st.loadPlans, st.loadLedger, st.loadAudit, st.loadUnreadable, st.expiry.Load, st.loadOperatorRecords)
	})
	parts.Go(func() error {
		if err := st.loadTenants(s, applied); err != nil {
			return fmt.Errorf("load the tenants: %w", err)
		}
		return errors.Join(loadSystem(s.System(), st.loadCells, st.loadHub, st.loadLost, st.loadStreams), st.loadLayers(s))
	})
	if err := parts.Wait(); err != nil {
		return err
	}
	st.indexUsers()
	st.loadOutbox()
	return nil
}

// registry returns a copy-on-write snapshot of the tenants and keys that readers can use without a lock.
func (st *state) registry() *Registry {
	return &Registry{
		ready: st.cluster.id != "", level: st.cluster.featureLevel, living: st.living, tenants: st.tenants.Copy(), keys: st.keys.Copy(), tenantKeys: st.tenantKeys.Copy(),
		names: st.names.Copy(), users: st.users.Copy(), cells: st.cells.snapshot(), plans: st.sharedPlans(), hubKeys: st.hubKeys.Copy(),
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
	if err := loadSystemRecords(sys, clusterSuffix, 4, st.cluster.fields); err != nil {
		return err
	}
	raw, _, err := sys.Read(store.Cluster, originSuffix)
	if err != nil {
		return err
	}
	st.cluster.origin = string(raw)
	raw, found, err := sys.Read(store.Cluster, clockSuffix)
	if err != nil || !found {
		return err
	}
	if st.clock, err = decodeClock(raw); err != nil {
		return err
	}
	if raw, found, err = sys.Read(store.Cluster, timeSuffix); err != nil || !found {
		return err
	}
	st.clock.time, err = decodeClusterTime(raw)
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

func encodeCluster(c clusterRecord) []byte { return encodeSystemRecord(4, c.fields) }

func (c *clockRecord) fields(f *fields.Codec) {
	f.Int(&c.logTimeMs)
	f.Uint(&c.term)
	f.Uint(&c.termIndex)
	f.Uint(&c.nextTenant)
}

func encodeClock(c clockRecord) []byte { return encodeSystemRecord(4, c.fields) }

func decodeClock(raw []byte) (c clockRecord, err error) {
	err = decodeSystemRecord(raw, 4, c.fields)
	return c, err
}

func (d *Database) fields(f *fields.Codec) {
	fields.Text(f, &d.Name, tenancy.MaxDatabaseName)
	f.Int(&d.CreatedAtMs)
}

func encodeDatabase(d Database) []byte { return encodeSystemRecord(2, d.fields) }

func decodeDatabase(number tenancy.DatabaseID, raw []byte) (Database, error) {
	d := Database{Number: number}
	return d, decodeSystemRecord(raw, 2, d.fields)
}

// databaseSuffix is the suffix of a database's key in the system space.
func databaseSuffix(p place) []byte {
	suffix := binary.BigEndian.AppendUint64(nil, p.tenant.Number())
	return binary.BigEndian.AppendUint32(suffix, uint32(p.database))
}
