package ledger

import "slices"

// Carry is a tenant's usage in one period, as it passes from one cell to another.
type Carry struct {
	Period Period
	// Totals is what is known to be spent. Lost may have been spent, and is never billed.
	Totals Totals
	Lost   Units
}

// Final is all that one process has spent in a period, once it can spend no more.
type Final struct {
	Node        string
	Incarnation uint64
	Period      Period
	Spent       Totals
}

// Carry returns the usage of a period with what the given processes have not reported yet. The units that any other process
// holds count as lost.
func (b *Book) Carry(cluster *Cluster, period Period, finals []Final) Carry {
	month, _ := b.Month(period)
	carry := Carry{Period: period, Totals: month.Totals, Lost: month.Lost}
	open := slices.Clone(month.Leases)
	for _, f := range finals {
		if f.Period != period {
			continue
		}
		node, _ := cluster.NodeByID(f.Node)
		unreported := f.Spent
		if at := slices.IndexFunc(open, func(l Lease) bool { return l.Node == node.Number && l.Incarnation == f.Incarnation }); at >= 0 {
			unreported = f.Spent.Minus(open[at].Spent)
			open = slices.Delete(open, at, at+1)
		}
		carry.Totals = carry.Totals.plus(unreported)
	}
	for _, l := range open {
		carry.Lost = carry.Lost.plus(l.Outstanding())
	}
	return carry
}

// Carried returns a copy of the book that includes a carry, and how much the period's totals have grown. That much was spent in
// other cells, which report it themselves. A tenant that returns has a book already, whose totals are a part of the carry.
func (b *Book) Carried(c Carry) (next *Book, elsewhere Totals) {
	next = b.clone()
	if c.Period > next.last().Period {
		next.Months = append(next.Months, Month{Period: c.Period})
		next.dropFinishedMonths(false) // the tenant spent its previous month in another cell
		next.Months = next.Months[max(0, len(next.Months)-MaxMonths):]
	}
	if m := next.month(c.Period); m != nil {
		elsewhere = c.Totals.Minus(m.Totals)
		m.Totals = m.Totals.plus(elsewhere)
		m.Lost = c.Lost
	}
	return next, elsewhere
}
