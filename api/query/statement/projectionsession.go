package statement

import (
	"slices"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// ProjectionSession implements fn.Projections for one statement. It is not safe for concurrent use.
type ProjectionSession struct {
	Catalog *Projections
	// Place is the statement's database, and Limit the memory limit of its tenant; 0 for none.
	Place fsm.Place
	Limit int64

	// undo has what the statement found under the names that it has updated, and what it has left there.
	undo []update
}

type update struct {
	key
	before, after fn.Projection
}

func (s *ProjectionSession) current(k key) fn.Projection {
	if e := s.Catalog.find(s.Place.Tenant, k); e != nil {
		e.used = time.Now()
		return e.projection
	}
	return nil
}

// Use implements fn.Projections.
func (s *ProjectionSession) Use(name string) fn.Projection {
	s.Catalog.lock()
	defer s.Catalog.mu.Unlock()
	return s.current(key{s.Place.Database, name})
}

// All implements fn.Projections.
func (s *ProjectionSession) All() map[string]fn.Projection {
	s.Catalog.lock()
	defer s.Catalog.mu.Unlock()
	all := map[string]fn.Projection{}
	if h := s.Catalog.tenants[s.Place.Tenant]; h != nil {
		for k, e := range h.entries {
			if k.database == s.Place.Database {
				all[k.name] = e.projection
			}
		}
	}
	return all
}

// Update implements fn.Projections.
func (s *ProjectionSession) Update(name string, change func(fn.Projection) (fn.Projection, error)) error {
	s.Catalog.lock()
	defer s.Catalog.mu.Unlock()
	k := key{s.Place.Database, name}
	before := s.current(k)
	after, err := change(before)
	if err == nil {
		err = s.set(k, after)
	}
	if err != nil {
		return err
	}
	at := slices.IndexFunc(s.undo, func(u update) bool { return u.key == k })
	if at < 0 {
		at = len(s.undo)
		s.undo = append(s.undo, update{key: k, before: before})
	}
	s.undo[at].after = after
	if after == nil && s.undo[at].before == nil {
		s.undo = slices.Delete(s.undo, at, at+1)
	}
	return nil
}

func (s *ProjectionSession) set(k key, p fn.Projection) error {
	if p == nil {
		s.Catalog.remove(s.Place.Tenant, k)
		return nil
	}
	return s.Catalog.put(s.Place.Tenant, k, p, s.Limit)
}

// Restart implements fn.Projections. A write runs again after it has waited for a lock, and must find the names as they were.
func (s *ProjectionSession) Restart() {
	if len(s.undo) == 0 {
		return
	}
	s.Catalog.lock()
	defer s.Catalog.mu.Unlock()
	for _, u := range slices.Backward(s.undo) {
		if s.current(u.key) == u.after {
			s.Catalog.remove(s.Place.Tenant, u.key)
			_ = s.set(u.key, u.before) // without room for it, the statement fails when it asks for it
		}
	}
	s.undo = nil
}
