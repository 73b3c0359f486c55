package interleave

import "slices"

// The rules of this file say when a request may wait. They use what a statement may claim on any data, since a run that was not
// kept may have left its locks with the transaction.

func checkWaits(h History) Violation {
	for client, requests := range h.requests {
		for at, r := range requests {
			w := waiter{client, at}
			switch {
			case r.err != nil && !r.isDeadlock():
				return Failure
			case r.err != nil && !h.closesCycle([]waiter{w}):
				return NeedlessDeadlock
			case slices.ContainsFunc(r.waiting, func(now int) bool { return !h.mayWait([]waiter{w}, now) }):
				return NeedlessWait
			}
		}
	}
	return ""
}

// waiter names a request.
type waiter struct{ client, at int }

func (h History) request(w waiter) *request { return h.requests[w.client][w.at] }

// during returns the requests that ran at some time from one to another, except those of the clients in a chain.
func (h History) during(from, to int, chain []waiter) (found []waiter) {
	for client, requests := range h.requests {
		if slices.ContainsFunc(chain, func(w waiter) bool { return w.client == client }) {
			continue
		}
		for at, r := range requests {
			if r.sent <= to && r.ended >= from {
				found = append(found, waiter{client, at})
			}
		}
	}
	return found
}

// mayWait reports whether the last request of a chain needs what an open transaction holds, or queues behind one that does.
func (h History) mayWait(chain []waiter, now int) bool {
	w := chain[len(chain)-1]
	for client, requests := range h.requests {
		at := slices.IndexFunc(requests, func(r *request) bool { return r.ended > now })
		if client != w.client && at >= 0 && exclude(h.needed(w), h.held(waiter{client, at})) {
			return true
		}
	}
	return slices.ContainsFunc(h.during(now, now, chain), func(ahead waiter) bool {
		return exclude(h.needed(w), h.needed(ahead)) && h.mayWait(append(slices.Clip(chain), ahead), now)
	})
}

// closesCycle reports whether a chain of waits, which begins with a request that has failed, can be continued to a cycle.
func (h History) closesCycle(chain []waiter) bool {
	failed, needed := h.request(chain[0]), h.needed(chain[len(chain)-1])
	if len(chain) > 1 && exclude(needed, h.held(chain[0])) {
		return true
	}
	return slices.ContainsFunc(h.during(failed.sent, failed.ended, chain), func(next waiter) bool {
		return exclude(needed, h.held(next)) && h.closesCycle(append(slices.Clip(chain), next))
	})
}

// held returns what a transaction may hold before a request.
func (h History) held(w waiter) (claims []claim) {
	for _, s := range h.programs[w.client].statements[:w.at] {
		claims = append(claims, h.claims(s)...)
	}
	return claims
}

// needed returns what a request may have to wait for.
func (h History) needed(w waiter) (claims []claim) {
	p := h.programs[w.client]
	if w.at < len(p.statements) {
		claims = h.claims(p.statements[w.at])
		if slices.ContainsFunc(claims, func(c claim) bool { return c.mode == locked }) { // it does not only add, so it waits now for what its commit needs
			claims = append(claims, published(slices.Concat(claims, h.held(w)))...)
		}
	}
	if p.ending == autoCommit || p.ending == commit && w.at == len(p.statements) {
		claims = append(claims, published(h.held(waiter{w.client, len(p.statements)}))...)
	}
	for at, s := range p.statements[:w.at] { // nobody waits for a lock that they have
		if s.locks != none && h.requests[w.client][at].result != none {
			claims = slices.DeleteFunc(claims, func(c claim) bool { return c.key == entityKey(s.locks) && (c.mode == locked || c.mode == publishing) })
		}
	}
	return claims
}

// published returns what a commit needs for some claims.
func published(claims []claim) (needed []claim) {
	for _, c := range claims {
		if c.mode == linked {
			needed = append(needed, claim{publishing, c.key})
		}
	}
	return needed
}

// claims returns all that a statement may claim in a case.
func (c Case) claims(s statement) (claims []claim) {
	links := s.links
	if s.locks != none {
		claims = append(claims, claim{locked, entityKey(s.locks)})
	}
	if s.deletes != none {
		claims = append(claims, claim{locked, entityKey(s.deletes)}, claim{deleted, entityKey(s.deletes)})
		links = slices.DeleteFunc(c.relationships(), func(e entity) bool { return !slices.Contains(e.ends(), s.deletes) })
	}
	for _, key := range s.keys {
		claims = append(claims, claim{locked, key})
	}
	if s.creates != "" {
		claims = append(claims, claim{created, s.creates})
	}
	for _, e := range links {
		for _, end := range e.ends() {
			claims = append(claims, claim{linked, entityKey(end)})
		}
	}
	return claims
}

// relationships returns those that may exist at some time.
func (c Case) relationships() (all []entity) {
	for _, e := range initialGraph() {
		if e.isRelationship() {
			all = append(all, e)
		}
	}
	for _, p := range c.programs {
		for _, s := range p.statements {
			all = append(all, s.links...)
		}
	}
	return all
}
