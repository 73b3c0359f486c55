package fsm

import (
	"cmp"
	"iter"
	"sync"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/internal/ordered"
)

// Nodes compare digests in windows of consecutive databases (R18). Reading a window does not take the apply lock, so it
// is not consistent across databases. That is sufficient for choosing the databases to include in a DigestMark.

// Compare orders places by tenant and database.
func (p Place) Compare(other Place) int {
	return cmp.Or(p.Tenant.Compare(other.Tenant), cmp.Compare(p.Database, other.Database))
}

// databasesFrom yields all databases ordered by tenant and number, starting at first.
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

// windowCursor caches where the last window of digests ended, so that the next one can seek there instead of counting
// from the start.
type windowCursor struct {
	mu       sync.Mutex
	position int   // guarded by mu
	place    Place // guarded by mu: the key to seek to for that position
}

// Window returns this node's current digests of up to MaxMarkDigests consecutive databases starting at position from,
// and the position for the next call. Past the last database it wraps around to the first.
func (n *Integrity) Window(from int) (votes []Vote, next int) {
	c := &n.window
	c.mu.Lock()
	defer c.mu.Unlock()
	first, skip := Place{}, from
	if from == c.position {
		first, skip = c.place, 0
	}
	votes = n.votesFrom(first, skip)
	if len(votes) == 0 {
		from = 0
		votes = n.votesFrom(Place{}, 0)
	}
	if len(votes) > 0 {
		last := votes[len(votes)-1]
		c.position = from + len(votes)
		c.place = Place{last.Tenant, last.Database + 1}
	}
	return votes, from + len(votes)
}

// WindowAt returns this node's current digests of up to MaxMarkDigests consecutive databases, starting at first.
func (n *Integrity) WindowAt(first Place) []Vote { return n.votesFrom(first, 0) }

func (n *Integrity) votesFrom(first Place, skip int) []Vote {
	registry := n.env.registry()
	votes := make([]Vote, 0, min(registry.living, command.MaxMarkDigests))
	for d := range registry.databasesFrom(first) {
		skip--
		if skip >= 0 {
			continue
		}
		votes = append(votes, d.vote(d.published.Load().meta))
		if len(votes) == command.MaxMarkDigests {
			break
		}
	}
	return votes
}

// MarkOf returns a DigestMark command with this node's digests of up to MaxMarkDigests given databases. Unknown
// databases are omitted.
func (n *Integrity) MarkOf(h command.Header, places []Place) *command.DigestMark {
	registry := n.env.registry()
	var votes []Vote
	for _, p := range places[:min(len(places), command.MaxMarkDigests)] {
		if d := registry.find(place{p.Tenant, p.Database}); d != nil {
			votes = append(votes, d.vote(d.published.Load().meta))
		}
	}
	return markOf(h, votes)
}

func markOf(h command.Header, votes []Vote) *command.DigestMark {
	mark := &command.DigestMark{Header: h}
	for _, v := range votes {
		mark.Digests = append(mark.Digests, command.StampedDigest{Tenant: v.Tenant, Database: v.Database, Stamp: v.Stamp, Digest: v.Digest})
	}
	return mark
}

// impaired is the set of databases whose access has been restricted on this node. Recovered ones are removed lazily.
type impaired struct {
	mu     sync.Mutex
	places ordered.Set[Place] // guarded by mu
}

// setHealth sets a database's access restrictions and adds it to the set of impaired databases. The caller holds apply.
func (n *Integrity) setHealth(d *database, g *health) {
	d.health.Store(g)
	n.impaired.mu.Lock()
	defer n.impaired.mu.Unlock()
	n.impaired.places.Set(Place{d.place.tenant, d.place.database})
}

// Impaired returns, in order, up to MaxMarkDigests databases that are damaged on this node or restricted after a digest
// comparison.
func (n *Integrity) Impaired() (list []Place) {
	n.impaired.mu.Lock()
	defer n.impaired.mu.Unlock()
	registry := n.env.registry()
	var recovered []Place
	n.impaired.places.Scan(func(p Place) bool {
		if d := registry.find(place{p.Tenant, p.Database}); d == nil || *d.restrictions() == (health{}) {
			recovered = append(recovered, p)
		} else {
			list = append(list, p)
		}
		return len(list) < command.MaxMarkDigests
	})
	for _, p := range recovered {
		n.impaired.places.Delete(p)
	}
	return list
}
