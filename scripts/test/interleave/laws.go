package interleave

import (
	"fmt"
	"maps"
	"slices"
)

// Violation is a rule that a history breaks.
type Violation string

// The violations.
const (
	StaleRead        Violation = "law 1: a statement misses what an earlier holder of its lock has committed"
	LinkUnderLock    Violation = "law 2: the relationships of a locked node change"
	ConcurrentMerges Violation = "law 3: MERGE does not wait for another"
	Unexplained      Violation = "no run under the laws gives these results"
	NeedlessWait     Violation = "a request waits although no other transaction holds what it needs"
	NeedlessDeadlock Violation = "a deadlock is reported without a cycle of waits"
	Failure          Violation = "a request fails, and not by a deadlock"
)

// Check returns the first rule that a history breaks, or "".
func Check(h History) Violation {
	if v := checkWaits(h); v != "" || explains(h, "") {
		return v
	}
	for _, law := range []Violation{LinkUnderLock, ConcurrentMerges, StaleRead} {
		if explains(h, law) {
			return law
		}
	}
	return Unexplained
}

// mode is what a transaction does with the subject of a claim.
type mode int

const (
	locked  mode = iota // has the lock of an entity
	merged              // has created a pattern with MERGE
	created             // has created a relationship that a MERGE may look for
	linked              // has created or deleted a relationship of a node
	deleted             // has deleted a node
	// publishing is the moment at which a commit changes the relationships of a node.
	publishing
)

// claim is something that a transaction holds until it ends, or needs in order to commit.
type claim struct {
	mode mode
	key  string
}

func entityKey(id int) string { return fmt.Sprint("entity ", id) }

// excludes reports whether two transactions cannot have the claims at once.
func (c claim) excludes(other claim) bool {
	switch [2]mode{min(c.mode, other.mode), max(c.mode, other.mode)} {
	case [2]mode{locked, locked}, [2]mode{merged, merged}, [2]mode{merged, created}, [2]mode{locked, created}, [2]mode{linked, deleted}, [2]mode{locked, publishing}:
		return c.key == other.key
	}
	return false
}

func exclude(some, others []claim) bool {
	return slices.ContainsFunc(some, func(c claim) bool { return slices.ContainsFunc(others, c.excludes) })
}

// transaction is the state of a client in the model. Its maps and slices are never changed.
type transaction struct {
	// done counts the requests that have taken effect.
	done    int
	changes graph
	claims  []claim
	// hasRun says that the next statement has run, with these changes and claims, and has not taken its locks yet.
	hasRun     bool
	newChanges graph
	newClaims  []claim
}

// state is a state of the model. A statement takes two steps: it runs on the committed graph, and later it takes its locks. A commit
// is one step. Each step lies between the sending of its request and the response.
type state struct {
	committed    graph
	transactions []transaction
}

// search looks for an order of steps that gives the results of a history.
type search struct {
	History
	// waived is a law that need not hold, or "".
	waived  Violation
	visited map[string]bool
}

func explains(h History, waived Violation) bool {
	s := search{h, waived, map[string]bool{}}
	return s.from(state{initialGraph(), make([]transaction, len(h.programs))})
}

func (s search) from(now state) bool {
	key := fmt.Sprint(now)
	if s.visited[key] {
		return false
	}
	s.visited[key] = true
	var next []int // the clients that have a request left
	for client, tx := range now.transactions {
		if tx.done < len(s.requests[client]) {
			next = append(next, client)
		}
	}
	if len(next) == 0 {
		return slices.Equal(now.committed.lines(), s.final)
	}
	requestOf := func(client int) *request { return s.requests[client][now.transactions[client].done] }
	return slices.ContainsFunc(next, func(client int) bool {
		if slices.ContainsFunc(next, func(other int) bool { return requestOf(other).ended < requestOf(client).sent }) {
			return false
		}
		after := state{now.committed, slices.Clone(now.transactions)}
		return s.step(&after, client) && s.from(after)
	})
}

// step takes the next step of a client, and reports whether that is possible.
func (s search) step(now *state, client int) bool {
	tx, p := &now.transactions[client], s.programs[client]
	switch ends := tx.done == len(p.statements); {
	case s.requests[client][tx.done].err != nil || ends && p.ending == rollback:
		*tx = transaction{done: tx.done + 1}
		return true
	case ends:
		tx.done++
		return s.commit(now, client)
	case !tx.hasRun:
		return s.run(now, client)
	case now.isHeld(tx.newClaims, client):
		return false
	}
	changes := graph{}
	maps.Copy(changes, tx.changes)
	maps.Copy(changes, tx.newChanges)
	*tx = transaction{done: tx.done + 1, changes: changes, claims: slices.Concat(tx.claims, tx.newClaims)}
	return p.ending != autoCommit || s.commit(now, client)
}

func (s search) run(now *state, client int) bool {
	tx, requests := &now.transactions[client], s.requests[client]
	r := run{seen: now.committed.with(tx.changes), newID: 100*(client+1) + tx.done, changes: graph{}}
	if tx.done > 0 {
		r.previous = requests[tx.done-1].result
	}
	result := s.programs[client].statements[tx.done].effect(&r)
	if s.waived == ConcurrentMerges {
		r.claims = slices.DeleteFunc(r.claims, func(c claim) bool { return c.mode == merged })
	}
	tx.hasRun, tx.newChanges, tx.newClaims = true, r.changes, r.claims
	return result == requests[tx.done].result
}

// isHeld reports whether a transaction other than a client's excludes one of some claims.
func (now *state) isHeld(claims []claim, client int) bool {
	for other, tx := range now.transactions {
		if other != client && exclude(claims, tx.claims) {
			return true
		}
	}
	return false
}

func (s search) commit(now *state, client int) bool {
	tx := now.transactions[client]
	var published []claim
	for id, after := range tx.changes {
		if before := now.committed[id]; before.kind != after.kind && s.waived != LinkUnderLock {
			for _, end := range slices.Concat(before.ends(), after.ends()) {
				published = append(published, claim{publishing, entityKey(end)})
			}
		}
	}
	if now.isHeld(published, client) {
		return false
	}
	after := now.committed.with(tx.changes)
	now.transactions[client] = transaction{done: tx.done}
	// By law 1, a run that has missed this commit cannot be kept if it needs one of its locks. Only kept runs are modelled.
	missed := slices.ContainsFunc(now.transactions, func(other transaction) bool {
		return exclude(other.newClaims, slices.Concat(tx.claims, published))
	})
	if missed && s.waived != StaleRead && !maps.Equal(after, now.committed) {
		return false
	}
	now.committed = after
	return true
}
