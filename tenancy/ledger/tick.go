package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// MaxTickItems is the maximum length of each list in a tick.
const MaxTickItems = 4096

// Tick is the ledger's Raft log command: a batch of the usage that nodes have reported and the leader's decisions on
// quota and rates. Apply only checks the decisions against the invariants, and applies those that pass. Each list is
// sorted by its key, tenant first, without duplicates.
type Tick struct {
	// Period, unless it is 0, starts a new billing period for the cluster.
	Period Period
	// Opens register new nodes and restarted processes.
	Opens []Open
	// Renews renew the leases of the nodes that have sent a report.
	Renews []Renew
	// Expires end the node leases that have run out.
	Expires []Expire
	// Turns start new billing periods for individual tenants, at HiveHub's request.
	Turns []Rollover
	// Settles record the usage that nodes have reported.
	Settles []Settle
	// GiveUps free the rate shares that nodes have stopped using.
	GiveUps []GiveUp
	// Grants give nodes units of monthly quota.
	Grants []Grant
	// Shares set nodes' shares of tenants' rate limits.
	Shares []SetShare
	// Acks record the billing updates that HiveHub has acknowledged.
	Acks []Ack
}

// Open registers a new process of a node. The previous process has ended, so its rate shares end too.
type Open struct {
	// ID is the node's id in the Raft configuration.
	ID          string
	Incarnation uint64
}

// Renew renews a node's lease for [LeaseDuration], counted from when the node sent the report.
type Renew struct {
	Node        NodeNumber
	Incarnation uint64
	// Report is the number of the usage report that causes the renewal.
	Report uint64
	// Applied is the latest tick that the node had applied when it sent the report.
	Applied uint64
}

// Expire ends a node's lease, provided that it was last renewed in tick RenewedSeq. The leader proposes it after
// waiting out the lease on its own clock.
type Expire struct {
	Node       NodeNumber
	RenewedSeq uint64
}

// Rollover starts a new billing period for one tenant.
type Rollover struct {
	Tenant tenancy.ID
	Period Period
}

// Settle records a node's reported usage in its quota lease. All counts are cumulative, so a delayed, duplicated or
// reordered report is harmless.
type Settle struct {
	Tenant      tenancy.ID
	Node        NodeNumber
	Incarnation uint64
	Period      Period
	Returned    Units
	Drawn       Units
	Spent       Totals
	// Closed means that the node's process will spend nothing more in this billing period.
	Closed bool
	// Unknown means that the usage since the process's last report cannot be determined, for example after a power
	// loss. It requires Closed, and the counts in this item are ignored.
	Unknown bool
	// Admission is that of the account which the node knew. If the tenant has been deleted and imported since, the counts may be
	// those of a lease that is gone, so the item is refused. A node whose lease goes on reports them again.
	Admission uint64
}

// GiveUp frees a rate share that its node has stopped using. Seq is the tick that set the share.
type GiveUp struct {
	Tenant tenancy.ID
	Node   NodeNumber
	Seq    uint64
}

// Grant gives a node units of a tenant's quota for the current billing period.
type Grant struct {
	Tenant      tenancy.ID
	Node        NodeNumber
	Incarnation uint64
	Period      Period
	Units       Units
}

// SetShare sets a node's share of a tenant's rate limit. If the share shrinks, the difference becomes free only after
// the node has confirmed the change.
type SetShare struct {
	Tenant tenancy.ID
	Node   NodeNumber
	Rate   Rate
	// Fill is the number of tokens to add to the node's bucket. It is capped at the increase of the node's burst.
	Fill uint64
}

// Ack records that HiveHub has acknowledged a tenant's billing update, identified by Month.Seq.
type Ack struct {
	Tenant tenancy.ID
	Period Period
	Seq    uint64
}

// Empty reports whether the tick has no effect.
func (t *Tick) Empty() bool {
	return t.Period == 0 && len(t.Opens)+len(t.Renews)+len(t.Expires)+len(t.Turns)+len(t.Settles)+len(t.GiveUps)+len(t.Grants)+len(t.Shares)+len(t.Acks) == 0
}

// Check returns an error if the tick is malformed: if lists are too long or out of order, or numbers out of range.
func (t *Tick) Check() error {
	if t.Period != 0 && !t.Period.Valid() {
		return fmt.Errorf("tick: invalid period %d", t.Period)
	}
	for _, err := range []error{
		checkList("opens", t.Opens, compareOpens, Open.check), checkList("renews", t.Renews, compareRenews, Renew.check),
		checkList("expires", t.Expires, compareExpires, Expire.check), checkList("turns", t.Turns, compareRollovers, Rollover.check),
		checkList("settles", t.Settles, compareSettles, Settle.check), checkList("give-ups", t.GiveUps, compareGiveUps, GiveUp.check),
		checkList("grants", t.Grants, compareGrants, Grant.check), checkList("shares", t.Shares, compareShares, SetShare.check),
		checkList("acks", t.Acks, compareAcks, Ack.check),
	} {
		if err != nil {
			return fmt.Errorf("tick: %w", err)
		}
	}
	return nil
}

// checkList checks a list's length, order and items.
func checkList[T any](name string, list []T, compare func(a, b T) int, check func(T) bool) error {
	if len(list) > MaxTickItems {
		return fmt.Errorf("%d %s, at most %d are allowed", len(list), name, MaxTickItems)
	}
	for i, item := range list {
		if !check(item) {
			return fmt.Errorf("%s %d: a number is out of range", name, i)
		}
		if i > 0 && compare(list[i-1], item) >= 0 {
			return fmt.Errorf("%s %d: out of order", name, i)
		}
	}
	return nil
}

// The following functions define the sort order of a tick's lists.
func compareOpens(a, b Open) int { return cmp.Compare(a.ID, b.ID) }

func compareRenews(a, b Renew) int { return cmp.Compare(a.Node, b.Node) }

func compareExpires(a, b Expire) int { return cmp.Compare(a.Node, b.Node) }

func compareRollovers(a, b Rollover) int { return a.Tenant.Compare(b.Tenant) }

func compareSettles(a, b Settle) int {
	return cmp.Or(a.Tenant.Compare(b.Tenant), cmp.Compare(a.Period, b.Period), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Incarnation, b.Incarnation))
}

func compareGiveUps(a, b GiveUp) int {
	return cmp.Or(a.Tenant.Compare(b.Tenant), cmp.Compare(a.Node, b.Node))
}

func compareGrants(a, b Grant) int {
	return cmp.Or(a.Tenant.Compare(b.Tenant), cmp.Compare(a.Node, b.Node))
}

func compareShares(a, b SetShare) int {
	return cmp.Or(a.Tenant.Compare(b.Tenant), cmp.Compare(a.Node, b.Node))
}

func compareAcks(a, b Ack) int {
	return cmp.Or(a.Tenant.Compare(b.Tenant), cmp.Compare(a.Period, b.Period))
}

// sort puts every list of the tick into the order that Check requires.
func (t *Tick) sort() {
	slices.SortFunc(t.Opens, compareOpens)
	slices.SortFunc(t.Renews, compareRenews)
	slices.SortFunc(t.Expires, compareExpires)
	slices.SortFunc(t.Turns, compareRollovers)
	slices.SortFunc(t.Settles, compareSettles)
	slices.SortFunc(t.GiveUps, compareGiveUps)
	slices.SortFunc(t.Grants, compareGrants)
	slices.SortFunc(t.Shares, compareShares)
	slices.SortFunc(t.Acks, compareAcks)
}

// The following methods check that the fields of a tick's items are in range.
func (o Open) check() bool { return checkNodeID(o.ID) && o.Incarnation != 0 }

func (r Renew) check() bool { return r.Node != 0 && r.Incarnation != 0 && r.Report != 0 }

func (e Expire) check() bool { return e.Node != 0 }

func (t Rollover) check() bool { return !t.Tenant.IsZero() && t.Period.Valid() }

func (s Settle) check() bool {
	return !s.Tenant.IsZero() && s.Node != 0 && s.Incarnation != 0 && s.Period.Valid() && s.Returned.check() && s.Drawn.check() &&
		s.Spent.check() && (s.Closed || !s.Unknown)
}

func (g GiveUp) check() bool { return !g.Tenant.IsZero() && g.Node != 0 && g.Seq != 0 }

func (g Grant) check() bool {
	return !g.Tenant.IsZero() && g.Node != 0 && g.Incarnation != 0 && g.Period.Valid() && g.Units.Requests <= MaxBalance && g.Units.Writes <= MaxBalance
}

func (s SetShare) check() bool {
	return !s.Tenant.IsZero() && s.Node != 0 && s.Rate.PerSecond <= MaxRate*Micro && s.Rate.Burst <= MaxBurst && s.Fill <= s.Rate.Burst
}

func (a Ack) check() bool { return !a.Tenant.IsZero() && a.Period.Valid() }

func (u Units) check() bool { return u.Requests <= maxCount && u.Writes <= maxCount }

func (t Totals) check() bool {
	return t.Requests <= maxCount && t.Writes <= maxCount && t.Reads <= maxCount && t.RowsOut <= maxCount && t.BytesIn <= maxCount &&
		t.BytesOut <= maxCount && t.ComputeMs <= maxCount
}

func checkNodeID(id string) bool {
	if id == "" || len(id) > MaxNodeID {
		return false
	}
	for i := range len(id) {
		if id[i] <= ' ' || id[i] > '~' {
			return false
		}
	}
	return true
}
