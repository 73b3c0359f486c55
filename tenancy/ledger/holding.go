package ledger

import "github.com/hivellm/nexus/tenancy"

// Holding is what a node holds of a tenant, according to the node's own machine. The control path compares it with the last
// one: the rooms grow by the increase of Granted, and the bucket follows Floor, Share and Fill.
type Holding struct {
	// Period is the current one. If it differs from the slot's, the node closes the slot and starts a new one.
	Period Period
	// Granted is the cumulative grant for this incarnation and period.
	Granted Units
	// Unsettled is an earlier incarnation whose lease must be settled before anything is granted; 0 for none.
	Unsettled uint64
	// Requests and Writes report which units have a limit.
	Requests, Writes bool
	// Recalled means that more is committed than the limits allow, because they were lowered. Unspent units must be
	// returned.
	Recalled bool
	// Limited reports whether there is a rate limit. Whole is the tenant's bucket; Floor and Share are the node's part of
	// it.
	Limited             bool
	Whole, Floor, Share Rate
	// ShareSeq is the tick that set the share, and Fill what it added to the bucket; both 0 without a share.
	ShareSeq, Fill uint64
	// FloorSeq is the tick that reserved the floor.
	FloorSeq uint64
	// Local is the size of the node's local tokens; none while any node has a share. Shared means that one has ever had one.
	Local  Local
	Shared bool
	// Left is what the period has left to grant, Nodes is N, and Active means that the tenant is neither suspended nor
	// deleted.
	Left   Units
	Nodes  uint64
	Active bool
}

// HoldingOf returns what a node holds in an incarnation. That is nothing until a tick has renewed its lease, because the
// machine still shows what an earlier process held.
func HoldingOf(view View, id string, incarnation uint64, tenant tenancy.ID) (Holding, bool) {
	account, ok := view.Account(tenant)
	if !ok {
		return Holding{}, false
	}
	cluster, book := view.Cluster(), view.Book(tenant)
	if book == nil {
		book = Birth(account)
	}
	h := Holding{
		Period:   book.Running(cluster, account),
		Requests: !account.Limits.RequestsPerMonth.None(),
		Writes:   !account.Limits.WritesPerMonth.None(),
		Nodes:    cluster.Size(),
		Active:   account.Status == tenancy.StatusActive,
	}
	h.Whole, h.Limited = RateOf(account.Limits)
	node, found := cluster.NodeByID(id)
	if !found || node.Departed || node.Incarnation != incarnation || node.Renewed == 0 {
		return h, true
	}
	h.units(book, node, account.Limits)
	h.rates(cluster, book, node)
	return h, true
}

func (h *Holding) units(book *Book, node Node, limits tenancy.Limits) {
	month, ok := book.Month(h.Period)
	if !ok {
		return
	}
	h.Recalled, h.Left = month.over(limits), month.Left(limits)
	lease, ok := month.Lease(node.Number)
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
	h.Floor, h.FloorSeq = cluster.floorOf(book, &node, h.Whole), book.Floor.Seq
	if h.Shared = book.Floor.Seq != 0; len(book.Shares) == 0 {
		h.Local = LocalOf(h.Whole, h.Nodes)
	}
	share, ok := book.Share(node.Number)
	if !ok {
		return
	}
	if live := cluster.live(share); live != (Rate{}) {
		h.Share, h.ShareSeq, h.Fill = live.min(h.Whole), share.Seq, share.Fill
	}
}
