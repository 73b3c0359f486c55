package ledger

import "github.com/hivellm/nexus/tenancy"

// Holding is the quota and rate that a node holds for one tenant, according to the node's own state machine. The
// control path compares it with the previous Holding: an increase of Granted is added to the node's balance, and the
// token bucket is adjusted to Floor, Share and Fill.
type Holding struct {
	// Period is the tenant's current billing period. When it changes, the node closes its [Tracker] and starts a new
	// one.
	Period Period
	// Granted is the total quota granted to this process in this billing period.
	Granted Units
	// Unsettled is an earlier process of the node whose final usage must be reported before the node is granted quota
	// again, or 0 if there is none.
	Unsettled uint64
	// Requests and Writes report whether the tenant has a monthly limit on requests and on writes.
	Requests, Writes bool
	// Recalled means that a monthly limit was lowered below the units already committed, so the node must return its
	// unspent units.
	Recalled bool
	// KeepsRequests and KeepsWrites exempt a kind of unit from that, because its own limit is not exceeded.
	KeepsRequests, KeepsWrites bool
	// Limited reports whether the tenant has a rate limit. Whole is that limit for the entire cluster, Floor is this
	// node's minimum share of it, and Share is what the node holds on top of that.
	Limited             bool
	Whole, Floor, Share Rate
	// ShareSeq is the tick that set the node's share, and Fill the number of tokens that it added to the node's bucket.
	// Both are 0 if the node has no share.
	ShareSeq, Fill uint64
	// FloorSeq is the tick that reserved the node's minimum share of the rate limit.
	FloorSeq uint64
	// Local is the number and refill time of the node's local tokens. It is zero while any node has a share of the
	// tenant's rate. EverShared means that some node has had such a share at some time.
	Local      LocalSize
	EverShared bool
	// Left is the quota that can still be granted in this period, Nodes is the cluster's size, and Active means that
	// the tenant is neither suspended nor deleted.
	Left   Units
	Nodes  uint64
	Active bool
}

// HoldingOf returns the quota and rate that a node's process holds for a tenant, or false if the tenant does not exist.
// The process holds nothing until a tick has renewed its lease, because until then the state machine shows what an
// earlier process held.
func HoldingOf(view View, id string, incarnation uint64, tenant tenancy.ID) (Holding, bool) {
	account, ok := view.Account(tenant)
	if !ok {
		return Holding{}, false
	}
	cluster := view.Cluster()
	book := view.Book(tenant)
	if book == nil {
		book = NewBook(account)
	}
	h := Holding{
		Period:   book.CurrentPeriod(cluster, account),
		Requests: !account.Limits.RequestsPerMonth.None(),
		Writes:   !account.Limits.WritesPerMonth.None(),
		Nodes:    cluster.Size(),
		Active:   account.Status == tenancy.StatusActive,
	}
	h.Whole, h.Limited = RateOf(account.EnforcedLimits())
	node, found := cluster.NodeByID(id)
	if !found || node.Departed || node.Incarnation != incarnation || node.Renewed == 0 {
		return h, true
	}
	h.units(book, node, account.Limits)
	h.rates(cluster, book, node)
	return h, true
}

// Recall returns the part of a node's balance that it must return.
func (h *Holding) Recall(held Balance) Balance {
	units := held.Units()
	if !h.Recalled || h.KeepsRequests {
		units.Requests = 0
	}
	if !h.Recalled || h.KeepsWrites {
		units.Writes = 0
	}
	return BalanceOf(units)
}

func (h *Holding) units(book *Book, node Node, limits tenancy.Limits) {
	month := book.month(h.Period)
	if month == nil {
		return
	}
	h.Recalled, h.Left = month.overLimit(limits), month.Left(limits)
	if used := month.Committed(); h.Recalled {
		h.KeepsRequests = limits.RequestsPerMonth.Allows(used.Requests)
		h.KeepsWrites = limits.WritesPerMonth.Allows(used.Writes)
	}
	lease, ok := month.lease(node.Number)
	switch {
	case !ok:
	case lease.Incarnation == node.Incarnation:
		h.Granted = lease.Granted
	case !lease.Closed:
		h.Unsettled = lease.Incarnation
	}
}

func (h *Holding) rates(cluster *Cluster, book *Book, node Node) {
	if !h.Limited {
		return
	}
	h.Floor = cluster.minShareOf(book, &node, h.Whole)
	h.FloorSeq = book.Floor.Seq
	h.EverShared = book.Floor.Seq != 0
	if len(book.Shares) == 0 {
		h.Local = localSizeOf(h.Whole, h.Nodes)
		return
	}
	share, ok := book.Share(node.Number)
	if !ok {
		return
	}
	if live := cluster.usableShare(share); live != (Rate{}) {
		h.Share = live.min(h.Whole)
		h.ShareSeq = share.Seq
		h.Fill = share.Fill
	}
}
