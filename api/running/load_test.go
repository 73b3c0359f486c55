package running

import (
	"sync"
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
