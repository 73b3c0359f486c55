package fsm

import (
	"fmt"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// ledgerState holds the records of the usage ledger: one for the cluster and one book per tenant. Package
// tenancy/ledger implements the rules.
type ledgerState struct {
	cluster *ledger.Cluster // nil before the first tick
	books   ordered.Map[uint64, *ledger.Book]
}

// snapshot returns a copy-on-write snapshot that readers can use without a lock.
func (l ledgerState) snapshot() ledgerState { return ledgerState{l.cluster, l.books.Copy()} }

// ledgerClusterSuffix is the key suffix of the ledger's cluster record. The suffix of a tenant's book is the tenant
// number.
var ledgerClusterSuffix = []byte("cluster")

// Ledger is the state of the ledger at one applied index, with the registry at that index. It implements ledger.View. It is
// immutable except for StorageBytes, which is always current. Safe for concurrent use.
//
// A dropped tenant of a hub user can still be found here, with StatusDeleted, as long as its book exists: until all its
// leases are settled and the hub has acknowledged every month.
type Ledger struct {
	cluster   *ledger.Cluster
	books     ordered.Map[uint64, *ledger.Book]
	registry  *Registry
	logTimeMs int64
	level     uint32
}

var _ ledger.View = (*Ledger)(nil)

// Ledger returns the newest published state of the ledger.
func (m *StateMachine) Ledger() *Ledger {
	now := m.published.Load()
	return &Ledger{cluster: now.ledger.cluster, books: now.ledger.books, registry: now.registry, logTimeMs: now.clock.settledMs(), level: now.cluster.featureLevel}
}

// Cluster implements ledger.View.
func (l *Ledger) Cluster() *ledger.Cluster { return l.cluster }

// Book implements ledger.View. It returns nil for a tenant that has not spent anything. If a month's Seq is above its
// Acked, the hub has not acknowledged all of its Totals.
func (l *Ledger) Book(id tenancy.ID) *ledger.Book {
	b, _ := l.books.Get(id.Number())
	return b
}

// Books calls visit for every book, by tenant, until it returns false.
func (l *Ledger) Books(visit func(*ledger.Book) bool) {
	l.books.Scan(func(_ uint64, b *ledger.Book) bool { return visit(b) })
}

// Account implements ledger.View. A deleted user's tenant counts as suspended while its data is retained: the user may return,
// and a node that has closed its lease gets no units for the rest of the month.
func (l *Ledger) Account(id tenancy.ID) (*tenancy.Account, bool) {
	account, found := ledgerAccount(l.registry.tenants, l.books, l.level, id)
	if found && account.Status == tenancy.StatusDeleted {
		if t, _ := l.registry.tenants.Get(id.Number()); !t.dropped() {
			return suspended(*account), true
		}
	}
	return account, found
}

func suspended(account tenancy.Account) *tenancy.Account {
	account.Status = tenancy.StatusSuspended
	return &account
}

// StorageBytes implements ledger.View.
func (l *Ledger) StorageBytes(id tenancy.ID) uint64 { return l.registry.Usage(id).Bytes }

// LogTimeMs implements ledger.View.
func (l *Ledger) LogTimeMs() int64 { return l.logTimeMs }

// ledgerAccount returns a tenant's account, unless the tenant is deleted and its ledger book is gone too.
func ledgerAccount(tenants ordered.Map[uint64, *tenant], books ordered.Map[uint64, *ledger.Book], level uint32, id tenancy.ID) (*tenancy.Account, bool) {
	t, found := tenants.Get(id.Number())
	if !found {
		return nil, false
	}
	if t.phase() == tenancy.PhaseGone && t.account.UserID != "" && level >= command.LevelOneService {
		if _, kept := books.Get(id.Number()); !kept { // the user's next tenant has the book, so nodes must not report that usage again
			return nil, false
		}
	}
	if !t.phase().Serves() { // the tenant gets no units, and what nodes report late is still billed
		return suspended(*t.account), true
	}
	if t.account.Status == tenancy.StatusDeleted {
		if _, kept := books.Get(id.Number()); !kept {
			return nil, false
		}
	}
	return t.account, true
}

// ledgerView implements ledger.View over the uncommitted state of the current batch.
type ledgerView struct{ *state }

func (v ledgerView) Cluster() *ledger.Cluster { return v.ledger.cluster }

func (v ledgerView) Book(id tenancy.ID) *ledger.Book {
	b, _ := v.ledger.books.Get(id.Number())
	return b
}

func (v ledgerView) Account(id tenancy.ID) (*tenancy.Account, bool) {
	return ledgerAccount(v.tenants, v.ledger.books, v.cluster.featureLevel, id)
}

func (v ledgerView) StorageBytes(id tenancy.ID) uint64 {
	t, found := v.tenants.Get(id.Number())
	if !found {
		return 0
	}
	return t.ownUsage(t.usage.working).Bytes
}

func (v ledgerView) LogTimeMs() int64 { return v.clock.settledMs() }

func (v ledgerView) ProvisionalTimeMs() int64 { return v.clock.logTimeMs }

func (v ledgerView) KeepsPreviousMonth() bool { return v.cluster.featureLevel >= command.LevelPlans }

// ledgerBatch applies ticks, and stores the ledger's records.
type ledgerBatch struct {
	*batchContext
	tenants   *tenantBatch
	residency *GraphCache

	changed bool
}

func (b *ledgerBatch) apply(c *command.LedgerTick) Result {
	b.residency.requestPreload(c.Resident)
	return Result{Value: b.tick(c.Tick)}
}

// tick applies one ledger update and returns the items that the ledger rejected. A malformed tick cannot reach it,
// because decoding the command would have failed.
func (b *ledgerBatch) tick(tick *ledger.Tick) []*ledger.RefusedError {
	change, err := ledger.Apply(ledgerView{b.state}, tick)
	b.must(err)
	b.setCluster(change.Cluster)
	for _, book := range change.Books {
		if t, found := b.state.tenants.Get(book.Tenant.Number()); found && b.atLevel(command.LevelRestores) {
			book = book.CapLost(t.account.Limits, t.account.Limits)
		}
		b.setBook(book)
	}
	return change.Refused
}

// changeLimits must be called before an account takes the place of the tenant's current one.
func (b *ledgerBatch) changeLimits(next *tenancy.Account) {
	old, exists := b.state.tenants.Get(next.ID.Number())
	book, used := b.state.ledger.books.Get(next.ID.Number())
	if !exists || !used || !b.atLevel(command.LevelRestores) {
		return
	}
	if capped := book.CapLost(old.account.Limits, next.Limits); capped != book {
		b.putBook(capped)
	}
}

func (b *ledgerBatch) setCluster(c *ledger.Cluster) {
	encoded, err := ledger.EncodeCluster(c)
	b.must(err)
	b.records.System().Set(store.Ledger, ledgerClusterSuffix, encoded)
	b.state.ledger.cluster = c
	b.changed = true
}

// setBook writes a tenant's ledger book to the store and the state. If the tenant was dropped and the book is fully
// settled, it deletes the book instead.
func (b *ledgerBatch) setBook(book *ledger.Book) {
	if t, found := b.state.tenants.Get(book.Tenant.Number()); found && t.dropped() && t.phase().Owns() && fullySettled(book) {
		b.dropBook(book.Tenant)
		return
	}
	b.putBook(book)
}

func (b *ledgerBatch) putBook(book *ledger.Book) {
	encoded, err := ledger.EncodeBook(book)
	b.must(err)
	b.records.System().Set(store.Ledger, tenantSuffix(book.Tenant), encoded)
	b.state.ledger.books.Set(book.Tenant.Number(), book)
	b.changed = true
	b.tenants.markChanged(book.Tenant)
}

func (b *ledgerBatch) dropBook(id tenancy.ID) {
	b.records.System().Delete(store.Ledger, tenantSuffix(id))
	b.state.ledger.books.Delete(id.Number())
	b.changed = true
	b.tenants.markChanged(id)
}

// fullySettled reports whether all leases in a ledger book are settled and HiveHub has acknowledged all of its usage.
func fullySettled(book *ledger.Book) bool {
	for _, m := range book.Months {
		if !m.Settled() || m.Acked != m.Seq {
			return false
		}
	}
	return true
}

// closeBook closes the book of a deleted tenant (R20). If a hub bills the tenant, the book stays until the hub has
// acknowledged it; otherwise it is deleted at once.
func (b *ledgerBatch) closeBook(account *tenancy.Account) {
	switch book, found := b.state.ledger.books.Get(account.ID.Number()); {
	case !found:
	case account.UserID == "":
		b.dropBook(account.ID)
	default:
		b.setBook(book)
	}
}

// removeNode tells the ledger that a member was removed. The open part of its leases counts as spent.
func (b *ledgerBatch) removeNode(nodeID string) {
	if next := b.state.ledger.cluster.Remove(nodeID); next != b.state.ledger.cluster {
		b.setCluster(next)
	}
}

func (st *state) loadLedger(sys store.System) error {
	return sys.Scan(store.Ledger, nil, func(suffix, value []byte) error {
		if string(suffix) == string(ledgerClusterSuffix) {
			cluster, err := ledger.DecodeCluster(value)
			st.ledger.cluster = cluster
			return err
		}
		book, err := ledger.DecodeBook(value)
		if err != nil {
			return fmt.Errorf("decode a tenant's book: %w", err)
		}
		if string(tenantSuffix(book.Tenant)) != string(suffix) {
			return fields.Malformed("the book of tenant %s has the key of another tenant", book.Tenant)
		}
		st.ledger.books.Set(book.Tenant.Number(), book)
		return nil
	})
}

// resample samples the storage of a tenant that has arrived, left, or lost expired data, for the next report to HiveHub.
func (b *ledgerBatch) resample(t *tenant) {
	if book, ok := b.state.ledger.books.Get(t.account.ID.Number()); ok {
		b.setBook(book.Resampled(t.ownUsage(t.usage.working).Bytes, b.state.clock.settledMs()))
	}
}

// dropLeases removes all nodes and their leases from the ledger, and keeps the tenants' recorded usage.
func (b *ledgerBatch) dropLeases() {
	if b.state.ledger.cluster != nil {
		b.setCluster(b.state.ledger.cluster.Forked())
	}
	b.state.ledger.books.Copy().Scan(func(_ uint64, book *ledger.Book) bool {
		if b.atLevel(command.LevelBounds) {
			b.setBook(book.WithoutLeases())
		} else {
			b.setBook(book.Forked())
		}
		return true
	})
}
