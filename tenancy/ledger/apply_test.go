package ledger

import (
	"errors"
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

// steps is a test fixture that applies ticks in sequence to a ledger with one tenant.
type steps struct {
	t     *testing.T
	state *machineState
}

func newSteps(t *testing.T, limits tenancy.Limits) *steps {
	t.Helper()
	state := &machineState{books: map[tenancy.ID]*Book{}, accounts: map[tenancy.ID]*tenancy.Account{}, timeMs: 1_790_000_000_000}
	state.accounts[sampleTenant] = &tenancy.Account{ID: sampleTenant, UserID: "hub-user", Status: tenancy.StatusActive, CreatedAtMs: state.timeMs, Limits: limits}
	s := &steps{t, state}
	s.apply(&Tick{Opens: []Open{{"a", 1}, {"b", 1}}})
	return s
}

// apply applies a tick and checks that its items are rejected with exactly the given errors.
func (s *steps) apply(tick *Tick, want ...error) Change {
	s.t.Helper()
	change, err := Apply(s.state, tick)
	if err != nil {
		s.t.Fatal(err)
	}
	if len(change.Refused) != len(want) {
		s.t.Fatalf("got refusals %v, want %v", change.Refused, want)
	}
	for i, r := range change.Refused {
		if !errors.Is(r, want[i]) {
			s.t.Errorf("got refusal %v, want %v", r, want[i])
		}
	}
	s.state = s.state.with(s.state.timeMs+1000, func(m *machineState) {
		m.cluster = change.Cluster
		for _, b := range change.Books {
			m.books[b.Tenant] = b
		}
	})
	return change
}

const sampleMonth = Period(202609)

func grantOf(node NodeNumber, incarnation, requests uint64) *Tick {
	return &Tick{Grants: []Grant{{sampleTenant, node, incarnation, sampleMonth, Units{Requests: requests}}}}
}

func settleOf(node NodeNumber, incarnation, requests uint64) Settle {
	return Settle{Tenant: sampleTenant, Node: node, Incarnation: incarnation, Period: sampleMonth, Drawn: Units{Requests: requests}, Spent: Totals{Requests: requests}}
}

func (s *steps) month() Month { return *s.state.books[sampleTenant].last() }

func TestApply_AGrantIsCutToWhatIsLeft(t *testing.T) {
	s := newSteps(t, limitsOf(none, none, of(100), none))
	s.apply(grantOf(1, 1, 90))
	s.apply(grantOf(2, 1, 90), ErrNothingLeft)
	if m := s.month(); m.Committed().Requests != 100 || m.Leases[1].Granted.Requests != 10 {
		t.Errorf("got %+v, want 100 requests committed and the second grant cut to 10", m)
	}
}

func TestApply_OldLeaseMustBeSettledBeforeANewGrant(t *testing.T) {
	s := newSteps(t, limitsOf(none, none, of(100), none))
	s.apply(grantOf(1, 1, 60))
	s.apply(&Tick{Opens: []Open{{"a", 2}}})
	s.apply(grantOf(1, 1, 10), ErrIncarnation)
	s.apply(grantOf(1, 2, 10), ErrUnsettled)
	closing := settleOf(1, 1, 25)
	closing.Closed = true
	next := grantOf(1, 2, 10)
	next.Settles = []Settle{closing}
	s.apply(next)
	if m := s.month(); m.Totals.Requests != 25 || m.Committed().Requests != 35 || m.Lost.Requests != 0 {
		t.Errorf("got %+v, want 25 requests settled, 35 committed and none lost", m)
	}
}

func TestApply_ALateReportOfADeadProcessCountsNothing(t *testing.T) {
	s := newSteps(t, limitsOf(none, none, none, none))
	late := settleOf(1, 1, 25)
	late.Drawn = Units{}
	closing := late
	closing.Closed = true
	s.apply(&Tick{Settles: []Settle{late}})
	s.apply(&Tick{Settles: []Settle{late}})
	s.apply(&Tick{Opens: []Open{{"a", 2}}, Settles: []Settle{closing}})
	s.apply(&Tick{Settles: []Settle{late}})
	second := late
	second.Incarnation = 2
	s.apply(&Tick{Settles: []Settle{second}})
	s.apply(&Tick{Settles: []Settle{late}}, ErrIncarnation)
	s.apply(&Tick{Settles: []Settle{{Tenant: sampleTenant, Node: 1, Incarnation: 3, Period: sampleMonth}}}, ErrIncarnation)
	if m := s.month(); m.Totals.Requests != 50 || m.Seq != 2 {
		t.Errorf("got %+v, want 50 requests settled in 2 changes", m)
	}
}

func TestApply_LostUnitsAreEnforcedButNotBilled(t *testing.T) {
	s := newSteps(t, limitsOf(none, none, of(100), none))
	s.apply(grantOf(1, 1, 60))
	s.apply(&Tick{Settles: []Settle{settleOf(1, 1, 20)}})
	closing := settleOf(1, 1, 33) // counts from a damaged spending file, which Apply must ignore
	closing.Closed, closing.Unknown = true, true
	s.apply(&Tick{Opens: []Open{{"a", 2}}, Settles: []Settle{closing}})
	s.apply(&Tick{Settles: []Settle{closing}})
	if m := s.month(); m.Totals.Requests != 20 || m.Lost.Requests != 40 || m.Committed().Requests != 60 {
		t.Errorf("got %+v, want 20 requests settled, 40 lost and 60 committed", m)
	}
}

func TestApply_ARenewedLeaseDoesNotExpire(t *testing.T) {
	s := newSteps(t, limitsOf(of(100), of(200), none, none))
	s.apply(&Tick{Renews: []Renew{{1, 1, 1, 1}}})
	seen := s.state.cluster.Nodes[0].RenewedSeq
	s.apply(&Tick{Renews: []Renew{{1, 1, 2, 2}}, Shares: []SetShare{{sampleTenant, 1, Rate{50_000_000, 50}, 50}}})
	s.apply(&Tick{Expires: []Expire{{1, seen}}}, ErrStale)
	if got := s.state.cluster.inForce(s.state.books[sampleTenant].Shares[0]); got != (Rate{50_000_000, 50}) {
		t.Errorf("got %+v in force, want 50/s with burst 50", got)
	}
	s.apply(&Tick{Expires: []Expire{{1, s.state.cluster.Nodes[0].RenewedSeq}}, Acks: []Ack{{sampleTenant, sampleMonth, 0}}})
	if b := s.state.books[sampleTenant]; len(b.Shares) != 0 {
		t.Errorf("got %+v, want no shares after the end of the lease", b)
	}
}

func TestApply_ShareReductionIsFreedOnlyAfterConfirmation(t *testing.T) {
	s := newSteps(t, limitsOf(of(100), of(200), none, none))
	s.apply(&Tick{Renews: []Renew{{1, 1, 1, 1}, {2, 1, 1, 1}}, Shares: []SetShare{{sampleTenant, 1, Rate{80_000_000, 150}, 150}}})
	move := []SetShare{{sampleTenant, 1, Rate{10_000_000, 20}, 0}, {sampleTenant, 2, Rate{70_000_000, 130}, 130}}
	s.apply(&Tick{Shares: move}, ErrNothingLeft)
	b := s.state.books[sampleTenant]
	if second, _ := b.Share(2); second.Burst != 48 || second.Fill != 48 {
		t.Errorf("got %+v, want burst and fill 48 for the second node", b)
	}
	s.apply(&Tick{Renews: []Renew{{1, 1, 2, 3}}, Shares: move})
	if second, _ := s.state.books[sampleTenant].Share(2); second.Rate != move[1].Rate || second.Fill != 82 {
		t.Errorf("got %+v, want the whole new share with fill 82", second)
	}
}

func TestApply_RolloverOnlyMovesForward(t *testing.T) {
	s := newSteps(t, limitsOf(none, none, of(100), none))
	s.apply(grantOf(1, 1, 60))
	s.apply(&Tick{Turns: []Rollover{{sampleTenant, 202609}}}, ErrPeriod)
	s.apply(&Tick{Turns: []Rollover{{sampleTenant, 202611}}}, ErrPeriod)
	s.apply(&Tick{Turns: []Rollover{{sampleTenant, 202610}}})
	s.apply(grantOf(1, 1, 60), ErrPeriod)
	last := settleOf(1, 1, 5)
	last.Closed = true
	s.apply(&Tick{Settles: []Settle{last}})
	if b := s.state.books[sampleTenant]; len(b.Months) != 2 || b.Months[0].Totals.Requests != 5 || !b.Months[0].Settled() || b.last().Committed() != (Units{}) {
		t.Errorf("got %+v, want the old month with 5 requests settled, and an empty new one", b)
	}
	s.apply(&Tick{Acks: []Ack{{sampleTenant, 202609, 2}}}, ErrPeriod)
	s.apply(&Tick{Acks: []Ack{{sampleTenant, 202609, 1}}})
	s.apply(&Tick{Period: 202610}, ErrPeriod)
	s.apply(&Tick{Period: 202609})
	s.state.timeMs = sampleMonth.Next().EndsAtMs()
	s.apply(&Tick{Turns: []Rollover{{sampleTenant, 202611}}})
	if b := s.state.books[sampleTenant]; len(b.Months) != 2 || b.Months[0].Period != 202610 {
		t.Errorf("got %+v, want the acknowledged old month removed", b)
	}
}

// Usage that is reported after its month has ended must be billed, both if it is the month's first usage and if it
// comes from a partitioned node after all other usage was settled and acknowledged.
func TestApply_UsageReportedAfterMonthEndIsBilled(t *testing.T) {
	last := settleOf(1, 1, 5)
	last.Drawn, last.Closed = Units{}, true
	late := settleOf(2, 1, 7)
	late.Drawn, late.Closed = Units{}, true
	for name, before := range map[string][]*Tick{
		"nobody told of it":     nil,
		"the tenant was idle":   {{Turns: []Rollover{{sampleTenant, 202610}}}},
		"the hub has all there": {{Settles: []Settle{last}}, {Turns: []Rollover{{sampleTenant, 202610}}}, {Acks: []Ack{{sampleTenant, sampleMonth, 1}}}},
	} {
		s := newSteps(t, limitsOf(none, none, none, none))
		if before == nil { // backdate the account, so that its book has no entry for the month
			s.state.accounts[sampleTenant].CreatedAtMs = 1_700_000_000_000
			s.apply(&Tick{Turns: []Rollover{{sampleTenant, 202610}}})
		}
		for _, tick := range before {
			s.apply(tick)
		}
		if book := s.state.books[sampleTenant]; book.Closed(2, 1, sampleMonth) {
			t.Errorf("%s: the lease counts as closed before the node has reported", name)
		}
		s.apply(&Tick{Settles: []Settle{late}})
		s.apply(&Tick{Settles: []Settle{late}})
		want := uint64(7)
		if len(before) > 1 {
			want += 5
		}
		if m, _ := s.state.books[sampleTenant].Month(sampleMonth); m.Totals.Requests != want || m.Acked >= m.Seq {
			t.Errorf("%s: got %+v, want %d requests, not acknowledged yet", name, m, want)
		}
		if s.month().Period != 202610 {
			t.Errorf("%s: got the current period %s, want 2026-10", name, s.month().Period)
		}
	}
}

func TestApply_ThePreviousMonthOutlastsSkippedMonths(t *testing.T) {
	first, late := settleOf(1, 1, 5), settleOf(2, 1, 7)
	first.Closed, late.Closed = true, true
	skip, ack := &Tick{Turns: []Rollover{{sampleTenant, 202701}}}, &Tick{Acks: []Ack{{sampleTenant, sampleMonth, 1}}}
	for name, ticks := range map[string][]*Tick{"acknowledged before": {ack, skip}, "acknowledged after": {skip, ack}} {
		t.Run(name, func(t *testing.T) {
			prepare := func(oldLevel bool) *steps {
				s := newSteps(t, limitsOf(none, none, none, none))
				s.state.timeMs, s.state.oldLevel = Period(202701).EndsAtMs(), oldLevel
				s.apply(&Tick{Settles: []Settle{first}})
				s.apply(ticks[0])
				s.apply(ticks[1])
				return s
			}
			prepare(true).apply(&Tick{Settles: []Settle{late}}, ErrPeriod) // as older releases apply it
			s := prepare(false)
			s.apply(&Tick{Settles: []Settle{late}})
			if m, _ := s.state.books[sampleTenant].Month(sampleMonth); m.Totals.Requests != 12 {
				t.Errorf("got %+v, want the 12 requests of both nodes", m)
			}
			s.apply(&Tick{Turns: []Rollover{{sampleTenant, 202702}}, Acks: []Ack{{sampleTenant, sampleMonth, 2}}})
			if _, kept := s.state.books[sampleTenant].Month(sampleMonth); kept {
				t.Error("the month is kept after the next one has ended")
			}
		})
	}
}

func TestApply_RefusesUnknownNodesAndTenants(t *testing.T) {
	s := newSteps(t, limitsOf(of(10), of(10), of(100), none))
	s.state.cluster = s.state.cluster.Remove("b")
	gone := secondTenant
	s.apply(&Tick{
		Opens: []Open{{"a", 1}, {"b", 2}}, Renews: []Renew{{1, 2, 1, 1}, {2, 1, 1, 1}}, Expires: []Expire{{7, 0}}, Turns: []Rollover{{gone, 202610}},
		Settles: []Settle{settleOf(2, 1, 1), {Tenant: gone, Node: 1, Incarnation: 1, Period: sampleMonth}},
		GiveUps: []GiveUp{{sampleTenant, 1, 1}, {gone, 1, 1}}, Grants: []Grant{{sampleTenant, 9, 1, sampleMonth, Units{}}, {gone, 1, 1, sampleMonth, Units{}}},
		Shares: []SetShare{{sampleTenant, 2, Rate{1, 1}, 0}, {gone, 1, Rate{1, 1}, 0}}, Acks: []Ack{{gone, sampleMonth, 0}},
	}, ErrIncarnation, ErrNode, ErrIncarnation, ErrNode, ErrNode, ErrTenant, ErrNode, ErrTenant, ErrStale, ErrTenant, ErrNode, ErrTenant, ErrNode, ErrTenant, ErrTenant)
	if s.state.cluster.Remove("b") != s.state.cluster || s.state.cluster.Remove("z") != s.state.cluster {
		t.Error("removing an unknown or departed node changed the cluster")
	}
}

// A tenant's first token bucket in a process holds only the tokens that the node's minimum share has refilled.
func TestAllowance_StartsEmpty(t *testing.T) {
	const second = int64(1_000_000_000)
	a := AllowanceOf(Rate{1_000_000, 1}, Rate{9_000_000, 9}, 100*second)
	if _, verdict := a.Admit(a.Start(10*second, 10*second), 10*second); verdict != RateExceeded {
		t.Error("a new bucket is not empty")
	}
	b, verdict := a.Admit(a.Start(9*second, 10*second), 10*second)
	if verdict != Admitted {
		t.Error("the minimum share does not fill the bucket")
	}
	if _, verdict := a.Admit(b, 10*second); verdict != RateExceeded {
		t.Error("the share was not empty")
	}
}
