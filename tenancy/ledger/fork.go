package ledger

import "slices"

// forkSeqGap is added to a month's billing sequence number after a restore, and exceeds the number of updates that a
// month can have. The original cluster may have sent HiveHub updates after the backup was taken, and HiveHub keeps only
// the one with the highest number.
const forkSeqGap = 1 << 32

// Forked returns the cluster state to use after a restore or a disaster recovery: the same, but with no nodes.
func (c *Cluster) Forked() *Cluster {
	return &Cluster{Seq: c.Seq, Period: c.Period, LastNode: c.LastNode}
}

// WithoutLeases returns the tenant record to use after a restore or a disaster recovery. Reported usage is kept; quota
// leases and rate shares are dropped.
func (b *Book) WithoutLeases() *Book {
	next := &Book{Tenant: b.Tenant, Months: slices.Clone(b.Months), Floor: b.Floor}
	for i := range next.Months {
		next.Months[i].Leases = nil
	}
	return next
}

// Forked is like WithoutLeases, for a restored cluster that takes over reporting to HiveHub. It also advances the
// billing sequence number past any that the original cluster can have used.
func (b *Book) Forked() *Book {
	next := b.WithoutLeases()
	current := &next.Months[len(next.Months)-1]
	current.Seq += forkSeqGap
	current.Acked += forkSeqGap
	return next
}
