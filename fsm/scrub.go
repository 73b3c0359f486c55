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

// scrub verifies databases that are not in memory, one at a time (R18). Its view of the store is closed before the
// store is.
type scrub struct {
	mu      sync.Mutex
	after   place           // guarded by mu: the last database that was scrubbed or skipped
	view    *store.Snapshot // guarded by mu: nil between databases
	recount *graph.Recount  // guarded by mu
	all     bool            // guarded by mu: this round includes the databases in memory
}

// ScrubAll begins a new round, which includes the databases that are in memory.
func (m *Machine) ScrubAll() error {
	m.handles.RLock()
	defer m.handles.RUnlock()
	m.scrub.mu.Lock()
	defer m.scrub.mu.Unlock()
	m.scrub.after, m.scrub.all = place{}, true
	return m.scrub.end()
}

// ScrubStep does a bounded part of the scrub: it verifies more records of the current database, or selects the next
// one. It returns true after the last database. Damage has the same effect as a failed load. The caller sets the pace.
func (m *Machine) ScrubStep() (round bool, err error) {
	m.handles.RLock()
	defer m.handles.RUnlock()
	s := &m.scrub
	s.mu.Lock()
	defer s.mu.Unlock()
	if m.store == nil {
		return true, errClosed
	}
	if s.view == nil {
		return m.scrubNext()
	}
	done, err := s.recount.Step(scrubStepBytes)
	if err == nil && done {
		err = s.recount.Check()
	}
	if err == nil && !done {
		return false, nil
	}
	return false, errors.Join(m.scrubbed(err), s.end())
}

// scrubNext starts with the next database. The caller holds handles and the scrub's lock.
func (m *Machine) scrubNext() (round bool, err error) {
	d, round := m.nextToScrub()
	if round {
		m.scrub.after, m.scrub.all = place{}, false
	}
	if d == nil {
		return round, nil
	}
	m.apply.Lock()
	if d.dropped {
		m.apply.Unlock()
		return false, nil
	}
	view := m.store.Snapshot()
	records := view.Space(d.place.tenant, d.place.database).Seen(d.view())
	m.apply.Unlock()
	m.scrub.view = view
	m.scrub.recount, err = graph.NewRecount(records)
	if err != nil {
		return false, errors.Join(m.scrubbed(err), m.scrub.end())
	}
	return false, nil
}

// nextToScrub advances to the round's next database that is not known to be damaged. It returns nil if the step is used
// up, or the round is over. The caller holds the scrub's lock.
func (m *Machine) nextToScrub() (found *database, round bool) {
	skipped := 0
	for d := range m.Registry().databasesFrom(Place{m.scrub.after.tenant, m.scrub.after.database + 1}) {
		m.scrub.after = d.place
		if (m.scrub.all || d.published.Load().graph == nil) && d.standing().damage == nil {
			return d, false
		}
		if skipped++; skipped == scrubStepDatabases {
			return nil, false
		}
	}
	return nil, true
}

// scrubbed records the result for the current database. The caller holds the scrub's lock.
func (m *Machine) scrubbed(err error) error {
	if err == nil {
		return nil
	}
	found, at := damageOf(err), m.scrub.after
	if found == nil {
		return fmt.Errorf("scrub database %d of tenant %s: %w", at.database, at.tenant, err)
	}
	m.apply.Lock()
	defer m.apply.Unlock()
	if d := m.Registry().find(at); d != nil {
		m.noteDamage(d, found)
	}
	return nil
}

// end finishes the current database. The caller holds mu, or handles exclusively.
func (s *scrub) end() error {
	if s.view == nil {
		return nil
	}
	err := s.view.Close()
	s.view, s.recount = nil, nil
	return err
}
