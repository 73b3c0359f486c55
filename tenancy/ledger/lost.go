package ledger

import "github.com/hivellm/nexus/tenancy"

// Lost units count against the limit in full, which keeps it exact. But grants are sized by the limit of their time, so what a large
// plan has lost can be more than a whole month of a small one, though hardly any of it was spent. Once a limit is lowered, lost
// units therefore count for at most as much as idle nodes may hold of the new one.

// lostShare is that part of the limit.
const lostShare = 100

// CapLost returns the book with the lost units of its current month capped, for each limit that is lower than before or below what
// is committed. The latter is so for units that were granted before a lowering and lost after it. Without a change it returns b.
func (b *Book) CapLost(before, now tenancy.Limits) *Book {
	m := b.last()
	if m.Lost == (Units{}) {
		return b
	}
	committed := m.Committed()
	capped := Units{
		Requests: capLost(m.Lost.Requests, committed.Requests, before.RequestsPerMonth, now.RequestsPerMonth),
		Writes:   capLost(m.Lost.Writes, committed.Writes, before.WritesPerMonth, now.WritesPerMonth),
	}
	if capped == m.Lost {
		return b
	}
	next := b.clone()
	next.last().Lost = capped
	return next
}

func capLost(lost, committed uint64, before, now tenancy.Limit) uint64 {
	limit, limited := now.Number()
	if lowered := before.Allows(limit + 1); limited && (lowered || committed > limit) {
		return min(lost, limit/lostShare)
	}
	return lost
}
