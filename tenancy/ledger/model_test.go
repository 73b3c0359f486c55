package ledger

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
)

func limitsOf(rate, burst, requests, writes tenancy.Limit) tenancy.Limits {
	return tenancy.Limits{RequestsPerSecond: rate, Burst: burst, RequestsPerMonth: requests, WritesPerMonth: writes}
}

func modelTenants() []tenancy.Limits {
	n := tenancy.LimitOf
	none := tenancy.NoLimit()
	return []tenancy.Limits{
		limitsOf(n(10), n(20), n(400), n(100)),
		limitsOf(n(100), n(200), n(5000), none),
		limitsOf(n(5), n(4), none, n(60)),
		limitsOf(none, none, n(3000), n(3000)),
		limitsOf(none, n(3), none, none),
	}
}

// options selects which faults and features a randomized simulation includes.
type options struct{ skew, power, members, limits, periods, lends, standby bool }

// drive runs a random sequence of requests and faults on a simulated cluster.
func drive(t *rapid.T, o options) *world {
	w := newWorld(modelTenants(), 3, o.skew, t.Fatalf)
	if w.lends = o.lends; o.lends {
		w.elect(w.nodes[0])
	}
	if o.standby && rapid.Bool().Draw(t, "born with standby") {
		w.enableStandby()
		w.round(int64(TickInterval), 6)
	}
	steps := rapid.IntRange(100, 400).Draw(t, "steps")
	for range steps {
		w.step(t, o)
	}
	return w
}

// step performs one random action in the simulation. The weights keep the cluster working most of the time.
func (w *world) step(t *rapid.T, o options) {
	pick := func(name string, n int) int { return rapid.IntRange(0, n-1).Draw(t, name) }
	node := w.nodes[pick("node", len(w.nodes))]
	switch what := pick("what", 40); {
	case what < 12:
		tenant := w.tenants[pick("tenant", len(w.tenants))]
		write := pick("write", 3) == 0
		for range 1 + pick("requests", 60) {
			node.request(tenant, write)
			if len(w.recalls) > 0 && pick("recall", 8) == 0 {
				w.advanceRecall(pick("which", len(w.recalls)), pick("lost", 6) == 0)
			}
		}
	case what < 24:
		w.round(int64(1+pick("ms", 1500))*1_000_000, 1+pick("rounds", 3))
	case what < 26:
		w.now += int64(1+pick("ms", 12_000)) * 1_000_000
	case what < 29:
		node.control()
	case what < 31:
		if len(w.inFlight) > 0 {
			w.deliver(pick("report", len(w.inFlight)), pick("keep", 3) == 0)
			w.plan()
		}
	case what < 32:
		if len(w.inFlight) > 0 {
			i := pick("report", len(w.inFlight))
			w.inFlight = append(w.inFlight[:i:i], w.inFlight[i+1:]...)
		}
	case what < 33:
		node.catchUp(1 + pick("entries", 3))
	case what < 34:
		node.cut = !node.cut
	case what < 36:
		w.killOrStart(t, node, o)
	case what < 38:
		w.changeLeader(t)
	default:
		w.rare(t, o, node)
	}
	if len(w.inFlight) > 100 {
		w.inFlight = w.inFlight[50:]
	}
}

// round advances the simulation with a healthy network: in each round the nodes apply the log and send their reports,
// and the leader proposes a tick.
func (w *world) round(ns int64, rounds int) {
	for range rounds {
		w.now += ns
		w.wallMs += ns / 1_000_000
		if w.lends {
			w.renewConsents()
			for len(w.recalls) > 0 {
				w.advanceRecall(0, false)
			}
		}
		for _, n := range w.nodes {
			n.contact()
			n.control()
		}
		for len(w.inFlight) > 0 {
			w.deliver(0, false)
		}
		w.plan()
	}
}

func (w *world) killOrStart(t *rapid.T, node *rigNode, o options) {
	if node.removed {
		return
	}
	if !node.dead {
		node.stop(o.power && rapid.IntRange(0, 3).Draw(t, "power") == 0)
		if w.leader == node {
			w.elect(nil)
		}
		return
	}
	node.start(rapid.IntRange(0, 4).Draw(t, "lag"))
}

func (w *world) changeLeader(t *rapid.T) {
	if rapid.IntRange(0, 2).Draw(t, "no leader") == 0 {
		w.elect(nil)
		return
	}
	n := w.nodes[rapid.IntRange(0, len(w.nodes)-1).Draw(t, "leader")]
	if !n.dead && !n.removed && !n.cut {
		w.elect(n)
	}
}

func (w *world) rare(t *rapid.T, o options, node *rigNode) {
	if o.standby {
		w.enableStandby()
	}
	switch rapid.IntRange(0, 3).Draw(t, "rare") {
	case 0:
		if o.members && len(w.nodes) < 7 {
			w.addNode()
		}
	case 1:
		if living := w.memberCount(); o.members && !node.removed && living > 2 {
			w.remove(node)
			if w.leader == node {
				w.elect(nil)
			}
		}
	case 2:
		if o.periods {
			w.wallMs += 31 * 24 * 3_600_000
		}
	case 3:
		if o.limits {
			w.moveLimits(t)
		}
	}
}

func (w *world) memberCount() (n int) {
	for _, node := range w.nodes {
		if !node.removed {
			n++
		}
	}
	return n
}

func (w *world) moveLimits(t *rapid.T) {
	tenant := w.tenants[rapid.IntRange(0, len(w.tenants)-1).Draw(t, "tenant")]
	limit := func(name string) tenancy.Limit {
		return tenancy.LimitOf(rapid.Uint64Range(0, 3000).Draw(t, name))
	}
	requests, writes := limit("requests"), limit("writes")
	w.append(func(m *machineState) {
		account := *m.accounts[tenant.id]
		if !account.Limits.RequestsPerMonth.None() {
			account.Limits.RequestsPerMonth = requests
		}
		if !account.Limits.WritesPerMonth.None() {
			account.Limits.WritesPerMonth = writes
		}
		m.accounts[tenant.id] = &account
	})
}

// heal restarts and reconnects all nodes, and runs the simulation until all usage is recorded.
func (w *world) heal() {
	for _, n := range w.nodes {
		n.cut = false
		if n.dead && !n.removed {
			n.start(0)
		}
	}
	for _, n := range w.nodes {
		if !n.removed {
			w.elect(n)
			break
		}
	}
	for range 40 {
		w.round(1_100_000_000, 1)
	}
}

// checkSettled checks that the billed requests equal the admitted ones, or are fewer if usage was lost.
func (w *world) checkSettled() {
	for _, t := range w.tenants {
		book := w.top().books[t.id]
		for period, admitted := range t.admitted {
			var m Month
			if book == nil && !t.lossy {
				w.fail("tenant %s was admitted and has no book", t.id)
			}
			if book != nil {
				found, ok := book.Month(period)
				if !ok {
					continue // the month has been deleted from the tenant's record
				}
				m = found
			}
			billed := m.Totals.Units()
			if billed.minus(*admitted) != (Units{}) {
				w.fail("tenant %s %s: billed %+v, admitted %+v", t.id, period, billed, *admitted)
			}
			if !t.lossy && billed != *admitted {
				w.fail("tenant %s %s: billed %+v, admitted %+v, and nothing was lost\n%+v", t.id, period, billed, *admitted, m)
			}
			if m.Totals.BytesOut != m.Totals.Requests*10 || m.Totals.Reads+m.Totals.Writes != m.Totals.Requests {
				w.fail("tenant %s %s: totals do not fit together: %+v", t.id, period, m.Totals)
			}
		}
	}
}

func model(t *testing.T, o options) {
	admitted, lent, local, recalled := 0, 0, 0, 0
	seed.Check(t, func(t *rapid.T) {
		w := drive(t, o)
		defer func() { lent, local, recalled = lent+w.lent, local+w.local, recalled+w.recalled }()
		w.heal()
		w.checkSettled()
		for _, tenant := range w.tenants {
			for _, units := range tenant.admitted {
				admitted += int(units.Requests)
			}
		}
	})
	if admitted == 0 {
		t.Fatal("nothing was admitted, so the model has checked nothing")
	}
	if o.lends && lent == 0 {
		t.Fatal("nothing was lent, so the model has checked nothing")
	}
	if o.standby && (local == 0 || recalled == 0) {
		t.Fatal("no local token was used, or none recalled, so the model has checked nothing")
	}
	t.Logf("%d requests admitted, %d by the lender itself, %d by local tokens; %d recalls", admitted, lent, local, recalled)
}

// The invariants must hold under crashes, partitions, leader changes, and lost, delayed, duplicated or reordered
// reports.
func TestModel_Faults(t *testing.T) { model(t, options{}) }

// The invariants must hold when the nodes' clocks run at different speeds.
func TestModel_Skew(t *testing.T) { model(t, options{skew: true}) }

// The invariants must hold under power failures and membership changes.
func TestModel_Members(t *testing.T) { model(t, options{power: true, members: true}) }

// The invariants must hold when monthly limits change and billing periods roll over.
func TestModel_LimitsAndPeriods(t *testing.T) {
	model(t, options{limits: true, periods: true, power: true})
}

// The invariants must hold while leaders lend tokens, with skewed clocks and with deposed leaders that still reach some
// nodes.
func TestModel_Lending(t *testing.T) { model(t, options{lends: true, skew: true, power: true}) }

// The invariants must hold with local tokens and standby units, which are enabled at a random time, and with delayed or
// lost recalls.
func TestModel_Standby(t *testing.T) {
	model(t, options{lends: true, standby: true, skew: true, power: true})
}

// Like TestModel_Standby, with changes of members, monthly limits and periods. Clocks are exact, so the rate check
// allows no margin.
func TestModel_StandbyAndChanges(t *testing.T) {
	model(t, options{lends: true, standby: true, members: true, limits: true, periods: true})
}
