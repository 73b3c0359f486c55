package ledger

// Every node keeps a few quota units, called standby units, for each tenant that is active in the billing period, even
// while the node gets no requests. The tenant's next request then need not wait for a Raft commit. Standby units are
// granted and returned like any others. Together they are at most 1% of the remaining quota, because the units of a
// node that dies cannot be used.

// grantSeconds sizes a quota grant: it covers this many seconds of the node's demand.
const grantSeconds = 10

// StandbyUnits returns the quota that each of N nodes is granted in advance: 1/(200N) of the remaining quota, or none
// once fewer than 100 units remain. An idle node keeps up to twice this amount.
func StandbyUnits(left Units, nodes uint64) Units {
	one := func(left uint64) uint64 {
		if left < 100 {
			return 0
		}
		return min(max(1, left/(200*max(nodes, 1))), MaxBalance/4)
	}
	return Units{one(left.Requests), one(left.Writes)}
}

// Excess returns the part of its balance that an idle node should give back. If the node holds more than twice the
// standby units of a kind, that is everything above the standby units.
func (h Holding) Excess(balance Balance) Units {
	held := balance.Units()
	keep := StandbyUnits(h.Left.plus(held), h.Nodes)
	one := func(limited bool, held, keep uint64) uint64 {
		switch {
		case !limited || !h.Active:
			return held
		case held > 2*keep:
			return held - keep
		}
		return 0
	}
	return Units{one(h.Requests, held.Requests, keep.Requests), one(h.Writes, held.Writes, keep.Writes)}
}
