package meter

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tidwall/btree/v2"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const testTimeMs = 1_800_000_000_000

// rig is a test cluster of meters that share one state machine, which applies entries immediately. Tests can depose its
// leader and cut off nodes.
type rig struct {
	t       *testing.T
	dir     string
	endTerm context.CancelFunc
	led     sync.WaitGroup

	mu              sync.Mutex
	self            string // id of the current or most recent leader
	current         *Leader
	state           *state
	nodes           []*node
	ticks           int
	leaderless      bool
	rejectsTicks    bool // proposing a tick fails
	lends           bool // the leader lends rate tokens
	consentsDropped bool // requests for consent to lending fail on all nodes

	standby   bool         // local tokens and standby units are enabled
	borrowed  atomic.Int64 // number of token requests sent to the leader
	tickBytes int
	terms     uint64
}

// state is the content of the test cluster's state machine. It is immutable once published.
type state struct {
	cluster  *ledger.Cluster
	books    *btree.Map[uint64, *ledger.Book]
	accounts []*tenancy.Account // tenant n has index n-1
	timeMs   int64
}

func (s *state) Cluster() *ledger.Cluster       { return s.cluster }
func (s *state) StorageBytes(tenancy.ID) uint64 { return 7 }
func (s *state) LogTimeMs() int64               { return s.timeMs }
func (s *state) Books(f func(*ledger.Book) bool) {
	s.books.Values()(f)
}

func (s *state) Book(id tenancy.ID) *ledger.Book {
	b := s.books.Get(id.Number())
	return b
}

func (s *state) Account(id tenancy.ID) (*tenancy.Account, bool) {
	if n := id.Number(); n >= 1 && n <= uint64(len(s.accounts)) {
		return s.accounts[n-1], true
	}
	return nil, false
}

// node is a member of the test cluster: a meter, and the faults injected into it.
type node struct {
	*Meter
	rig           *rig
	id            string
	news          chan struct{}
	cut           bool
	missesConsent bool // the leader's requests for consent do not reach this node
	dead          bool
	draining      bool
	changed       []tenancy.ID // tenants changed since the meter last called changes
}

// newRig starts a test cluster of n meters, with a leader that does not lend tokens.
func newRig(t *testing.T, n int, accounts ...*tenancy.Account) *rig {
	return startRig(t, n, false, false, accounts...)
}

// newLendingRig starts a test cluster whose leader lends tokens, with local tokens and standby units enabled.
func newLendingRig(t *testing.T, n int, accounts ...*tenancy.Account) *rig {
	return startRig(t, n, true, true, accounts...)
}

// newRigWithoutStandby starts a test cluster whose leader lends tokens, without local tokens or standby units.
func newRigWithoutStandby(t *testing.T, n int, accounts ...*tenancy.Account) *rig {
	return startRig(t, n, true, false, accounts...)
}

func startRig(t *testing.T, n int, lends, standby bool, accounts ...*tenancy.Account) *rig {
	r := &rig{t: t, dir: t.TempDir(), state: &state{timeMs: testTimeMs, accounts: accounts, books: &btree.Map[uint64, *ledger.Book]{}}, lends: lends, standby: standby}
	r.lead()
	for i := range n {
		one := &node{rig: r, id: fmt.Sprintf("n%d", i+1), news: make(chan struct{}, 1)}
		r.mu.Lock()
		r.nodes = append(r.nodes, one)
		r.mu.Unlock()
		r.nodes[i].open()
	}
	return r
}

func account(number uint64, change func(*tenancy.Limits)) *tenancy.Account {
	_, limits, err := tenancy.ResolveLimits(tenancy.PlanUnlimited, tenancy.Limits{})
	if err != nil {
		panic(err)
	}
	change(&limits)
	return &tenancy.Account{ID: tenancy.IDFromNumber(number), Name: fmt.Sprint("t", number), Plan: "p", Status: tenancy.StatusActive, Limits: limits, CreatedAtMs: testTimeMs}
}

func monthly(number, requests uint64) *tenancy.Account {
	return account(number, func(l *tenancy.Limits) { l.RequestsPerMonth = tenancy.LimitOf(requests) })
}

func (r *rig) view() View {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.state
}

func (r *rig) propose(_ context.Context, tick *ledger.Tick) error {
	r.mu.Lock()
	if r.rejectsTicks {
		r.mu.Unlock()
		return errors.New("the log takes nothing")
	}
	r.ticks++
	encoded, err := ledger.EncodeTick(tick)
	r.tickBytes += len(encoded)
	r.mu.Unlock()
	if err != nil {
		r.t.Errorf("the leader proposed a malformed tick: %v", err)
		return err
	}
	r.apply(func(s *state) (changed []tenancy.ID) {
		change, _ := ledger.Apply(s, tick)
		s.cluster = change.Cluster
		for _, b := range change.Books {
			s.books.Set(b.Tenant.Number(), b)
			changed = append(changed, b.Tenant)
		}
		return changed
	})
	return nil
}

// change applies a log entry that may modify tenants' accounts.
func (r *rig) change(do func(*state)) {
	r.apply(func(s *state) (changed []tenancy.ID) {
		before := s.accounts
		s.accounts = slices.Clone(before)
		do(s)
		for _, a := range before {
			if now, _ := s.Account(a.ID); now != a {
				changed = append(changed, a.ID)
			}
		}
		return changed
	})
}

// apply applies a log entry to the shared state and wakes all nodes.
func (r *rig) apply(do func(*state) (changed []tenancy.ID)) {
	r.mu.Lock()
	next := *r.state
	next.books = next.books.Clone()
	changed := do(&next)
	r.state = &next
	nodes := slices.Clone(r.nodes)
	for _, n := range nodes {
		n.changed = append(n.changed, changed...)
	}
	r.mu.Unlock()
	r.leader().Wake()
	for _, n := range nodes {
		select {
		case n.news <- struct{}{}:
		default:
		}
	}
}

// lead makes the first node the leader until depose is called.
func (r *rig) lead() { r.leadAt("n1") }

func (r *rig) leadAt(self string) {
	c := LeaderConfig{View: r.view, Propose: r.propose, MaxStaleness: 10 * time.Second}
	if r.lends {
		c.Words = ConsentTransport{Self: self, Voters: r.members, Members: r.members, Ask: r.askConsent}
	}
	if r.standby {
		c.Recalls = RecallTransport{Send: r.recall}
	}
	ctx, cancel := context.WithCancel(context.Background())
	r.endTerm = cancel
	r.terms++
	term, next := r.terms, newLeader(c)
	r.mu.Lock()
	r.self, r.current = self, next
	r.mu.Unlock()
	r.led.Go(func() { next.Lead(ctx, term) })
	r.setLeaderless(false)
}

func (r *rig) leader() *Leader {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.current
}

func (r *rig) depose() {
	r.endTerm()
	r.led.Wait()
	r.setLeaderless(true)
}

func (r *rig) members() (ids []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, n := range r.nodes {
		ids = append(ids, n.id)
	}
	return ids
}

// askConsent delivers the leader's request for consent to a node, unless a fault blocks it.
func (r *rig) askConsent(_ context.Context, id string, to, former ledger.Lender) (ledger.ConsentReply, error) {
	r.mu.Lock()
	i := slices.IndexFunc(r.nodes, func(n *node) bool { return n.id == id })
	n := r.nodes[i]
	m, cut, leads := n.Meter, n.cut || n.dead || n.missesConsent || r.consentsDropped, r.self == id
	r.mu.Unlock()
	if m == nil || cut {
		return ledger.ConsentReply{}, errors.New("cut off")
	}
	return m.GiveConsent(to, former, func() bool { return leads && r.leader().IsLeader() }), nil
}

// recall delivers the leader's recall to a node, unless a fault blocks it.
func (r *rig) recall(_ context.Context, call ledger.Recall) (ledger.RecallAnswer, error) {
	time.Sleep(300 * time.Microsecond)
	r.mu.Lock()
	n := r.nodes[slices.IndexFunc(r.nodes, func(n *node) bool { return n.id == call.Node })]
	m, cut := n.Meter, n.cut || n.dead
	r.mu.Unlock()
	if m == nil || cut {
		return ledger.RecallAnswer{}, errors.New("cut off")
	}
	return m.Recall(call), nil
}

// changes returns the ledger state and the tenants that have changed since the node's previous call.
func (n *node) changes() (View, []tenancy.ID, bool) {
	n.rig.mu.Lock()
	defer n.rig.mu.Unlock()
	changed := n.changed
	n.changed = nil
	return n.rig.state, changed, false
}

func (n *node) renewLocal(_ context.Context, request ledger.LocalRequest) (bool, error) {
	if n.isSet(&n.cut) {
		return false, errors.New("cut off")
	}
	return n.rig.leader().RenewLocal(n.id, request), nil
}

func (r *rig) setLeaderless(leaderless bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.leaderless = leaderless
}

// dropConsents sets whether requests for consent to lending fail on all nodes.
func (r *rig) dropConsents(drop bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.consentsDropped = drop
}

// rejectTicks sets whether the log rejects proposed ticks.
func (r *rig) rejectTicks(reject bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rejectsTicks = reject
}

func (r *rig) hasLeader() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.leaderless
}

func (n *node) open() {
	n.rig.t.Helper()
	if err := n.reopen(); err != nil {
		n.rig.t.Fatal(err)
	}
}

func (n *node) reopen() error {
	var borrow func(context.Context, uint64, []ledger.TokenRequest) ([]ledger.Loan, error)
	if n.rig.lends {
		borrow = func(_ context.Context, incarnation uint64, asks []ledger.TokenRequest) ([]ledger.Loan, error) {
			if n.isSet(&n.cut) {
				return nil, errors.New("cut off")
			}
			n.rig.borrowed.Add(1)
			time.Sleep(300 * time.Microsecond)
			return n.rig.leader().Lend(n.id, incarnation, asks)
		}
	}
	var standby StandbyConfig
	if n.rig.standby {
		standby.Renew = n.renewLocal
	}
	m, err := open(Config{
		Borrow: borrow, Changes: n.changes, Standby: standby,
		Dir: filepath.Join(n.rig.dir, n.id), Node: n.id, Cluster: "c", View: n.rig.view, News: n.news, HasLeader: n.rig.hasLeader,
		Draining: func() bool { return n.isSet(&n.draining) }, NowMs: func() int64 { return time.Now().UnixMilli() },
		Report: func(_ context.Context, encoded []byte) error {
			if n.isSet(&n.cut) {
				return errors.New("cut off")
			}
			return n.rig.leader().Report(n.id, encoded)
		},
	})
	n.rig.mu.Lock()
	defer n.rig.mu.Unlock()
	n.Meter = m
	return err
}

func (n *node) isSet(flag *bool) bool {
	n.rig.mu.Lock()
	defer n.rig.mu.Unlock()
	return *flag
}

func (n *node) set(flag *bool, to bool) {
	n.rig.mu.Lock()
	defer n.rig.mu.Unlock()
	*flag = to
}

// kill stops the meter as kill -9 would: the spending file is not closed, and no other node is notified.
func (n *node) kill() {
	n.stop()
	n.goroutines.Wait()
}

// close closes all meters and stops the leader.
func (r *rig) close() {
	for _, n := range r.nodes {
		if err := n.Close(); err != nil {
			r.t.Error(err)
		}
	}
	r.depose()
}

func (r *rig) used(id tenancy.ID) ledger.Totals {
	var sum ledger.Totals
	if b := r.view().Book(id); b != nil {
		for _, m := range b.Months {
			sum.Requests += m.Totals.Requests
			sum.Writes += m.Totals.Writes
			sum.Reads += m.Totals.Reads
			sum.RowsOut += m.Totals.RowsOut
			sum.BytesOut += m.Totals.BytesOut
			sum.ComputeMs += m.Totals.ComputeMs
		}
	}
	return sum
}

// request checks one request against the rate limit and charges it to the monthly quota, as a frontend does.
func (n *node) request(id tenancy.ID, write bool) error {
	t, err := n.Tenant(id)
	if err != nil {
		return err
	}
	if err := t.Admit(context.Background()); err != nil {
		return err
	}
	return t.Spend(context.Background(), write)
}

// awaitReal polls a condition in real time, for tests that do not run on synctest's virtual clock.
func awaitReal(t *testing.T, holds func() bool) {
	t.Helper()
	deadline := time.Now().Add(20 * time.Second)
	for every := time.NewTicker(5 * time.Millisecond); ; <-every.C {
		if holds() {
			every.Stop()
			return
		}
		if time.Now().After(deadline) {
			t.Fatal("the condition did not become true in time")
		}
	}
}
