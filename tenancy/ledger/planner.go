package ledger

import (
	"errors"
	"slices"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// maxPending is the maximum number of usage reports that can wait for the next tick.
	maxPending = 4 * MaxNodes
	// batchWait is how long a non-urgent usage report is held back, so that several reports share one log entry.
	batchWait = int64(TickInterval / 4)
)

// ErrBusy means that too many usage reports are queued at the leader. The sender must report again later; no usage is
// lost, because reports are cumulative.
var ErrBusy = errors.New("too many reports are waiting for the ledger's leader")

// Planner builds the leader's ticks: it collects the nodes' usage reports and decides on quota grants and rate shares.
// All allocation policy is here; Apply only validates. Create a new Planner for each Raft term, after the term's
// TermStart command has been applied locally. Its in-memory state (demand, unused tokens, lease expiry) starts from
// conservative assumptions. A Planner is not safe for concurrent use. Times are nanoseconds of the leader's monotonic
// clock.
type Planner struct {
	departedWait        int64
	reports             []pendingReport
	leases              []observedLease
	rates               *rateTable
	observedSeq         uint64 // the latest tick passed to Observe
	lastShareSeq        uint64 // the last tick that set a rate share
	consents            consents
	sharesDeferredUntil int64 // no rate shares are assigned before this time
	holders             holders
	recallsUntil        int64 // reports are urgent until then, as they may return recalled quota
	// pendingShares is, per tenant, the unreserved rate that the tick in flight assigns to nodes. It is nil if no tick
	// is in flight.
	pendingShares map[tenancy.ID]Rate
}

// pendingReport is a usage report that waits for the next tick.
type pendingReport struct {
	*Report
	at     int64
	urgent bool
}

// observedLease is the state of a node's lease as this leader last saw it.
type observedLease struct {
	node       NodeNumber
	renewedSeq uint64
	expiredSeq uint64
	departed   bool
	// at is when this leader first saw the node's latest renewal or its removal. The expiry is counted from then.
	at int64
}

// NewPlanner returns the planner for one Raft term. maxStaleness is the setting auth.max_staleness: the time after
// which a removed node stops admitting requests, even within its minimum share.
func NewPlanner(maxStaleness time.Duration, now int64) *Planner {
	return &Planner{departedWait: int64(max(LeaseWait, maxStaleness+maxStaleness/10)), rates: newRateTable(now)}
}

// Report queues a node's usage report for the next tick. It returns an error if the report is malformed, and ErrBusy if
// the queue is full.
func (p *Planner) Report(r *Report, now int64) error {
	if err := r.Check(); err != nil {
		return err
	}
	if len(p.reports) >= maxPending {
		return ErrBusy
	}
	urgent := slices.ContainsFunc(r.Entries, func(e Entry) bool { return e.AskRequests || e.AskWrites || e.Starved || e.GaveUp != 0 })
	p.reports = append(p.reports, pendingReport{r, now, urgent || len(r.Entries) == 0 || now < p.recallsUntil})
	return nil
}

// Observe updates the planner from the leader's state machine. Call it after every applied tick and every removal of a
// member.
func (p *Planner) Observe(cluster *Cluster, now int64) {
	p.pendingShares = nil
	if cluster == nil {
		return
	}
	if p.observedSeq == 0 {
		p.lastShareSeq = cluster.Seq // rate shares set by earlier leaders may still be in use
	}
	next := make([]observedLease, 0, len(cluster.Nodes))
	for _, n := range cluster.Nodes {
		w := observedLease{n.Number, n.RenewedSeq, n.ExpiredSeq, n.Departed, now}
		held := true
		if i := slices.IndexFunc(p.leases, func(o observedLease) bool { return o.node == n.Number }); i >= 0 {
			old := p.leases[i]
			if old.renewedSeq == w.renewedSeq && old.departed == w.departed {
				w.at = old.at
			}
			held = old.expiredSeq < p.lastShareSeq
		}
		next = append(next, w)
		if n.FlooredSeq > p.observedSeq {
			p.holders.changed = now
		}
		if n.ExpiredSeq > p.observedSeq && held || n.FlooredSeq > p.observedSeq {
			p.rates.since = now // shares expired or minimum shares changed; their recent use is unknown
		}
	}
	if len(next) != len(p.leases) {
		p.rates.since = now
		p.holders.changed = now
		p.holders.list = slices.DeleteFunc(p.holders.list, func(h *holder) bool {
			_, member := cluster.NodeByID(h.node)
			return !member
		})
	}
	p.leases = next
	p.observedSeq = cluster.Seq
}

// Due returns when the next tick is due, or false if none is expected. Only one tick may be in flight: plan the next
// one only after the previous one has been applied or has definitely failed.
func (p *Planner) Due(view View, now int64) (int64, bool) {
	at, due := forever, false
	soon := func(t int64) { at, due = min(at, t), true }
	for _, r := range p.reports {
		if r.urgent {
			soon(now)
		}
		soon(r.at + batchWait)
	}
	if view.Cluster() != nil && p.period(view) != 0 {
		soon(now)
	}
	for _, w := range p.leases {
		if n, ok := view.Cluster().Node(w.node); ok && needsExpiry(n) {
			soon(w.at + p.expiryWait(n))
		}
	}
	return at, due
}

// needsExpiry reports whether a node has a lease that the leader must expire when its time runs out.
func needsExpiry(n Node) bool { return n.Departed || n.RenewedSeq != 0 && n.ExpiredSeq <= n.RenewedSeq }

func (p *Planner) expiryWait(n Node) int64 {
	if n.Departed {
		return p.departedWait
	}
	return int64(LeaseWait)
}

// period returns the billing period that the cluster should roll over to, or 0 if the current one has not ended.
func (p *Planner) period(view View) Period {
	var current Period
	if c := view.Cluster(); c != nil {
		current = c.Period
	}
	if next := PeriodOf(view.LogTimeMs()); next.Valid() && next > current {
		return next
	}
	return 0
}

// Plan returns the next tick to propose, or nil if there is nothing to record.
func (p *Planner) Plan(view View, now int64) *Tick {
	p.pendingShares = nil
	tick := &Tick{Period: p.period(view)}
	entries := p.addReports(view, tick, now)
	tick.sort()
	if tick.Empty() {
		return nil
	}
	change, err := Apply(view, tick)
	if err != nil {
		return nil // unreachable: the tick was built from validated reports
	}
	after := &overlay{View: view, change: change}
	p.grants(after, tick, entries, now)
	p.shares(after, tick, entries, now)
	if len(tick.Shares) > 0 {
		p.lastShareSeq = after.Cluster().Seq
	}
	tick.sort()
	return tick
}

// overlay is a View of the state as it will be once a tick is applied.
type overlay struct {
	View
	change Change
}

func (o *overlay) Cluster() *Cluster { return o.change.Cluster }

func (o *overlay) Book(id tenancy.ID) *Book {
	i, found := slices.BinarySearchFunc(o.change.Books, id, func(b *Book, id tenancy.ID) int { return b.Tenant.Compare(id) })
	if found {
		return o.change.Books[i]
	}
	return o.View.Book(id)
}
