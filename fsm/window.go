package fsm

import (
	"cmp"
	"iter"
	"sync"

	"github.com/hivellm/nexus/fsm/internal/ordered"
)

// Digests are compared a window of databases at a time (R18). Nothing here takes the apply lock: each database is read as
// it is at that moment, which is enough to choose the ones that a mark should name.

// Compare orders places by tenant and database.
func (p Place) Compare(other Place) int {
	return cmp.Or(p.Tenant.Compare(other.Tenant), cmp.Compare(p.Database, other.Database))
}

// databasesFrom yields the databases in order, beginning at a place.
func (r *Registry) databasesFrom(first Place) iter.Seq[*database] {
	return func(yield func(*database) bool) {
		r.tenants.Ascend(first.Tenant.Number(), func(_ uint64, t *tenant) bool {
			for _, d := range t.databases {
				if (d.place.tenant != first.Tenant || d.place.database >= first.Database) && !yield(d) {
					return false
				}
			}
			return true
		})
	}
}

// windowCursor remembers where the last window ended, so that the next one need not count the databases before it.
type windowCursor struct {
	mu       sync.Mutex
	position int   // guarded by mu
	place    Place // guarded by mu: the lowest place at position
}

// Window returns what this node holds now of at most MaxMarkDigests databases, in order, and the position after them. It
// begins at the position that the last call returned, or with the first database if there is none there.
func (m *Machine) Window(from int) (votes []Vote, next int) {
	c := &m.window
	c.mu.Lock()
	defer c.mu.Unlock()
	first, skip := Place{}, from
	if from == c.position {
		first, skip = c.place, 0
	}
	if votes = m.votesFrom(first, skip); len(votes) == 0 {
		from, votes = 0, m.votesFrom(Place{}, 0)
	}
	if len(votes) > 0 {
		last := votes[len(votes)-1]
		c.position, c.place = from+len(votes), Place{last.Tenant, last.Database + 1}
	}
	return votes, from + len(votes)
}

// WindowAt returns what this node holds now of at most MaxMarkDigests databases, in order, beginning at a place.
func (m *Machine) WindowAt(first Place) []Vote { return m.votesFrom(first, 0) }

func (m *Machine) votesFrom(first Place, skip int) []Vote {
	registry := m.Registry()
	votes := make([]Vote, 0, min(registry.living, MaxMarkDigests))
	for d := range registry.databasesFrom(first) {
		if skip--; skip >= 0 {
			continue
		}
		if votes = append(votes, d.vote(d.published.Load().meta)); len(votes) == MaxMarkDigests {
			break
		}
	}
	return votes
}

// MarkOf makes a DigestMark with this node's digests of at most MaxMarkDigests places. Unknown ones are left out.
func (m *Machine) MarkOf(h Header, places []Place) *DigestMark {
	registry := m.Registry()
	var votes []Vote
	for _, p := range places[:min(len(places), MaxMarkDigests)] {
		if d := registry.find(place{p.Tenant, p.Database}); d != nil {
			votes = append(votes, d.vote(d.published.Load().meta))
		}
	}
	return markOf(h, votes)
}

func markOf(h Header, votes []Vote) *DigestMark {
	mark := &DigestMark{Header: h}
	for _, v := range votes {
		mark.Digests = append(mark.Digests, StampedDigest{Tenant: v.Tenant, Database: v.Database, Stamp: v.Stamp, Digest: v.Digest})
	}
	return mark
}

// impaired holds the places of the databases that got a guard, and of some that no longer have one.
type impaired struct {
	mu     sync.Mutex
	places ordered.Set[Place] // guarded by mu
}

// setGuard needs apply.
func (m *Machine) setGuard(d *database, g *guard) {
	d.guard.Store(g)
	m.impaired.mu.Lock()
	defer m.impaired.mu.Unlock()
	m.impaired.places.Set(Place{d.place.tenant, d.place.database})
}

// Impaired returns, in order, at most MaxMarkDigests databases that this node has found damaged, or of which a judgement
// has stopped the reads or writes.
func (m *Machine) Impaired() (list []Place) {
	m.impaired.mu.Lock()
	defer m.impaired.mu.Unlock()
	registry := m.Registry()
	var recovered []Place
	m.impaired.places.Scan(func(p Place) bool {
		if d := registry.find(place{p.Tenant, p.Database}); d == nil || *d.standing() == (guard{}) {
			recovered = append(recovered, p)
		} else {
			list = append(list, p)
		}
		return len(list) < MaxMarkDigests
	})
	for _, p := range recovered {
		m.impaired.places.Delete(p)
	}
	return list
}
