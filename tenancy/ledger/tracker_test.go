package ledger

import (
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

// The counters of a closed period have no arrivals. An entry that is out of range would block the whole report.
func TestTracker_ReportsNoDemandOnceClosed(t *testing.T) {
	tracker := NewTracker(tenancy.IDFromNumber(1), 202601, 1)
	tracker.Report(Counters{Arrived: 1}, Holding{}, 1)
	tracker.Report(Counters{Arrived: 2}, Holding{}, int64(2*TickInterval))
	tracker.Close(0)
	for tick := range int64(4) {
		entry := tracker.Report(Counters{}, Holding{}, (2+tick)*int64(TickInterval))
		if _, err := EncodeReport(&Report{Node: "n1", Incarnation: 1, Seq: 1, Entries: []Entry{entry}}); err != nil || entry.Demand != 0 {
			t.Fatalf("got a demand of %d, and %v", entry.Demand, err)
		}
	}
}
