package running

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

func tenantOf(t testing.TB, n uint64) tenancy.ID {
	t.Helper()
	return tenancy.IDFromNumber(n)
}

func begin(t testing.TB, table *Table, n uint64) *Query {
	t.Helper()
	_, q, err := table.Begin(t.Context(), Spec{Tenant: tenantOf(t, n), Fingerprint: func() string { return "f" }})
	if err != nil {
		t.Fatal(err)
	}
	return q
}

// A tenant's slots and queue are bounded, and a free slot goes to the tenant with the fewest queries in progress.
func TestBegin_PlacesAreBoundedAndFair(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable(Config{PerTenant: 2, QueuePerTenant: 1, Total: 3})
		one := []*Query{begin(t, table, 1), begin(t, table, 1)}
		other := begin(t, table, 2)
		got := make(chan uint64, 2)
		wait := func(n uint64) {
			go func() {
				_, q, err := table.Begin(t.Context(), Spec{Tenant: tenantOf(t, n)})
				if err != nil {
					t.Error(err)
					return
				}
				got <- n
				q.End()
			}()
			synctest.Wait()
		}
		wait(1)
		if _, _, err := table.Begin(t.Context(), Spec{Tenant: tenantOf(t, 1)}); !errors.Is(err, ErrFull) {
			t.Errorf("a full queue: got %v, want ErrFull", err)
		}
		wait(3)
		if f := table.Figures(); f.Running != 3 || f.Queued != 2 || f.Refused != 1 {
			t.Errorf("got %+v, want 3 running, 2 queued and 1 refused", f)
		}
		other.End()
		synctest.Wait()
		if first := <-got; first != 3 {
			t.Errorf("got tenant %d first, want 3, which has no queries in progress", first)
		}
		one[0].End()
		one[1].End()
		synctest.Wait()
		<-got
		if f := table.Figures(); f.Running != 0 || f.Queued != 0 || f.MemoryBytes != 0 {
			t.Errorf("after all ended: got %+v, want no queries and no memory", f)
		}
	})
}

// A query that waits for a slot notices its deadline and a kill.
func TestBegin_WaitsNoLongerThanItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable(Config{PerTenant: 1})
		begin(t, table, 1)
		late := errors.New("too late")
		ctx, cancel := context.WithTimeoutCause(t.Context(), time.Second, late)
		defer cancel()
		if _, _, err := table.Begin(ctx, Spec{Tenant: tenantOf(t, 1)}); !errors.Is(err, late) {
			t.Errorf("got %v, want the cause of the context", err)
		}
		killed := make(chan error)
		go func() {
			_, _, err := table.Begin(t.Context(), Spec{Tenant: tenantOf(t, 1), Fingerprint: func() string { return "" }})
			killed <- err
		}()
		synctest.Wait()
		list := table.List()
		if len(list) != 2 || !table.Kill(list[1].Number, ErrKilled) || table.Kill(99, ErrKilled) {
			t.Fatalf("got queries %+v, want 2, of which the second can be killed", list)
		}
		if err := <-killed; !errors.Is(err, ErrKilled) {
			t.Errorf("a waiting query that was killed: got %v, want ErrKilled", err)
		}
		if f := table.Figures(); f.Queued != 0 || f.Running != 1 {
			t.Errorf("after the kill: got %+v, want 1 running and none queued", f)
		}
	})
}

// The memory of all queries is bounded: queries of the tenant that holds most end, others continue.
func TestHold_EndsWhoHoldsMoreThanItsPart(t *testing.T) {
	table := NewTable(Config{MemoryBytes: 1000})
	hog, quiet := begin(t, table, 1), begin(t, table, 2)
	for _, one := range []struct {
		q    *Query
		hold int64
		want error
	}{{hog, 900, nil}, {quiet, 90, nil}, {quiet, 200, nil}, {hog, 901, ErrMemory}, {hog, 400, nil}, {quiet, 500, nil}} {
		if err := one.q.Pace(0, one.hold); !errors.Is(err, one.want) {
			t.Errorf("tenant %v holding %d: got %v, want %v", one.q.spec.Tenant, one.hold, err, one.want)
		}
	}
	hog.End()
	quiet.End()
	if f := table.Figures(); f.MemoryBytes != 0 || f.OverMemory != 1 {
		t.Errorf("got %+v, want no memory in use and 1 query ended for it", f)
	}
}

// A table removes tenants that have nothing in progress.
func TestSweep_ForgetsTenants(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable(Config{})
		ctx, stop := context.WithCancel(t.Context())
		var group sync.WaitGroup
		group.Go(func() { table.Watch(ctx, func() bool { return false }, nil) })
		for n := range uint64(50) {
			begin(t, table, n+1).End()
		}
		time.Sleep(2 * time.Second)
		stop()
		group.Wait()
		if len(table.tenants) != 0 {
			t.Errorf("%d tenants are left, want none", len(table.tenants))
		}
	})
}

func BenchmarkBeginEnd(b *testing.B) {
	table := NewTable(Config{Processors: runtime.GOMAXPROCS(0)})
	spec := Spec{Tenant: tenantOf(b, 1)}
	b.ReportAllocs()
	for b.Loop() {
		_, q, err := table.Begin(b.Context(), spec)
		if err != nil {
			b.Fatal(err)
		}
		q.End()
	}
}

func TestList_IsByAge(t *testing.T) {
	table := NewTable(Config{})
	for range 10 {
		begin(t, table, 1)
	}
	list := table.List()
	if !slices.IsSortedFunc(list, func(a, b Info) int { return int(a.Number) - int(b.Number) }) || len(list) != 10 {
		t.Errorf("got %+v, want 10 queries ordered by number", list)
	}
}
