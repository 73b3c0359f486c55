package fsm

import (
	"errors"
	"fmt"
	"sync"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
)

// One step of the scrub reads roughly scrubStepBytes, or skips at most scrubStepDatabases that need no scrub.
const (
	scrubStepBytes     = 256 << 10
	scrubStepDatabases = 1024
)

// scrub is the state of the scrubber, which verifies the stored records of cold databases and of those that came from
// the cache, one at a time (R18). Its store snapshot must be closed before the store.
type scrub struct {
	mu      sync.Mutex
	after   place           // guarded by mu: the last database that was scrubbed or skipped
	view    *store.Snapshot // guarded by mu: nil between databases
	recount *graph.Recount  // guarded by mu
	all     bool            // guarded by mu: this round includes the databases in memory
}

// ScrubAll restarts the scrubber with a pass that also verifies the databases that are in memory.
func (n *Integrity) ScrubAll() error {
	n.env.handles.RLock()
	defer n.env.handles.RUnlock()
	n.scrub.mu.Lock()
	defer n.scrub.mu.Unlock()
	n.scrub.after = place{}
	n.scrub.all = true
	return n.scrub.end()
}

// ScrubStep does a bounded part of the scrub: it verifies more records of the current database, or selects the next
// one. It returns true after the last database. Damage has the same effect as a failed load. The caller sets the pace.
func (n *Integrity) ScrubStep() (round bool, err error) {
	n.env.handles.RLock()
	defer n.env.handles.RUnlock()
	s := &n.scrub
	s.mu.Lock()
	defer s.mu.Unlock()
	if n.env.store() == nil {
		return true, errClosed
	}
	if s.view == nil {
		return n.scrubNext()
	}
	done, err := s.recount.Step(scrubStepBytes)
	if err == nil && done {
		err = s.recount.Check()
	}
	if err == nil && !done {
		return false, nil
	}
	return false, errors.Join(n.finishScrub(err), s.end())
}

// scrubNext starts verifying the next database, and reports whether the pass is complete. The caller holds handles and
// the scrubber's lock.
func (n *Integrity) scrubNext() (round bool, err error) {
	d, round := n.nextToScrub()
	if round {
		n.scrub.after = place{}
		n.scrub.all = false
	}
	if d == nil {
		return round, nil
	}
	n.env.apply.Lock()
	if d.dropped {
		n.env.apply.Unlock()
		return false, nil
	}
	view := n.env.store().Snapshot()
	records := view.Space(d.place.tenant, d.place.database).Seen(d.view())
	n.env.apply.Unlock()
	n.scrub.view = view
	n.scrub.recount, err = graph.NewRecount(records)
	if err != nil {
		return false, errors.Join(n.finishScrub(err), n.scrub.end())
	}
	return false, nil
}

// nextToScrub returns the next database to verify, skipping those known to be damaged. It returns nil after skipping
// scrubStepDatabases, or at the end of the pass. The caller holds the scrubber's lock.
func (n *Integrity) nextToScrub() (found *database, round bool) {
	skipped := 0
	for d := range n.env.registry().databasesFrom(Place{n.scrub.after.tenant, n.scrub.after.database + 1}) {
		n.scrub.after = d.place
		if (n.scrub.all || d.unverified.Load() || d.published.Load().graph == nil) && d.restrictions().damage == nil {
			return d, false
		}
		skipped++
		if skipped == scrubStepDatabases {
			return nil, false
		}
	}
	return nil, true
}

// finishScrub records the result for the current database. The caller holds the scrub's lock.
func (n *Integrity) finishScrub(err error) error {
	if err == nil {
		if d := n.env.registry().find(n.scrub.after); d != nil {
			d.unverified.Store(false)
		}
		return nil
	}
	found := damageOf(err)
	at := n.scrub.after
	if found == nil {
		return fmt.Errorf("scrub database %d of tenant %s: %w", at.database, at.tenant, err)
	}
	n.env.apply.Lock()
	defer n.env.apply.Unlock()
	if d := n.env.registry().find(at); d != nil {
		n.markDamaged(d, found)
	}
	return nil
}

// end closes the store snapshot of the database being verified. The caller holds mu, or handles exclusively.
func (s *scrub) end() error {
	if s.view == nil {
		return nil
	}
	err := s.view.Close()
	s.view, s.recount = nil, nil
	return err
}
