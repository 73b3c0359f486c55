package activity

import (
	"maps"
	"time"

	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// StatisticsEntry has the figures of a shape in a database.
type StatisticsEntry struct {
	Tenant       tenancy.ID
	Database     tenancy.DatabaseID
	Shape        cypher.Shape
	MissingIndex string
	Figures      Figures
	// Stopped says that the runs ended while the database's collection was stopped. Only the operator may see them.
	Stopped bool
}

func (s *shard) appendEntries(entries []StatisticsEntry, tenant tenancy.ID, h *holder, hour int64) []StatisticsEntry {
	s.advance(h, hour)
	for i, r := range h.rows {
		entries = append(entries, StatisticsEntry{tenant, h.keys[i].database, h.keys[i].shape, r.missingIndex(), r.total(), h.keys[i].stopped})
	}
	s.dropIfEmpty(tenant, h)
	return entries
}

// Of returns the entries of a tenant, in no order.
func (t *StatisticsTable) Of(tenant tenancy.ID, now time.Time) []StatisticsEntry {
	s := &t.shards[tenant.Number()%shardCount]
	s.mu.Lock()
	defer s.mu.Unlock()
	if h := s.holders[tenant]; h != nil {
		return s.appendEntries(nil, tenant, h, t.hour(now))
	}
	return nil
}

// Visit passes the entries of all tenants to visit, in no order and outside of the table's locks.
func (t *StatisticsTable) Visit(now time.Time, visit func(*StatisticsEntry)) {
	var part []StatisticsEntry
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		for tenant, h := range s.holders {
			part = s.appendEntries(part, tenant, h, t.hour(now))
		}
		s.mu.Unlock()
		for j := range part {
			visit(&part[j])
		}
		part = part[:0]
	}
}

// Clear forgets a database.
func (t *StatisticsTable) Clear(tenant tenancy.ID, database tenancy.DatabaseID) {
	s := &t.shards[tenant.Number()%shardCount]
	s.mu.Lock()
	defer s.mu.Unlock()
	if h := s.holders[tenant]; h != nil {
		s.removeIf(h, func(k key, _ *row) bool { return k.database == database })
		s.dropIfEmpty(tenant, h)
	}
}

// Sweep forgets what has expired, and the databases that are not live. live is called under a lock.
func (t *StatisticsTable) Sweep(now time.Time, live func(tenancy.ID, tenancy.DatabaseID) bool) {
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		for tenant, h := range s.holders {
			s.advance(h, t.hour(now))
			var last tenancy.DatabaseID
			known, lives := false, false
			s.removeIf(h, func(k key, _ *row) bool {
				if !known || k.database != last { // most tenants have one
					known = true
					last = k.database
					lives = live(tenant, k.database)
				}
				return !lives
			})
			s.dropIfEmpty(tenant, h)
		}
		maps.DeleteFunc(s.stopped, func(p place, _ struct{}) bool { return !live(p.tenant, p.database) })
		s.mu.Unlock()
	}
}
