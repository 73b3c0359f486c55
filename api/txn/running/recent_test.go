package running

import (
	"maps"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
)

var start = time.Date(2027, 1, 31, 12, 0, 0, 0, time.UTC)

// TestRecorder_AgreesWithAListOfAllEvents reads windows of every permitted age after random requests and pauses.
func TestRecorder_AgreesWithAListOfAllEvents(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		type event struct {
			at time.Time
			RecentEntry
		}
		var r Recent
		var events []event
		now := start
		for range rapid.IntRange(1, 60).Draw(t, "events") {
			now = now.Add(rapid.SampledFrom([]time.Duration{0, 1, 3, 10, 55, 119, 130, 900}).Draw(t, "pause") * time.Second)
			tenant := tenancy.IDFromNumber(rapid.SampledFrom([]uint64{1, 2, 1 + shardCount}).Draw(t, "tenant"))
			counts := RecentCounts{Requests: 1, Refused: rapid.Uint64Max(1).Draw(t, "refused"), ProcessorUs: rapid.Uint64Max(5000).Draw(t, "us")}
			r.Request(tenant, now, counts.Refused == 1)
			r.Processor(tenant, now, time.Duration(counts.ProcessorUs)*time.Microsecond)
			events = append(events, event{now, RecentEntry{tenant.Number(), counts}})

			end := now.Add(-time.Duration(rapid.Int64Range(0, int64(RecentMaxAge)).Draw(t, "age")))
			from := end.Add(-RecentWindow(end))
			want, got := map[uint64]RecentCounts{}, map[uint64]RecentCounts{}
			for _, e := range events {
				if !e.at.Before(from) && e.at.Before(from.Add(time.Minute)) {
					want[e.Tenant] = want[e.Tenant].Plus(e.Counts)
				}
			}
			for _, e := range r.Window(end) {
				got[e.Tenant] = e.Counts
			}
			if !maps.Equal(got, want) {
				t.Fatalf("window that ends at %s: got %v, want %v", end, got, want)
			}
		}
	})
}

func TestRecorder_ForgetsIdleTenants(t *testing.T) {
	var r Recent
	for number := range uint64(10_000) {
		r.Request(tenancy.IDFromNumber(number+1), start, false)
	}
	for number := range uint64(shardCount) {
		r.Request(tenancy.IDFromNumber(number+1), start.Add(5*time.Minute), false)
	}
	kept := 0
	for i := range r.shards {
		kept += len(r.shards[i].tenants)
	}
	if kept != shardCount {
		t.Errorf("%d tenants are kept, want the %d active ones", kept, shardCount)
	}
}

func TestRecorder_CountsAfterTheClockWasSetBack(t *testing.T) {
	var r Recent
	tenant, earlier := tenancy.IDFromNumber(1), start.Add(-time.Hour)
	r.Request(tenant, start, false)
	r.Request(tenant, earlier, true)
	if got := r.Window(earlier); len(got) != 1 || got[0].Counts != (RecentCounts{Requests: 1, Refused: 1}) {
		t.Errorf("got %v, want one refused request", got)
	}
}

func BenchmarkRecorder(b *testing.B) {
	var r Recent
	for i := uint64(0); b.Loop(); i++ {
		tenant := tenancy.IDFromNumber(1 + i%10_000)
		r.Request(tenant, start, false)
		r.Processor(tenant, start, time.Microsecond)
	}
}
