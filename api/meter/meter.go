package meter

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// View is the ledger's state as the machine publishes it.
type View interface {
	ledger.View
	// Books visits every book in order of tenants, until visit returns false.
	Books(visit func(*ledger.Book) bool)
}

// Config holds what a meter depends on. All fields are required but Changes, Borrow, Standby and Logger.
type Config struct {
	// Dir is the directory of this node's spending files. It contains nothing else.
	Dir string
	// Node and Cluster are their ids.
	Node, Cluster string
	// View returns the latest published state; News signals that it may have changed.
	View func() View
	News <-chan struct{}
	// Changes is View with the tenants whose account or book has changed since its last call; all means any of them. Without
	// it, each round looks at every tenant.
	Changes func() (view View, tenants []tenancy.ID, all bool)
	// Standby needs Changes.
	Standby Standby
	// Report sends a report to the leader. It is called from one goroutine at a time.
	Report func(ctx context.Context, encoded []byte) error
	// Borrow asks the leader for requests of tenants' rates ([Leader.Lend]); nil if nobody lends.
	Borrow func(ctx context.Context, incarnation uint64, asks []ledger.Ask) ([]ledger.Loan, error)
	// HasLeader reports whether there is a leader, Draining whether this node should return what it holds.
	HasLeader, Draining func() bool
	// NowMs is the wall clock in Unix milliseconds. It serves only to number this process.
	NowMs  func() int64
	Logger *slog.Logger
}

// reportTimeout bounds the call that sends a report.
const reportTimeout = 2 * time.Second

// Meter counts what tenants spend on this node, and enforces what the ledger grants it. It is safe for concurrent use.
type Meter struct {
	config Config
	header header
	began  time.Time

	// tenants maps a tenancy.ID to its *Tenant. It is changed under mu.
	tenants sync.Map
	// epoch counts the changes that concern all tenants; followedSeq is the tick that the last round followed.
	epoch, followedSeq atomic.Uint64
	local              local
	due                due
	// endsNs is when this node's lease ends, by the meter's clock.
	endsNs atomic.Int64
	// restsNs is until when the floors are suspended, by the meter's clock; 0 if they never were.
	restsNs  atomic.Int64
	borrower borrower
	asked    chan struct{}
	stop     context.CancelFunc
	owned    sync.WaitGroup
	counts   counts

	restMu sync.Mutex
	rest   ledger.Rest // guarded by restMu

	mu    sync.Mutex // guards all below, and the control part of every tenant
	count int        // of tenants
	shape shape
	rates interned[rate]
	terms interned[Terms]
	// sweep holds the tenants that have not followed the shape yet.
	sweep []tenancy.ID
	// watched are followed every second, because they hold something that time takes away. reported are checked a second
	// after their report, which may have been lost.
	watched  map[*Tenant]struct{}
	reported []*Tenant
	// homeless are tenants that must be counted here, but for which the file had no slot.
	homeless map[tenancy.ID]struct{}
	file     *file
	pasts    []past
	// unsettled are the tenants of which earlier processes have left something to settle; settled means that nothing is left.
	unsettled  map[tenancy.ID]struct{}
	settled    bool
	clock      ledger.Clock
	seq        uint64 // number of the last report
	sending    bool
	regularDue bool // the regular report is due
	closed     bool
}

// counts are metrics. visits counts the looks of the control path at a tenant.
type counts struct{ visits, reports, failed, rateRefused, periodRefused atomic.Uint64 }

// Open reads what earlier processes of this node spent, creates this process's file and starts the control path.
func Open(c Config) (*Meter, error) {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Standby.Allowed != nil && c.Changes == nil {
		return nil, errors.New("a meter with Standby needs Changes")
	}
	if err := os.MkdirAll(c.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("create the directory of the spending files: %w", err)
	}
	m := &Meter{config: c, began: time.Now(), asked: make(chan struct{}, 1), header: header{node: c.Node, cluster: c.Cluster, boot: bootID()}}
	var err error
	if m.pasts, err = readPast(c.Dir, m.header, (*os.File).Sync, c.Logger); err != nil {
		return nil, err
	}
	m.header.incarnation = m.nextIncarnation()
	name := fileName + strconv.FormatUint(m.header.incarnation, 10)
	if m.file, err = create(filepath.Join(c.Dir, name), m.header); err != nil {
		return nil, err
	}
	m.watched, m.homeless, m.unsettled = map[*Tenant]struct{}{}, map[tenancy.ID]struct{}{}, map[tenancy.ID]struct{}{}
	m.shape = m.shapeOf(c.View())
	m.local.lease.Store(&ledger.LocalLease{})
	m.local.woken = make(chan struct{}, 1)
	m.rest = ledger.NewRest(m.now())
	m.borrower.woken = make(chan struct{}, 1)
	ctx, cancel := context.WithCancel(context.Background())
	m.stop = cancel
	m.owned.Go(func() { m.borrowAll(ctx) })
	m.owned.Go(func() { m.run(ctx) })
	m.owned.Go(func() { m.keepLocal(ctx) })
	return m, nil
}

// nextIncarnation returns a number above that of every earlier process of this node: those whose files are here, the one
// that the ledger knows, and, in case both are lost, by the wall clock.
func (m *Meter) nextIncarnation() uint64 {
	last := uint64(max(m.config.NowMs(), 1))
	for _, p := range m.pasts {
		last = max(last, p.incarnation+1)
	}
	if node, found := m.config.View().Cluster().NodeByID(m.config.Node); found {
		last = max(last, node.Incarnation+1)
	}
	return last
}

// now is the meter's monotonic clock in nanoseconds, starting at 1.
func (m *Meter) now() int64 { return int64(time.Since(m.began)) + 1 }

// Close stops the meter and syncs the file. Later requests are not counted.
func (m *Meter) Close() error {
	m.stop()
	m.owned.Wait()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return nil
	}
	m.closed = true
	for _, id := range m.ids() {
		t := m.find(id)
		t.month.Swap(deadMonth(t.control.slot.Period)).awaitUsers()
	}
	return m.file.close()
}

// deadMonth returns a month whose counts nobody reads, for a deleted tenant or a closed meter.
func deadMonth(period ledger.Period) *month { return newMonth(period, &slot{}) }

// find returns a tenant's meter, nil if it is not counted here.
func (m *Meter) find(id tenancy.ID) *Tenant {
	found, _ := m.tenants.Load(id)
	t, _ := found.(*Tenant)
	return t
}

// Tenant returns a tenant's meter, creating it if necessary. Errors are ErrFull if this node's file has no slot left,
// ErrClosed after Close, and ledger.ErrTenant if the tenant does not exist.
func (m *Meter) Tenant(id tenancy.ID) (*Tenant, error) {
	if t := m.find(id); t != nil {
		return t, nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.begin(id, m.config.View(), m.now())
}

// begin is Tenant for a caller that holds mu.
func (m *Meter) begin(id tenancy.ID, view View, now int64) (*Tenant, error) {
	if t := m.find(id); t != nil {
		return t, nil
	}
	if m.closed {
		return nil, ErrClosed
	}
	if account, ok := view.Account(id); !ok || account.Status == tenancy.StatusDeleted {
		return nil, ledger.ErrTenant
	}
	return m.add(id, view, now)
}

// add begins to count a tenant that the ledger knows. A deleted one is added only to be settled. The caller holds mu.
func (m *Meter) add(id tenancy.ID, view View, now int64) (*Tenant, error) {
	h, _ := ledger.HoldingOf(view, m.header.node, m.header.incarnation, id)
	account, _ := view.Account(id)
	t := &Tenant{id: id, meter: m, billed: account.UserID != ""}
	t.control.slot = ledger.NewSlot(id, h.Period, m.header.incarnation)
	t.pace.Store(&pace{rate: m.rates.of(rate{})})
	t.lastNs.Store(now)
	if account.Status == tenancy.StatusDeleted {
		t.control.over = true
		t.month.Store(deadMonth(h.Period))
	} else if opened, err := m.month(id, h.Period); err == nil {
		t.month.Store(opened)
	} else {
		return nil, err
	}
	m.follow(t, view, now)
	m.tenants.Store(id, t)
	m.count++
	return t, nil
}

// month takes a slot of the file.
func (m *Meter) month(id tenancy.ID, period ledger.Period) (*month, error) {
	s, err := m.file.take()
	if err != nil {
		return nil, err
	}
	s.name(id, period, m.header.incarnation)
	return newMonth(period, s), nil
}

// send sends the reports of a round to the leader, in order.
func (m *Meter) send(ctx context.Context, reports [][]byte) {
	for _, encoded := range reports {
		m.counts.reports.Add(1)
		ctx, cancel := context.WithTimeout(ctx, reportTimeout)
		err := m.config.Report(ctx, encoded)
		cancel()
		if err != nil {
			m.counts.failed.Add(1)
			if !errors.Is(err, context.Canceled) {
				m.config.Logger.Debug("sending a spending report failed", "error", err)
			}
		}
	}
	m.mu.Lock()
	m.sending = false
	m.mu.Unlock()
	m.wake()
}
