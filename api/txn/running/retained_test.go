package running

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// watched returns a table with 1200 bytes of memory that does its periodic work.
func watched(t *testing.T) *Table {
	table := NewTable(Config{MemoryBytes: 1200})
	go table.Watch(t.Context(), func() bool { return false }, nil)
	return table
}

// Each tenant comes later than the one before, and takes what is then its share.
func TestRetained_StaysWithinTheLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := watched(t)
		for tenant := uint64(1); tenant <= 4; tenant++ {
			taken := uint64(0)
			for ; ; taken += 100 {
				var r *Retained
				if r = table.Retain(tenancy.IDFromNumber(tenant), func() { r.Set(0) }); r.Reserve(100) != nil {
					break
				}
			}
			<-time.After(recheckInterval + time.Millisecond)
			if held := table.Figures().MemoryBytes; taken != 1200/tenant || held != 1200 {
				t.Errorf("tenant %d got %d bytes and the node holds %d, want %d and 1200", tenant, taken, held, 1200/tenant)
			}
		}
	})
}

func TestRetained_CountsASlowWriteAndEvictsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table, aborted := watched(t), make(chan struct{}, 1)
		r := table.Retain(tenancy.IDFromNumber(1), func() { aborted <- struct{}{} })
		var quick, slow int64
		r.CountWhileSlow(500, func() {
			quick = table.Figures().MemoryBytes
			<-time.After(time.Second)
			slow = table.Figures().MemoryBytes
		})
		if quick != 0 || slow != 1000 || len(aborted) > 0 {
			t.Errorf("%d and then %d bytes were counted, with %d evictions; want 0, 1000 and none", quick, slow, len(aborted))
		}
		r.CountWhileSlow(700, func() { <-aborted })
		if held := table.Figures().MemoryBytes; held != 0 {
			t.Errorf("%d bytes are left", held)
		}
	})
}

type freeVersion struct{}

func (freeVersion) Bytes() uint64 { return 0 }

func TestTable_EndsAQueryOverItsShareThatNoLongerGrows(t *testing.T) {
	for _, reads := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			table := watched(t)
			begin := func(tenant uint64, bytes int64) (context.Context, *Query) {
				ctx, q, err := table.Begin(t.Context(), Spec{Tenant: tenancy.IDFromNumber(tenant)})
				if err != nil || q.Pace(0, bytes) != nil {
					t.Fatalf("a query of %d bytes was refused", bytes)
				}
				q.Over()
				t.Cleanup(q.End)
				return ctx, q
			}
			ctx, large := begin(1, 1000)
			_, small := begin(1, 100)
			_, other := begin(2, 600)
			if reads {
				large.PinVersion(freeVersion{})
			}
			<-time.After(recheckInterval + time.Millisecond)
			if err := large.Pace(0, 1000); !errors.Is(err, ErrMemory) || (ctx.Err() != nil) != reads {
				t.Errorf("the large query (a read: %v): got %v at a checkpoint, and %v from its context", reads, err, ctx.Err())
			}
			if <-time.After(2 * recheckInterval); context.Cause(ctx) != ErrMemory {
				t.Errorf("the large query (a read: %v) still waits", reads)
			}
			if small.evicted.Load() || other.evicted.Load() {
				t.Error("more queries were ended than the limit requires")
			}
		})
	}
}
