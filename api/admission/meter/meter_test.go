package meter

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// clients starts count clients that send requests to the node until the tenant's monthly quota is used up.
func (n *node) clients(group *sync.WaitGroup, count int, id tenancy.ID, admitted *atomic.Int64) {
	for range count {
		group.Go(func() {
			for {
				err := n.request(id, false)
				switch exhausted := (*ExhaustedError)(nil); {
				case err == nil:
					admitted.Add(1)
					time.Sleep(3 * time.Millisecond)
				case errors.As(err, &exhausted):
					return
				default:
					time.Sleep(time.Second)
				}
			}
		})
	}
}

func TestMeter_AMonthIsSpentToTheLastUnitAndNotBeyond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit = 5000
		r := newRig(t, 3, monthly(1, limit))
		defer r.close()
		id := tenancy.IDFromNumber(1)
		var admitted atomic.Int64
		var group sync.WaitGroup
		for _, n := range r.nodes {
			n.clients(&group, 64, id, &admitted)
		}
		group.Wait()
		time.Sleep(3 * time.Second)
		if got := admitted.Load(); got != limit || r.used(id).Requests != limit {
			t.Errorf("%d admitted and %d settled, want both at the limit of %d", got, r.used(id).Requests, limit)
		}
		var exhausted *ExhaustedError
		if err := r.nodes[0].request(id, false); !errors.As(err, &exhausted) || exhausted.Used != limit || exhausted.Quota != QuotaRequests || exhausted.ResetsAtMs <= testTimeMs {
			t.Errorf("got %v, want an ExhaustedError with the used requests and the end of the month", err)
		}
	})
}

// After several crashes in a row, the next process must report the usage of each crashed process exactly once.
func TestMeter_ProcessesThatDiedInARowAreAllBilled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 1, account(1, func(*tenancy.Limits) {}))
		defer r.close()
		id, n := tenancy.IDFromNumber(1), r.nodes[0]
		for range 5 {
			if err := n.request(id, true); err != nil {
				t.Fatal(err)
			}
			n.kill()
			n.open()
		}
		if f := n.Stats(); f.Past != 5 {
			t.Errorf("%d files wait to be settled, want 5", f.Past)
		}
		time.Sleep(10 * time.Second)
		if got := r.used(id); got.Writes != 5 || n.Stats().Past != 0 {
			t.Errorf("got %+v settled and %d files waiting, want 5 writes and none", got, n.Stats().Past)
		}
	})
}

// Every admitted request must be billed, however often processes are killed and leaders replaced.
func TestMeter_KillsLoseNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 3, monthly(1, 4000), account(2, func(*tenancy.Limits) {}))
		defer r.close()
		limited, free := tenancy.IDFromNumber(1), tenancy.IDFromNumber(2)
		var admitted, unlimited uint64
		for round := range 400 {
			n := r.nodes[round%3]
			for range 9 {
				if n.request(limited, round%2 == 0) == nil {
					admitted++
				}
				if n.request(free, true) == nil {
					unlimited++
				}
			}
			switch round % 23 {
			case 7:
				n.kill()
				n.open()
			case 11:
				if err := n.Close(); err != nil {
					t.Fatal(err)
				}
				n.open()
			case 15:
				r.depose()
				time.Sleep(2 * time.Second)
				r.lead()
			case 19:
				n.kill()
				n.open()
				n.kill() // kill the new process too, before it has sent a report
				n.open()
			}
			time.Sleep(70 * time.Millisecond)
		}
		time.Sleep(30 * time.Second)
		if got := r.used(limited).Requests; got != admitted || admitted > 4000 || admitted < 3000 {
			t.Errorf("%d settled and %d admitted, want them equal and 3000 to 4000", got, admitted)
		}
		if got := r.used(free); got.Requests != unlimited || got.Writes != unlimited {
			t.Errorf("unlimited tenant: got %+v settled, want %d", got, unlimited)
		}
		month := r.view().Book(limited).Months[0]
		if month.Lost != (ledger.Units{}) {
			t.Errorf("got %+v lost, want nothing without a power loss", month.Lost)
		}
		for _, n := range r.nodes {
			if f := n.Stats(); f.Past != 0 || n.Unsettled() != 0 {
				t.Errorf("%s: got %+v and %d unsettled tenants, want everything settled", n.id, f, n.Unsettled())
			}
		}
	})
}

func TestMeter_RateHoldsInEveryWindow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 3, planned(1, plan{100, 200}))
		defer r.close()
		id := tenancy.IDFromNumber(1)
		var mu sync.Mutex
		var times []time.Duration
		began := time.Now()
		load := func(nodes []*node, until time.Duration) {
			var group sync.WaitGroup
			for _, n := range nodes {
				for range 64 {
					group.Go(func() {
						for time.Since(began) < until {
							if n.request(id, false) == nil {
								mu.Lock()
								times = append(times, time.Since(began))
								mu.Unlock()
							}
							time.Sleep(37 * time.Millisecond)
						}
					})
				}
			}
			group.Wait()
		}
		load(r.nodes, 20*time.Second)
		both := len(times)
		load(r.nodes[:1], 60*time.Second)
		for _, window := range []time.Duration{time.Second, 10 * time.Second} {
			most, from := 0, 0
			for i := range times {
				for times[i]-times[from] >= window {
					from++
				}
				most = max(most, i-from+1)
			}
			if bound := 200 + 100*int(window/time.Second); most > bound {
				t.Errorf("%d admitted in a window of %v, want at most %d", most, window, bound)
			}
		}
		alone := 0
		for _, at := range times[both:] {
			if at >= 40*time.Second {
				alone++
			}
		}
		t.Logf("%d admitted in 20 s by three nodes, %d in the last 20 s by one alone", both, alone)
		if alone < 1800 {
			t.Errorf("a single node admitted %d of 2000, want at least 1800", alone)
		}
	})
}

// Two back-to-back requests must be admitted under a limit of 100 a second, even after the tenant was idle for so long
// that the node released its share.
func TestMeter_RequestsWaitForANewShareAfterIdling(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 3, planned(1, plan{100, 200}))
		defer r.close()
		time.Sleep(5 * time.Second)
		for round := range 3 {
			for request := range 2 {
				if err := r.nodes[0].request(tenancy.IDFromNumber(1), false); err != nil {
					t.Errorf("round %d, request %d: %v", round, request, err)
				}
			}
			time.Sleep(time.Minute)
		}
	})
}

func TestMeter_IdleCausesNoTicks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 3, monthly(1, 1000), planned(2, plan{10, 20}))
		defer r.close()
		time.Sleep(5 * time.Second) // wait until all nodes have joined the ledger
		for _, n := range r.nodes {
			for number := range uint64(2) {
				if err := n.request(tenancy.IDFromNumber(number+1), true); err != nil {
					t.Fatalf("tenant %d: %v", number+1, err)
				}
			}
		}
		time.Sleep(time.Minute)
		r.mu.Lock()
		before := r.ticks
		r.mu.Unlock()
		month := r.view().Book(tenancy.IDFromNumber(1)).Months[0]
		if month.Committed().Requests != 3 {
			t.Errorf("got %+v committed, want only the 3 spent requests, since idle units are returned", month.Committed())
		}
		time.Sleep(time.Hour)
		if r.ticks != before {
			t.Errorf("%d ticks while nothing happened, want none", r.ticks-before)
		}
		for _, n := range r.nodes { // all nodes must still admit requests after the idle hour
			if err := n.request(tenancy.IDFromNumber(1), true); err != nil {
				t.Error(err)
			}
		}
	})
}

func TestMeter_PeriodRollsOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 2, monthly(1, 50), account(2, func(*tenancy.Limits) {}))
		defer r.close()
		id, free := tenancy.IDFromNumber(1), tenancy.IDFromNumber(2)
		spend := func(n *node) (count uint64) {
			for range 60 {
				if n.request(id, false) == nil {
					count++
				}
				if err := n.request(free, false); err != nil {
					t.Fatal(err)
				}
			}
			return count
		}
		first := spend(r.nodes[0]) + spend(r.nodes[1])
		time.Sleep(2 * time.Second)
		next := ledger.PeriodOf(testTimeMs).Next()
		r.change(func(s *state) { s.timeMs = ledger.PeriodOf(testTimeMs).EndsAtMs() + 1 })
		time.Sleep(5 * time.Second)
		second := spend(r.nodes[0]) + spend(r.nodes[1])
		time.Sleep(20 * time.Second)
		book := r.view().Book(id)
		if len(book.Months) != 2 || book.Months[1].Period != next || book.Months[0].Totals.Requests != first || book.Months[1].Totals.Requests != second || !book.Months[0].Settled() {
			t.Errorf("%d and %d admitted, but the book has %+v", first, second, book.Months)
		}
		if first > 50 || second > 50 || first < 48 || second < 48 {
			t.Errorf("%d and %d admitted, want 48 to 50 in each month", first, second)
		}
		if got := r.used(free).Requests; got != 240 {
			t.Errorf("%d settled, want 240", got)
		}
		for _, n := range r.nodes { // the spending file slots of the first month must be free again
			if free := len(n.file.free); free != segmentSlots-2 {
				t.Errorf("%d slots are free, want %d", free, segmentSlots-2)
			}
		}
	})
}

func TestMeter_ADeletedTenantIsSettledAndForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 1, account(1, func(*tenancy.Limits) {}))
		defer r.close()
		id, n := tenancy.IDFromNumber(1), r.nodes[0]
		if err := n.request(id, true); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Second)
		handle, err := n.Tenant(id)
		if err != nil || n.request(id, true) != nil {
			t.Fatal(err)
		}
		r.change(func(s *state) {
			gone := *s.accounts[0]
			gone.Status = tenancy.StatusDeleted
			s.accounts[0] = &gone
		})
		time.Sleep(3 * time.Second)
		handle.Count(RequestCost{RowsOut: 5}) // a request that was in flight during the deletion is not counted
		if got := r.used(id); got.Requests != 2 || got.RowsOut != 0 || !r.view().Book(id).Months[0].Settled() {
			t.Errorf("got %+v settled, want 2 requests, no rows, and a settled month", got)
		}
		r.change(func(s *state) { s.accounts = nil; s.books.Clear() })
		time.Sleep(time.Second)
		if _, err := n.Tenant(id); !errors.Is(err, ledger.ErrTenant) {
			t.Errorf("got %v, want ErrTenant", err)
		}
		if f := n.Stats(); f.Tenants != 0 || len(n.file.free) != segmentSlots {
			t.Errorf("got %+v with %d slots free, want no tenant and all slots free", f, len(n.file.free))
		}
		handle.Count(RequestCost{RowsOut: 5})
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		if _, err := n.Tenant(id); err == nil {
			t.Error("a closed meter accepted a tenant")
		}
	})
}

func TestMeter_WithoutALeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 3, monthly(1, 1000))
		defer r.close()
		id, n := tenancy.IDFromNumber(1), r.nodes[0]
		time.Sleep(5 * time.Second)
		r.depose()
		if err := n.request(id, false); !errors.Is(err, ErrNoLeader) {
			t.Errorf("without a leader: got %v, want ErrNoLeader", err)
		}
		n.set(&n.cut, true)
		synctest.Wait() // a report of the last request may still be in flight
		r.lead()
		if err := n.request(id, false); !errors.Is(err, ErrNoUnits) {
			t.Errorf("with a leader that grants nothing: got %v, want ErrNoUnits", err)
		}
		n.set(&n.cut, false)
		if err := n.request(id, false); err != nil {
			t.Errorf("with a leader: %v", err)
		}
		n.set(&n.draining, true)
		time.Sleep(3 * time.Second)
		if n.Unsettled() != 0 || r.view().Book(id).Months[0].Committed().Requests != 1 {
			t.Errorf("got %d unsettled tenants and the month %+v, want none and 1 request", n.Unsettled(), r.view().Book(id).Months[0])
		}
	})
}

func TestMeter_CountsAndQuotaStatus(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := account(1, func(l *tenancy.Limits) {
			l.RequestsPerSecond, l.Burst, l.WritesPerMonth = tenancy.LimitOf(10), tenancy.LimitOf(20), tenancy.LimitOf(40)
		})
		r := newRig(t, 1, a, account(2, func(*tenancy.Limits) {}))
		defer r.close()
		n := r.nodes[0]
		time.Sleep(3 * time.Second)
		for range 3 {
			if err := n.request(a.ID, true); err != nil {
				t.Fatal(err)
			}
		}
		one, _ := n.Tenant(a.ID)
		one.Count(RequestCost{RowsOut: 4, BytesIn: 5, BytesOut: 6, ComputeUs: 2500})
		time.Sleep(2 * time.Second)
		if err := n.request(a.ID, true); err != nil {
			t.Fatal(err)
		}
		s := one.QuotaStatus()
		if !s.Rated || s.Burst != 20 || s.PerSecond != 10 || s.Level > 20 || !s.Requests.None() || s.Writes != tenancy.LimitOf(40) || s.UsedWrites != 4 || Left(s.Writes, s.UsedWrites) != 36 {
			t.Errorf("got standing %+v, want 10 a second, burst 20, and 4 of 40 writes used", s)
		}
		if got := r.used(a.ID); got.RowsOut != 4 || got.BytesOut != 6 || got.ComputeMs != 2 || got.Writes != 3 {
			t.Errorf("got totals %+v, want 4 rows, 6 bytes out, 2 ms and 3 writes", got)
		}
		if err := n.request(tenancy.IDFromNumber(2), false); err != nil {
			t.Fatal(err)
		}
		if two, _ := n.Tenant(tenancy.IDFromNumber(2)); two.QuotaStatus() != (QuotaStatus{}) {
			t.Error("an unlimited tenant has a standing")
		}
	})
}
