package ledger

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// MaxMonths is the number of billing periods that a tenant's record keeps: the current one, and earlier ones until
	// they are settled and acknowledged by HiveHub. Beyond that the oldest is deleted, even if it is not settled.
	MaxMonths = 4
	// MaxBalance is the most unspent quota units of one kind that a node may hold. It lets both kinds fit in one 64-bit
	// word ([Balance]).
	MaxBalance = uint64(1)<<31 - 1
)

// Book is the ledger's record of one tenant: its usage per billing period and the division of its rate limit. A Book is
// immutable once Apply has returned it.
type Book struct {
	Tenant tenancy.ID
	// Months is sorted by period and never empty. The last one is the current billing period.
	Months []Month
	// Floor is the per-node minimum share of the rate limit that was reserved when Shares were last validated.
	Floor MinShare
	// Shares are the parts of the rate limit that nodes hold on top of their minimum share, sorted by node.
	Shares []Share
}

// Month holds a tenant's usage and quota leases for one billing period.
type Month struct {
	Period Period
	// Seq increases with every change of Totals and with [Book.Resampled], and numbers the billing updates sent to
	// HiveHub. Acked is the highest Seq that HiveHub has acknowledged.
	Seq, Acked uint64
	// Totals is the usage that nodes have reported. It is what the tenant is billed for.
	Totals Totals
	// Lost counts units that may have been spent but can never be reported, because a node lost power or was removed.
	// They count against the limits and are not billed.
	Lost    Units
	Storage Storage
	// Leases holds at most one quota lease per node, sorted by node.
	Leases []Lease
}

// Lease is a quota lease: the cumulative counts of what one process of a node was granted and has spent of a tenant's
// monthly quota. It never expires by time. A closed lease is kept until the node's next process replaces it or the
// month is deleted, so that repeated reports have no effect.
type Lease struct {
	Node        NodeNumber
	Incarnation uint64
	// Granted counts the quota units given to the node, Returned those it gave back and Drawn those it spent. All three
	// only increase. The node may spend the remainder, [Lease.Outstanding], at any time.
	Granted, Returned, Drawn Units
	// Spent is all usage that the node has reported, including usage that needed no grant. It is included in the
	// month's Totals.
	Spent Totals
	// Closed means that the node's process will spend nothing more in this billing period.
	Closed bool
}

// Outstanding returns the granted units that the node may still spend, or has spent but not reported yet.
func (l Lease) Outstanding() Units {
	if l.Closed {
		return Units{}
	}
	return l.Granted.minus(l.Returned).minus(l.Drawn)
}

// NewBook returns the initial ledger record of a tenant. No record is stored until the tenant has some usage.
func NewBook(account *tenancy.Account) *Book {
	return &Book{Tenant: account.ID, Months: []Month{{Period: max(PeriodOf(account.CreatedAtMs), firstPeriod)}}}
}

// firstPeriod is the billing period used for an account whose creation time is invalid.
const firstPeriod = Period(197001)

// CurrentPeriod returns the tenant's current billing period. Tenants billed by HiveHub have their own periods; all
// others use the cluster's.
func (b *Book) CurrentPeriod(cluster *Cluster, account *tenancy.Account) Period {
	last := b.last().Period
	if account.UserID == "" && cluster != nil {
		return max(last, cluster.Period)
	}
	return last
}

// Month returns the tenant's usage record for a billing period, and whether there is one.
func (b *Book) Month(period Period) (Month, bool) {
	if m := b.month(period); m != nil {
		return *m, true
	}
	return Month{}, false
}

// Lease returns a node's quota lease for this month, and whether there is one.
func (m Month) Lease(node NodeNumber) (Lease, bool) {
	if l, found := m.lease(node); found {
		return *l, true
	}
	return Lease{}, false
}

// Committed returns the units that count against the monthly limits: reported usage, lost units, and units that nodes
// still hold.
func (m Month) Committed() Units {
	sum := m.Totals.Units().plus(m.Lost)
	for _, l := range m.Leases {
		sum = sum.plus(l.Outstanding())
	}
	return sum
}

// Settled reports whether all quota leases of the month are closed, which makes its totals final.
func (m Month) Settled() bool {
	return !slices.ContainsFunc(m.Leases, func(l Lease) bool { return !l.Closed })
}

// Left returns the quota that can still be granted this month. It is MaxBalance for a kind of unit that has no limit.
func (m Month) Left(limits tenancy.Limits) Units {
	used := m.Committed()
	return Units{left(limits.RequestsPerMonth, used.Requests), left(limits.WritesPerMonth, used.Writes)}
}

func left(limit tenancy.Limit, used uint64) uint64 {
	if limit.None() {
		return MaxBalance
	}
	number, _ := limit.Number()
	return minus(number, used)
}

// overLimit reports whether more units are committed than a monthly limit allows, which happens only after the limit
// was lowered.
func (m Month) overLimit(limits tenancy.Limits) bool {
	used := m.Committed()
	return !limits.RequestsPerMonth.Allows(used.Requests) || !limits.WritesPerMonth.Allows(used.Writes)
}

// grantSize returns how much of the remaining quota one of N nodes is granted at a time: left/(4N), but at least
// limit/(1000N) and at most left. Grants thus get smaller as the quota runs out, down to a lower bound.
func grantSize(left, limit, nodes uint64) uint64 {
	nodes = max(nodes, 1)
	thousandth := max(1, limit/1000)
	least := (thousandth + nodes - 1) / nodes
	return min(left, max(left/(4*nodes), least))
}

func compareLease(l Lease, node NodeNumber) int { return int(l.Node) - int(node) }

func (b *Book) last() *Month { return &b.Months[len(b.Months)-1] }

func (b *Book) month(period Period) *Month {
	for i := range b.Months {
		if b.Months[i].Period == period {
			return &b.Months[i]
		}
	}
	return nil
}

// clone returns a deep copy of the record, which the caller may modify.
func (b *Book) clone() *Book {
	next := *b
	next.Months = slices.Clone(b.Months)
	for i := range next.Months {
		next.Months[i].Leases = slices.Clone(next.Months[i].Leases)
	}
	next.Shares = slices.Clone(b.Shares)
	return &next
}

// lease returns a pointer through which a node's quota lease can be modified.
func (m *Month) lease(node NodeNumber) (lease *Lease, found bool) {
	for i := range m.Leases { // they are few, and a binary search would copy each that it compares
		if m.Leases[i].Node == node {
			return &m.Leases[i], true
		}
	}
	return nil, false
}

func (m *Month) insert(l Lease) *Lease {
	i, _ := slices.BinarySearchFunc(m.Leases, l.Node, compareLease)
	m.Leases = slices.Insert(m.Leases, i, l)
	return &m.Leases[i]
}
