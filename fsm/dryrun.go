package fsm

import (
	"fmt"
	"runtime/debug"
	"sync"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// maxOffers limits the number of cached dry-run results whose commands have not been applied yet.
const maxOffers = 1 << 14

// DryRun is the result of applying a write in memory before it is proposed. It is immutable, and nothing has been
// written to the store.
type DryRun struct {
	place place
	base  graph.VersionID
	stamp graph.VersionID
	out   *graph.Output

	rewrittenBytes uint64
}

// Meta returns the metadata of the database version that the write produces.
func (r *DryRun) Meta() graph.Meta { return r.out.Meta }

// RewrittenBytes is graph.Output.RewrittenBytes.
func (r *DryRun) RewrittenBytes() uint64 { return r.rewrittenBytes }

// DryRun does a dry run of a write against its base version, which need not be applied yet (R12). built is the
// version that the query's draft produced, or nil. A panic is returned as an error. If the cluster's feature level
// allows, it sets c.Size to the database's resulting size.
func (m *StateMachine) DryRun(c *command.GraphWrite, base, built *graph.Graph) (r *DryRun, err error) {
	defer func() {
		if p := recover(); p != nil {
			r, err = nil, fmt.Errorf("dry run of a write: panic: %v\n%s", p, debug.Stack())
		}
	}()
	out, err := graph.Apply(graph.Input{Meta: base.Meta(), Graph: base, Built: built, Changes: c.Changes})
	if err != nil {
		return nil, fmt.Errorf("dry run of a write: %w", err)
	}
	rewritten, err := out.RewrittenBytes(base.Meta())
	if err != nil {
		return nil, fmt.Errorf("dry run of a write: %w", err)
	}
	if m.FeatureLevel() >= command.LevelSizedWrites {
		c.Size = &command.Size{Nodes: out.Meta.Nodes, Relationships: out.Meta.Relationships, Bytes: out.Meta.Bytes}
	}
	return &DryRun{
		place: place{c.Tenant, c.Database},
		base:  c.Changes.Base,
		stamp: c.Changes.Stamp,
		out:   out,

		rewrittenBytes: rewritten,
	}, nil
}

// offerKey identifies the version that a write will produce. It includes the database, because stamps are unique only
// within one.
type offerKey struct {
	place place
	stamp graph.VersionID
}

func keyOf(p place, stamp graph.VersionID) offerKey {
	return offerKey{p, stamp}
}

// Offers caches dry-run results until their commands are applied.
type Offers struct {
	mu    sync.Mutex // guards byKey
	byKey map[offerKey]*DryRun
}

func newOffers() *Offers { return &Offers{byKey: map[offerKey]*DryRun{}} }

// Offer caches a dry-run result, so that Apply need not compute it again for the same database, base and stamp. If the
// cache is full, the result is dropped and Apply computes it.
func (o *Offers) Offer(r *DryRun) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.byKey) < maxOffers {
		o.byKey[keyOf(r.place, r.stamp)] = r
	}
}

// Withdraw removes a cached dry-run result whose command will not be applied.
func (o *Offers) Withdraw(t tenancy.ID, db tenancy.DatabaseID, stamp graph.VersionID) {
	o.take(place{t, db}, stamp)
}

// take removes and returns a cached dry-run result, or nil if there is none.
func (o *Offers) take(p place, stamp graph.VersionID) *DryRun {
	o.mu.Lock()
	defer o.mu.Unlock()
	key := keyOf(p, stamp)
	r := o.byKey[key]
	delete(o.byKey, key)
	return r
}

func (o *Offers) empty() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.byKey) == 0
}

// drop discards all cached dry-run results. It is called when a term ends or the store is replaced.
func (o *Offers) drop() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.byKey = map[offerKey]*DryRun{}
}

// Offers returns the cache of dry-run results.
func (m *StateMachine) Offers() *Offers { return m.offers }
