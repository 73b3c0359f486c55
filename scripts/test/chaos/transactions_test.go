//go:build system

package chaos

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	workloadAccounts = 8
	workloadBalance  = 100
	workloadDoctors  = 4
	workloadClients  = 4
	workloadRooms    = 400
	roomWidth        = 100 // a room's bookings have numbers from its own number times this on
	// commitPatience is how long a commit of unknown outcome is retried.
	commitPatience = 40 * time.Second
	// txIdleMs is longer than any pause of a node.
	txIdleMs = 20_000
)

// transactions runs transactions in three databases, two of one tenant and one of another, through all nodes while
// leaders are killed, paused and replaced, and checks each database by what its clients saw.
func transactions(ctx context.Context, s *scenarioRun) error {
	other, err := s.c.Tenant(ctx, s.name+"-other", nil)
	if err != nil {
		return err
	}
	if err := s.c.CreateDatabase(ctx, s.k, "second"); err != nil {
		return err
	}
	terms := &terms{c: s.c}
	workloads := []*workload{
		newWorkload(s, terms, "one", s.k.Client, ""), newWorkload(s, terms, "two", s.k.Client, "second"), newWorkload(s, terms, "three", other.Client, ""),
	}
	for _, w := range workloads {
		if err := w.fill(ctx); err != nil {
			return err
		}
	}
	working, stop := context.WithCancel(ctx)
	defer stop()
	var clients errgroup.Group
	clients.Go(func() error { terms.follow(working); return nil })
	for _, w := range workloads {
		for client := range workloadClients {
			clients.Go(func() error { return w.client(ctx, working, client) })
		}
	}
	err = s.faultsDuringTransactions(ctx, workloads)
	stop()
	if err := errors.Join(clients.Wait(), err); err != nil {
		return err
	}
	if err := s.c.Ready(ctx); err != nil {
		return err
	}
	for _, w := range workloads {
		if err := w.judge(ctx); err != nil {
			return err
		}
	}
	_, err = s.c.Agree(ctx)
	return err
}

// faultsDuringTransactions kills and pauses leaders, and injects the nemesis's other faults, while the clients work.
func (s *scenarioRun) faultsDuringTransactions(ctx context.Context, workloads []*workload) error {
	var faults tally
	n := &nemesis{c: s.c, random: s.random, faults: &faults}
	if err := n.wait(ctx, 700, 1000); err != nil { // some transactions without a fault
		return err
	}
	for round := range cluster.Size(6, 24) {
		if err := n.awaitReady(ctx); err != nil {
			return err
		}
		leader, err := s.c.Leader(ctx)
		if err != nil {
			return err
		}
		switch round % 4 {
		case 0:
			faults.add("leader killed")
			err = n.killed(ctx, leader)
		case 1:
			faults.add("leader paused")
			err = n.paused(ctx, 600, 1_500, leader)
		default:
			err = n.injectFault(ctx)
		}
		if err := errors.Join(err, n.wait(ctx, 300, 700)); err != nil {
			return err
		}
		if err := failedWorkload(workloads); err != nil {
			return err
		}
	}
	s.logf("transactions: %s", faults.text())
	return n.awaitReady(ctx)
}

func failedWorkload(workloads []*workload) error {
	for _, w := range workloads {
		if err := w.broken.Load(); err != nil {
			return *err
		}
	}
	return nil
}

// terms tracks the highest term that any node reports.
type terms struct {
	c       *cluster.Cluster
	highest atomic.Uint64
}

func (t *terms) follow(ctx context.Context) {
	for ctx.Err() == nil {
		t.look(ctx)
		_ = sleep(ctx, 50*time.Millisecond)
	}
}

func (t *terms) look(ctx context.Context) uint64 {
	for _, n := range t.c.Nodes {
		if n.State() != cluster.Up {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		status, err := t.c.Status(ctx, n)
		cancel()
		if err == nil && status.Term > t.highest.Load() {
			t.highest.Store(status.Term)
		}
	}
	return t.highest.Load()
}

// workload is one database with its own accounts, claims, bookings and doctors, and its clients.
type workload struct {
	c        *cluster.Cluster
	k        *cluster.Client
	terms    *terms
	name     string // part of every version written here, and only here
	database string
	seed     uint64
	begin    time.Time
	logf     func(string, ...any)

	broken atomic.Pointer[error]
	// slot and room are the first ones that may be free; all clients compete for them.
	slot, room atomic.Int64
	mu         sync.Mutex
	records    []*txRecord // guarded by mu
}

func newWorkload(s *scenarioRun, terms *terms, name string, k *cluster.Client, database string) *workload {
	return &workload{c: s.c, k: k, terms: terms, name: s.name + "/" + name, database: database, seed: s.random.Uint64(), begin: time.Now(), logf: s.logf}
}

// start is the initial version of every item.
func (w *workload) start() string { return w.name + "/start" }

func (w *workload) fill(ctx context.Context) error {
	for _, text := range []string{
		"CREATE INDEX FOR (a:Account) ON (a.id)", "CREATE INDEX FOR (c:Claim) ON (c.slot)", "CREATE INDEX FOR (d:Doctor) ON (d.duty)",
		"UNWIND range(1, $accounts) AS i CREATE (:Account {id: i, balance: $balance, n: 0, v: $start})",
		"UNWIND range(1, $doctors) AS i CREATE (:Doctor {id: i, duty: 1})",
		"UNWIND range(1, 300) AS i CREATE (:Claim {slot: -i, by: $start}), (:Doctor {id: -i, duty: -i})",
		"CREATE INDEX FOR (b:Booking) ON (b.at)",
		"UNWIND range(0, $rooms - 1) AS i CREATE (:Booking {at: i * $width, by: $start})",
		"CREATE (:Log {by: $start})",
	} {
		_, err := runQuery(ctx, w.k, w.c.Nodes[0], cluster.Query{Text: text, Database: w.database, Parameters: map[string]any{
			"accounts": workloadAccounts, "balance": workloadBalance, "doctors": workloadDoctors, "start": w.start(), "rooms": workloadRooms, "width": roomWidth}})
		if err != nil {
			return err
		}
	}
	return nil
}

// client runs one transaction after another until it is stopped; the last one is completed.
func (w *workload) client(ctx, working context.Context, number int) error {
	random := rand.New(rand.NewPCG(w.seed, uint64(number)))
	for sequence := 0; working.Err() == nil; sequence++ {
		s := &session{
			w: w, random: random, at: number + sequence,
			txRecord: &txRecord{name: fmt.Sprintf("%s/%d-%d", w.name, number, sequence), reads: map[string]string{}, writes: map[string]bool{}},
		}
		s.begun, s.term = time.Since(w.begin), w.terms.highest.Load()
		err := s.play(ctx)
		s.end = time.Since(w.begin)
		if err != nil {
			err = fmt.Errorf("%s (%s): %w", s.name, s.kind, err)
			w.broken.CompareAndSwap(nil, &err)
			return err
		}
		w.mu.Lock()
		w.records = append(w.records, s.txRecord)
		w.mu.Unlock()
		if s.fate != txCommitted {
			pause(ctx)
		}
	}
	return nil
}

// judge compares what the clients saw with the data.
func (w *workload) judge(ctx context.Context) error {
	logged, err := w.logged(ctx)
	if err != nil {
		return err
	}
	counts := map[string]int{}
	for _, d := range w.records {
		switch times := logged[d.name]; {
		case times > 1:
			return violation("%s was applied %d times", d.name, times)
		case d.fate == txCommitted && len(d.writes) > 0 && times == 0:
			return violation("%s (%s) was committed and is lost", d.name, d.kind)
		case (d.fate == txConflict || d.fate == txAbandoned) && times > 0:
			return violation("%s (%s) was not committed (conflict: %q), but was applied", d.name, d.kind, d.conflict)
		case d.fate == txUnknown:
			counts["unknown outcome"]++
			if times > 0 {
				d.fate, d.end = txCommitted, math.MaxInt64
			}
		}
	}
	for _, d := range w.records {
		counts[map[txOutcome]string{txCommitted: "committed", txConflict: "conflict", txAbandoned: "abandoned", txUnknown: "not applied"}[d.fate]]++
	}
	if counts["committed"] < cluster.Size(5, 20) { // quick runs share the machine with other tests
		return fmt.Errorf("%s: too few committed transactions to check: %v", w.name, counts)
	}
	w.logf("%s: %v", w.name, counts)
	if fault := findAnomaly(w.records, w.start()); fault != "" {
		return violation("%s", fault)
	}
	return errors.Join(w.checkConflicts(), w.checkTotals(ctx))
}

// logged counts the log nodes of each transaction.
func (w *workload) logged(ctx context.Context) (map[string]int, error) {
	answer, err := runQuery(ctx, w.k, w.c.Nodes[1], cluster.Query{Text: "MATCH (l:Log) RETURN l.by, count(*)", Database: w.database})
	if err != nil {
		return nil, err
	}
	rows, err := answer.Rows()
	if err != nil {
		return nil, err
	}
	logged := map[string]int{}
	for _, row := range rows {
		var times int
		if _, err := fmt.Sscan(fmt.Sprint(row[1]), &times); err != nil {
			return nil, err
		}
		logged[fmt.Sprint(row[0])] = times
	}
	return logged, nil
}

// checkConflicts checks that for every conflict about a read there is a transaction that changed it. Conflicts about a
// lost leader were checked when they occurred.
func (w *workload) checkConflicts() error {
	replaced, duties := map[string]bool{}, []*txRecord{}
	for _, d := range w.records {
		if d.fate != txCommitted {
			continue
		}
		for item := range d.writes {
			replaced[item+" "+d.reads[item]] = true
		}
		if d.kind == "duty" {
			duties = append(duties, d)
		}
	}
	for _, d := range w.records {
		if d.fate != txConflict || d.conflict != conflictRead {
			continue
		}
		caused := slices.ContainsFunc(slices.Collect(maps.Keys(d.reads)), func(item string) bool { return replaced[item+" "+d.reads[item]] })
		if d.kind == "duty" {
			caused = slices.ContainsFunc(duties, func(o *txRecord) bool { return o.end > d.begun && o.begun < d.end })
		}
		if !caused {
			return violation("%s (%s) got a CONFLICT, but no other transaction changed what it had read: %v", d.name, d.kind, d.reads)
		}
	}
	return nil
}

// checkTotals checks on every node the totals that no transaction may change, and those that follow from the committed
// ones.
func (w *workload) checkTotals(ctx context.Context) error {
	ups, claims, booked := 0, 0, workloadRooms
	for _, d := range w.records {
		if d.fate == txCommitted && d.kind == "count" {
			ups++
		}
		if d.fate == txCommitted && d.kind == "claim" && len(d.writes) > 1 {
			claims++
		}
		if d.fate == txCommitted && d.kind == "book" && len(d.writes) > 1 {
			booked++
		}
	}
	for _, n := range w.c.Nodes {
		for text, want := range map[string]int{
			"MATCH (a:Account) RETURN sum(a.balance)":                                           workloadAccounts * workloadBalance,
			"MATCH (a:Account) RETURN sum(a.n)":                                                 ups,
			"MATCH (c:Claim) WHERE c.slot >= 0 RETURN count(c)":                                 claims,
			"MATCH (c:Claim) WHERE c.slot >= 0 RETURN count(DISTINCT c.slot)":                   claims,
			"MATCH (b:Booking) RETURN count(b)":                                                 booked,
			"MATCH (d:Doctor) WHERE d.duty = 1 RETURN CASE WHEN count(d) > 0 THEN 1 ELSE 0 END": 1,
		} {
			answer, err := runQuery(ctx, w.k, n, cluster.Query{Text: text, Database: w.database})
			if err != nil {
				return err
			}
			if got, err := answer.Int(); err != nil || got != int64(want) {
				return violation("%s at %s: %s: got %d, want %d (%v)", w.name, n.Name, text, got, want, err)
			}
		}
	}
	return nil
}
