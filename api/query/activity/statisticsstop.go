package activity

import "github.com/hivellm/nexus/tenancy"

// place is a database of a tenant.
type place struct {
	tenant   tenancy.ID
	database tenancy.DatabaseID
}

// SetCollecting starts or stops a database's collection, and reports whether that was a change. A stop lasts while the database is live.
func (t *StatisticsTable) SetCollecting(tenant tenancy.ID, database tenancy.DatabaseID, on bool) (changed bool) {
	s := &t.shards[tenant.Number()%shardCount]
	p := place{tenant, database}
	s.mu.Lock()
	defer s.mu.Unlock()
	_, stopped := s.stopped[p]
	if on {
		delete(s.stopped, p)
	} else {
		s.stopped[p] = struct{}{}
	}
	return on == stopped
}

// Collecting reports whether a database's collection is on.
func (t *StatisticsTable) Collecting(tenant tenancy.ID, database tenancy.DatabaseID) bool {
	s := &t.shards[tenant.Number()%shardCount]
	s.mu.Lock()
	defer s.mu.Unlock()
	_, stopped := s.stopped[place{tenant, database}]
	return !stopped
}
