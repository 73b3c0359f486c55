package ledger

import "slices"

// forkedReports is more than the usage reports of a month. A history that was lost may have sent some, and the hub keeps the
// one with the highest number.
const forkedReports = 1 << 32

// Forked returns the cluster after a restore or a recovery: without nodes.
func (c *Cluster) Forked() *Cluster {
	return &Cluster{Seq: c.Seq, Period: c.Period, LastNode: c.LastNode}
}

// WithoutLeases returns the book after a restore or a recovery: what was settled stays, leases and shares are gone.
func (b *Book) WithoutLeases() *Book {
	next := &Book{Tenant: b.Tenant, Months: slices.Clone(b.Months), Floor: b.Floor}
	for i := range next.Months {
		next.Months[i].Leases = nil
	}
	return next
}

// Forked is WithoutLeases for a cluster that continues the lost history's usage reports: their numbers skip ahead.
func (b *Book) Forked() *Book {
	next := b.WithoutLeases()
	running := &next.Months[len(next.Months)-1]
	running.Seq += forkedReports
	running.Acked += forkedReports
	return next
}
