package ledger

import (
	"cmp"
	"slices"
)

// reportedEntry is an entry of a usage report, together with the node, process and report that it came from.
type reportedEntry struct {
	Entry
	node        NodeNumber
	incarnation uint64
	report      uint64
}

// addReports adds to a tick the content of the pending usage reports and the expiry of overdue node leases. It returns
// the latest report entry for each tenant, period, node and incarnation, from which grants and shares are then decided.
func (p *Planner) addReports(view View, tick *Tick, now int64) []reportedEntry {
	var entries []reportedEntry
	cluster := view.Cluster()
	taken := 0
	for _, r := range p.reports {
		if len(entries)+len(r.Entries) > MaxTickItems {
			break
		}
		taken++
		entries = append(entries, addReport(cluster, tick, r.Report)...)
	}
	p.reports = slices.Delete(p.reports, 0, taken)
	entries = latestPerLease(entries)
	for _, e := range entries {
		tick.Settles = append(tick.Settles, Settle{
			Tenant: e.Tenant, Node: e.node, Incarnation: e.Entry.Incarnation, Period: e.Period, Returned: e.Returned, Drawn: e.Drawn,
			Spent: e.Spent, Closed: e.Closed, Unknown: e.Unknown, Admission: e.Admission,
		})
		if e.GaveUp != 0 {
			tick.GiveUps = append(tick.GiveUps, GiveUp{Tenant: e.Tenant, Node: e.node, Seq: e.GaveUp})
		}
	}
	tick.GiveUps = maxPerKey(tick.GiveUps, compareGiveUps, func(a, b GiveUp) int { return cmp.Compare(a.Seq, b.Seq) })
	for _, w := range p.leases {
		if n, ok := cluster.Node(w.node); ok && needsExpiry(n) && now >= w.at+p.expiryWait(n) && n.RenewedSeq == w.renewedSeq && !renews(tick, w.node) {
			tick.Expires = append(tick.Expires, Expire{Node: w.node, RenewedSeq: w.renewedSeq})
		}
	}
	return entries
}

// renews reports whether the tick renews the given node's lease.
func renews(tick *Tick, node NodeNumber) bool {
	return slices.ContainsFunc(tick.Renews, func(r Renew) bool { return r.Node == node })
}

// addReport adds to a tick the items that register a report's sender and renew its lease, and returns the report's
// entries. A node that is new to the ledger is only registered; its usage is recorded from a later report.
func addReport(cluster *Cluster, tick *Tick, r *Report) []reportedEntry {
	node, known := cluster.NodeByID(r.Node)
	if known && (node.Departed || r.Incarnation < node.Incarnation) {
		return nil
	}
	if !known || r.Incarnation > node.Incarnation {
		i := slices.IndexFunc(tick.Opens, func(o Open) bool { return o.ID == r.Node })
		if i < 0 {
			tick.Opens = append(tick.Opens, Open{r.Node, r.Incarnation})
		} else {
			tick.Opens[i].Incarnation = max(tick.Opens[i].Incarnation, r.Incarnation)
		}
	}
	if !known {
		return nil
	}
	renew := Renew{Node: node.Number, Incarnation: r.Incarnation, Report: r.Seq, Applied: r.Applied}
	i := slices.IndexFunc(tick.Renews, func(o Renew) bool { return o.Node == node.Number })
	switch {
	case i < 0:
		tick.Renews = append(tick.Renews, renew)
	case cmp.Or(cmp.Compare(renew.Incarnation, tick.Renews[i].Incarnation), cmp.Compare(renew.Report, tick.Renews[i].Report)) > 0:
		tick.Renews[i] = renew
	}
	list := make([]reportedEntry, len(r.Entries))
	for i, e := range r.Entries {
		list[i] = reportedEntry{e, node.Number, r.Incarnation, r.Seq}
	}
	return list
}

// latestPerLease keeps only the most recent report entry for each quota lease.
func latestPerLease(entries []reportedEntry) []reportedEntry {
	key := func(a, b reportedEntry) int {
		return cmp.Or(a.Tenant.Compare(b.Tenant), cmp.Compare(a.Period, b.Period), cmp.Compare(a.node, b.node), cmp.Compare(a.Entry.Incarnation, b.Entry.Incarnation))
	}
	return maxPerKey(entries, key, func(a, b reportedEntry) int {
		return cmp.Or(cmp.Compare(a.incarnation, b.incarnation), cmp.Compare(a.report, b.report))
	})
}

// maxPerKey sorts a list by key and keeps, for each key, only the item that is greatest by order.
func maxPerKey[T any](list []T, key, order func(a, b T) int) []T {
	slices.SortStableFunc(list, func(a, b T) int { return cmp.Or(key(a, b), -order(a, b)) })
	return slices.CompactFunc(list, func(a, b T) bool { return key(a, b) == 0 })
}
