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

	"github.com/tidwall/btree"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const testTimeMs = 1_800_000_000_000

// rig is a cluster of meters with one machine that applies at once. Its leader can be away, and nodes can be cut off.
type rig struct {
	t      *testing.T
	dir    string
	endsAt context.CancelFunc
	led    sync.WaitGroup

	mu    sync.Mutex
	self  string // the current or last leader
	now   *Leader
	state *state
	nodes []*node
	ticks int
	away  bool
	deaf  bool // the log refuses ticks
	lends bool // the leader lends
	quiet bool // no node gives its consent

	standby   atomic.Bool  // the feature level allows standby
	borrowed  atomic.Int64 // calls to the lender
	tickBytes int
	terms     uint64
}

// state is the machine's state, immutable once published.
type state struct {
	cluster  *ledger.Cluster
	books    *btree.Map[uint64, *ledger.Book]
	accounts []*tenancy.Account // that of tenant n is at n − 1
	timeMs   int64
}

func (s *state) Cluster() *ledger.Cluster       { return s.cluster }
func (s *state) StorageBytes(tenancy.ID) uint64 { return 7 }
func (s *state) LogTimeMs() int64               { return s.timeMs }
func (s *state) Books(f func(*ledger.Book) bool) {
	s.books.Scan(func(_ uint64, b *ledger.Book) bool { return f(b) })
}

func (s *state) Book(id tenancy.ID) *ledger.Book {
	b, _ := s.books.Get(id.Number())
	return b
}

func (s *state) Account(id tenancy.ID) (*tenancy.Account, bool) {
	if n := id.Number(); n >= 1 && n <= uint64(len(s.accounts)) {
		return s.accounts[n-1], true
	}
	return nil, false
}

// node is a meter and its environment.
type node struct {
	*Meter
	rig      *rig
	id       string
	news     chan struct{}
	cut      bool
	unheard  bool // the leader's requests for consent do not reach it
	dead     bool
	draining bool
	changed  []tenancy.ID // since the meter last asked
}

// newRig starts n meters with a leader.
func newRig(t *testing.T, n int, accounts ...*tenancy.Account) *rig {
	return startRig(t, n, false, false, accounts...)
}

// newLendingRig is newRig with a leader that lends, at a feature level that allows standby.
func newLendingRig(t *testing.T, n int, accounts ...*tenancy.Account) *rig {
	return startRig(t, n, true, true, accounts...)
}

// newLevel7Rig is newLendingRig at the feature level before standby.
func newLevel7Rig(t *testing.T, n int, accounts ...*tenancy.Account) *rig {
	return startRig(t, n, true, false, accounts...)
}

func startRig(t *testing.T, n int, lends, standby bool, accounts ...*tenancy.Account) *rig {
	r := &rig{t: t, dir: t.TempDir(), state: &state{timeMs: testTimeMs, accounts: accounts, books: &btree.Map[uint64, *ledger.Book]{}}, lends: lends}
	r.standby.Store(standby)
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
	if r.deaf {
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

// change applies an entry of the log that may change accounts.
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

// apply applies an entry of the log and signals all nodes.
func (r *rig) apply(do func(*state) (changed []tenancy.ID)) {
	r.mu.Lock()
	next := *r.state
	next.books = next.books.Copy()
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

// lead starts a term of the first node, which leads until depose.
func (r *rig) lead() { r.leadAt("n1") }

func (r *rig) leadAt(self string) {
	c := LeaderConfig{View: r.view, Propose: r.propose, MaxStaleness: 10 * time.Second}
	if r.lends {
		c.Words = Words{Self: self, Voters: r.members, Members: r.members, Ask: r.word}
		c.Recalls = Recalls{Allowed: r.standby.Load, Send: r.recall}
	}
	ctx, cancel := context.WithCancel(context.Background())
	r.endsAt = cancel
	r.terms++
	term, next := r.terms, NewLeader(c)
	r.mu.Lock()
	r.self, r.now = self, next
	r.mu.Unlock()
	r.led.Go(func() { next.Lead(ctx, term) })
	r.setAway(false)
}

func (r *rig) leader() *Leader {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.now
}

func (r *rig) depose() {
	r.endsAt()
	r.led.Wait()
	r.setAway(true)
}

func (r *rig) members() (ids []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, n := range r.nodes {
		ids = append(ids, n.id)
	}
	return ids
}

// word asks a node for its consent.
func (r *rig) word(_ context.Context, id string, to, over ledger.Lender) (ledger.Word, error) {
	r.mu.Lock()
	i := slices.IndexFunc(r.nodes, func(n *node) bool { return n.id == id })
	n := r.nodes[i]
	m, cut, leads := n.Meter, n.cut || n.dead || n.unheard || r.quiet, r.self == id
	r.mu.Unlock()
	if m == nil || cut {
		return ledger.Word{}, errors.New("cut off")
	}
	return m.Rest(to, over, func() bool { return leads && r.leader().Leads() }), nil
}

// recall sends a recall to a node.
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

// changes returns the state and what has changed in it since the node's last call.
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

func (r *rig) setAway(away bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.away = away
}

// hush makes all nodes refuse their consent, or give it again.
func (r *rig) hush(quiet bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.quiet = quiet
}

// refuse makes the log refuse ticks, or accept them again.
func (r *rig) refuse(deaf bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.deaf = deaf
}

func (r *rig) hasLeader() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.away
}

func (n *node) open() {
	n.rig.t.Helper()
	if err := n.reopen(); err != nil {
		n.rig.t.Fatal(err)
	}
}

func (n *node) reopen() error {
	var borrow func(context.Context, uint64, []ledger.Ask) ([]ledger.Loan, error)
	if n.rig.lends {
		borrow = func(_ context.Context, incarnation uint64, asks []ledger.Ask) ([]ledger.Loan, error) {
			if n.isSet(&n.cut) {
				return nil, errors.New("cut off")
			}
			n.rig.borrowed.Add(1)
			time.Sleep(300 * time.Microsecond)
			return n.rig.leader().Lend(n.id, incarnation, asks)
		}
	}
	m, err := Open(Config{
		Borrow: borrow, Changes: n.changes, Standby: Standby{Allowed: n.rig.standby.Load, Renew: n.renewLocal},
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

// kill ends a process like kill -9: its mapped file stays as it is, and no other node is told.
func (n *node) kill() {
	n.stop()
	n.owned.Wait()
}

// close ends the rig.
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

// ask makes one request, as a door does.
func (n *node) ask(id tenancy.ID, write bool) error {
	t, err := n.Tenant(id)
	if err != nil {
		return err
	}
	if err := t.Rate(context.Background()); err != nil {
		return err
	}
	return t.Spend(context.Background(), write)
}

// awaitReal waits in real time, for tests outside a bubble.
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
