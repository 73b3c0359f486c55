package ledger

// giveUp frees a rate share that its node has stopped using. The item names the tick that set the share, so a delayed
// report cannot free a newer share.
func (s *applier) giveUp(g GiveUp) {
	n := s.member("give-up", g.Tenant, g.Node)
	if n == nil {
		return
	}
	b := s.book(g.Tenant)
	if b == nil {
		s.refuse("give-up", g.Tenant, g.Node, ErrTenant)
		return
	}
	if old, found := b.Share(g.Node); !found || old.Seq != g.Seq {
		s.refuse("give-up", g.Tenant, g.Node, ErrStale)
		return
	}
	share := b.share(g.Node)
	share.Rate = Rate{}
	share.Held = Rate{}
	share.Fill = 0
	share.Seq = s.cluster.Seq
}

// setShares changes nodes' shares of rate limits: first the reductions, then the increases, as far as the tenant's
// limit allows. Rate taken from a node in this tick is not free yet, because the node may still be using it.
func (s *applier) setShares(list []SetShare) {
	for _, set := range list {
		if s.checkShare(set) {
			s.reduceShare(set)
		}
	}
	for _, set := range list {
		s.raiseShare(set)
	}
}

// checkShare reports whether the node and tenant of a share change exist, and rejects the item if they do not.
func (s *applier) checkShare(set SetShare) bool {
	if s.member("share", set.Tenant, set.Node) == nil {
		return false
	}
	if s.book(set.Tenant) == nil {
		s.refuse("share", set.Tenant, set.Node, ErrTenant)
		return false
	}
	return true
}

// reduceShare lowers a node's share if the requested rate is lower. Share.Held keeps the old value, which the node may
// still be using.
func (s *applier) reduceShare(set SetShare) {
	b := s.index[set.Tenant]
	old, _ := b.Share(set.Node)
	if next := s.cluster.usableShare(old).min(set.Rate); next != old.Rate {
		s.writeShare(b, set.Node, next, 0)
	}
}

// raiseShare increases a node's share as far as the tenant has unreserved rate, and updates the minimum share recorded
// in the tenant's book.
func (s *applier) raiseShare(set SetShare) {
	b := s.index[set.Tenant]
	account, ok := s.view.Account(set.Tenant)
	n := s.cluster.node(set.Node)
	if b == nil || !ok || n == nil || n.Departed {
		return // checkShare has already rejected the item
	}
	bucket, limited := RateOf(account.EnforcedLimits())
	if !limited {
		return
	}
	b.Floor = s.cluster.nextMinShare(b, bucket)
	have, _ := b.Share(set.Node)
	wanted := set.Rate.minus(have.Rate)
	free := bucket.minus(s.cluster.reserved(b, bucket, b.Floor.Rate))
	// A node can take back rate that is still reserved for it after an earlier reduction.
	free = free.plus(s.cluster.inForce(have).minus(have.Rate))
	gain := wanted.min(free)
	if gain != wanted {
		s.refuse("share", set.Tenant, set.Node, ErrNothingLeft)
	}
	if gain != (Rate{}) {
		s.writeShare(b, set.Node, have.Rate.plus(gain), set.Fill)
	}
}

// writeShare stores a node's new share. The previous share stays reserved until the node confirms that it has applied
// this tick. The tokens added to the node's bucket are capped at the growth of its reserved burst, so that the buckets
// of all nodes together never exceed the tenant's burst.
func (s *applier) writeShare(b *Book, node NodeNumber, rate Rate, fill uint64) {
	share := b.share(node)
	before := s.cluster.inForce(*share)
	*share = Share{Node: node, Rate: rate, Held: before, Seq: s.cluster.Seq}
	share.Fill = min(fill, minus(s.cluster.inForce(*share).Burst, before.Burst))
}
