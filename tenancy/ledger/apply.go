package ledger

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

// View gives read access to the replicated state that a tick is applied to. Its content must depend only on the Raft
// log, and must not change during a call of [Apply].
type View interface {
	// Cluster returns the ledger state that is common to all tenants, or nil before the first tick is applied.
	Cluster() *Cluster
	// Book returns a tenant's ledger record, or nil if the tenant has none yet.
	Book(id tenancy.ID) *Book
	// Account returns the account of a tenant that is not deleted.
	Account(id tenancy.ID) (*tenancy.Account, bool)
	// StorageBytes returns the total size of a tenant's databases.
	StorageBytes(id tenancy.ID) uint64
	// LogTimeMs returns the replicated time of the Raft log without provisional jumps, in Unix milliseconds.
	LogTimeMs() int64
}

// provisionalTimeMs returns the time of a view with provisional jumps, if it can have any.
func provisionalTimeMs(view View) int64 {
	if v, ok := view.(interface{ ProvisionalTimeMs() int64 }); ok {
		return v.ProvisionalTimeMs()
	}
	return view.LogTimeMs()
}

// keepsPreviousMonth reports whether a view's feature level keeps a tenant's previous month when months were skipped.
func keepsPreviousMonth(view View) bool {
	v, ok := view.(interface{ KeepsPreviousMonth() bool })
	return ok && v.KeepsPreviousMonth()
}

// Change is the result of applying a tick. The caller stores its records in place of the previous ones.
type Change struct {
	Cluster *Cluster
	// Books holds the tenant records that changed, sorted by tenant.
	Books []*Book
	// Refused lists the items of the tick that were rejected; all other items were applied. It is never longer than the
	// tick's number of items.
	Refused []*RefusedError
}

// Reasons for which Apply rejects an item of a tick. Rejections are expected in normal operation, because usage reports
// can arrive late or twice.
var (
	// ErrNode means that the node is unknown or was removed from the cluster.
	ErrNode = errors.New("no such node")
	// ErrIncarnation means that the item names a process of the node that has ended or is not registered yet.
	ErrIncarnation = errors.New("not the node's current incarnation")
	// ErrUnsettled means that the final usage of an earlier process of the node has not been recorded yet.
	ErrUnsettled = errors.New("an earlier incarnation is not settled")
	// ErrPeriod means that the item names a billing period that it cannot apply to: one that is no longer stored, or
	// that is not the current or the next one.
	ErrPeriod = errors.New("the item does not apply to this billing period")
	// ErrTenant means that the tenant is unknown or deleted, or was imported since a report.
	ErrTenant = apierror.Sentinel(apierror.NotFound, "no such tenant")
	// ErrStale means that the item refers to a lease or share that has changed since the item was created.
	ErrStale = errors.New("the lease or share has changed since the item was created")
	// ErrFull means that the ledger already has MaxNodes nodes.
	ErrFull = errors.New("too many nodes")
	// ErrNothingLeft means that the item assigns more quota or rate than is available.
	ErrNothingLeft = errors.New("not enough quota or rate is left")
)

// RefusedError describes an item of a tick that Apply rejected, or applied only in part.
type RefusedError struct {
	// Item names the kind of the rejected item, such as "open" or "grant".
	Item   string
	Tenant tenancy.ID
	Node   NodeNumber
	Err    error
}

// Error implements error.
func (e *RefusedError) Error() string {
	return fmt.Sprintf("%s of tenant %q, node %d: %v", e.Item, e.Tenant, e.Node, e.Err)
}

// Unwrap returns the reason for the rejection.
func (e *RefusedError) Unwrap() error { return e.Err }

// Apply computes the effect of a tick on the state in view. A malformed tick returns an error and changes nothing.
// Items that conflict with the state are rejected individually. After every Apply, these invariants hold for the rate
// limit and for each monthly limit L of the current period, unless the limit was lowered:
//
//	settled + lost + Σ outstanding ≤ L                  (Month.Committed)
//	Σ minimum shares + Σ shares in force ≤ rate, burst  (Cluster.Free is the remainder)
func Apply(view View, tick *Tick) (Change, error) {
	if err := tick.Check(); err != nil {
		return Change{}, err
	}
	s := &applier{view: view, cluster: view.Cluster().clone(), index: map[tenancy.ID]*Book{}}
	s.cluster.Seq++
	s.rollOverCluster(tick.Period)
	each(tick.Opens, s.open)
	each(tick.Renews, s.renew)
	each(tick.Expires, s.expire)
	s.cluster.assignMinShares()
	each(tick.Turns, s.rollOver)
	each(tick.Settles, s.settle)
	each(tick.GiveUps, s.giveUp)
	each(tick.Grants, s.grant)
	s.setShares(tick.Shares)
	each(tick.Acks, s.ack)
	return s.finish(), nil
}

// applier holds the working state of one call of Apply.
type applier struct {
	view    View
	cluster *Cluster
	index   map[tenancy.ID]*Book
	books   []*Book
	refused []*RefusedError
}

func each[T any](list []T, f func(T)) {
	for _, item := range list {
		f(item)
	}
}

func (s *applier) refuse(item string, tenant tenancy.ID, node NodeNumber, err error) {
	s.refused = append(s.refused, &RefusedError{Item: item, Tenant: tenant, Node: node, Err: err})
}

// book returns a mutable copy of a tenant's ledger record, or nil if the tenant does not exist. If the tenant uses the
// cluster's billing period and that has advanced, the record is rolled over to it first.
func (s *applier) book(id tenancy.ID) *Book {
	if b := s.index[id]; b != nil {
		return b
	}
	account, ok := s.view.Account(id)
	if !ok {
		return nil
	}
	b := s.view.Book(id)
	if b == nil {
		b = NewBook(account)
	}
	b = b.clone()
	if current := b.CurrentPeriod(s.cluster, account); current > b.last().Period {
		s.startPeriod(b, current)
	}
	s.index[id] = b
	s.books = append(s.books, b)
	return b
}

// finish completes the changed tenant records: it writes off the outstanding quota of removed nodes, samples each
// tenant's storage size and drops expired shares.
func (s *applier) finish() Change {
	for _, b := range s.books {
		for i := range b.Months {
			b.Months[i].writeOffDeparted(s.cluster)
		}
		m := b.last()
		m.Storage = m.Storage.withSample(s.view.StorageBytes(b.Tenant), s.view.LogTimeMs())
		b.dropShares(s.cluster)
	}
	slices.SortFunc(s.books, func(a, b *Book) int { return a.Tenant.Compare(b.Tenant) })
	return Change{Cluster: s.cluster, Books: s.books, Refused: s.refused}
}

// writeOffDeparted deletes the quota leases of nodes that were removed from the cluster. Their outstanding units count
// against the limit as lost, and are never billed.
func (m *Month) writeOffDeparted(c *Cluster) {
	m.Leases = slices.DeleteFunc(m.Leases, func(l Lease) bool {
		if n := c.node(l.Node); n != nil && !n.Departed {
			return false
		}
		m.Lost = m.Lost.plus(l.Outstanding())
		return true
	})
}

func (s *applier) rollOverCluster(period Period) {
	switch {
	case period == 0:
	case period <= s.cluster.Period || period > PeriodOf(s.view.LogTimeMs()):
		s.refuse("period", tenancy.ID{}, 0, ErrPeriod)
	default:
		s.cluster.Period = period
	}
}

func (s *applier) open(o Open) {
	found, ok := s.cluster.NodeByID(o.ID)
	switch {
	case !ok && len(s.cluster.Nodes) >= MaxNodes:
		s.refuse("open", tenancy.ID{}, 0, ErrFull)
	case !ok:
		s.cluster.LastNode++
		s.cluster.Nodes = append(s.cluster.Nodes, Node{
			Number: s.cluster.LastNode, ID: o.ID, Incarnation: o.Incarnation, JoinedSeq: s.cluster.Seq, ExpiredSeq: s.cluster.Seq,
		})
	case found.Departed:
		s.refuse("open", tenancy.ID{}, found.Number, ErrNode)
	case o.Incarnation <= found.Incarnation:
		s.refuse("open", tenancy.ID{}, found.Number, ErrIncarnation)
	default:
		n := s.cluster.node(found.Number)
		n.Incarnation = o.Incarnation
		n.Renewed = 0
		n.RenewedSeq = 0
		n.ExpiredSeq = s.cluster.Seq
	}
}

// member returns the node with the given number. If the node is unknown or was removed, member rejects the item and
// returns nil.
func (s *applier) member(item string, tenant tenancy.ID, number NodeNumber) *Node {
	n := s.cluster.node(number)
	if n == nil || n.Departed {
		s.refuse(item, tenant, number, ErrNode)
		return nil
	}
	return n
}

func (s *applier) renew(r Renew) {
	n := s.member("renew", tenancy.ID{}, r.Node)
	switch {
	case n == nil:
	case n.Incarnation != r.Incarnation:
		s.refuse("renew", tenancy.ID{}, r.Node, ErrIncarnation)
	case r.Report <= n.Renewed || r.Applied >= s.cluster.Seq:
		s.refuse("renew", tenancy.ID{}, r.Node, ErrStale)
	default:
		n.Renewed = r.Report
		n.RenewedSeq = s.cluster.Seq
		n.Confirmed = max(n.Confirmed, r.Applied)
	}
}

func (s *applier) expire(e Expire) {
	n := s.cluster.node(e.Node)
	switch {
	case n == nil:
		s.refuse("expire", tenancy.ID{}, e.Node, ErrNode)
	case n.RenewedSeq != e.RenewedSeq:
		s.refuse("expire", tenancy.ID{}, e.Node, ErrStale)
	case n.Departed:
		s.cluster.Nodes = slices.DeleteFunc(s.cluster.Nodes, func(n Node) bool { return n.Number == e.Node })
	default:
		n.ExpiredSeq = s.cluster.Seq
	}
}
