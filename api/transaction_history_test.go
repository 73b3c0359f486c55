package api_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
)

const historyAccounts = 6

// TestTransactions_HistoryIsSerializable: clients transfer money, provoke write skew, count and read through all nodes,
// while leadership moves or leaders are cut off. What each transaction read and wrote must fit one serial order.
func TestTransactions_HistoryIsSerializable(t *testing.T) {
	c := apitest.StartWith(t, 3, apitest.Options{})
	_, key := c.Tenant(t, "ann")
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, key)
	}
	must(t, c.Nodes[0], key, fmt.Sprintf("UNWIND range(0, %d) AS i CREATE (:Account {id: i, number: i, balance: 100, v: 'start'})", historyAccounts-1))
	must(t, c.Nodes[0], key, "CREATE INDEX FOR (a:Account) ON (a.id)")
	clients, each := 5, 30
	if testing.Short() {
		clients, each = 3, 8
	}
	var group sync.WaitGroup
	var mu sync.Mutex
	var history []*deed
	for w := range clients {
		group.Go(func() {
			r := rand.New(rand.NewPCG(uint64(w), 5))
			for i := range each {
				d := &deed{name: fmt.Sprintf("%d-%d", w, i), reads: map[int]string{}, writes: map[int]bool{}}
				d.do(c, key, r)
				mu.Lock()
				history = append(history, d)
				mu.Unlock()
			}
		})
	}
	stop := make(chan struct{})
	var nemesis sync.WaitGroup
	nemesis.Go(func() { goRound(t, c, stop) })
	group.Wait()
	close(stop)
	nemesis.Wait()

	final := eventually(t, c.Nodes[1], key, "MATCH (a:Account) WITH a ORDER BY a.id RETURN collect(a.v) AS v, sum(a.balance) AS s").rows[0]
	logged := eventually(t, c.Nodes[2], key, "MATCH (l:Log) RETURN count(l) AS n, count(DISTINCT l.by) AS d, collect(l.by) AS names").rows[0]
	checkHistory(t, history, final, logged)
	equalDigests(t, c)
}

// eventually reads, and retries until there is a stable leader.
func eventually(t *testing.T, n *apitest.Node, key, text string) *answer {
	t.Helper()
	var got *answer
	apitest.WaitFor(t, text, func() (ok bool) {
		var err error
		got, err = ask(n, key, statement.Request{Query: text})
		return err == nil
	})
	return got
}

// goRound keeps moving leadership, by transfers or by cutting the leader off.
func goRound(t *testing.T, c *apitest.Cluster, stop chan struct{}) {
	for round := 0; ; round++ {
		select {
		case <-stop:
			return
		default:
		}
		moved(t, c, round, stop)
	}
}

// moved moves leadership after it has been stable for some commits.
func moved(t *testing.T, c *apitest.Cluster, round int, stop chan struct{}) {
	leader := c.Leader(t)
	from := leader.Machine.Applied()
	apitest.WaitFor(t, "some commits", func() bool {
		select {
		case <-stop:
			return true
		default:
			return leader.Machine.Applied() > from+25
		}
	})
	if round%3 == 2 { // the leader is cut off until another one leads
		c.Links.Isolate(leader.Name)
		apitest.WaitFor(t, "another leader", func() bool {
			for _, n := range c.Nodes {
				if n != leader && n.Service.Ready().Leader {
					return true
				}
			}
			return false
		})
		c.Links.Heal(leader.Name)
		return
	}
	if err := leader.Service.TransferLeadership(t.Context(), c.Operator(t, leader), ""); err != nil {
		t.Logf("transfer: %v", err)
	}
}

type fate uint8

const (
	committed fate = iota + 1
	refused        // nothing of it may be visible
	abandoned      // rolled back before its commit: nothing of it may be visible
	unknown
)

// deed is one transaction as its client saw it. An account's version is the name of the deed that wrote it.
type deed struct {
	name   string
	fate   fate
	reads  map[int]string
	writes map[int]bool
}

// stepper is a transaction of several statements, of either kind.
type stepper interface {
	run(text string) (string, error)
	// settle commits and returns the outcome.
	settle() fate
	rollback() error
}

func beginAnywhere(c *apitest.Cluster, key string, at int, spec transaction.TxSpec) (stepper, error) {
	return begin(c, key, at, spec)
}

// settle sends the commit until it has a final answer.
func (s *session) settle() fate {
	for range 10 {
		switch _, err := s.commit(); {
		case err == nil:
			return committed
		case code(err) == apierror.Conflict:
			return refused
		}
	}
	return unknown
}

// heldAt is a transaction that a connection to one node holds.
type heldAt struct{ *transaction.HeldTx }

func holdAnywhere(c *apitest.Cluster, key string, at int, spec transaction.TxSpec) (stepper, error) {
	n := c.Nodes[at]
	p, err := n.Service.Authenticate(key)
	if err != nil {
		return nil, err
	}
	held, err := n.Service.Transactions().Hold(context.Background(), p, spec)
	return heldAt{held}, err
}

func (h heldAt) run(text string) (string, error) {
	ctx, cancel := patient()
	defer cancel()
	out := &answer{}
	_, err := h.Cypher(ctx, statement.Request{Query: text}, out)
	return out.text(), err
}

func (h heldAt) rollback() error { return h.Rollback(context.Background()) }

// settle sends the commit once: whatever is not unknown must be true.
func (h heldAt) settle() fate {
	ctx, cancel := patient()
	defer cancel()
	switch _, err := h.Commit(ctx); {
	case err == nil:
		return committed
	case code(err) == apierror.UnknownOutcome:
		return unknown
	}
	return refused
}

func (d *deed) do(c *apitest.Cluster, key string, r *rand.Rand) {
	kind, a := r.IntN(16), r.IntN(historyAccounts)
	b := (a + 1 + r.IntN(historyAccounts-1)) % historyAccounts
	d.fate = abandoned
	open := beginAnywhere
	if r.IntN(2) == 0 {
		open = holdAnywhere
	}
	s, err := open(c, key, r.IntN(3), transaction.TxSpec{ReadOnly: kind == 0, Locks: r.IntN(4) > 0})
	if err != nil {
		return
	}
	defer func() {
		if d.fate == abandoned {
			_ = s.rollback() // otherwise it expires
		}
	}()
	switch {
	case kind >= 13: // write skew: read one, then update another, perhaps on a later version
		if err = d.look(s, pair(a, a)); err == nil {
			err = d.update(s, b, 0)
		}
	case kind >= 10: // transfer money without reading first
		if err = d.update(s, a, -1); err == nil {
			err = d.update(s, b, 1)
		}
	case kind == 0: // read everything
		err = d.look(s, "MATCH (a:Account) RETURN a.id AS i, a.v AS v")
	case kind < 4: // write skew: read both, write one
		if err = d.look(s, pair(a, b)); err == nil {
			err = d.write(s, a, 0)
		}
	case kind < 9: // transfer money
		if err = d.look(s, pair(a, b)); err == nil {
			err = d.write(s, a, -1)
		}
		if err == nil {
			err = d.write(s, b, 1)
		}
	default: // increment a counter, without other reads
		err = d.look(s, pair(a, a))
		if err == nil {
			err = d.write(s, a, 0)
		}
	}
	if err == nil && kind > 0 {
		_, err = s.run("CREATE (:Log {by: '" + d.name + "'})")
	}
	if err != nil {
		return
	}
	d.fate = s.settle()
}

// pair reads two accounts, the first by an index and the second by a scan.
func pair(a, b int) string {
	return fmt.Sprintf("MATCH (a:Account {id: %d}) RETURN a.id AS i, a.v AS v UNION MATCH (a:Account {number: %d}) RETURN a.id AS i, a.v AS v", a, b)
}

// look records the versions that a statement returns.
func (d *deed) look(s stepper, query string) error {
	out, err := s.run(query)
	if err != nil {
		return err
	}
	for row := range strings.SplitSeq(strings.Trim(out, "[]"), "][") {
		id, version, _ := strings.Cut(row, ",")
		account, err := strconv.Atoi(id)
		if err != nil {
			return fmt.Errorf("row %q: %w", row, err)
		}
		d.reads[account] = strings.Trim(version, `"`)
	}
	return nil
}

func (d *deed) write(s stepper, account, amount int) error {
	d.writes[account] = true
	_, err := s.run(fmt.Sprintf("MATCH (a:Account {number: %d}) SET a.balance = a.balance + %d, a.v = '%s'", account, amount, d.name))
	return err
}

// update reads and writes an account in one statement.
func (d *deed) update(s stepper, account, amount int) error {
	d.writes[account] = true
	return d.look(s, fmt.Sprintf("MATCH (a:Account {id: %d}) WITH a, a.v AS v SET a.balance = a.balance + %d, a.v = '%s' RETURN a.id AS i, v", account, amount, d.name))
}

func checkHistory(t *testing.T, history []*deed, final, logged string) {
	t.Helper()
	seen := map[string]bool{}
	for _, d := range history {
		for _, v := range d.reads {
			seen[v] = true
		}
	}
	if !strings.HasSuffix(final, fmt.Sprintf(",%d]", 100*historyAccounts)) {
		t.Errorf("the total amount of money has changed: %s", final)
	}
	counts := map[fate]int{}
	for _, d := range history {
		counts[d.fate]++
		inLog, inState := strings.Contains(logged, `"`+d.name+`"`), seen[d.name] && len(d.writes) > 0 || strings.Contains(final, `"`+d.name+`"`)
		switch {
		case d.fate == committed && len(d.writes) > 0 && !inLog:
			t.Errorf("%s was committed, but its writes are lost", d.name)
		case (d.fate == refused || d.fate == abandoned) && (inLog || inState):
			t.Errorf("%s was not committed, but its writes are visible", d.name)
		case d.fate == unknown && (inLog || inState):
			d.fate = committed
		}
	}
	if n, rest, _ := strings.Cut(strings.Trim(logged, "["), ","); !strings.HasPrefix(rest, n+",") {
		t.Errorf("a transaction was applied twice: %s", logged[:min(40, len(logged))])
	}
	if counts[committed] < len(history)/10 {
		t.Errorf("%d of %d transactions were committed, want at least a tenth", counts[committed], len(history))
	}
	t.Logf("%d committed, %d in conflict, %d abandoned, %d unknown", counts[committed], counts[refused], counts[abandoned], counts[unknown])
	if cycle := findCycle(history); cycle != nil {
		t.Errorf("no serial order fits: cycle %v", cycle)
	}
}

// findCycle builds the graph of which deed must precede which, and returns a cycle, nil if there is none. A version has one
// successor, because every writer read what it replaced.
func findCycle(history []*deed) []string {
	after := map[string][]string{} // name → names that come later
	next := map[string]string{}    // account and version → the deed that replaced it
	for _, d := range history {
		if d.fate != committed {
			continue
		}
		for account := range d.writes {
			place := fmt.Sprint(account, " ", d.reads[account])
			if other, taken := next[place]; taken {
				return []string{other, d.name, "both replaced", place}
			}
			next[place] = d.name
			after[d.reads[account]] = append(after[d.reads[account]], d.name)
		}
	}
	for _, d := range history {
		if d.fate != committed {
			continue
		}
		for account, version := range d.reads {
			after[version] = append(after[version], d.name)
			if later := next[fmt.Sprint(account, " ", version)]; later != "" && later != d.name {
				after[d.name] = append(after[d.name], later)
			}
		}
	}
	return ring(after)
}

func ring(after map[string][]string) []string {
	const open, closed = 1, 2
	state := map[string]int{}
	var path []string
	var walk func(name string) bool
	walk = func(name string) bool {
		state[name] = open
		path = append(path, name)
		for _, later := range after[name] {
			if state[later] == open {
				path = append(path, later)
				return true
			}
			if state[later] == 0 && walk(later) {
				return true
			}
		}
		state[name] = closed
		path = path[:len(path)-1]
		return false
	}
	for name := range after {
		if state[name] == 0 && walk(name) {
			return path
		}
	}
	return nil
}

// TestHistory_FindsWhatDoesNotFit checks the checker.
func TestHistory_FindsWhatDoesNotFit(t *testing.T) {
	deeds := func(list ...*deed) []*deed { return list }
	made := func(name string, reads map[int]string, writes ...int) *deed {
		d := &deed{name: name, fate: committed, reads: reads, writes: map[int]bool{}}
		for _, w := range writes {
			d.writes[w] = true
		}
		return d
	}
	for name, history := range map[string][]*deed{
		"lost update": deeds(made("a", map[int]string{1: "start"}, 1), made("b", map[int]string{1: "start"}, 1)),
		"write skew":  deeds(made("a", map[int]string{1: "start", 2: "start"}, 1), made("b", map[int]string{1: "start", 2: "start"}, 2)),
		"torn read": deeds(made("a", map[int]string{1: "start", 2: "start"}, 1, 2),
			made("b", map[int]string{1: "a", 2: "start"})),
	} {
		if findCycle(history) == nil {
			t.Errorf("%s: got no cycle, want one", name)
		}
	}
	fits := deeds(made("a", map[int]string{1: "start", 2: "start"}, 1), made("b", map[int]string{1: "a", 2: "start"}, 2), made("c", map[int]string{1: "start", 2: "start"}))
	if cycle := findCycle(fits); cycle != nil {
		t.Errorf("a serializable history: got cycle %v, want none", cycle)
	}
}
