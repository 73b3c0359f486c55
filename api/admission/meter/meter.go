package meter

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// View gives read access to the ledger state that the state machine has published.
type View interface {
	ledger.View
	// Books calls visit for each tenant's ledger record, in tenant order, until visit returns false.
	Books(visit func(*ledger.Book) bool)
}

// Config holds the dependencies of a Meter. All fields are required except Changes, Borrow, Standby and Logger.
type Config struct {
	// Dir is the directory of this node's spending files. It must contain nothing else.
	Dir   string
	Files files.System
	// Node and Cluster are the ids of this node and of its cluster.
	Node, Cluster string
	// View returns the latest ledger state. News signals that the state may have changed.
	View func() View
	News <-chan struct{}
	// Changes returns the latest ledger state and the tenants whose account or book has changed since the previous
	// call; all means that any tenant may have changed. If Changes is nil, the control path checks every tenant on each
	// run.
	Changes func() (view View, tenants []tenancy.ID, all bool)
	// Standby enables local tokens and standby units. It requires Changes to be set.
	Standby StandbyConfig
	// Report sends a usage report to the leader. It is never called concurrently.
	Report func(ctx context.Context, encoded []byte) error
	// Borrow asks the leader for rate tokens ([Leader.Lend]). If it is nil, the node never borrows.
	Borrow func(ctx context.Context, incarnation uint64, asks []ledger.TokenRequest) ([]ledger.Loan, error)
	// HasLeader reports whether the cluster has a leader. Draining reports whether this node is being drained, and so
	// must return its quota and rate shares.
	HasLeader, Draining func() bool
	// NowMs returns the wall clock in Unix milliseconds. It is used only to choose this process's incarnation number.
	NowMs  func() int64
	Logger *slog.Logger
}

// reportTimeout is the timeout for sending one usage report to the leader.
const reportTimeout = 2 * time.Second

// Meter counts tenants' usage on this node and enforces the node's part of their rate limits and monthly quotas. It is
// safe for concurrent use.
type Meter struct {
	config Config
	header header
	began  time.Time

	// tenants maps each tenancy.ID to its *Tenant. Reads need no lock; writes hold mu.
	tenants sync.Map
	// epoch increases with each change that affects all tenants. followedSeq is the latest tick that the control path
	// has processed.
	epoch, followedSeq atomic.Uint64
	local              local
	queue              reportQueue
	// endsNs is when this node's lease expires, on the meter's clock.
	endsNs atomic.Int64
	// consentEndsNs is when this node's consent to lending expires, on the meter's clock, or 0 if it never gave one.
	// Until then the node does not use its minimum shares.
	consentEndsNs atomic.Int64
	// lastTurnNs is when a statement last waited for its turn, or 0.
	lastTurnNs atomic.Int64
	borrower   borrower
	wakeup     chan struct{}
	life       context.Context // ends with stop
	stop       context.CancelFunc
	goroutines sync.WaitGroup
	counts     counts

	consentMu sync.Mutex
	consent   ledger.Consent // guarded by consentMu

	mu     sync.Mutex // guards the fields below and every Tenant.control
	count  int        // number of entries in tenants
	global globalState
	rates  interned[rateLimit]
	terms  interned[Terms]
	// sweep holds the tenants that still have to be synced after a change that affects all tenants.
	sweep []tenancy.ID
	// watched holds the tenants that are synced every second, because they hold quota or rate that must be returned
	// once they are idle. reported holds the tenants to check again a second after their usage report, in case it was
	// lost.
	watched  map[*Tenant]struct{}
	reported []*Tenant
	// awaitingSlot holds the tenants that this node must track but for which the spending file had no free slot.
	awaitingSlot map[tenancy.ID]struct{}
	file         *file
	oldFiles     []oldFile
	// unsettled holds the tenants for which usage of earlier processes remains to be reported. settled means that all
	// such usage is recorded.
	unsettled  map[tenancy.ID]struct{}
	settled    bool
	clock      ledger.Clock
	seq        uint64 // sequence number of the last usage report
	sending    bool
	regularDue bool // the once-a-second report is due but has not been built yet
	closed     bool
}

// counts holds the meter's metrics. visits counts how often the control path has examined a tenant.
type counts struct{ visits, reports, failed, rateRefused, periodRefused atomic.Uint64 }

// open starts a Meter: it reads the spending files of this node's earlier processes, creates the file for this process
// and starts the background goroutines.
func open(c Config) (*Meter, error) {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Standby.allowed() && c.Changes == nil {
		return nil, errors.New("meter: Config.Standby requires Config.Changes")
	}
	if err := c.Files.MkdirAll(c.Dir); err != nil {
		return nil, fmt.Errorf("create the directory of the spending files: %w", err)
	}
	m := &Meter{config: c, began: time.Now(), wakeup: make(chan struct{}, 1), header: header{node: c.Node, cluster: c.Cluster, boot: bootID()}}
	var err error
	if m.oldFiles, err = readOldFiles(c.Files, c.Dir, m.header, c.Logger); err != nil {
		return nil, err
	}
	m.header.incarnation = m.nextIncarnation()
	name := filePrefix + strconv.FormatUint(m.header.incarnation, 10)
	if m.file, err = create(c.Files, filepath.Join(c.Dir, name), m.header); err != nil {
		return nil, err
	}
	m.watched = map[*Tenant]struct{}{}
	m.awaitingSlot = map[tenancy.ID]struct{}{}
	m.unsettled = map[tenancy.ID]struct{}{}
	m.global = m.globalStateOf(c.View())
	m.local.lease.Store(&ledger.LocalLease{})
	m.local.wakeup = make(chan struct{}, 1)
	m.consent = ledger.NewConsent(m.now())
	m.borrower.wakeup = make(chan struct{}, 1)
	ctx, cancel := context.WithCancel(context.Background())
	m.life, m.stop = ctx, cancel
	m.goroutines.Go(func() { m.borrowLoop(ctx) })
	m.goroutines.Go(func() { m.run(ctx) })
	m.goroutines.Go(func() { m.localLeaseLoop(ctx) })
	return m, nil
}

// nextIncarnation returns a process number above that of every earlier process of this node. It considers the existing
// spending files, the number recorded in the ledger and, in case both were lost, the wall clock.
func (m *Meter) nextIncarnation() uint64 {
	last := uint64(max(m.config.NowMs(), 1))
	for _, p := range m.oldFiles {
		last = max(last, p.incarnation+1)
	}
	if node, found := m.config.View().Cluster().NodeByID(m.config.Node); found {
		last = max(last, node.Incarnation+1)
	}
	return last
}

// now returns the time on the meter's monotonic clock, in nanoseconds. The clock starts at 1, so that 0 can mean
// "never".
func (m *Meter) now() int64 { return int64(time.Since(m.began)) + 1 }

// Close stops the meter and syncs its spending file. Requests that arrive later are not counted.
func (m *Meter) Close() error {
	m.stop()
	m.goroutines.Wait()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return nil
	}
	m.closed = true
	for _, id := range m.ids() {
		t := m.find(id)
		t.month.Swap(discardMonth(t.control.tracker.Period)).awaitUsers()
	}
	return m.file.close()
}

// discardMonth returns usage counters that are never stored or reported, for use by a deleted tenant or a closed meter.
func discardMonth(period ledger.Period) *month { return newMonth(period, &slot{}) }

// find returns a tenant's meter, or nil if this node does not track the tenant.
func (m *Meter) find(id tenancy.ID) *Tenant {
	found, _ := m.tenants.Load(id)
	t, _ := found.(*Tenant)
	return t
}

// Tenant returns a tenant's meter, creating it if necessary. It returns ErrFull if the spending file has no free slot,
// ErrClosed after Close, and ledger.ErrTenant if the tenant does not exist.
func (m *Meter) Tenant(id tenancy.ID) (*Tenant, error) {
	if t := m.find(id); t != nil {
		return t, nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.getOrAdd(id, m.config.View(), m.now())
}

// getOrAdd returns a tenant's meter, creating it if necessary. The caller holds mu.
func (m *Meter) getOrAdd(id tenancy.ID, view View, now int64) (*Tenant, error) {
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

// add starts tracking a tenant that exists in the ledger. A deleted tenant is added only so that its remaining usage
// gets reported. The caller holds mu.
func (m *Meter) add(id tenancy.ID, view View, now int64) (*Tenant, error) {
	h, _ := ledger.HoldingOf(view, m.header.node, m.header.incarnation, id)
	account, _ := view.Account(id)
	t := &Tenant{id: id, meter: m, billed: account.UserID != ""}
	t.control.tracker = ledger.NewTracker(id, h.Period, m.header.incarnation)
	t.control.admission = account.Admission
	t.limiter.Store(&limiter{rateLimit: m.rates.of(rateLimit{})})
	t.lastNs.Store(now)
	if account.Status == tenancy.StatusDeleted {
		t.control.deleted = true
		t.month.Store(discardMonth(h.Period))
	} else if opened, err := m.openMonth(id, h.Period); err == nil {
		t.month.Store(opened)
	} else {
		return nil, err
	}
	m.syncTenant(t, view, now)
	m.tenants.Store(id, t)
	m.count++
	return t, nil
}

// openMonth allocates a slot in the spending file for a tenant's usage in a billing period.
func (m *Meter) openMonth(id tenancy.ID, period ledger.Period) (*month, error) {
	s, err := m.file.allocate()
	if err != nil {
		return nil, err
	}
	s.assign(id, period, m.header.incarnation)
	return newMonth(period, s), nil
}

// send sends a batch of usage reports to the leader, in order, and then wakes the control path.
func (m *Meter) send(ctx context.Context, reports [][]byte) {
	for _, encoded := range reports {
		m.counts.reports.Add(1)
		ctx, cancel := context.WithTimeout(ctx, reportTimeout)
		err := m.config.Report(ctx, encoded)
		cancel()
		if err != nil {
			m.counts.failed.Add(1)
			if !errors.Is(err, context.Canceled) {
				m.config.Logger.Debug("sending a usage report failed", "error", err)
			}
		}
	}
	m.mu.Lock()
	m.sending = false
	m.mu.Unlock()
	m.wake()
}
