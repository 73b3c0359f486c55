package lock

import "slices"

// A request is granted all its locks at once, and holds none of them while it waits. Letting others take the free ones meanwhile could
// starve it: of two busy nodes, one is always locked. Keeping them all for it would make the writers of a free node wait for an idle
// holder of another one. So a strict request reserves in two stages:
//
//   - At first it reserves only the key that blocks it, and only against owners that hold no lock.
//   - Once that key was released and the request still cannot be granted, it insists: it reserves all its keys, against all owners.
//
// An owner with locks still passes a request that waits for it, directly or through others. So a reservation never completes a cycle,
// and every deadlock is a cycle of holders. A new request can put an owner into such a chain, so those who yield are then checked again.
//
// A request that is not strict reserves all its keys against owners without locks, as its wait is bounded.

// reserves reports whether a request keeps one of its keys from owners without locks.
func (r *request) reserves(key Key) bool {
	return !r.owner.strict || r.insists || key == r.keys[r.blocked]
}

// The methods below need mu.

// ahead returns the first earlier request that keeps a key from an owner; nil if there is none. Ticket 0 is behind all others.
// holding says that the owner has other locks.
func (t *Table) ahead(o *Owner, ticket uint64, holding bool, key Key) *request {
	for _, c := range t.queues[subjectOf(key)] {
		r := c.owner.waiting
		switch {
		case ticket != 0 && r.ticket >= ticket:
			return nil
		case !c.excludes(o, key) || !r.reserves(c.key) || t.keptOut(r.owner):
		case !holding:
			return r
		case r.owner.strict && r.insists && !t.passes(o, r):
			if o.waiting != nil {
				o.waiting.yields = true
			}
			return r
		}
	}
	return nil
}

// passes is waitsFor, which walks all keys of the request, once for all keys of the owner. endCheck must follow their check.
func (t *Table) passes(o *Owner, r *request) bool {
	if slices.Contains(t.passed, r) {
		return true
	}
	waits := t.waitsFor(r, o)
	if waits {
		t.passed = append(t.passed, r)
	}
	return waits
}

func (t *Table) endCheck() { t.passed = nil }

// waitsFor reports whether a request may wait for an owner, through holders and through earlier requests.
func (t *Table) waitsFor(r *request, o *Owner) bool {
	seen := map[*Owner]bool{r.owner: true}
	for next := []*request{r}; len(next) > 0; next = next[1:] {
		for _, other := range slices.Concat(t.holders(next[0].owner, next[0].keys), t.earlier(next[0])) {
			if other == o {
				return true
			}
			if other.waiting != nil && !seen[other] {
				seen[other] = true
				next = append(next, other.waiting)
			}
		}
	}
	return false
}

// earlier returns the owners of the earlier requests that exclude one.
func (t *Table) earlier(r *request) (owners []*Owner) {
	for _, key := range r.keys {
		for _, c := range t.queues[subjectOf(key)] {
			if c.owner.waiting.ticket < r.ticket && c.excludes(r.owner, key) {
				owners = append(owners, c.owner)
			}
		}
	}
	return owners
}

// yielding adds the requests of holders that stand behind another request to a list for wake.
func (t *Table) yielding(list []*request) []*request {
	for r := range t.requests {
		if r.yields {
			r.yields, list = false, r.addTo(list)
		}
	}
	return list
}

// closesCycle reports whether a request would wait, through holders that wait themselves, for its own transaction.
func (t *Table) closesCycle(r *request) bool {
	if len(r.owner.held) == 0 {
		return false
	}
	seen := map[*Owner]bool{}
	for next := []*request{r}; len(next) > 0; next = next[1:] {
		for _, holder := range t.holders(next[0].owner, next[0].keys) {
			if holder == r.owner {
				return true
			}
			if holder.waiting != nil && !seen[holder] {
				seen[holder] = true
				next = append(next, holder.waiting)
			}
		}
	}
	return false
}
