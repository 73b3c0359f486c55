package ledger

import (
	"cmp"
	"slices"
)

// reportedEntry is an entry of a report, together with its sender.
type reportedEntry struct {
	Entry
	node        NodeNumber
	incarnation uint64
	report      uint64
}

// facts adds to the tick what reports and the clock say. It returns the entries to decide on: the latest for each tenant,
// period, node and incarnation.
func (p *Planner) facts(view View, tick *Tick, now int64) []reportedEntry {
	var entries []reportedEntry
	cluster := view.Cluster()
	taken := 0
	for _, r := range p.reports {
		if len(entries)+len(r.Entries) > MaxTickItems {
			break
		}
		taken++
		entries = append(entries, reportFacts(cluster, tick, r.Report)...)
	}
	p.reports = slices.Delete(p.reports, 0, taken)
	entries = newest(entries)
	for _, e := range entries {
		tick.Settles = append(tick.Settles, Settle{
			Tenant: e.Tenant, Node: e.node, Incarnation: e.Entry.Incarnation, Period: e.Period, Returned: e.Returned, Drawn: e.Drawn,
			Spent: e.Spent, Closed: e.Closed, Unknown: e.Unknown,
		})
		if e.GaveUp != 0 {
			tick.GiveUps = append(tick.GiveUps, GiveUp{Tenant: e.Tenant, Node: e.node, Seq: e.GaveUp})
		}
	}
	tick.GiveUps = lastOf(tick.GiveUps, compareGiveUps, func(a, b GiveUp) int { return cmp.Compare(a.Seq, b.Seq) })
	for _, w := range p.watched {
		if n, ok := cluster.Node(w.node); ok && lapses(n) && now >= w.at+p.patience(n) && n.RenewedSeq == w.renewedSeq && !answered(tick, w.node) {
			tick.Expires = append(tick.Expires, Expire{Node: w.node, RenewedSeq: w.renewedSeq})
		}
	}
	return entries
}

// answered reports whether the tick renews a node's lease.
func answered(tick *Tick, node NodeNumber) bool {
	return slices.ContainsFunc(tick.Renews, func(r Renew) bool { return r.Node == node })
}

// reportFacts opens and renews the sender's lease. A node that the ledger does not know is added first; it has nothing to
// settle yet.
func reportFacts(cluster *Cluster, tick *Tick, r *Report) []reportedEntry {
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

// newest keeps the latest entry for each lease.
func newest(entries []reportedEntry) []reportedEntry {
	key := func(a, b reportedEntry) int {
		return cmp.Or(a.Tenant.Compare(b.Tenant), cmp.Compare(a.Period, b.Period), cmp.Compare(a.node, b.node), cmp.Compare(a.Entry.Incarnation, b.Entry.Incarnation))
	}
	return lastOf(entries, key, func(a, b reportedEntry) int {
		return cmp.Or(cmp.Compare(a.incarnation, b.incarnation), cmp.Compare(a.report, b.report))
	})
}

// lastOf sorts a list by key and keeps the greatest item, by order, for each key.
func lastOf[T any](list []T, key, order func(a, b T) int) []T {
	slices.SortStableFunc(list, func(a, b T) int { return cmp.Or(key(a, b), -order(a, b)) })
	return slices.CompactFunc(list, func(a, b T) bool { return key(a, b) == 0 })
}
