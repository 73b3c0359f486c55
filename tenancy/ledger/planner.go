package ledger

import (
	"errors"
	"slices"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// maxPending bounds the reports that wait for the next tick.
	maxPending = 4 * MaxNodes
	// batchWait is how long a report without a request waits for others, so that they share a log entry.
	batchWait = int64(TickEvery / 4)
)

// ErrBusy means that too many reports are waiting. The sender must repeat its report; nothing is lost, since reports are
// cumulative.
var ErrBusy = errors.New("too many reports are waiting for the ledger's leader")

// Planner creates the leader's ticks: it collects reports and decides on grants and shares. All policy is here; Apply has
// none. Create a planner for each term, once the term's TermStart is applied here. What it remembers apart from the machine
// (demand, unused tokens, ends of leases) starts with cautious assumptions. It is not safe for concurrent use. Times are in
// nanoseconds of the leader's monotonic clock.
type Planner struct {
	departedWait int64
	reports      []pending
	watched      []watched
	demands      *demandTable
	seen         uint64 // Seq of the latest observed cluster
	shared       uint64 // Seq of the last tick that set a share
	consents     consents
	hopesUntil   int64 // until when no shares are given, set by Hope
	holders      holders
	recallsUntil int64 // until when recalled units are expected, so that no report waits
	// leaving is what the current tick turns from unused rate into shares; nil if there is no tick in flight.
	leaving map[tenancy.ID]Rate
}

// pending is a waiting report.
type pending struct {
	*Report
	at     int64
	urgent bool
}

// watched is the state of a node's lease, as this leader saw it.
type watched struct {
	node       NodeNumber
	renewedSeq uint64
	expiredSeq uint64
	departed   bool
	// at is when this leader saw that state applied.
	at int64
}

// NewPlanner returns the planner for a term. maxStaleness is auth.max_staleness, after which a removed node admits nothing,
// even under its floor.
func NewPlanner(maxStaleness time.Duration, now int64) *Planner {
	return &Planner{departedWait: int64(max(LeaseWait, maxStaleness+maxStaleness/10)), demands: newDemandTable(now)}
}

// Report accepts a node's report. It returns an error if the report is malformed, and ErrBusy if too many are waiting.
func (p *Planner) Report(r *Report, now int64) error {
	if err := r.Check(); err != nil {
		return err
	}
	if len(p.reports) >= maxPending {
		return ErrBusy
	}
	urgent := slices.ContainsFunc(r.Entries, func(e Entry) bool { return e.AskRequests || e.AskWrites || e.Starved || e.GaveUp != 0 })
	p.reports = append(p.reports, pending{r, now, urgent || len(r.Entries) == 0 || now < p.recallsUntil})
	return nil
}

// Observe records what the leader's machine has applied. Call it after every tick and every removal of a member.
func (p *Planner) Observe(cluster *Cluster, now int64) {
	p.leaving = nil
	if cluster == nil {
		return
	}
	if p.seen == 0 {
		p.shared = cluster.Seq // shares set by earlier leaders may be in use
	}
	next := make([]watched, 0, len(cluster.Nodes))
	for _, n := range cluster.Nodes {
		w, held := watched{n.Number, n.RenewedSeq, n.ExpiredSeq, n.Departed, now}, true
		if i := slices.IndexFunc(p.watched, func(o watched) bool { return o.node == n.Number }); i >= 0 {
			old := p.watched[i]
			if old.renewedSeq == w.renewedSeq && old.departed == w.departed {
				w.at = old.at
			}
			held = old.expiredSeq < p.shared
		}
		next = append(next, w)
		if n.FlooredSeq > p.seen {
			p.holders.changed = now
		}
		if n.ExpiredSeq > p.seen && held || n.FlooredSeq > p.seen {
			p.demands.since = now // shares ended or floors changed, and it is unknown how much of them was used
		}
	}
	if len(next) != len(p.watched) {
		p.demands.since, p.holders.changed = now, now
		p.holders.list = slices.DeleteFunc(p.holders.list, func(h *holder) bool {
			_, member := cluster.NodeByID(h.node)
			return !member
		})
	}
	p.watched, p.seen = next, cluster.Seq
}

// Due returns when the next tick is due; false if none is expected. Only one tick may be in flight: plan the next when the
// machine has applied the last one, or never will.
func (p *Planner) Due(view View, now int64) (int64, bool) {
	at, due := forever, false
	soon := func(moment int64) { at, due = min(at, moment), true }
	for _, r := range p.reports {
		if r.urgent {
			soon(now)
		}
		soon(r.at + batchWait)
	}
	if view.Cluster() != nil && p.period(view) != 0 {
		soon(now)
	}
	for _, w := range p.watched {
		if n, ok := view.Cluster().Node(w.node); ok && lapses(n) {
			soon(w.at + p.patience(n))
		}
	}
	return at, due
}

// lapses reports whether the leader must end a node's lease when its time is over.
func lapses(n Node) bool { return n.Departed || n.RenewedSeq != 0 && n.ExpiredSeq <= n.RenewedSeq }

func (p *Planner) patience(n Node) int64 {
	if n.Departed {
		return p.departedWait
	}
	return int64(LeaseWait)
}

// period returns the cluster's next period, 0 if the current one has not ended.
func (p *Planner) period(view View) Period {
	var running Period
	if c := view.Cluster(); c != nil {
		running = c.Period
	}
	if next := PeriodOf(view.LogTimeMs()); next.Valid() && next > running {
		return next
	}
	return 0
}

// Plan returns the next tick; nil if there is nothing to report.
func (p *Planner) Plan(view View, now int64) *Tick {
	p.leaving = nil
	tick := &Tick{Period: p.period(view)}
	entries := p.facts(view, tick, now)
	tick.sort()
	if tick.Empty() {
		return nil
	}
	change, err := Apply(view, tick)
	if err != nil {
		return nil // unreachable: facts come from checked reports
	}
	after := &overlay{View: view, change: change}
	p.grants(after, tick, entries, now)
	if p.shares(after, tick, entries, now); len(tick.Shares) > 0 {
		p.shared = after.Cluster().Seq
	}
	tick.sort()
	return tick
}

// overlay shows a view as it will be after a tick.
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
