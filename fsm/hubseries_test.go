package fsm

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// billing is a cluster with one user, and a hub that keeps the newest report of each cluster id.
type billing struct {
	*rig
	fs     *vfs.MemFS
	tenant tenancy.ID
	spent  uint64 // since the last fork
	rows   map[string]hivehub.UsageReport
}

func newBilling(t *testing.T, level uint32) *billing {
	b := &billing{fs: vfs.NewMem(), rows: map[string]hivehub.UsageReport{}}
	b.rig = newRigAt(t, b.fs, level)
	b.tenant = b.hub(users(billedUser("u", 1, tenancy.StatusActive))).Tenants[0]
	return b
}

func (b *billing) spend(requests uint64) {
	b.tick(ledger.Tick{Opens: []ledger.Open{{ID: "n1", Incarnation: 1}}})
	b.spent += requests
	if refused := b.settle(b.tenant, b.spent, false); refused != 0 {
		b.t.Fatalf("%d items refused", refused)
	}
}

// take accepts or rejects a usage report as HiveHub would.
func (b *billing) take(report hivehub.UsageReport) (accepted bool) {
	known := b.rows[report.ClusterID]
	switch {
	case report.Seq < known.Seq:
		return true
	case report.Totals.Requests < known.Totals.Requests, report.Seq == known.Seq && report.Totals != known.Totals:
		return false
	}
	b.rows[report.ClusterID] = report
	return true
}

// report sends the pending usage reports, and returns whether the hub accepted any.
func (b *billing) report() bool {
	reports := b.m.Hub().Outbox(hivehub.OutboxPlace{}, 1)
	if len(reports) == 0 || !b.take(reports[0]) && !reports[0].Final {
		return false
	}
	b.hub(hivehub.Change{Acks: acksOf(reports)})
	return true
}

// lose reports further usage from a copy of the cluster and discards the copy, as when a restore loses recent history.
func (b *billing) lose(requests uint64) {
	now := b.m.published.Load()
	month := b.m.Ledger().Book(b.tenant).Months[0]
	month.Acked, month.Seq, month.Totals.Requests = month.Seq, month.Seq+1, month.Totals.Requests+requests
	id, seq, totals, _ := now.unreported(b.tenant.Number(), &month)
	b.take(hivehub.UsageReport{ClusterID: id, Seq: seq, Totals: hivehub.UsageTotals{Requests: totals.Requests}})
}

// fork restores the state as a cluster, or recovers it if that is its own id, and opens it again.
func (b *billing) fork(clusterID string) {
	term, err := (&Offline{b.m}).Fork(Fork{ClusterID: clusterID})
	if err == nil {
		err = b.m.Close()
	}
	if err != nil {
		b.t.Fatal(err)
	}
	b.m, b.term, b.spent = openMachine(b.t, b.fs), term+1, 0
	b.log = append(b.log, nil) // the fork is an entry
	b.must(&command.TermStart{Header: b.header(), NodeID: "n1"})
}

func (b *billing) billed() (requests uint64) {
	for b.report() {
	}
	for _, row := range b.rows {
		requests += row.Totals.Requests
	}
	return requests
}

// TestSeries_EachRequestIsBilledOnce holds over any restores and recoveries, whatever the lost histories have reported and
// whatever had not been reported yet.
func TestSeries_EachRequestIsBilledOnce(t *testing.T) {
	seed.Check(t, func(rt *rapid.T) {
		b := newBilling(t, command.FeatureLevel)
		defer func() { _ = b.m.Close() }()
		b.t = rt
		b.spend(1)
		used, lost := uint64(1), uint64(0)
		for step := range 8 {
			switch requests := rapid.Uint64Range(1, 30).Draw(rt, "requests"); rapid.IntRange(0, 4).Draw(rt, "action") {
			case 0, 1:
				b.spend(requests)
				used += requests
			case 2:
				b.report()
			default:
				if rapid.Bool().Draw(rt, "the lost history reported") {
					b.lose(requests)
					lost += requests
				}
				b.fork(rapid.SampledFrom([]string{b.m.ClusterID(), fmt.Sprint("restored-", step)}).Draw(rt, "cluster"))
			}
		}
		if got := b.billed(); got != used+lost || b.m.Hub().Waiting() != 0 {
			rt.Fatalf("billed %d with %d reports waiting, want %d + %d of lost histories", got, b.m.Hub().Waiting(), used, lost)
		}
		if got := b.m.Ledger().Book(b.tenant).Months[0].Totals.Requests; got != used {
			rt.Fatalf("the month counts %d requests, want %d", got, used)
		}
	})
}

// TestSeries_BeginsAtTheRestoreOfAnOldBackup: below LevelBounds a fork kept its series, whose lower totals the hub refused.
func TestSeries_BeginsAtTheRestoreOfAnOldBackup(t *testing.T) {
	for _, earlierForks := range []uint32{0, 1} {
		b := newBilling(t, command.LevelOperations)
		b.m.state.cluster.epoch = earlierForks
		b.spend(5)
		b.lose(20)
		b.fork("restored")
		b.spend(2)
		if got := b.billed(); got != 27 || b.m.Hub().Waiting() != 0 {
			t.Errorf("after %d forks: billed %d with %d reports waiting, want 27 and none", earlierForks, got, b.m.Hub().Waiting())
		}
	}
}

// TestSeries_BeginsWhenTheLevelIsRaised covers a cluster that an earlier release has restored below LevelBounds.
func TestSeries_BeginsWhenTheLevelIsRaised(t *testing.T) {
	b := newBilling(t, command.LevelOperations)
	b.spend(5)
	b.report()
	b.lose(20)
	b.m.state.cluster.epoch++
	b.must(&command.RaiseFeatureLevel{Header: b.header(), Level: command.MinServedLevel})
	b.spend(3)
	if got := b.billed(); got != 28 || b.m.Hub().Waiting() != 0 {
		t.Errorf("billed %d with %d reports waiting, want 28 and none", got, b.m.Hub().Waiting())
	}
}
