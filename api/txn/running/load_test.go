package running

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// TestLoad_LargeBodiesComeAtATenantsRate: all clients of a tenant share the rate, and another tenant has its own.
func TestLoad_LargeBodiesComeAtATenantsRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table, began := NewTable(Config{MemoryBytes: 1 << 30}), time.Now()
		send := func(tenant uint64, bodyBytes int) time.Duration {
			load := table.Load(t.Context(), Owner{Tenant: tenantOf(t, tenant)})
			defer load.Release()
			if err := load.Grow(int64(bodyBytes)); err != nil {
				t.Error(err)
			}
			const step = 1 << 18
			for sent := 0; sent < bodyBytes; sent += step {
				if err := load.Arrived(step); err != nil {
					t.Error(err)
				}
			}
			return time.Since(began)
		}
		var clients sync.WaitGroup
		for range 8 {
			clients.Go(func() { send(1, arrivalRate/4) })
		}
		clients.Go(func() {
			if took := send(2, arrivalRate/4); took != time.Second/4 {
				t.Errorf("another tenant's body took %v, want %v", took, time.Second/4)
			}
		})
		clients.Wait()
		if took := time.Since(began); took != 2*time.Second {
			t.Errorf("all bodies took %v, want 2s", took)
		}
	})
}

func TestLoad_OverItsShareIsEndedWhateverItWaitsFor(t *testing.T) {
	for _, inQuery := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			table := NewTable(Config{MemoryBytes: 12 << 20})
			go table.Watch(t.Context(), func() bool { return false }, nil)
			hold := func(tenant uint64, bytes int64) *Load {
				load := table.Load(t.Context(), Owner{Tenant: tenantOf(t, tenant)})
				t.Cleanup(load.Release)
				if err := load.Grow(bytes); err != nil {
					t.Fatal(err)
				}
				return load
			}
			large, small, other := hold(1, 7<<20), hold(1, 4<<20), hold(2, 5<<20)
			spec := Spec{Tenant: tenantOf(t, 1), Load: large}
			if inQuery {
				ctx, q, err := table.Begin(t.Context(), spec)
				if err != nil {
					t.Fatal(err)
				}
				<-ctx.Done()
				q.End()
			} else {
				ctx, wake := context.WithCancel(t.Context())
				large.Waits(wake)
				<-ctx.Done()
			}
			if _, _, err := table.Begin(t.Context(), spec); err != ErrMemory || large.Settle() != ErrMemory {
				t.Errorf("the large request's next query got %v, want ErrMemory", err)
			}
			if err := large.RunUninterrupted(func() {}); (err == nil) != inQuery {
				t.Errorf("after a query (%v), its time slice got %v", inQuery, err)
			}
			large.Release()
			<-time.After(3 * recheckInterval)
			if err := errors.Join(small.Settle(), other.Settle()); err != nil {
				t.Errorf("the other requests got %v", err)
			}
		})
	}
}

func TestLoad_EndsWithItsRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		load := NewTable(Config{MemoryBytes: 1 << 30}).Load(ctx, Owner{Tenant: tenantOf(t, 1)})
		defer load.Release()
		if err := load.Grow(2 * arrivalRate); err != nil {
			t.Fatal(err)
		}
		if err := load.Arrived(2 * arrivalRate); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the wait for the rate: %v", err)
		}
		if err := load.RunUninterrupted(func() { t.Error("work ran after the request's end") }); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the wait for a time slice: %v", err)
		}
	})
}

func TestLoad_IsListedStoppedAndBilledLikeAQuery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table, billed := NewTable(Config{}), time.Duration(0)
		table.BillTo(func(_ tenancy.ID, ran time.Duration) { billed += ran })
		work := func(owner Owner) *Load {
			load := table.Load(t.Context(), owner)
			t.Cleanup(load.Release)
			if err := load.Hold(); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
			return load
		}
		killed := work(Owner{Tenant: tenantOf(t, 1), Job: "request"})
		if list := table.List(); len(list) != 1 || list[0].Job != "request" || !table.Kill(list[0].Number, ErrKilled) || killed.Pace() != ErrKilled {
			t.Errorf("got the list %+v and %v, want one request that can be killed", list, killed.Stopped())
		}
		killed.Yield()
		work(Owner{Tenant: tenantOf(t, 1), Job: "expiry", Free: true}).Yield()
		suspended, errSuspended := work(Owner{Tenant: tenantOf(t, 2), KeyID: "key", Job: "request"}), errors.New("suspended")
		suspended.Yield()
		if table.recheckLoads(func(Spec) error { return errSuspended }); suspended.Stopped() != errSuspended || len(table.List()) > 0 {
			t.Errorf("got %v and the list %+v, want a load that has stopped and rests", suspended.Stopped(), table.List())
		}
		shared := work(Owner{Tenant: tenantOf(t, 2), EndsWithTenant: true, Job: "view"})
		shared.Yield()
		if table.recheckLoads(func(Spec) error { return errSuspended }); shared.Stopped() != errSuspended {
			t.Errorf("got %v, want work without a key that ends with its tenant", shared.Stopped())
		}
		if billed != 3*time.Second {
			t.Errorf("%v were billed, want 3s", billed)
		}
	})
}

func TestLoad_StopsWaitingForItsClientWhenItsKeyEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table, revoked := NewTable(Config{}), errors.New("revoked")
		go table.Watch(t.Context(), func() bool { return true }, func(Spec) error { return revoked })
		load := table.Load(t.Context(), Owner{Tenant: tenantOf(t, 1), KeyID: "key"})
		defer load.Release()
		if _, err := load.Enlarge(nil, slowBufferBytes); err != nil {
			t.Fatal(err)
		}
		ctx, wake := context.WithCancel(t.Context())
		load.Waits(wake)
		if <-ctx.Done(); load.Settle() != revoked {
			t.Errorf("got %v, want the revocation", load.Settle())
		}
	})
}
