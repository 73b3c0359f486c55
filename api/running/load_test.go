package running

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/bubble"
)

// TestLoad_LargeBodiesComeAtATenantsRate: all clients of a tenant share the rate, and another tenant has its own.
func TestLoad_LargeBodiesComeAtATenantsRate(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		table, began := NewTable(Config{MemoryBytes: 1 << 30}), time.Now()
		send := func(tenant uint64, bodyBytes int) time.Duration {
			load := table.Load(t.Context(), tenantOf(t, tenant))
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

func TestLoad_OnlyAWaitingRequestOverItsShareIsEvicted(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		table := NewTable(Config{MemoryBytes: 12 << 20})
		go table.Watch(t.Context(), func() bool { return false }, nil)
		var evictions atomic.Int32
		wait := func(tenant uint64, bytes int64) *Load {
			load := table.Load(t.Context(), tenantOf(t, tenant))
			t.Cleanup(load.Release)
			load.Evictable(func() { evictions.Add(1) })
			if err := load.Grow(bytes); err != nil {
				t.Fatal(err)
			}
			return load
		}
		running, waiting, other := wait(1, 7<<20), wait(1, 4<<20), wait(2, 5<<20)
		if err := running.Settle(); err != nil {
			t.Fatal(err)
		}
		<-time.After(3 * recheckInterval)
		if err := waiting.Settle(); !errors.Is(err, ErrMemory) {
			t.Errorf("the waiting request got %v, want ErrMemory", err)
		}
		if err := errors.Join(running.Settle(), other.Settle()); err != nil || evictions.Load() != 1 {
			t.Errorf("%d evictions, and the other requests got %v", evictions.Load(), err)
		}
	})
}

func TestLoad_EndsWithItsRequest(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		load := NewTable(Config{MemoryBytes: 1 << 30}).Load(ctx, tenantOf(t, 1))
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
