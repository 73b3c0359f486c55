package running

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// busy runs a query in virtual time, with a checkpoint every millisecond.
func busy(q *Query, until time.Time, ran *time.Duration) error {
	for time.Now().Before(until) {
		time.Sleep(time.Millisecond)
		*ran += time.Millisecond
		if err := q.Pace(0, 0); err != nil {
			return err
		}
	}
	return nil
}

// Many long queries of one tenant together get as much processor time as another tenant's single one.
func TestTurns_AreSharedByTenants(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable(Config{Processors: 1})
		until := time.Now().Add(20 * time.Second)
		ran := map[uint64]*time.Duration{1: new(time.Duration), 2: new(time.Duration)}
		var mu sync.Mutex
		var group sync.WaitGroup
		for _, n := range []uint64{1, 1, 1, 1, 1, 1, 1, 1, 2} {
			group.Go(func() {
				q, own := begin(t, table, n), time.Duration(0)
				defer q.End()
				if err := busy(q, until, &own); err != nil {
					t.Error(err)
				}
				mu.Lock()
				defer mu.Unlock()
				*ran[n] += own
			})
		}
		group.Wait()
		both := *ran[1] + *ran[2]
		if both > 24*time.Second || both < 18*time.Second {
			t.Errorf("the queries ran for %v in 20 s with one turn, want 18 s to 24 s", both)
		}
		if share := float64(*ran[2]) / float64(both); share < 0.4 || share > 0.6 {
			t.Errorf("another tenant's single query got %.2f of the turn, want about half", share)
		}
	})
}

// ask runs a query with the given number of steps, each followed by a checkpoint.
func ask(t *testing.T, table *Table, tenant uint64, steps int, step time.Duration) {
	q := begin(t, table, tenant)
	defer q.End()
	defer q.Over()
	for range steps {
		if err := q.Pace(0, 0); err != nil {
			t.Error(err)
		}
		time.Sleep(step)
	}
}

// load runs a tenant's clients for one second of virtual time. Once the wait group is done, the result holds the
// duration of each query.
func load(t *testing.T, group *sync.WaitGroup, table *Table, tenant uint64, clients, steps int, step time.Duration) *[]time.Duration {
	var mu sync.Mutex
	var took []time.Duration
	until := time.Now().Add(time.Second)
	for range clients {
		group.Go(func() {
			for began := time.Now(); began.Before(until); began = time.Now() {
				ask(t, table, tenant, steps, step)
				mu.Lock()
				took = append(took, time.Since(began))
				mu.Unlock()
			}
		})
	}
	return &took
}

// Equal queries keep all processors busy, and none takes twice as long as the mean.
func TestTurns_NobodyStarvesInAWave(t *testing.T) {
	const clients, step = 16, 100 * time.Microsecond
	for _, steps := range []int{9, 12, 25, 200} {
		synctest.Test(t, func(t *testing.T) {
			var group sync.WaitGroup
			took := load(t, &group, NewTable(Config{Processors: 2}), 1, clients, steps, step)
			group.Wait()
			alone := time.Duration(steps) * step
			if work := time.Duration(len(*took)) * alone; work < 2*time.Second || work > 2700*time.Millisecond {
				t.Errorf("queries of %v did %v of work in a second, want that of two processors", alone, work)
			}
			if slowest, mean := slices.Max(*took), alone*clients/2; slowest > 2*mean {
				t.Errorf("a query of %v took %v, want at most twice %v", alone, slowest, mean)
			}
		})
	}
}

// The first query of a burst has done a quarter of its work when the others arrive.
func TestTurns_AWaveEndsTogether(t *testing.T) {
	const clients, step = 16, 50 * time.Microsecond
	for _, steps := range []int{20, 40, 120, 800} {
		synctest.Test(t, func(t *testing.T) {
			table, began := NewTable(Config{Processors: 2}), time.Now()
			took := make([]time.Duration, clients)
			var wave sync.WaitGroup
			for i := range took {
				wave.Go(func() {
					ask(t, table, 1, steps, step)
					took[i] = time.Since(began)
				})
				if i == 0 {
					time.Sleep(time.Duration(steps/4) * step)
				}
			}
			wave.Wait()
			if first, last := slices.Min(took), slices.Max(took); last > 2*first {
				t.Errorf("queries of %v ended after %v to %v, want the last within twice the time of the first", time.Duration(steps)*step, first, last)
			}
		})
	}
}

// Short queries overtake a long one of the same tenant, but do not starve it.
func TestTurns_ALongQueryGoesOnAmongShortOnes(t *testing.T) {
	const clients, steps, step = 8, 200, 100 * time.Microsecond
	synctest.Test(t, func(t *testing.T) {
		var group sync.WaitGroup
		table := NewTable(Config{Processors: 1})
		load(t, &group, table, 1, clients, 3, step)
		long := load(t, &group, table, 1, 1, steps, step)
		group.Wait()
		if took, equal := slices.Max(*long), (clients+1)*steps*step; took > 3*equal {
			t.Errorf("the long query took %v, want at most three times the %v of an equal share", took, equal)
		}
	})
}

// A tenant cannot exceed its share and its credit by rare checkpoints, nor by queries that end before their second
// checkpoint.
func TestTurns_ArePaidByTheirTime(t *testing.T) {
	for _, step := range []time.Duration{80 * time.Microsecond, 8 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			var group sync.WaitGroup
			table := NewTable(Config{Processors: 1})
			flood := load(t, &group, table, 1, 8, 1, step)
			other := load(t, &group, table, 2, 2, 40, 250*time.Microsecond)
			group.Wait()
			for _, got := range []time.Duration{time.Duration(len(*flood)) * step, time.Duration(len(*other)) * 10 * time.Millisecond} {
				if got < 430*time.Millisecond || got > 800*time.Millisecond {
					t.Errorf("beside queries of %v a tenant got %v of a second, want about half", step, got)
				}
			}
		})
	}
}

// A short query never waits for another tenant's long ones, which then leave it a processor.
func TestTurns_LeaveAProcessorToAQuietTenant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var group sync.WaitGroup
		table := NewTable(Config{Processors: 3})
		load(t, &group, table, 1, 8, 800, time.Millisecond)
		holdAfter := func(pause time.Duration, want int) {
			time.Sleep(pause + maxSlice/2)
			if holding, _ := table.scheduler.figures(); holding != want {
				t.Errorf("after %v, %d turns are held, want %d", pause, holding, want)
			}
		}
		holdAfter(10*maxSlice, 3)
		began, quiet := time.Now(), begin(t, table, 2)
		if err := quiet.Pace(0, 0); err != nil || time.Since(began) != 0 {
			t.Errorf("the quiet tenant waited %v: %v", time.Since(began), err)
		}
		quiet.Over()
		quiet.End()
		holdAfter(2*maxSlice, 2)
		holdAfter(reserveFor, 3)
		group.Wait()
	})
}

// A short query does not wait a whole time slice behind a long one of the same tenant.
func TestTurns_AShortQueryPassesItsTenantsLongOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable(Config{Processors: 1})
		var ran atomic.Int64 // checkpoints of the long query
		var group sync.WaitGroup
		group.Go(func() {
			long := begin(t, table, 1)
			defer long.End()
			for until := time.Now().Add(2 * time.Second); time.Now().Before(until); ran.Add(1) {
				time.Sleep(time.Millisecond)
				if err := long.Pace(0, 0); err != nil {
					t.Error(err)
				}
			}
		})
		time.Sleep(time.Second)
		for range 100 {
			began, short := time.Now(), begin(t, table, 1)
			if err := short.Pace(0, 0); err != nil {
				t.Fatal(err)
			}
			short.Over()
			before := ran.Load()
			time.Sleep(5 * time.Millisecond) // while the short query commits
			if ran.Load() == before {
				t.Fatal("the long query does not run while a short one waits for its commit")
			}
			short.End()
			if took := time.Since(began); took > 7*time.Millisecond {
				t.Fatalf("a short query took %v beside its tenant's long one, want at most 7ms", took)
			}
			time.Sleep(3 * time.Millisecond)
		}
		group.Wait()
	})
}

// A head start is paid for at its next checkpoint, which may be far away.
func TestTurns_OnlyFewQueriesOfATenantRunWithoutOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable(Config{Processors: 1})
		var running atomic.Int64
		var group sync.WaitGroup
		for range 20 {
			group.Go(func() {
				q := begin(t, table, 1)
				defer q.End()
				if err := q.Pace(0, 0); err != nil {
					t.Error(err)
				}
				if n := running.Add(1); n > headStartsEach+1 {
					t.Errorf("%d queries run at once on one processor", n)
				}
				time.Sleep(time.Millisecond)
				running.Add(-1)
			})
		}
		group.Wait()
	})
}

// The time slice is revoked from a query that is blocked on a client or the log.
func TestTurns_AreTakenFromThoseWhoDoNotRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable(Config{Processors: 1})
		stuck, next := begin(t, table, 1), begin(t, table, 2)
		var ran time.Duration
		if err := busy(stuck, time.Now().Add(50*time.Millisecond), &ran); err != nil {
			t.Fatal(err)
		}
		if err := busy(next, time.Now().Add(500*time.Millisecond), &ran); err != nil {
			t.Fatal(err)
		}
		if holding, waiting := table.scheduler.figures(); holding != 1 || waiting != 0 {
			t.Errorf("%d queries hold a turn and %d wait, want 1 and none", holding, waiting)
		}
		stuck.End()
		next.End()
	})
}

// A paused query notices the end of its context.
func TestTurns_WaitNoLongerThanTheContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable(Config{Processors: 1})
		until := time.Now().Add(5 * time.Second)
		var group sync.WaitGroup
		queries := []*Query{begin(t, table, 1), begin(t, table, 2)}
		ends := make([]error, 2)
		for i, q := range queries {
			group.Go(func() {
				var ran time.Duration
				ends[i] = busy(q, until, &ran)
				q.End()
			})
		}
		time.Sleep(time.Second)
		revoked := errors.New("revoked")
		table.recheck(func(s Spec) error {
			if s.Tenant == tenantOf(t, 2) {
				return revoked
			}
			return nil
		})
		group.Wait()
		if ends[0] != nil || !errors.Is(ends[1], revoked) {
			t.Errorf("got errors %v, want none and the cause of the context", ends)
		}
	})
}

// A write that its write queue executes again may be answered, and so ended, during that execution.
func TestTurns_EndMayComeDuringTheEvaluation(t *testing.T) {
	table := NewTable(Config{Processors: 1})
	var group sync.WaitGroup
	for range 20 {
		q := begin(t, table, 1)
		group.Go(func() {
			defer q.Over()
			for q.Pace(0, 0) == nil {
			}
		})
		time.AfterFunc(2*maxSlice, q.End)
	}
	group.Wait()
	if holding, waiting := table.scheduler.figures(); holding+waiting != 0 {
		t.Errorf("%d turns are held and %d are waited for, want none", holding, waiting)
	}
}
