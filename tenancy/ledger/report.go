package ledger

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/tenancy"
)

// MaxReportEntries is the maximum number of entries in a usage report. A node that has more sends several reports.
const MaxReportEntries = 1024

// Report is the usage report that a node sends to the leader: once a second, and immediately when the node runs out of
// quota or rate. Every value is cumulative or names the state that it refers to, so reports may safely be lost,
// delayed, duplicated or reordered.
type Report struct {
	// Node is the sender's member id, and Incarnation identifies its process.
	Node        string
	Incarnation uint64
	// Seq numbers the reports of one process, starting at 1.
	Seq uint64
	// Applied is the latest tick (Cluster.Seq) that the node had applied when it sent the report. The node was using
	// that tick's shares.
	Applied uint64
	// Entries is sorted by tenant, period and incarnation, without duplicates.
	Entries []Entry
}

// Entry is the part of a usage report that covers one tenant and billing period.
type Entry struct {
	Tenant tenancy.ID
	Period Period
	// Incarnation is the process whose usage this is: the sender, or an earlier process of the node whose final usage
	// is being reported.
	Incarnation uint64
	Returned    Units
	Drawn       Units
	Spent       Totals
	// Closed means that the process will spend nothing more in this period, and Unknown that its final usage was lost.
	// See [Settle].
	Closed, Unknown bool
	// AskRequests and AskWrites ask the leader for more monthly quota of that kind.
	AskRequests, AskWrites bool
	// Demand is the number of the tenant's requests that reached the node in the last second, including rejected ones.
	Demand uint64
	// Starved means that the node rejected requests because its part of the rate limit was too small.
	Starved bool
	// GaveUp releases a rate share that the node no longer uses, by naming the tick that set it. It is 0 if there is
	// none.
	GaveUp uint64
	// Admission is that of the account which the node knew. See [Settle].
	Admission uint64
}

// Check returns an error if the report is malformed.
func (r *Report) Check() error {
	switch {
	case !checkNodeID(r.Node):
		return errors.New("report: invalid node id")
	case r.Incarnation == 0 || r.Seq == 0:
		return errors.New("report: missing incarnation or number")
	case len(r.Entries) > MaxReportEntries:
		return fmt.Errorf("report: %d entries, at most %d are allowed", len(r.Entries), MaxReportEntries)
	}
	for i, e := range r.Entries {
		if e.Tenant.IsZero() || !e.Period.Valid() || e.Incarnation == 0 || e.Incarnation > r.Incarnation || !e.Returned.check() || !e.Drawn.check() ||
			!e.Spent.check() || e.Demand > maxCount || e.Unknown && !e.Closed {
			return fmt.Errorf("report: entry %d: a number is out of range", i)
		}
		if i > 0 && compareEntries(r.Entries[i-1], e) >= 0 {
			return fmt.Errorf("report: entry %d: out of order", i)
		}
	}
	return nil
}

func compareEntries(a, b Entry) int {
	return cmp.Or(a.Tenant.Compare(b.Tenant), cmp.Compare(a.Period, b.Period), cmp.Compare(a.Incarnation, b.Incarnation))
}
