package ledger

// Every node keeps a few units of each tenant that is in use in this period, also while it gets no requests, so that the next
// one need not wait for the log. They are granted and returned like all others. Together they are at most a hundredth of what
// is left, since a node that dies takes its part out of use.

// standbyDemand is how many seconds of a node's demand a grant covers.
const standbyDemand = 10

// Standby returns the units that each of N nodes is granted in advance: a 200N-th of what is left, and nothing of the last
// hundred. An idle node keeps up to twice as many.
func Standby(left Units, nodes uint64) Units {
	one := func(left uint64) uint64 {
		if left < 100 {
			return 0
		}
		return min(max(1, left/(200*max(nodes, 1))), MaxRoom/4)
	}
	return Units{one(left.Requests), one(left.Writes)}
}

// Excess returns what an idle node should return of its rooms. For a kind of which it holds more than twice the standby
// units, that is all but those.
func (h Holding) Excess(rooms Rooms) Units {
	held := rooms.Units()
	keep := Standby(h.Left.plus(held), h.Nodes)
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
